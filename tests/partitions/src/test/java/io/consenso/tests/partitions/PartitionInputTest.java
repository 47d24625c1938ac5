// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.GroupCalls;
import io.consenso.PeerId;
import io.consenso.partitions.PartitionCalls;
import io.consenso.partitions.Partitions;
import io.consenso.partitions.Placement;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionInputTest extends PartitionedTest {
    private void assertRefused(String message, int... nodes) {
        cluster.want(nodes);
        cluster.boot(nodes);
        for (int node : nodes) {
            awaitAdvice(node, message);
        }
        cluster.run(7_000);
        for (int node : nodes) {
            assertThat(cluster.on(node).health().problem().orElseThrow()).contains(message);
            assertThat(cluster.node(node).storage().groups()).isEmpty();
        }
        assertThat(cluster.warnings()).hasSize(nodes.length).allMatch(line -> line.contains(message));
    }

    @Test
    void moreCopiesThanNodes() {
        prepare(2);
        assertRefused("3 copies need 3 nodes, but there are only [n1, n2]", 1, 2);
    }

    @Test
    void tooFewZones() {
        prepare(2);
        cluster.useZones();
        assertRefused("3 copies need 3 zones, but there are only [z1, z2]", 1, 2, 4);
    }

    @Test
    void aNodeWithoutAZone() {
        prepare(2);
        cluster.settings = (number, builder) -> {
            if (number < 3) {
                builder.zone("z" + number);
            }
        };
        assertRefused("[n3] have none", 1, 2, 3);
    }

    @Test
    void foundersWithDifferentNumbersOfPartitions() {
        prepare(2);
        cluster.settings = (number, builder) -> builder.partitions(number == 2 ? 3 : 2);
        assertRefused("the number cannot change", 1, 2, 3);
    }

    @Test
    void foundersWithDifferentNumbersOfCopies() {
        prepare(2);
        cluster.settings = (number, builder) -> builder.copies(number == 2 ? 1 : 3);
        assertRefused("start all processes with the same number", 1, 2, 3);
    }

    @Test
    void foundingIsNotAllowed() {
        prepare(2);
        cluster.autopilots = cluster.autopilots.withMayFound(false);
        assertRefused("may not found the partitions", 1, 2, 3);
    }

    @Test
    @Tag("long")
    void anotherNumberOfPartitionsLater() {
        prepare(2);
        Placement before = cluster.found(1, 2, 3);
        cluster.settings = (_, builder) -> builder.partitions(5);
        cluster.crash(3);
        cluster.want(1, 2, 3, 4);
        cluster.boot(3, 4);
        awaitAdvice(4, "n4 was started with 5 partitions, but the directory has 2");
        assertThat(cluster.refusedStart(3).orElseThrow())
                .hasMessageContaining("n3 was started with 5 partitions, but its data has 2");
        cluster.run(5_000);
        assertThat(cluster.on(4).health().isReady()).isFalse();
        assertThat(cluster.node(4).storage().groups()).isEmpty();
        assertThat(holders(cluster.awaitPlacement(_ -> true))).isEqualTo(holders(before));
    }

    @Test
    @Tag("long")
    void aListThatShrinksTooFarMovesNothing() {
        prepare(2);
        cluster.settings = (_, builder) -> builder.drainTimeout(Duration.ofSeconds(5));
        cluster.found(1, 2, 3);
        cluster.want(1, 2);
        cluster.await(cluster.stop(3));
        assertThat(cluster.warnings())
                .anyMatch(line -> line.contains("stops before its copies have moved: 3 copies need 3 nodes"));
        assertThat(cluster.deletions()).isEmpty();
        addToAll(cluster.member(1), 1);
    }

    @Test
    @Tag("slow")
    void anAdministratorNeedsNoServesClients() {
        prepare(1);
        cluster.options.servesClients(false);
        cluster.transports = node -> PartitionedCluster.withAdministrators(node, _ -> true);
        cluster.found(1, 2, 3);
        assertThat(cluster.await(cluster.client(1).add(0))).isEqualTo(1);
        assertThat(cluster.backup(0)).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void withoutServesClientsOnlyNodesMayCall(boolean authenticates) {
        prepare(1);
        cluster.transports =
                node -> authenticates ? PartitionedCluster.withAdministrators(node, _ -> false) : node.transport();
        cluster.options.servesClients(false);
        cluster.found(1, 2, 3, 4);
        IntStream.rangeClosed(1, 4).forEach(node -> addToAll(cluster.member(node), node));
        assertThatThrownBy(() -> cluster.await(cluster.client(1).add(0))).hasMessageContaining("servesClients");
        assertThatThrownBy(() -> cluster.backup(0)).hasMessageContaining("servesClients");
    }

    @Test
    @Tag("long")
    void aFailingFactoryIsReportedAndTriedAgain() {
        prepare(1);
        AtomicBoolean fails = new AtomicBoolean(true);
        cluster.settings = (number, builder) -> builder.stateMachine(_ -> {
            if (number == 2 && fails.get()) {
                throw new IOException("no room");
            }
            return new Tally();
        });
        cluster.want(1, 2, 3);
        cluster.boot(1, 2, 3);
        awaitAdvice(1, "n2: cannot run orders.0-of-1, and tries again: no room");
        fails.set(false);
        cluster.awaitSettled();
    }

    @Test
    void namesAndNumbers() {
        for (String name : List.of("", "a.b", "a/b", "-a", "a b", "x".repeat(65))) {
            assertThatThrownBy(() -> Partitions.builder(name)).hasMessageContaining("1 to 64 ASCII letters");
        }
        Partitions.Builder builder = Partitions.builder("orders");
        assertThatThrownBy(() -> builder.partitions(0)).hasMessage("there must be 1 to 16384 partitions, not 0");
        assertThatThrownBy(() -> builder.partitions(16_385)).hasMessageContaining("not 16385");
        assertThatThrownBy(() -> builder.copies(0)).hasMessage("there must be 1 to 9 copies, not 0");
        assertThatThrownBy(() -> builder.zone("")).hasMessageContaining("a zone must have");
        assertThatThrownBy(() -> builder.drainTimeout(Duration.ofSeconds(-1))).hasMessageContaining("drainTimeout");
        assertThatThrownBy(() -> builder.moveFromSilentNodeAfter(Duration.ZERO)).hasMessageContaining("positive");
        assertThatThrownBy(() -> builder.options(ReplicaOptions.builder()
                        .preferredLeaders(List.of(PeerId.of("a")))
                        .build()))
                .hasMessageContaining("preferredLeaders");
        prepare(2);
        cluster.boot(1);
        awaitAdvice(1, "cannot read the wanted members: there are 0");
        GroupCalls first = cluster.on(1).partition(0);
        assertThatThrownBy(() -> cluster.on(1).partition(2))
                .hasMessage("the partitions have the numbers 0 to 1, not 2");
        assertThatThrownBy(() -> first.consume("a b", _ -> {})).hasMessageContaining("the name of a consumer");
        cluster.await(cluster.stop(1));
        assertThat(first.propose(Bytes.EMPTY)).isCompletedExceptionally();
    }

    @Test
    void theHashIsAStoredFormat() {
        // The check value of CRC-32C is 0xE3069283.
        assertThat(PartitionCalls.partitionOf(Bytes.ofUtf8("123456789"), 16_384))
                .isEqualTo(0x1283);
        assertThat(PartitionCalls.partitionOf(Bytes.ofUtf8("123456789"), 1_000)).isEqualTo(755);
        assertThat(PartitionCalls.partitionOf(Bytes.EMPTY, 7)).isZero();
    }
}
