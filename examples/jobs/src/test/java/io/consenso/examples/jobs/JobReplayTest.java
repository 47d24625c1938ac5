// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.jobs;

import static io.consenso.examples.jobs.JobQueue.JOBS;
import static io.consenso.examples.jobs.JobQueue.SCHEMA;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.examples.jobs.JobQueue.Claim;
import io.consenso.examples.jobs.JobQueue.Enqueue;
import io.consenso.examples.jobs.JobQueue.Find;
import io.consenso.examples.jobs.JobQueue.Finish;
import io.consenso.examples.jobs.JobQueue.Job;
import io.consenso.raft.Raft;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.replay.LogReplay;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of docs/build/replay.md on the archive of a job queue. */
@Tag("slow")
class JobReplayTest {
    private static String archive;
    private static Instant claimedAt;

    @BeforeAll
    static void runTheQueue(@TempDir Path directory) {
        archive = directory.toString();
        try (var simulation = new Simulation(1)) {
            var nodes = SimulatedCluster.of(simulation, Raft.engine(), 1, JobQueue::new)
                    .options(ReplicaOptions.builder().version(2).build());
            var cluster = nodes.furtherGroup("jobs", Raft.engine(), _ -> new JobQueue())
                    .options(
                            ReplicaOptions.builder().version(2).archive(archive).build());
            nodes.start();
            simulation.run(Duration.ofSeconds(5));
            submit(cluster, new Enqueue("k", "mail", "x", 2, Optional.empty()));
            claimedAt = Instant.ofEpochMilli(
                    submit(cluster, new Claim("mail", "ann", 1_000)).changedAt());
            submit(cluster, new Claim("mail", "bob", 60_000));
            submit(cluster, new Finish(1, 2, true, "sent", 1_000));
        }
    }

    private static Job submit(SimulatedCluster<?> cluster, JobQueue.Change change) {
        var reply = cluster.propose(cluster.peer(1), SCHEMA.commands().encode(change));
        cluster.simulation().run(Duration.ofSeconds(5));
        return (Job) SCHEMA.replies().decode(cluster.await(reply, Duration.ZERO));
    }

    @Test
    void showsAMomentAndTheNextStep() throws IOException {
        // tag::step[]
        try (var replay = LogReplay.ofArchive(archive, "jobs").from(claimedAt).start(SCHEMA, new JobQueue())) {
            assertThat(replay.ask(new Find(1)).worker()).isEqualTo("ann");

            var step = replay.step().orElseThrow(); // stops at a breakpoint in JobQueue.apply
            assertThat(step.firedTimer()).contains("job/1");
            assertThat(step.rows(JOBS).get(1L)).map(Job::outcome).contains("the lease ran out");
        }
        // end::step[]
    }

    @Test
    void listsTheLifeOfAJob() throws IOException {
        // tag::row[]
        try (var replay = LogReplay.ofArchive(archive, "jobs").start(SCHEMA, new JobQueue())) {
            replay.writesTo(JOBS, 1L).forEach(System.out::println);
        }
        // end::row[]
        try (var replay = LogReplay.ofArchive(archive, "jobs").start(SCHEMA, new JobQueue())) {
            assertThat(replay.writesTo(JOBS, 1L))
                    .map(write -> write.after().map(job -> job.state().name()).orElse("removed"))
                    .containsExactly("READY", "RUNNING", "WAITING", "READY", "RUNNING", "DONE", "removed");
        }
    }

    @Test
    void thisBuildBehavesAsRecorded() throws IOException {
        // tag::build[]
        try (var replay = LogReplay.ofArchive(archive, "jobs").start(SCHEMA, new JobQueue())) {
            assertThat(replay.compareWithSeals().difference()).isEmpty();
        }
        // end::build[]
    }
}
