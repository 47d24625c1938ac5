// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.membership;

import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.runtime.ReplicaOptions;
import java.util.Collection;
import java.util.Optional;

/**
 * Keeps ids of more than 64 characters away from builds before version 3 of the library. Those halt at such an id in a
 * log entry, and cannot open a storage that contains one.
 */
public final class LongIds {
    /** The lowest version that supports long ids. */
    static final Version VERSION = new Version(3, 1);

    private static final int SHORT_LENGTH_MAX = 64;

    private LongIds() {}

    static Optional<PeerId> firstIn(Collection<PeerId> ids) {
        return ids.stream().filter(id -> id.value().length() > SHORT_LENGTH_MAX).findFirst();
    }

    /**
     * Throws {@link IllegalArgumentException} if one of the ids is long, and the options allow a downgrade to such a
     * build.
     */
    public static void requireAllowed(ReplicaOptions options, Collection<PeerId> ids) {
        Optional<PeerId> id = firstIn(ids);
        if (id.isPresent() && options.libraryVersion() < VERSION.library()) {
            throw new IllegalArgumentException(need(id.get()) + ", but libraryVersion is " + options.libraryVersion());
        }
    }

    /** Returns the beginning of a refusal. */
    static String need(PeerId id) {
        return "the id " + id + " has more than " + SHORT_LENGTH_MAX + " characters, so all members need version "
                + VERSION.library() + " of the library";
    }
}
