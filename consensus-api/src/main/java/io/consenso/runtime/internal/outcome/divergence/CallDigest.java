// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;
import io.consenso.runtime.internal.core.request.Reply;
import org.jspecify.annotations.Nullable;

/** Adds the outcome of each call of the state machine to the {@link RunningDigest}. Apply lane only. */
public interface CallDigest {
    void begin();

    void event(Bytes event);

    void timerSet(String name, long atMillis, Bytes command);

    void leaseSet(String name, long leaseMillis, Bytes command);

    void timerCancelled(String name, boolean wasSet);

    /** Adds a write. The value is null if the row is deleted. */
    void row(String table, Bytes key, @Nullable Bytes value);

    void change(Bytes change);

    /** Takes back the effects since {@link #begin}. */
    void discard();

    /** Ends a command. The text of a rejection does not count, because a new build or JVM may word it differently. */
    void end(Bytes command, Reply reply);

    /** Ends a call without a reply. */
    void end(String method);

    default void endVersionRaised() {
        end("versionRaised");
    }

    /** Ends a call of a migration, whose rows are hidden until its version takes effect. */
    default void endHidden(String method) {
        end(method);
    }

    /** Ends a call without a reply that has thrown. */
    void fail(String method, Exception thrown);
}
