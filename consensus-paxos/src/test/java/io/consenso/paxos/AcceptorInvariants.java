// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Ready;
import io.consenso.paxos.internal.log.HardState;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.spi.Entry;
import io.consenso.spi.LogView;
import io.consenso.testkit.engine.Violations;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/** Checks one acceptor for {@link PaxosInvariants}: its promise, its records, and what it reports about them. */
record AcceptorInvariants(Violations violations, SlotLedger ledger) {
    /** Checks that a restarted replica still has everything that was on its disk. */
    void checkRestart(PaxosReplica replica, EngineFactory.Boot boot) {
        HardState begin = PaxosReplica.decode(boot.hardState());
        HardState disk = replica.onDisk;
        violations.check(
                begin.promised() >= disk.promised(),
                "promise",
                () -> replica + " had " + disk + ", restarts with " + begin);
        violations.check(
                begin.watermark() >= disk.watermark(),
                "order",
                () -> replica + " had " + disk + ", restarts with " + begin);
        LogView log = boot.log();
        replica.recordsOnDisk.tailMap(log.floor().index(), false).forEach((slot, ballot) -> {
            OptionalLong there = ballotAt(log, slot, ballot);
            violations.check(
                    there.orElse(0) >= ballot,
                    "votes kept",
                    () -> replica + " had in slot " + slot + " a record of " + Ballot.toString(ballot)
                            + ", restarts with one of " + there);
        });
    }

    /** Returns the ballot of the record, or {@code otherwise} if it is damaged. */
    private static OptionalLong ballotAt(LogView log, long slot, long otherwise) {
        try {
            return log.epochAt(slot);
        } catch (UncheckedIOException _) {
            return OptionalLong.of(otherwise);
        }
    }

    /** Call this before the replica learns that the write is on disk. */
    void checkWrite(PaxosReplica replica, Ready<Message> ready, LogView log) {
        HardState before = replica.written;
        HardState after = ready.persist().hardState().map(HardState::decode).orElse(before);
        violations.check(
                after.promised() >= before.promised(),
                "promise",
                () -> replica + " promises " + Ballot.toString(after.promised()));
        violations.check(
                after.watermark() >= before.watermark(),
                "order",
                () -> replica + " writes " + after + " after " + before);
        violations.check(
                ready.persist().truncateFrom().isEmpty(),
                "votes kept",
                () -> replica + " truncates from " + ready.persist().truncateFrom());
        ready.persist().entries().forEach(entry -> checkRecord(replica, entry, after));
    }

    private void checkRecord(PaxosReplica replica, Entry entry, HardState after) {
        ledger.writes(replica.self, entry);
        violations.check(
                entry.index() > replica.floor,
                "votes kept",
                () -> replica + " writes " + SlotLedger.show(entry) + ", compacted is " + replica.floor);
        long before = replica.records.getOrDefault(entry.index(), 0L);
        violations.check(
                entry.epoch() >= before,
                "votes kept",
                () -> replica + " writes " + SlotLedger.show(entry) + " over " + Ballot.toString(before));
        violations.check(
                entry.epoch() <= after.promised(),
                "promise",
                () -> replica + " writes " + SlotLedger.show(entry) + ", promised is "
                        + Ballot.toString(after.promised()));
        violations.check(
                entry.epoch() >= replica.written.promised() || ledger.isChosen(entry),
                "acceptance",
                () -> replica + " writes " + SlotLedger.show(entry) + ", which is not chosen");
        violations.check(
                entry.index() > replica.chosen || ledger.isChosen(entry),
                "learning",
                () -> replica + " writes " + SlotLedger.show(entry) + " where another value is chosen");
    }

    /** The log view must contain this write and all earlier ones. */
    void checkWatermark(PaxosReplica replica, Ready<Message> ready, LogView log) {
        long watermark = replica.written.watermark();
        boolean isKeptOverDamage = watermark == replica.watermarkAtStart
                && watermark > ready.progress().commitIndex();
        if (ready.persist().hardState().isEmpty() || isKeptOverDamage) {
            return;
        }
        violations.check(
                watermark <= ready.progress().commitIndex(),
                "order",
                () -> replica + " writes watermark " + watermark + ", chosen is "
                        + ready.progress().commitIndex());
        long next = Math.max(replica.watermarkChecked, log.floor().index()) + 1;
        replica.watermarkChecked = Math.max(replica.watermarkChecked, watermark);
        if (next > watermark) {
            return;
        }
        for (Entry entry : log.entries(next, watermark + 1, Long.MAX_VALUE)) {
            if (entry.index() != next) {
                break;
            }
            violations.check(
                    ledger.isChosen(entry),
                    "order",
                    () -> replica + " writes watermark " + watermark + " over " + SlotLedger.show(entry)
                            + ", which is not chosen");
            next++;
        }
        long hole = next;
        violations.check(
                hole > watermark, "order", () -> replica + " writes watermark " + watermark + " and lacks " + hole);
    }

    /** Call this before the replica learns that the write is on disk. */
    void checkPromise(PaxosReplica replica, PeerId to, Message.Promise promise, Ready<Message> ready, LogView log) {
        violations.check(
                replica.continues(to, promise),
                "evidence",
                () -> replica + " promises " + to + " " + promise
                        + ", which does not continue a request or an earlier promise");
        violations.check(
                promise.chosen() <= ready.progress().commitIndex(),
                "evidence",
                () -> replica + " says " + promise + ", chosen is "
                        + ready.progress().commitIndex());
        Map<Long, Long> reported = new HashMap<>();
        for (Entry record : promise.records()) {
            checkReported(replica, promise, record, log);
            reported.put(record.index(), record.epoch());
        }
        long last = Math.min(promise.last(), log.lastIndex());
        for (long slot = Math.max(Math.max(promise.first(), promise.chosen() + 1), log.firstIndex());
                slot <= last;
                slot++) {
            long ballot = ballotAt(log, slot, Long.MAX_VALUE).orElse(Long.MAX_VALUE);
            long index = slot;
            violations.check(
                    ballot >= promise.ballot()
                            || reported.getOrDefault(slot, 0L) == ballot
                            || isFaulty(promise, slot)
                            || isLearnedJustNow(ready, slot),
                    "evidence",
                    () -> replica + " says " + promise + " and holds in slot " + index + " a record of "
                            + Ballot.toString(ballot));
        }
    }

    private void checkReported(PaxosReplica replica, Message.Promise promise, Entry record, LogView log) {
        ledger.says(replica.self, record);
        long slot = record.index();
        violations.check(
                promise.first() <= slot && slot <= promise.last() && record.epoch() != promise.ballot(),
                "evidence",
                () -> replica + " says " + promise + " with " + SlotLedger.show(record));
        violations.check(
                slot <= log.floor().index()
                        || ballotAt(log, slot, Long.MAX_VALUE).orElse(0) >= record.epoch(),
                "evidence",
                () -> replica + " says " + promise + " and does not hold " + SlotLedger.show(record));
    }

    private static boolean isFaulty(Message.Promise promise, long slot) {
        return promise.faulty().stream().anyMatch(range -> range.first() <= slot && slot <= range.last());
    }

    /** Returns whether the record was learned after the promise was made, but before the poll. */
    private boolean isLearnedJustNow(Ready<Message> ready, long slot) {
        return ready.persist().entries().stream().anyMatch(entry -> entry.index() == slot && ledger.isChosen(entry));
    }
}
