// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import io.consenso.Version;

/**
 * The formats that this build writes, each with the {@linkplain Version#library() version of the library} that added it. A
 * replica writes a format only if it {@linkplain #isPartOf is part of} the version of its group. A new format gets the next
 * number. {@link LegacyRule} lists how data from before {@link #BASE} is read.
 */
public enum Format {
    /**
     * All formats up to version 6, the newest of release 0.8. A leader raises its group to this version before it logs commands,
     * timers, seals or parts of a migration, and a replica ignores peers that do not support it. So such code need not ask for it.
     */
    BASE(6);

    /** The lowest version at which a group serves. */
    public static final Version FLOOR = new Version(BASE.library, Version.FIRST.application());

    /** The highest version of the library that this build supports. */
    public static final int NEWEST = values()[values().length - 1].library;

    private final int library;

    Format(int library) {
        this.library = library;
    }

    /** Returns whether all members of a group with this version can read the format. */
    public boolean isPartOf(Version group) {
        return group.library() >= library;
    }
}
