// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.jobs;

import static io.consenso.examples.jobs.JobQueue.JOBS;
import static io.consenso.examples.jobs.JobQueue.SCHEMA;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.examples.jobs.JobQueue.Claim;
import io.consenso.examples.jobs.JobQueue.Find;
import io.consenso.examples.jobs.JobQueue.Job;
import io.consenso.jackson3.Jackson3Codec;
import io.consenso.raft.Raft;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.replay.LogReplay;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Submits the logged commands of the guide "Find out what happened" to a simulated queue, and compares the results with
 * the guide. With {@code -Djobs.archive=PATH}, it reads that archive instead.
 */
@Tag("slow")
class WhatHappenedTest {
    private static String guide;
    private static String archive;

    @BeforeAll
    static void runTheQueue(@TempDir Path directory) throws IOException {
        guide = Files.readString(Path.of("../../docs/operate/find-out-what-happened.md"));
        archive = System.getProperty("jobs.archive");
        if (archive != null) return;
        archive = directory.toString();
        try (var simulation = new Simulation(1)) {
            var nodes = SimulatedCluster.of(simulation, Raft.engine(), 1, JobQueue::new)
                    .options(ReplicaOptions.builder().version(2).build());
            var cluster = nodes.furtherGroup("jobs", Raft.engine(), _ -> new JobQueue())
                    .options(
                            ReplicaOptions.builder().version(2).archive(archive).build());
            nodes.start();
            simulation.run(Duration.ofSeconds(5));
            for (String line :
                    guide.lines().filter(text -> text.contains("@type")).toList()) {
                var reply = cluster.propose(cluster.peer(1), Bytes.ofUtf8(line.substring(line.indexOf('{'))));
                simulation.run(Duration.ofSeconds(3));
                assertThat(reply).isDone();
            }
        }
    }

    @Test
    void printsTheSteps() throws IOException {
        // tag::steps[]
        try (var replay = LogReplay.ofArchive(archive, "jobs").start(SCHEMA, new JobQueue())) {
            replay.steps().filter(step -> step.command().isPresent()).forEach(System.out::println);
        }
        // end::steps[]
    }

    @Test
    void theGuideShowsTheStepsAndTheRow() throws IOException {
        try (var replay = LogReplay.ofArchive(archive, "jobs").start(SCHEMA, new JobQueue())) {
            List<String> shown =
                    guide.lines().filter(line -> line.startsWith("entry ")).toList();
            assertThat(replay.steps().filter(step -> step.command().isPresent()))
                    .isNotEmpty()
                    .zipSatisfy(
                            shown,
                            (step, line) -> assertThat(withoutTimes(step.toString()))
                                    .containsSubsequence(withoutTimes(line).split("\\.{3}", -1)));

            Bytes row = Jackson3Codec.of(Job.class).encode(replay.ask(new Find(1)));
            assertThat(withoutTimes(guide)).contains(withoutTimes(row.toUtf8()));
        }
    }

    @Test
    void theJobIsReadyOneEntryBeforeTheClaim() throws IOException {
        long claim;
        try (var replay = LogReplay.ofArchive(archive, "jobs").start(SCHEMA, new JobQueue())) {
            var step = replay.writesTo(JOBS, 1L).toList().get(1).step();
            assertThat(step.command()).containsInstanceOf(Claim.class);
            claim = step.index();
        }
        try (var replay = LogReplay.ofArchive(archive, "jobs").from(claim - 1).start(SCHEMA, new JobQueue())) {
            assertThat(replay.ask(new Find(1)).state()).isEqualTo(JobQueue.State.READY);
        }
    }

    private static String withoutTimes(String text) {
        return text.replaceAll("entry \\d+ at \\S+|\\d{13}", "TIME");
    }
}
