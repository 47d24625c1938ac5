// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.jobs;

import io.consenso.engine.EngineFactory;
import io.consenso.examples.jobs.ReleasedJobQueue.*;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.testkit.trial.ApplicationBuild;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.Workload;
import io.consenso.testkit.trial.Workload.Request;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("long")
class UpgradeTrialTest {
    private static final int JOBS = 20;

    static Stream<EngineFactory<?>> engines() {
        return Stream.of(Raft.engine(), Paxos.engine());
    }

    @ParameterizedTest
    @MethodSource("engines")
    void upgradesUnderEveryFault(EngineFactory<?> engine) {
        var released = ApplicationBuild.of(1, ReleasedJobQueue::new);
        var next = ApplicationBuild.of(3, JobQueue::new).withNewRequests((random, _) -> newRequest(random));
        Trial.ofUpgrade(engine, released, next)
                .workload(Workload.commands(ReleasedJobQueue.SCHEMA, UpgradeTrialTest::oldCommand))
                .run(3);
    }

    private static Change oldCommand(RandomGenerator random) {
        int id = 1 + random.nextInt(JOBS);
        return switch (random.nextInt(7)) {
            case 0, 1 -> new Enqueue("k" + id, "q" + id % 2, "x", 2);
            case 2, 3 -> new Claim("q" + id % 2, "worker", 100 + random.nextInt(2000));
            case 4, 5 -> new Finish(id, 1 + random.nextInt(2), random.nextBoolean(), "outcome", 1000);
            default -> new Revive(id);
        };
    }

    private static Request newRequest(RandomGenerator random) {
        int id = 1 + random.nextInt(JOBS);
        String queue = "q" + id % 2;
        return switch (random.nextInt(4)) {
            case 0 ->
                Request.command("", JobQueue.SCHEMA, new JobQueue.Enqueue("o" + id, queue, "x", 2, Optional.of("ann")));
            case 1 -> Request.command("", JobQueue.SCHEMA, new JobQueue.Cancel(id));
            case 2 ->
                Request.command("", JobQueue.SCHEMA, new JobQueue.Lease("l" + id, new JobQueue.Claim(queue, "w", 500)));
            default -> Request.query("", JobQueue.SCHEMA, new JobQueue.ByQueue(queue, null));
        };
    }
}
