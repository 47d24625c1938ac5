// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.builds;

/** How a build of the {@link Wallets} differs from the first one. */
enum Change {
    NONE,

    /** Keeps cents in place of euros from version 2 on, and has a command for them. Words a rejection differently. */
    CENTS,

    /** As {@link #CENTS}, but the rise of the version emits an event, cancels a timer and sets one that is due. */
    BONUS,

    /** As {@link #CENTS}, but the conversion writes more than one call may. */
    LARGE_CONVERSION,

    /** As {@link #CENTS}, but converts nothing. */
    NO_CONVERSION,

    /** As {@link #CENTS}, but cannot decode the rows that it has converted. */
    UNREADABLE_CENTS,

    /** As {@link #CENTS}, but a migration converts the rows. */
    MIGRATION,

    /** As {@link #MIGRATION}, but its step throws. */
    STUCK_MIGRATION,

    /** The codec has another name for a deposit. */
    RENAMED_COMMAND,

    /** The codec of the rows writes a further field. */
    NULLABLE_FIELD,

    /** A command makes its two writes in the other order. */
    SWAPPED_PUTS,

    /** Parses the name of a wallet, and throws an exception with an {@code IOException} as its cause. */
    BAD_JSON,

    /** The state in RocksDB reads and writes the snapshots of that in the heap, until version 2. */
    MOVED_TO_DISK,

    /** A deposit that waits arrives later. */
    LATER_TIMER,

    /** A deposit that has waited writes a further row in RocksDB. No reply shows it. */
    TIMER_WRITES_MORE,

    /** Each query throws an exception that is no rejection. */
    FAILING_QUERY,

    /** The state in the heap reads both formats of snapshots, but writes the new one before the version rises. */
    EARLY_SNAPSHOT,

    /** The state in the heap reads another format of snapshots. */
    NEW_SNAPSHOT,

    /** The state in the heap forgets a field when it restores a snapshot. No query shows that field. */
    FORGETFUL_RESTORE;

    boolean hasCents() {
        return this == CENTS
                || this == BONUS
                || this == LARGE_CONVERSION
                || this == NO_CONVERSION
                || this == UNREADABLE_CENTS
                || migrates();
    }

    boolean migrates() {
        return this == MIGRATION || this == STUCK_MIGRATION;
    }
}
