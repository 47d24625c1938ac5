// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.SnapshotMeta;
import io.consenso.engine.EngineFactory.Boot;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.MembershipChange;
import io.consenso.engine.MembershipCodec;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Restores the state of a replica from its disk. Throws {@link InvariantViolation} if the log, the snapshot and the
 * term contradict each other.
 */
final class Recovery {
    private static final long READ_BYTES_MAX = 1 << 20;

    private Recovery() {}

    static RaftState recover(Boot boot, RaftOptions options) {
        HardState hardState = boot.hardState().map(HardState::decode).orElse(HardState.INITIAL);
        RaftLog log = new RaftLog(boot.log());
        long snapshotEpoch = boot.snapshot().map(SnapshotMeta::epoch).orElse(0L);
        if (boot.snapshot().isPresent()) {
            reconcile(log, boot.snapshot().get());
        } else {
            InvariantViolation.check(
                    log.floor().index() == 0,
                    "the log starts after " + log.floor() + ", but there is no snapshot of the entries before");
        }
        RaftState state = new RaftState(boot, options, log, hardState);
        findMemberships(state, boot.log().lastIndexToInspect());
        // A fetched snapshot can be durable before the term in which the leader offered it.
        if (snapshotEpoch > hardState.term()) {
            state.setHardState(snapshotEpoch, Optional.empty());
        }
        InvariantViolation.check(
                log.last().epoch() <= state.term(),
                "the log ends with term " + log.last().epoch() + ", but the stored term is " + state.term());
        return state;
    }

    /**
     * Appends an entry that makes this replica the only member. It has a new term, so it also commits the entries before
     * it when this replica leads.
     */
    static Log.Batch continueAlone(Boot boot, RaftOptions options, long storageId) {
        RaftState state = recover(boot, options);
        long index = state.log().lastIndex() + 1;
        Membership alone = MembershipChange.alone(state.membership(), boot.self(), storageId, index);
        state.setHardState(state.term() + 1, Optional.empty());
        state.append(new Entry(
                index, state.term(), Entry.Kind.MEMBERSHIP, MembershipCodec.encode(state.membership(), alone)));
        return state.drainWrite();
    }

    /**
     * Compacts a damaged log. The entries after the snapshot stay if they follow its last entry. Otherwise they cannot be
     * committed, and go in the same write: afterwards, nothing would show that they do not belong there.
     */
    static Log.Batch repair(LogView log, LogPosition snapshot) {
        long index = snapshot.index();
        boolean conflicts = index < log.lastIndex() && !log.epochAt(index).equals(OptionalLong.of(snapshot.epoch()));
        OptionalLong truncateFrom = conflicts ? OptionalLong.of(index + 1) : OptionalLong.empty();
        return new Log.Batch(Optional.empty(), truncateFrom, List.of(), Optional.of(snapshot));
    }

    /** Reads the log after the snapshot, as far as it can contain changes of the members. */
    private static void findMemberships(RaftState state, long lastToInspect) {
        long last = Math.min(lastToInspect, state.log().lastIndex());
        long next = state.commitIndex() + 1;
        while (next <= last) {
            List<Entry> entries = state.log().entriesFrom(next, READ_BYTES_MAX);
            entries.forEach(state.memberships()::appended);
            next += entries.size();
        }
    }

    /** Resets the log to the snapshot if a crash prevented this after the snapshot was installed. */
    private static void reconcile(RaftLog log, SnapshotMeta snapshot) {
        InvariantViolation.check(
                log.floor().index() <= snapshot.index(),
                "the log starts after " + log.floor() + ", but the newest snapshot ends at " + snapshot.index()
                        + ": the entries between them are lost");
        if (!log.contains(snapshot.position())) {
            log.resetTo(snapshot.position());
        }
    }
}
