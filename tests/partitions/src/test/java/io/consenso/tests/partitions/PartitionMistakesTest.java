// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ReadMode;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.partitions.proto.Layout;
import io.consenso.partitions.proto.TableChange;
import io.consenso.partitions.proto.TableHeader;
import io.consenso.runtime.ReplicaListener;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Code of the application that breaks the rules. */
@Tag("long")
class PartitionMistakesTest extends PartitionedTest {
    @Test
    void twoPartitionsNeverShareAStateMachine() {
        prepare(2);
        cluster.settings = (_, builder) -> {
            Tally shared = new Tally();
            builder.stateMachine(_ -> shared);
        };
        cluster.want(1, 2, 3);
        cluster.boot(1, 2, 3);
        cluster.run(5_000);
        assertThat(cluster.on(1).health().problem().orElse("")).contains("must return a new state machine");
    }

    @Test
    void aCopyThatReturnsNeverGetsTheStateMachineOfTheDeletedOne() {
        prepare(1);
        Map<Integer, Tally> kept = new HashMap<>();
        cluster.settings =
                (number, builder) -> builder.stateMachine(_ -> kept.computeIfAbsent(number, _ -> new Tally()));
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
        cluster.found(new int[] {1, 2, 4}, 4);
        cluster.until(() -> cluster.deletions().contains("n3 " + cluster.group(0)));
        cluster.want(1, 2, 3);
        cluster.run(5_000);
        assertThat(cluster.on(3).advice().orElse("")).contains("must return a new state machine");
        assertThat(cluster.await(cluster.member(3).read(0, ReadMode.LOCAL))).isEqualTo(1);
    }

    @Test
    void aFactoryThatThrowsAnErrorIsReportedAndTriedAgain() {
        prepare(1);
        cluster.found(1, 2, 3);
        AtomicBoolean fails = new AtomicBoolean(true);
        cluster.settings = (_, builder) -> builder.stateMachine(_ -> {
            if (fails.get()) {
                throw new AssertionError("not written yet");
            }
            return new Tally();
        });
        cluster.want(1, 2, 4);
        cluster.boot(4);
        cluster.run(5_000);
        assertThat(cluster.on(1).advice().orElse("")).contains("n4: cannot run orders.0-of-1", "not written yet");
        fails.set(false);
        cluster.awaitSettled();
    }

    @Test
    void aStartThatLacksMemoryIsReportedAndTriedAgain() {
        prepare(1);
        cluster.found(1, 2, 3);
        AtomicBoolean fails = new AtomicBoolean(true);
        cluster.settings = (_, builder) -> builder.listener(_ -> {
            if (fails.get()) {
                throw new OutOfMemoryError("no thread");
            }
            return new ReplicaListener() {};
        });
        cluster.want(1, 2, 4);
        cluster.boot(4);
        cluster.run(5_000);
        assertThat(cluster.on(1).advice().orElse("")).contains("n4: cannot run orders.0-of-1", "no thread");
        fails.set(false);
        cluster.awaitSettled();
    }

    @Test
    void aFactoryOfListenersThatThrowsAnErrorIsReportedAndTriedAgain() {
        prepare(1);
        cluster.found(1, 2, 3);
        AtomicBoolean fails = new AtomicBoolean(true);
        cluster.settings = (_, builder) -> builder.listener(_ -> {
            if (fails.get()) {
                throw new AssertionError("not written yet");
            }
            return new ReplicaListener() {};
        });
        cluster.want(1, 2, 4);
        cluster.boot(4);
        cluster.run(5_000);
        assertThat(cluster.on(1).advice().orElse("")).contains("n4: cannot run orders.0-of-1", "not written yet");
        fails.set(false);
        cluster.awaitSettled();
    }

    @Test
    void aFactoryThatBlocksIsReported() {
        prepare(1);
        cluster.found(1, 2, 3);
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        cluster.settings = (number, builder) -> builder.stateMachine(_ -> {
            cluster.node(number).host().await(released, PartitionedCluster.LONG.toNanos());
            return new Tally();
        });
        cluster.want(1, 2, 4);
        cluster.boot(4);
        cluster.run(12_000);
        assertThat(cluster.warnings()).anyMatch(line -> line.contains("n4: the factory blocks for orders.0-of-1"));
        released.complete(true);
        cluster.awaitSettled();
        assertThat(cluster.on(4).advice().orElse("")).doesNotContain("blocks");
    }

    @Test
    void aNodeIsNotReadyWhileBlockedCallbacksMakeItRefuseCalls() {
        prepare(1);
        cluster.found(1, 2, 3);
        PartitionedCluster.Caller member = cluster.member(1);
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        List<Throwable> refusals = new ArrayList<>();
        cluster.until(() -> {
            member.process().run(() -> {
                var _ = member.calls().partition(0).feedEnd().whenComplete((_, failure) -> {
                    if (failure == null) {
                        member.process().host().await(released, PartitionedCluster.LONG.toNanos());
                    } else {
                        refusals.add(failure);
                    }
                });
            });
            return !refusals.isEmpty();
        });
        assertThat(refusals.getFirst()).isInstanceOf(ConsensusException.Overloaded.class);
        assertThat(cluster.on(1).health().problem().orElse("")).contains("callbacks");
        released.complete(true);
        cluster.awaitSettled();
    }

    @Test
    void aClientCannotChangeTheDirectory() {
        prepare(1);
        cluster.found(1, 2, 3);
        SimulatedNode process = cluster.client(1).process();
        Client client = Client.open(process.transport(), cluster.group(-1), ClientOptions.defaults(), process.host());
        TableChange.Builder change = TableChange.newBuilder()
                .setHeader(
                        TableHeader.newBuilder().setLayout(Layout.newBuilder().setCount(2)));
        for (int version = 0; version < 20; version++) {
            Bytes command = Bytes.wrap(change.setVersion(version).build().toByteArray());
            assertThatThrownBy(() -> cluster.await(process.call(() -> client.propose(command))))
                    .hasCauseInstanceOf(ConsensusException.Rejected.class);
        }
        cluster.found(new int[] {1, 2, 4}, 4);
    }
}
