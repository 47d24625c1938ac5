// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.repair;

import io.consenso.LogPosition;
import io.consenso.PeerId;
import io.consenso.engine.LostEntry;
import io.consenso.engine.LostEntry.Report;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.proto.EntryQuestion;
import io.consenso.runtime.proto.EntryReport;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import io.consenso.spi.MalformedFrameException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Replaces damaged entries one by one, from the last one backwards, while no peer can offer a snapshot. It collects the
 * reports of the peers on an entry, and the engine's factory decides. Loop lane only.
 *
 * <p>Members with data answer if they know no leader, even during their own repair. Each entry takes a round trip and a
 * synced write.
 *
 * <p>Sometimes no election is possible without this replica, as in a group of two voters. Then the answers of all other
 * voters with data decide, provided that every write quorum contains one of them. Together they have each committed
 * entry.
 *
 * <p>So a repair can wait in two cases. It may wait for a voter that is down, if no running member knows that the
 * damaged entries were committed, or in Multi-Paxos if the last entry of a witness is damaged. It waits for good if the
 * intact voters are no majority, an election began after the damaged entries, and no member knows that they were
 * committed. The operator must then continue with an intact replica.
 */
final class EntrySearch {
    /** Limits the reads in one run of the loop. */
    private static final int READS_MAX = 64;

    private final StoredState stored;
    private final TaskContext loop;
    private final StoredDamage damage;
    private final LogView log;
    private final Map<PeerId, Report> reports = new TreeMap<>();
    private Optional<EntryQuestion> question = Optional.empty();

    /** The entry that was last found to be unreadable. */
    private long unreadable;

    /** The epochs between this index and that entry are lost. */
    private long before = Long.MAX_VALUE;

    EntrySearch(TaskContext loop, StoredState stored, StoredDamage damage) {
        this.loop = loop;
        this.stored = stored;
        this.damage = damage;
        log = loop.tail();
    }

    /** Returns the question about the last damaged entry, if {@link #prepare} has found it. */
    Optional<EntryQuestion> question() {
        return question.filter(asked -> asked.getIndex() == damage.lastEntry());
    }

    /**
     * Looks for the last damaged entry, and for the last known epoch before it. Returns false if there was nothing to
     * do; otherwise call it again.
     */
    boolean prepare() {

        for (int reads = 0; reads < READS_MAX; reads++) {
            long last = damage.lastEntry();
            if (last <= log.floor().index() || question().isPresent()) {
                return reads > 0;
            }
            if (last <= before || last > unreadable) {
                if (succeeds(() -> log.entries(last, last + 1, 1))) {
                    damage.foundIntact(last);
                } else {
                    unreadable = last;
                    before = last - 1;
                }
            } else if (!succeeds(() -> log.epochAt(before))) {
                before--;
            } else {
                ask(last);
            }
        }
        return true;
    }

    private static boolean succeeds(Runnable reading) {
        try {
            reading.run();
            return true;
        } catch (UncheckedIOException _) {
            return false;
        }
    }

    /** The id excludes late answers to an earlier question: the peer may have got the entry since. */
    private void ask(long index) {
        reports.clear();
        question = Optional.of(EntryQuestion.newBuilder()
                .setId(loop.context().host().random().nextLong())
                .setIndex(index)
                .setIntactIndex(before)
                .build());
    }

    /** Forgets what was read, because there is new damage. */
    void restart() {
        question = Optional.empty();
        before = Long.MAX_VALUE;
    }

    void onReport(PeerId from, EntryReport report, long commitIndex) throws MalformedFrameException {
        if (question.isPresent() && question.get().getId() == report.getId()) {
            reports.put(from, EntryReports.read(from, report, question.get().getIndex(), commitIndex));
        }
    }

    /** Returns the change that replaces the entry; an empty one if the reports do not suffice. */
    Log.Batch decide() {
        if (question().isEmpty() || reports.isEmpty()) {
            return Log.Batch.EMPTY;
        }
        EntryQuestion asked = question().orElseThrow();
        LostEntry lost = new LostEntry(
                loop.context().self(),
                stored.engine(),
                log,
                asked.getIndex(),
                asked.getIntactIndex(),
                List.copyOf(reports.values()));
        Log.Batch change = loop.setup().engine().replace(lost);
        if (change.isEmpty()) {
            lost.reports().forEach(report -> learnEpoch(lost, report));
        } else {
            question = Optional.empty();
            if (!change.entries().isEmpty()) {
                damage.foundIntact(lost.index());
            }
        }
        return change;
    }

    /**
     * A peer that has compacted its log up to the entry may have no later snapshot. Its own one suffices if the next
     * entries agree, or if the engine keeps the later entries without asking for the lost epoch.
     */
    private void learnEpoch(LostEntry lost, Report report) {
        long index = lost.index();
        if (report.floorIndex() != index || report.epochAt(index).isEmpty()) {
            return;
        }
        LogPosition floor = new LogPosition(index, report.epochAt(index).getAsLong());
        if (lost.agreesAt(report, index + 1)
                || succeeds(() -> loop.setup().engine().repair(log, floor))) {
            damage.learn(floor);
        }
    }
}
