// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.replay.LogReplay;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.EngineTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** A simulated group with an archive. */
abstract class ArchivedGroupTest extends EngineTest {
    static final Duration LIMIT = Duration.ofSeconds(30);

    Simulation simulation = new Simulation(1);
    ReplicaOptions.Builder options = ReplicaOptions.builder();
    SimulatedCluster<?> cluster;

    @TempDir
    Path archive;

    @TempDir
    Path temporary;

    @AfterEach
    void leavesNoFiles() {
        simulation.close();
        assertThat(temporary).isEmptyDirectory();
    }

    void start(Supplier<? extends ReplicatedState> machines) {
        cluster = SimulatedCluster.of(simulation, engine(), 3, machines)
                .options(_ -> options.archive(archive.toString()).build())
                .start();
        rest();
    }

    void rest() {
        simulation.run(Duration.ofSeconds(5));
    }

    PeerId leader() {
        return cluster.awaitLeader(LIMIT);
    }

    /** Proposes the commands together, and returns their replies. */
    List<String> send(String... commands) {
        var replies = cluster.batch(
                leader(),
                Stream.of(commands)
                        .<Function<Replica, CompletableFuture<Bytes>>>map(
                                command -> replica -> replica.propose(Bytes.ofUtf8(command)))
                        .toList());
        rest();
        return replies.stream()
                .map(reply -> reply.isCompletedExceptionally()
                        ? "rejected"
                        : cluster.await(reply, LIMIT).toUtf8())
                .toList();
    }

    long applied() {
        return cluster.status(leader()).appliedIndex();
    }

    long snapshot() {
        long index = cluster.await(cluster.checkpoint(leader()), LIMIT).index();
        rest();
        return index;
    }

    LogReplay.Builder archived() {
        return LogReplay.ofArchive(archive.toString(), cluster.name()).temporaryDirectory(temporary);
    }

    LogReplay.Builder stored() {
        return LogReplay.ofStorage(cluster.node(leader()).storage(), cluster.name())
                .temporaryDirectory(temporary);
    }
}
