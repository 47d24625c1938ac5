// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.migration;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.Bytes;
import io.consenso.TypedGroup;
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.tests.processes.load.Load;
import io.consenso.tests.processes.migration.JobQueue.Answer;
import io.consenso.tests.processes.migration.JobQueue.Change;
import io.consenso.tests.processes.migration.JobQueue.Find;
import io.consenso.tests.processes.migration.JobQueue.Finish;
import io.consenso.tests.processes.migration.JobQueue.Import;
import io.consenso.tests.processes.migration.JobQueue.JobId;
import io.consenso.tests.processes.migration.JobQueue.Submit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Writers that submit and finish jobs, each one command at a time. The client repeats a command until it is answered, so
 * each failure fails the scenario.
 */
final class JobLoad extends Load {
    private static final int WRITERS = 4;
    private static final int BATCH_JOBS = 1_000;
    private static final int PENDING_BATCHES_MAX = 4;

    private final TypedGroup<Change, Find, Answer, Bytes> group;
    private final ExpectedTables expected;
    private volatile int version = 1;

    JobLoad(JobNodes nodes, ExpectedTables expected) {
        super(nodes::await);
        this.expected = expected;
        group = nodes.client.typed(JobQueue.SCHEMA);
    }

    /** Fills the empty queue with the {@linkplain ExpectedTables#imported imported} jobs. */
    void fill(int jobs) throws ExecutionException, InterruptedException {
        Queue<Future<JobId>> pending = new ArrayDeque<>();
        for (int first = 1; first <= jobs; first += BATCH_JOBS) {
            if (pending.size() == PENDING_BATCHES_MAX) {
                pending.remove().get();
            }
            pending.add(group.submit(new Import(IntStream.range(first, Math.min(jobs + 1, first + BATCH_JOBS))
                    .mapToObj(ExpectedTables::imported)
                    .toList())));
        }
        long last = 0;
        for (Future<JobId> batch : pending) {
            last = batch.get().value();
        }
        require(last == jobs, "the last of " + jobs + " imported jobs has the id " + last);
    }

    void start() {
        start(WRITERS, Duration.ZERO, client -> random -> write(client, random));
    }

    /** Gives the next jobs priorities. */
    void useVersion2() {
        version = 2;
    }

    private void write(int client, RandomGenerator random) throws ExecutionException, InterruptedException {
        int needed = version;
        int priority = needed == 1 ? 0 : random.nextInt(JobQueue.PRIORITY_MAX + 1);
        Submit job = new Submit("queue" + random.nextInt(100), "job " + random.nextLong(), priority);
        long request = audit().begin(client, "submit", Kind.COMMAND);
        long id = group.submit(job, needed).get().value();
        audit().answered(request, id);
        expected.acknowledged(id, job);

        int finished = expected.drawToFinish(random);
        request = audit().begin(client, "finish", Kind.COMMAND);
        group.submit(new Finish(finished)).get();
        audit().answered(request, finished);
    }
}
