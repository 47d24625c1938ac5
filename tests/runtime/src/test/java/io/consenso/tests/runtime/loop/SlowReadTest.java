// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.runtime.LeaderCalls;
import io.consenso.runtime.NodeOptions;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.HookedMachine;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads of the log take time here. The simulator fails a test in which the loop lane waits for one. */
class SlowReadTest extends ReplicaTest {
    private Duration readTime = Duration.ofMillis(1);
    private int reads;

    private void prepareSlowReads() {
        options.cacheBytes(1);
        prepare(3, 1);
        cluster.storage((node, storage) -> new ForwardingStorage(storage) {
            @Override
            public Log log(String group) {
                return group.equals(GROUP) ? new SlowLog(node, super.log(group)) : super.log(group);
            }
        });
    }

    @Test
    void aSlowReadForAFollowerDelaysNeitherItsGroupNorAnother() {
        prepareSlowReads();
        SimulatedCluster<HookedMachine> other = cluster.furtherGroup("other", engine(), this::machine);
        PeerId leader = cluster.start().awaitLeader(SOON);
        other.awaitLeader(SOON);
        PeerId behind = others(leader).getFirst();
        simulation
                .network()
                .filter((_, to, group, _) -> group.equals(GROUP) && to.equals(behind) ? Verdict.DROP : Verdict.DELIVER);
        proposeMany(leader, 20, "a");
        run(200);
        long epoch = cluster.status(leader).epoch();
        readTime = Duration.ofSeconds(4);
        reads = 0;

        simulation.network().unfilter();
        runUntil(() -> reads > 0);
        for (int i = 0; i < 30; i++) {
            other.await(other.propose(leader, Bytes.ofUtf8("b")), Duration.ofMillis(50));
            cluster.await(ask(leader), Duration.ofMillis(50));
            run(100);
        }

        assertThat(texts(behind)).isEmpty();
        assertAllAgree();
        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
    }

    @Test
    void aSlowReadTakesNoMemoryFromTheFramesOfOtherGroups() {
        prepareSlowReads();
        SimulatedCluster<HookedMachine> other = cluster.furtherGroup("other", engine(), this::machine);
        NodeOptions small = NodeOptions.builder().memoryBytesMax(5_000_000).build();
        other.nodeOptions(small);
        cluster.nodeOptions(small).transport(SendBudgetTest.QueueingTransport::new);
        PeerId leader = cluster.start().awaitLeader(SOON);
        other.awaitLeader(SOON);
        PeerId behind = others(leader).getFirst();
        simulation
                .network()
                .filter((_, to, group, _) -> group.equals(GROUP) && to.equals(behind) ? Verdict.DROP : Verdict.DELIVER);
        proposeMany(leader, 20, "a");
        run(200);
        readTime = Duration.ofSeconds(4);
        reads = 0;

        simulation.network().unfilter();
        runUntil(() -> reads > 0);

        for (PeerId peer : others(behind)) {
            other.await(other.propose(peer, Bytes.wrap(new byte[100_000])), Duration.ofMillis(100));
        }
        assertThat(texts(behind)).isEmpty();
    }

    @Test
    void aLeaderIsElectedAlthoughUncommittedEntriesMustBeReadFromTheDisk() {
        prepareSlowReads();
        PeerId leader = cluster.start().awaitLeader(SOON);
        propose(leader, "a");
        deafen(leader);
        var _ = send(leader, "b");
        run(50);
        readTime = Duration.ofMillis(100);

        cluster.crash(leader);
        PeerId next = cluster.awaitLeader(SOON);

        assertThat(propose(next, "c")).isEqualTo(3);
    }

    @Test
    void aNewMemberCatchesUpFromTheDisk() {
        prepareSlowReads();
        PeerId joining = cluster.peer(3);
        cluster.voters(_ -> others(joining)).joining(List.of(joining));
        PeerId leader = cluster.start().awaitLeader(SOON);
        proposeMany(leader, 30, "x".repeat(20_000));
        readTime = Duration.ofMillis(20);

        var members = cluster.status(leader).membership().withVoter(joining, joining.value());
        cluster.await(cluster.call(leader, replica -> LeaderCalls.of(replica).changeMembership(members)), SOON);

        assertAllAgree();
    }

    @Test
    @Tag("slow")
    void aLearnerThatCatchesUpFromTheDiskGainsOnAFastLog() {
        prepareSlowReads();
        PeerId joining = cluster.peer(3);
        cluster.voters(_ -> others(joining)).joining(List.of(joining));
        PeerId leader = cluster.start().awaitLeader(SOON);
        Bytes large = Bytes.wrap(new byte[600_000]);
        readTime = Duration.ofNanos(50_000);
        for (int i = 0; i < 20; i++) {
            cluster.await(cluster.propose(leader, large), SOON);
        }
        var members = cluster.status(leader).membership().withLearner(joining, joining.value());
        var _ = cluster.call(leader, replica -> LeaderCalls.of(replica).changeMembership(members));
        runUntil(() -> log(joining).lastIndex() > 4);

        for (int i = 0; i < 30; i++) {
            cluster.await(cluster.propose(leader, large), SOON);
        }

        assertThat(log(leader).lastIndex() - log(joining).lastIndex()).isLessThan(10);
    }

    private final class SlowLog implements Log {
        private final SimulatedNode node;
        private final Log log;

        SlowLog(SimulatedNode node, Log log) {
            this.node = node;
            this.log = log;
        }

        @Override
        public List<Entry> entries(long from, long toExclusive, long bytesMax) {
            reads++;
            node.takes(readTime);
            return log.entries(from, toExclusive, bytesMax);
        }

        @Override
        public Optional<Bytes> hardState() {
            return log.hardState();
        }

        @Override
        public LogPosition floor() {
            return log.floor();
        }

        @Override
        public long lastIndex() {
            return log.lastIndex();
        }

        @Override
        public OptionalLong epochAt(long index) {
            return log.epochAt(index);
        }
    }
}
