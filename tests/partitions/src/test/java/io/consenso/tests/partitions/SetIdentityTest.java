// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static io.consenso.tests.runtime.fixture.PartitionedCluster.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.client.ClientOptions;
import io.consenso.partitions.PartitionClient;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Node;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Frame;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.trial.internal.partitions.SimulatedPartitions;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node follows each directory that replaces its own, but none of another system with the same name. */
@Tag("slow")
class SetIdentityTest extends PartitionedTest {
    private static final List<PeerId> OTHERS = List.of(n(7), n(8), n(9));

    private void foundProduction() {
        prepare(1);
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
    }

    private void replaceDirectoryOn(int node) {
        for (int holder : cluster.running()) {
            cluster.offline(holder, storage -> storage.removeGroup(cluster.group(-1)));
        }
        cluster.offline(
                node,
                storage -> Backup.importState(InputStream.nullInputStream(), storage, cluster.group(-1), n(node)));
    }

    private SimulatedPartitions otherSystem() {
        return new SimulatedPartitions(cluster.simulation, PartitionedCluster.NAME, new SimulatedPartitions.Program() {
            @Override
            public Partitions start(SimulatedNode process, Node node) throws IOException {
                return Partitions.builder(PartitionedCluster.NAME)
                        .partitions(cluster.count)
                        .engine(engine())
                        .stateMachine(_ -> new Tally())
                        .options(ReplicaOptions.builder().servesClients(true).build())
                        .autopilot(cluster.autopilots)
                        .start(node, () -> SimulatedPartitions.addresses(OTHERS));
            }
        });
    }

    /** Starts the system with a restored directory, whose history could replace another one. */
    private PartitionedCluster.Caller startRestored(SimulatedPartitions other) {
        other.offline(
                n(7), storage -> Backup.importState(InputStream.nullInputStream(), storage, cluster.group(-1), n(7)));
        OTHERS.forEach(other::boot);
        cluster.until(() -> other.on(n(7)).filter(own -> own.health().isReady()).isPresent());
        return new PartitionedCluster.Caller(cluster.node(7), other.on(n(7)).orElseThrow());
    }

    @Test
    @Tag("long")
    void aWrongListLeavesNoTraceInEitherSystem() {

        foundProduction();
        PartitionedCluster.Caller other = startRestored(otherSystem());
        cluster.crash(1, 2, 3);
        cluster.want(7, 8, 9);
        cluster.boot(1);
        cluster.run(2_000);
        assertThat(cluster.on(1).advice().orElse("")).contains("leads another directory");
        CompletableFuture<Long> command = cluster.member(1).add(0);
        cluster.run(5_000);
        assertThat(command.exceptionally(_ -> 0L).getNow(0L)).isZero();

        cluster.crash(1);
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 2);
        addToAll(other, 1);
        assertThat(cluster.deletions()).isEmpty();
    }

    @Test
    void aRestoredDirectoryThatGetsALateFrameOfTheDeletedOneWaitsForARestart() {
        prepare(1);
        String channel = "autopilot/" + cluster.group(-1);
        List<Frame> late = new ArrayList<>();
        cluster.simulation.network().filter((from, to, group, frame) -> {
            if (from.equals(n(2)) && to.equals(n(1)) && group.equals(channel)) {
                late.add(Frame.of(frame));
            }
            return Verdict.DELIVER;
        });
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
        cluster.simulation.network().unfilter();

        replaceDirectoryOn(1);
        cluster.boot(1, 2);
        cluster.run(1_000);
        cluster.node(2)
                .run(() -> late.forEach(frame -> cluster.node(2).transport().send(channel, n(1), frame)));
        cluster.run(1_000);
        cluster.boot(3);
        awaitAdvice(1, "has a restored backup, but n2 belongs to a group");

        cluster.crash(1);
        cluster.boot(1);
        cluster.awaitSettled();
        addToAll(cluster.member(1), 2);
    }

    @Test
    @Tag("long")
    void aNodeThatHasMissedTwoRestoresOnEmptyDisksReturns() {
        foundProduction();
        replaceDirectoryOn(4);
        cluster.found(2, 3, 4);
        replaceDirectoryOn(5);
        cluster.found(3, 4, 5);
        cluster.found(new int[] {1, 4, 5}, 1);
        addToAll(cluster.member(1), 2);
    }

    @Test
    @Tag("long")
    void aDirectoryThatWantsOnlyEmptyNodesContinuesTheSetOfThoseThatLeave() {
        foundProduction();
        replaceDirectoryOn(4);
        cluster.found(new int[] {4, 5, 6}, 1, 2, 3, 4, 5, 6);
        addToAll(cluster.member(4), 2);
    }

    @Test
    @Tag("long")
    void aClientDoesNotSpreadItsCommandsOverTwoSystems() {
        prepare(2);
        cluster.found(1, 2, 3);
        SimulatedNode process = cluster.simulation.node(PeerId.of("client"));
        PartitionClient calls = PartitionClient.open(
                process.transport(), PartitionedCluster.NAME, ClientOptions.defaults(), process.host());
        PartitionedCluster.Caller client = new PartitionedCluster.Caller(process, calls);
        cluster.await(client.add(0));
        PartitionedCluster.Caller other = startRestored(otherSystem());
        SimulatedPartitions.addresses(OTHERS).forEach(client.process().transport()::connect);
        cluster.crash(1, 2, 3);
        assertThat(cluster.await(client.add(1).exceptionally(_ -> 0L))).isZero();
        assertThat(calls.health().problem().orElse("")).contains("other partitions");

        cluster.found(1, 2, 3);
        assertThat(cluster.await(client.add(1))).isOne();
        assertThat(calls.health().isReady()).isTrue();
        addToAll(other, 1);
    }
}
