// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import io.consenso.Version;

/**
 * Lists how entries and snapshots from before {@link Format#BASE} differ from today's. A replay must give the outcomes and
 * digests that the writer of the log has computed, so each rule applies until the log reaches the {@linkplain Version#library()
 * version of the library} that ended it. To find the code that replays an old version, search for the uses of these constants.
 *
 * <p>This build logs no command under these rules. But every log begins at version 1, and a replica may take a snapshot in the
 * middle of a replay. Such a snapshot has the version at its entry, and follows the rules of that version.
 */
public enum LegacyRule {
    /** The state in a snapshot is never compressed. */
    UNCOMPRESSED_SNAPSHOTS(2),

    /** A request to close a session opens one instead. */
    NO_SESSION_CLOSING(3),

    /** The replicas keep no running digest of their outcomes. */
    NO_DIGEST(3),

    /** Entries have no seals. The digest, if there is one, depends on the order in which a call writes. */
    NO_SEALS(4),

    /** A command that schedules a lease timer is rejected. */
    NO_LEASE_TIMERS(4),

    /** Timers and events are in the heap, even if the state is on disk. */
    EFFECTS_IN_HEAP(4),

    /** A snapshot has no positions of named consumers. */
    NO_CONSUMERS(4),

    /** The call of {@code versionRaised} has no effects and is not part of the digest. Its exceptions are only logged. */
    UNCHECKED_VERSION_CALL(4),

    /** A timer whose command or row cannot be decoded is dropped instead of parked. */
    NO_PARKED_TIMERS(5),

    /** The JSON of a state machine omits every empty field, and a singleton is decoded as a new instance. */
    LOSSY_JSON(5),

    /** The beginning of a migration is not part of the digest, and the log does not tell whether it has stopped. So all members must confirm its end. */
    UNCHECKED_MIGRATIONS(5),

    /** Idempotency keys are stored in the order of their insertion, and only commands remove them. */
    KEYS_IN_INSERTION_ORDER(6);

    private final int endsWith;

    LegacyRule(int endsWith) {
        this.endsWith = endsWith;
    }

    /** Returns whether the rule holds for the entries and snapshots of a group with this version. */
    public boolean appliesTo(Version group) {
        return group.library() < endsWith;
    }
}
