// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import io.consenso.Version;
import io.consenso.runtime.ReplicaOptions;
import java.util.function.Predicate;

/**
 * The formats that an older build would misread, each with the {@linkplain Version#library() version of the library}
 * that added it. A replica writes a format only if {@link #isWritten} says so, and reads the earlier formats for good.
 * The number of a released format never changes; a new format gets the next one.
 */
public enum Format {
    /** The state in a snapshot is a zlib stream. */
    COMPRESSED_SNAPSHOTS(2, ReplicaOptions::compressSnapshots),

    /** The log and the snapshots contain the ids of the group and of its history. */
    IDENTITY(3, options -> true),

    /** A request in the log closes a session. Below this version, all builds take it for a request to open one. */
    CLOSED_SESSIONS(3, options -> true),
    /** Frames and snapshots contain a digest of the results, and an entry can ask for one of the whole state. */
    DIGESTS(3, options -> true),

    /** A member says in its frames whether it can take part, and executes the calls that another one forwards. */
    MEMBER_CALLS(3, options -> true),

    /** A member answers a question for its wall clock. It is asked if it, or else its group, has this version. */
    CLOCK_READINGS(4, options -> true),

    /** A leader answers the question which entries a member still lacks. */
    LOG_NEEDS(4, options -> true),

    /** Entries and snapshots carry the lease clock, and snapshots the timers that count on it. */
    LEASE_TIMERS(4, options -> true),

    /** A snapshot that is a directory may have the timers and the older events in its files. */
    EFFECTS_ON_DISK(4, options -> true),

    /** Entries and snapshots carry the positions of named consumers. */
    CONSUMERS(4, options -> true),

    /** Entries end with the outcomes of earlier ones. The digest covers what a call leaves behind, in any order. */
    SEALS(4, options -> true),

    /** A block of active replication marks the commands of a remote client that the leader could not decode. */
    REFUSED_COMMANDS(4, options -> true),

    /** Entries carry the parts of a migration, snapshots its progress, and the digest covers a rise of the version. */
    MIGRATIONS(4, options -> true),

    /** A timer that fails because its command or a row cannot be decoded waits for the next version. */
    PARKED_TIMERS(5, options -> true),
    /** The JSON of a state machine keeps an empty field that a default would replace, and the identity of a singleton. */
    LOSSLESS_JSON(5, options -> true),

    /** The directory of partitions stores that moves are paused, which an older leader would ignore. */
    PAUSED_MOVES(5, options -> true),

    /** A migration ends only when every member can use its result. */
    CHECKED_MIGRATIONS(5, options -> true),
    /** A member says in its frames that it cannot serve, if the receiver reports this version. */
    CANNOT_SERVE(5, options -> true),
    /** Members whose difference was accepted continue with one state. */
    CONVERGENCE(5, options -> true),
    /** Members tell each other which outcomes they have computed, so that a reply can wait for a majority. */
    CONFIRMED_OUTCOMES(5, options -> true),

    /**
     * Idempotency keys are stored in the order of their expiry, and each entry removes some, also one on a full disk. The
     * digest covers the key of a rejected command too.
     */
    KEY_EXPIRY(6, options -> true);

    /** The highest version of the library that this build supports. */
    public static final int NEWEST = values()[values().length - 1].library;

    private final int library;

    @SuppressWarnings("ImmutableEnumChecker") // a function without state
    private final Predicate<ReplicaOptions> isWanted;

    Format(int library, Predicate<ReplicaOptions> isWanted) {
        this.library = library;
        this.isWanted = isWanted;
    }

    /** Returns whether all members of a group with this version can read the format. */
    public boolean isPartOf(Version group) {
        return group.library() >= library;
    }

    /** Returns whether a replica with these options writes the format in a group with this version. */
    public boolean isWritten(ReplicaOptions options, Version group) {
        return isWanted.test(options) && isPartOf(group);
    }
}
