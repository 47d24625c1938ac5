// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.migration;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.Bytes;
import io.consenso.TypedGroup;
import io.consenso.tests.processes.migration.JobQueue.Answer;
import io.consenso.tests.processes.migration.JobQueue.Change;
import io.consenso.tests.processes.migration.JobQueue.Find;
import io.consenso.tests.processes.migration.JobQueue.Finish;
import io.consenso.tests.processes.migration.JobQueue.Import;
import io.consenso.tests.processes.migration.JobQueue.JobId;
import io.consenso.tests.processes.migration.JobQueue.Submit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Writers that submit and finish jobs, each one command at a time. The client repeats a command until it is answered, so
 * each failure fails the scenario.
 */
final class JobLoad implements AutoCloseable {
    private static final int WRITERS = 4;
    private static final int BATCH_JOBS = 1_000;
    private static final int PENDING_BATCHES_MAX = 4;

    private final JobNodes nodes;
    private final TypedGroup<Change, Find, Answer, Bytes> group;
    private final JobAudit audit;
    private final ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    private final List<Future<?>> writers = new ArrayList<>();
    private final Queue<Wait> waits = new ConcurrentLinkedQueue<>();
    private final AtomicLong answered = new AtomicLong();
    private volatile int version = 1;
    private volatile boolean isStopping;

    private record Wait(long fromNanos, long untilNanos) {}

    JobLoad(JobNodes nodes, JobAudit audit) {
        this.nodes = nodes;
        this.audit = audit;
        group = nodes.client.typed(JobQueue.SCHEMA);
    }

    /** Fills the empty queue with the {@linkplain JobAudit#imported imported} jobs. */
    void fill(int jobs) throws ExecutionException, InterruptedException {
        Queue<Future<JobId>> pending = new ArrayDeque<>();
        for (int first = 1; first <= jobs; first += BATCH_JOBS) {
            if (pending.size() == PENDING_BATCHES_MAX) {
                pending.remove().get();
            }
            pending.add(group.submit(new Import(IntStream.range(first, Math.min(jobs + 1, first + BATCH_JOBS))
                    .mapToObj(JobAudit::imported)
                    .toList())));
        }
        long last = 0;
        for (Future<JobId> batch : pending) {
            last = batch.get().value();
        }
        require(last == jobs, "the last of " + jobs + " imported jobs has the id " + last);
    }

    void start() {
        for (int i = 0; i < WRITERS; i++) {
            writers.add(threads.submit(() -> {
                while (!isStopping) {
                    write(ThreadLocalRandom.current());
                }
                return null;
            }));
        }
    }

    /** Gives the next jobs priorities. */
    void useVersion2() {
        version = 2;
    }

    private void write(RandomGenerator random) throws ExecutionException, InterruptedException {
        int needed = version;
        int priority = needed == 1 ? 0 : random.nextInt(JobQueue.PRIORITY_MAX + 1);
        Submit job = new Submit("queue" + random.nextInt(100), "job " + random.nextLong(), priority);
        long beganNanos = System.nanoTime();
        JobId id = group.submit(job, needed).get();
        noteAnswer(beganNanos);
        audit.acknowledged(id.value(), job);

        Finish finish = new Finish(audit.drawToFinish(random));
        beganNanos = System.nanoTime();
        group.submit(finish).get();
        noteAnswer(beganNanos);
    }

    private void noteAnswer(long beganNanos) {
        waits.add(new Wait(beganNanos, System.nanoTime()));
        answered.incrementAndGet();
    }

    /** Waits until this many further commands are answered. */
    void awaitCommands(int count) throws Exception {
        long wanted = answered.get() + count;
        nodes.await(count + " commands", () -> {
            for (Future<?> writer : writers) {
                if (writer.isDone()) {
                    writer.get();
                }
            }
            return answered.get() >= wanted;
        });
    }

    /** Returns when all commands are answered. */
    void stop() throws ExecutionException, InterruptedException {
        isStopping = true;
        for (Future<?> writer : writers) {
            writer.get();
        }
    }

    /** Returns the whole waits, in nanoseconds, of the commands that were pending at some time of this span. */
    LongSummaryStatistics waitsBetween(long fromNanos, long untilNanos) {
        return waits.stream()
                .filter(wait -> wait.untilNanos() - fromNanos >= 0 && untilNanos - wait.fromNanos() >= 0)
                .mapToLong(wait -> wait.untilNanos() - wait.fromNanos())
                .summaryStatistics();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
