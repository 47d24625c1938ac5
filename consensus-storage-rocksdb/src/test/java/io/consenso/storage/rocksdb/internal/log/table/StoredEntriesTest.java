// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.spi.Log;
import io.consenso.storage.rocksdb.Writes;
import io.consenso.storage.rocksdb.internal.log.journal.JournalRun;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests checkpoints that fail before or after RocksDB has applied them. Sets of indexes stand for the files. */
final class StoredEntriesTest {
    private static final Segment SEGMENT = new Segment(Path.of("1"), 0);

    @Test
    void rocksDbAgreesWithItsGroupRecordWhicheverCheckpointsHaveFailed() {
        for (int seed = 1; seed <= 100; seed++) {
            run(new Random(seed));
        }
    }

    private static void run(Random random) {
        StoredEntries stored = new StoredEntries();
        LogState state = LogState.EMPTY;
        TreeSet<Long> journal = new TreeSet<>();
        TreeSet<Long> database = new TreeSet<>();
        for (int step = 1; step <= 60; step++) {
            long index = state.floor().index() + 1 + random.nextInt(8);
            Log.Batch change = switch (random.nextInt(8)) {
                case 0 -> Writes.compact(index, step);
                case 1 -> new Log.Batch(Optional.empty(), OptionalLong.of(index), List.of(), Optional.empty());
                default -> Writes.put(List.of(Writes.entry(index, step)));
            };
            state = state.with(change);
            change.truncateFrom().ifPresent(from -> {
                stored.truncate(from);
                journal.tailSet(from).clear();
            });
            change.entries().forEach(entry -> journal.add(entry.index()));
            journal.headSet(state.floor().index(), true).clear();

            List<JournalRun> runs = journal.stream()
                    .filter(_ -> random.nextBoolean())
                    .map(at -> new JournalRun(at, at, SEGMENT, 0, 1, 0))
                    .toList();
            Optional<LogMove> move = stored.move(new RocksLog("g", 1, null, stored), state, runs, false);
            int outcome = random.nextInt(3);
            if (move.isPresent() && outcome > 0) {
                apply(move.get(), database);
                assertThat(database).hasSize((int) move.get().record().count());
            }
            if (move.isPresent() && outcome == 2) {
                move.get().complete();
                runs.forEach(run -> journal.remove(run.first()));
            }
            TreeSet<Long> all = new TreeSet<>(database);
            all.addAll(journal);
            for (long at = state.runs().atOrAfter(1); at != 0; at = state.runs().atOrAfter(at + 1)) {
                assertThat(all).contains(at);
            }
        }
    }

    private static void apply(LogMove move, NavigableSet<Long> database) {
        move.deleted()
                .forEach(range ->
                        database.subSet(range.from(), range.toExclusive()).clear());
        database.headSet(move.deleteTo(), true).clear();
        move.runs().forEach(run -> database.add(run.first()));
    }
}
