// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/** The state at one position of the log. Several threads use a view at the same time, while the state changes further. */
public interface StateView {
    /** Answers a query. An exception fails only the future of this query. */
    Bytes query(Bytes query);

    /**
     * Writes the whole state, in a form that is equal on all replicas with equal states. {@code consenso check} compares
     * digests of these bytes. Returns false if the view cannot do that, as by default; the check then uses the stream of
     * {@link ReplicatedState#snapshot}.
     */
    default boolean writeTo(OutputStream out) throws IOException {
        return false;
    }

    /** Returns this view if it has the type that a local read asks for. A view that wraps another one asks that one. */
    default <T> Optional<T> feature(Class<T> type) {
        return type.isInstance(this) ? Optional.of(type.cast(this)) : Optional.empty();
    }

    /**
     * Frees the view. Called once, on any thread, when no query uses it any more, and before the state is restored or
     * closed.
     */
    default void release() {}
}
