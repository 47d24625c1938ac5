// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import java.util.List;
import java.util.Optional;

/**
 * The state of the protocol after a poll.
 *
 * @param role the role of this replica
 * @param epoch the current epoch: Raft's term or Paxos's ballot; 0 before the first one
 * @param leader the leader of that epoch, if known
 * @param commitIndex all entries up to this index (inclusive) are committed and may be applied; never decreases
 * @param membership the members of the group according to the log. In force as soon as its index is committed
 * @param reads the reads that were granted since the last poll
 * @param readsRefused the ids of reads that were refused since the last poll, because no leader is known or the leader
 *     has changed
 * @param refused the ids of proposals that were refused since the last poll; they are not in the log and never will be
 * @param fetch the snapshot that the runtime must fetch from a peer; present as long as it is needed
 * @param successor the voter to which this leader is handing over; as long as it is present, the leader refuses
 *     proposals
 */
public record Progress(
        Role role,
        long epoch,
        Optional<PeerId> leader,
        long commitIndex,
        Membership membership,
        List<ReadGrant> reads,
        List<Long> readsRefused,
        List<Long> refused,
        Optional<Fetch> fetch,
        Optional<PeerId> successor) {
    /** Copies the lists. */
    public Progress {
        reads = List.copyOf(reads);
        readsRefused = List.copyOf(readsRefused);
        refused = List.copyOf(refused);
    }

    /**
     * Returns whether this object contains answers to reads or proposals. Answers are reported only once, by one poll.
     */
    public boolean hasAnswers() {
        return !(reads.isEmpty() && readsRefused.isEmpty() && refused.isEmpty());
    }

    /**
     * A read that may be served.
     *
     * @param readId the id of the request
     * @param atIndex the read may be served when the state machine has applied all entries up to this index
     */
    public record ReadGrant(long readId, long atIndex) {}

    /**
     * A snapshot that this replica needs.
     *
     * @param from the peer that has the snapshot
     * @param meta describes the snapshot
     */
    public record Fetch(PeerId from, SnapshotMeta meta) {}
}
