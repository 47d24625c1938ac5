// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.table;

import io.consenso.storage.rocksdb.internal.log.format.GroupRecord;
import io.consenso.storage.rocksdb.internal.log.journal.JournalRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What RocksDB contains of a log. Truncation and compaction take effect in RocksDB at the next checkpoint. A checkpoint
 * that has failed may be in RocksDB or not, so the next one is correct for both. Guarded by the {@link LogTable}.
 */
final class StoredEntries {
    /** Null if RocksDB does not contain the group yet. */
    private @Nullable GroupRecord record;

    private EpochRuns entries = EpochRuns.EMPTY;

    /** The lowest index from which the log was truncated since the last checkpoint began. */
    private long truncatedFrom = Long.MAX_VALUE;

    /** What the checkpoints since the last complete one have tried to change, or null if there was none. */
    private @Nullable Attempt attempt;

    /** A truncation, and a range that contains all added entries. */
    private record Attempt(long truncatedFrom, long first, long last) {
        static final Attempt NONE = new Attempt(Long.MAX_VALUE, Long.MAX_VALUE, 0);

        Attempt with(long truncation, List<JournalRun> runs) {
            return new Attempt(
                    Math.min(truncatedFrom, truncation),
                    runs.isEmpty() ? first : Math.min(first, runs.getFirst().first()),
                    runs.isEmpty() ? last : Math.max(last, runs.getLast().last()));
        }
    }

    /** Sets what RocksDB contains: at the start, and after each complete checkpoint. */
    void load(GroupRecord found, EpochRuns above) {
        record = found;
        entries = above;
        attempt = null;
    }

    void truncate(long from) {
        truncatedFrom = Math.min(truncatedFrom, from);
    }

    /**
     * Returns the changes after which RocksDB contains the state and these runs. The runs must be in ascending order.
     * Returns empty if nothing must change and {@code isForced} is false.
     */
    Optional<LogMove> move(RocksLog log, LogState state, List<JournalRun> runs, boolean isForced) {
        Attempt failed = attempt == null ? Attempt.NONE : attempt;
        Attempt next = failed.with(truncatedFrom, runs);
        long floor = state.floor().index();
        List<LogMove.Range> deleted = new ArrayList<>(0);
        EpochRuns kept = entries;
        if (next.truncatedFrom() <= entries.last()) {
            long from = Math.max(1, next.truncatedFrom());
            kept = entries.truncateFrom(from);
            deleted.add(new LogMove.Range(from, Long.MAX_VALUE));
        }
        EpochRuns after = kept.dropThrough(floor);
        long deleteTo = after.count() < kept.count() || failed.first() <= floor ? floor : 0;
        for (JournalRun run : runs) {
            for (long index = run.first(); index <= run.last(); index++) {
                after = after.with(index, state.runs().epochAt(index));
            }
        }
        addGaps(after, Math.max(failed.first(), floor + 1), failed.last(), deleted);
        GroupRecord changed =
                new GroupRecord(state.floor(), Math.max(floor, after.last()), after.count(), state.hardState());
        Optional<LogMove> move = Optional.empty();
        if (isForced
                || attempt != null
                || !changed.equals(record)
                || !runs.isEmpty()
                || !deleted.isEmpty()
                || deleteTo > 0) {
            move = Optional.of(new LogMove(log, deleted, deleteTo, changed, runs, this, after));
            attempt = next;
        }
        truncatedFrom = Long.MAX_VALUE;
        return move;
    }

    /** Adds the ranges between the two indexes, both inclusive, that have no entries. */
    private static void addGaps(EpochRuns present, long from, long to, List<LogMove.Range> gaps) {
        long index = from;
        while (index <= to) {
            long found = present.atOrAfter(index);
            long end = found == 0 ? to + 1 : found;
            if (end > index) {
                gaps.add(new LogMove.Range(index, end));
            }
            index = end + 1;
        }
    }
}
