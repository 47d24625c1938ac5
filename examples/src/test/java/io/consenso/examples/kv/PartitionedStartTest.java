// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static io.consenso.examples.kv.ClusterNodes.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.consenso.engine.InvariantViolation;
import io.consenso.examples.kv.internal.cluster.Slots;
import io.consenso.examples.kv.internal.server.RespClient;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.extractor.Extractors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** Starts a node again, alone or with other flags. */
@Tag("process")
class PartitionedStartTest {
    @TempDir
    Path data;

    @Test
    void aNodeRefusesAnotherLayoutAndThenServesWithoutTheDirectory() throws IOException, InterruptedException {
        try (ClusterNodes nodes = new ClusterNodes(data, "--partitions=3", "--copies=1", "--engine=paxos")) {
            nodes.startAll();
            String key = RedisClusterTest.keyOf(
                    new Slots(3), nodes.numbers("a", "leads").getFirst());
            nodes.call("a", a -> a.set(key, "stays"));
            ClusterNodes.IDS.forEach(nodes::stop);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> nodes.start("a", List.of("--engine=paxos")))
                    .withMessageContaining("has the data of partitions");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> nodes.start("a", List.of("--engine=paxos", "--partitions=4")))
                    .withMessageContaining("started with 4 partitions, but its data has 3");
            nodes.start("a");
            await("readiness", () -> nodes.status("a", "ready") == 200);
            assertThat(nodes.status("a", "live")).isEqualTo(200);
            assertThat(nodes.status("a", "metrics")).isEqualTo(200);
            assertThat(nodes.<String>call("a", a -> a.getDel(key))).isEqualTo("stays");
        }
    }

    @Test
    void aNodeClaimsSlotsOnlyWhenTheyAreServed() throws IOException, InterruptedException {
        try (ClusterNodes nodes = new ClusterNodes(data, "--partitions=1")) {
            nodes.want(ClusterNodes.IDS);
            nodes.start("a");
            assertThat(nodes.call("a", Jedis::clusterNodes)).endsWith("connected\n");
            assertThat(nodes.call("a", Jedis::clusterInfo)).contains("cluster_slots_assigned:0");
            assertThat(RespClient.exchange(nodes.port("a"), "CLUSTER SLOTS\n")).isEqualTo("*0\r\n");

            nodes.start("b");
            nodes.start("c");
            await("all slots", () -> nodes.call("a", Jedis::clusterNodes).contains(" 0-16383"));
            // A leader is elected earlier, but serves only when the directory has confirmed it.
            assertThat(ClusterNodes.IDS)
                    .anyMatch(id -> !nodes.info(id, "problem").contains("not founded"));
            assertThat(RespClient.exchange(nodes.port("a"), "ASKING\nINCR key\n"))
                    .isEqualTo("+OK\r\n:1\r\n");

            nodes.stop("b");
            nodes.stop("c");
            await("no slots", () -> !nodes.call("a", Jedis::clusterNodes).contains(" 0-16383"));
        }
    }

    @Test
    void aHaltedCopyGivesUpItsSlotsAndTheNodeRunsOn() throws IOException, InterruptedException {
        try (ClusterNodes nodes = new ClusterNodes(data, "--partitions=2", "--copies=1")) {
            nodes.want(List.of("a"));
            nodes.start("a");
            await("all slots", () -> nodes.call("a", Jedis::clusterNodes).contains(" 0-16383"));
            // No command makes the store fail.
            Partitions partitions = (Partitions) Extractors.byName("partitions").apply(nodes.node("a"));
            ReplicaLoop<?> loop = (ReplicaLoop<?>) Extractors.byName("running.loop")
                    .apply(partitions.replicas().get(0));
            loop.end().halt(new InvariantViolation("planted"));

            await("half the slots", () -> nodes.call("a", Jedis::clusterNodes).endsWith("connected 8192-16383\n"));
            assertThat(RespClient.exchange(nodes.port("a"), "INCR key\n")).isEqualTo(":1\r\n");
            assertThat(nodes.status("a", "live")).isEqualTo(200);
        }
    }

    @Test
    void theDataOfOneGroupIsRefusedAndStays() throws IOException {
        try (ClusterNodes nodes = new ClusterNodes(data)) {
            nodes.want(List.of("a"));
            nodes.start("a");
            nodes.call("a", a -> a.set("key", "stays"));
            nodes.stop("a");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> nodes.start("a", List.of("--partitions=4", "--copies=1")))
                    .withMessageContaining("has the data of one group");
            nodes.start("a");
            assertThat(nodes.<String>call("a", a -> a.get("key"))).isEqualTo("stays");
        }
    }
}
