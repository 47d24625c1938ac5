// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.DBOptions;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;

/** A scan of an empty index, such as the check at a start, leaves a tombstone range in which all later jobs arrive. */
@Tag("process") // waits for the disk
class RefilledQueuesTest {
    private static final int QUEUES = 4;
    private static final int JOBS = 1_000;
    private static final int BURST = 100;
    private static final Table<Long, Long> ROWS = Table.of("rows", long.class, Codec.LONG);
    private static final TableIndex<Long, Long, Long> BY_QUEUE = ROWS.index("queue", long.class, job -> job % QUEUES);

    @Test
    void burstsOfJobsNeedFewIterators(@TempDir Path directory) throws IOException {
        try (var statistics = new Statistics();
                var builds = new Builds(directory)) {
            ScriptedMachine machine = builds.open(new ScriptedMachine(List.of(ROWS), List.of(BY_QUEUE)) {
                @Override
                protected void tuneDatabase(DBOptions options) {
                    options.setStatistics(statistics);
                }
            });
            putAndTake(machine, 0);
            machine.run(tables -> assertThat(tables.scan(BY_QUEUE.all())).isEmpty());

            long before = statistics.getTickerCount(TickerType.NO_ITERATOR_CREATED);
            putAndTake(machine, JOBS);
            assertThat(statistics.getTickerCount(TickerType.NO_ITERATOR_CREATED) - before)
                    .isBetween(1L, JOBS / 4L);
        }
    }

    private static void putAndTake(ScriptedMachine machine, long first) {
        for (long from = first; from < first + JOBS; from += BURST) {
            LongStream.range(from, from + BURST).forEach(job -> machine.run(tables -> tables.put(ROWS, job, job)));
            LongStream.range(from, from + BURST)
                    .forEach(job -> machine.run(tables -> {
                        assertThat(tables.get(BY_QUEUE, job % QUEUES)).contains(job);
                        tables.delete(ROWS, job);
                    }));
        }
    }
}
