// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import static io.consenso.lab.Printout.print;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.TypedGroup;
import io.consenso.storage.rocksdb.state.Range;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.Tables;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** Measures the CPU time of taking the first row of a queue, at first and after many jobs. */
@NullUnmarked // picocli fills the fields
@CommandLine.Command(
        name = "queue",
        description = "Measures the CPU time of taking the first row of a queue, at first and after many jobs.",
        mixinStandardHelpOptions = true)
final class QueueCase implements Callable<Integer> {
    private static final int BLOCK = 1_000;
    private static final int WAITING = 100;
    private static final int QUEUES = 4;

    /** A single block is too short to be measured alone. */
    private static final int SAMPLES = 9;

    @ParentCommand
    private DiskStateBenchmark benchmark;

    @Option(names = "--jobs", description = "How many jobs pass through; 1,000,000 by default.")
    private long jobs = 1_000_000;

    @Option(names = "--kinds", split = ",", description = "Some of ${COMPLETION-CANDIDATES}; all by default.")
    private List<Kind> kinds = List.of(Kind.values());

    private final AtomicLong cpuNanos = new AtomicLong();
    private long nextJob;

    /** One queue in a table, several under prefixes of its keys, or several in an index. */
    enum Kind {
        TABLE,
        PREFIX,
        INDEX
    }

    @Override
    public Integer call() throws Exception {
        for (Kind kind : kinds) {
            try (var members = new LocalMembers(benchmark.parent(), () -> new Jobs(kind, cpuNanos))) {
                var queue = members.startFirst().typed(Jobs.SCHEMA);
                for (long done = 0; done < jobs; done += BLOCK) {
                    microsPerTake(queue);
                }
                compare(kind, "after " + jobs + " jobs", () -> microsPerTake(queue));
                compare(
                        kind,
                        "after a restart",
                        () -> microsPerTake(members.startFirst().typed(Jobs.SCHEMA)));
            }
        }
        return 0;
    }

    /** Alternates with new groups, because the compiled code changes meanwhile. */
    private void compare(Kind kind, String moment, Callable<Double> measurement) throws Exception {
        double[] late = new double[SAMPLES];
        double[] early = new double[SAMPLES];
        for (int i = 0; i < SAMPLES; i++) {
            late[i] = measurement.call();
            try (var members = new LocalMembers(benchmark.parent(), () -> new Jobs(kind, cpuNanos))) {
                early[i] = microsPerTake(members.startFirst().typed(Jobs.SCHEMA));
            }
        }
        Arrays.sort(late);
        Arrays.sort(early);
        int median = SAMPLES / 2;
        print(
                "%s: a take costs %.1f us %s, and %.1f us in the first 1,000: %.2f times as much",
                kind.name().toLowerCase(Locale.ROOT),
                late[median],
                moment,
                early[median],
                late[median] / early[median]);
    }

    private double microsPerTake(TypedGroup<Long, Bytes, Long, Bytes> queue) throws Exception {
        List<CompletableFuture<Long>> replies = new ArrayList<>();
        // After a restart, the log is applied first.
        queue.propose(Jobs.NOTHING).get();
        cpuNanos.set(0);
        for (int done = 0; done < BLOCK; done += WAITING) {
            for (int i = 0; i < WAITING; i++) {
                replies.add(queue.propose(++nextJob));
            }
            for (long i = 0; i < WAITING; i++) {
                replies.add(queue.propose(-1 - i % QUEUES));
            }
        }
        for (CompletableFuture<Long> reply : replies) {
            reply.get();
        }
        return cpuNanos.get() / 1e3 / BLOCK;
    }

    /** A positive command adds that job, and a negative one takes the first job of a queue. */
    private static final class Jobs extends RocksStateMachine<Long, Bytes, Long, Bytes> {
        record Turn(long queue, long job) {}

        static final long NOTHING = 0;
        static final Schema<Long, Bytes, Long, Bytes> SCHEMA = Schema.of(Codec.LONG, Codec.LONG);
        static final Table<Turn, Long> JOBS = Table.of("jobs", Turn.class, Codec.LONG);
        static final TableIndex<Long, Turn, Long> BY_QUEUE = JOBS.index("by-queue", long.class, queue -> queue);
        static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

        private final Kind kind;
        private final AtomicLong cpuNanos;

        Jobs(Kind kind, AtomicLong cpuNanos) {
            super(SCHEMA, List.of(JOBS), kind == Kind.INDEX ? List.of(BY_QUEUE) : List.of());
            this.kind = kind;
            this.cpuNanos = cpuNanos;
        }

        @Override
        protected Long apply(Long command, Tables tables, CommandContext<Long, Bytes> context) {
            long queue = Math.abs(command) % QUEUES;
            if (command > NOTHING) {
                tables.put(JOBS, new Turn(kind == Kind.PREFIX ? queue : 0, command), queue);
            } else if (command < NOTHING) {
                long before = THREADS.getCurrentThreadCpuTime();
                Range<Turn, Long> waiting = switch (kind) {
                    case TABLE -> JOBS.all();
                    case PREFIX -> JOBS.where(queue);
                    case INDEX -> BY_QUEUE.where(queue);
                };
                tables.delete(
                        JOBS, tables.scan(waiting).findFirst().orElseThrow().getKey());
                cpuNanos.addAndGet(THREADS.getCurrentThreadCpuTime() - before);
            }
            return command;
        }
    }
}
