// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.SnapshotMeta;
import io.consenso.engine.EngineFactory.Boot;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.MembershipChange;
import io.consenso.engine.MembershipCodec;
import io.consenso.paxos.internal.log.HardState;
import io.consenso.paxos.internal.log.Records;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Restores the state of a replica from its disk. The replica starts as a follower, even if it was the leader before.
 *
 * <p>It takes these steps:
 *
 * <ol>
 *   <li>It reads the hard state. If there is none, the replica is new and draws an incarnation.
 *   <li>It reads the records above the newest snapshot, and marks the unreadable ones as damaged. It skips those that
 *       the storage has checked when it opened, unless a read has failed since then.
 *   <li>It advances the chosen slot from the floor to the stored watermark, but stops at a hole or a damaged record. If
 *       a snapshot ends later, it replaces the records up to its end.
 *   <li>It raises the promise to the highest ballot of all records, including damaged ones.
 * </ol>
 */
final class Recovery {
    private Recovery() {}

    static PaxosState recover(Boot boot, PaxosOptions options) {
        HardState stored = boot.hardState()
                .map(HardState::decode)
                .orElseGet(() -> new HardState(Ballot.ZERO, 0, boot.random().nextInt(Ballot.INCARNATIONS)));
        LogView log = boot.log();
        long snapshotIndex = boot.snapshot().map(SnapshotMeta::index).orElse(0L);
        InvariantViolation.check(
                log.floor().index() <= snapshotIndex,
                "the log starts after " + log.floor() + ", but the newest snapshot ends at " + snapshotIndex
                        + ": the entries between them are lost");
        Records records = new Records(log, snapshotIndex);
        long chosen = chosen(records, stored.watermark());
        if (boot.snapshot().isPresent() && snapshotIndex > chosen) {
            // The replica crashed between the snapshot and its next write. If the snapshot came from a peer, records
            // below it may be votes for values that were not chosen.
            records.compactTo(boot.snapshot().get().position());
            chosen = snapshotIndex;
        }
        PaxosState state = new PaxosState(boot, options, records, stored);
        state.setChosen(chosen);
        state.promise(Math.max(state.promised(), highestBallot(log)));
        return state;
    }

    /**
     * Chooses the value of every record, no operation in the slots without a record, and then a value that makes this
     * replica the only member. The new ballot is higher than all promised ones.
     */
    static Log.Batch continueAlone(Boot boot, PaxosOptions options, long storageId) {
        PaxosState state = recover(boot, options);
        Records records = state.records();
        long last = records.last();
        long ballot = state.newBallot();
        state.promise(ballot);
        for (long slot = state.chosen() + 1; slot <= last; slot++) {
            if (records.isFaulty(slot)) {
                // Throws the exception of the storage if the record is still unreadable.
                boot.log().entries(slot, slot + 1, Long.MAX_VALUE).forEach(records::put);
            }
            if (records.ballotAt(slot) == Ballot.ZERO) {
                records.put(new Entry(slot, ballot, Entry.Kind.NOOP, Bytes.EMPTY));
            }
        }
        state.setChosen(last);
        Membership alone = MembershipChange.alone(state.membership(), boot.self(), storageId, last + 1);
        records.put(
                new Entry(last + 1, ballot, Entry.Kind.MEMBERSHIP, MembershipCodec.encode(state.membership(), alone)));
        state.setChosen(last + 1);
        return state.drainWrite();
    }

    /** Compacts a damaged log. The records above the snapshot stay, because they are votes. */
    static Log.Batch repair(LogPosition snapshot) {
        return new Log.Batch(Optional.empty(), OptionalLong.empty(), List.of(), Optional.of(snapshot));
    }

    /**
     * Returns the last chosen slot. The stored watermark was written together with the records that it covers, or after
     * them. Stops at a record that cannot be read, because its value must be learned again.
     */
    private static long chosen(Records records, long watermark) {
        long slot = records.floor().index();
        while (slot < watermark && records.ballotAt(slot + 1) != Ballot.ZERO) {
            slot++;
        }
        return slot;
    }

    /** Returns the highest ballot of any record. A replica with a record of a ballot must have promised this ballot. */
    private static long highestBallot(LogView log) {
        long highest = log.floor().epoch();
        for (long slot = log.floor().index() + 1; slot <= log.lastIndex(); slot++) {
            highest = Math.max(highest, log.epochAt(slot).orElse(Ballot.ZERO));
        }
        return highest;
    }
}
