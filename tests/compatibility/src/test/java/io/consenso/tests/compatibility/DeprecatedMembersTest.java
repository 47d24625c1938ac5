// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.coordination.service.MapChange;
import io.consenso.coordination.service.MapWatcher;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.RaftOptions;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.ForwardingStorage;
import io.consenso.testkit.simulation.ForwardingTransport;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.transport.netty.NettyOptions;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Each setting has its own value here, so that arguments in the wrong order show. */
@SuppressWarnings("deprecation")
class DeprecatedMembersTest {
    @Test
    void replicaOptions() {
        ReplicaOptions options = ReplicaOptions.defaults()
                .withCommandBytesMax(1)
                .withPendingMax(3, 4)
                .withRequestTimeout(ofMillis(5))
                .withSessionTtl(ofMillis(6))
                .withSnapshotEvery(7, 8, ofMillis(9))
                .withTrailingEntries(10)
                .withSnapshotChunkBytes(11)
                .withCacheBytes(12);

        assertThat(options)
                .usingRecursiveComparison()
                .isEqualTo(
                        new ReplicaOptions(1, 1 << 20, 3, 4, ofMillis(5), ofMillis(6), 7, 8, ofMillis(9), 10, 11, 12));
        assertThat(options.cacheBytes()).isEqualTo(12);
    }

    @Test
    void raftOptions() {
        RaftOptions options = RaftOptions.defaults()
                .withElectionTimeout(ofMillis(500))
                .withHeartbeatInterval(ofMillis(2))
                .withInFlightMax(3, 4)
                .withEntriesBytesMax(5)
                .withUncommittedBytesMax(6);

        assertThat(options)
                .usingRecursiveComparison()
                .isEqualTo(new RaftOptions(ofMillis(500), ofMillis(2), 3, 4, 5, 6));
        assertThat(options.withElectionTimeout(ofMillis(70)).heartbeatInterval())
                .isEqualTo(ofMillis(7));
        assertThatThrownBy(() -> options.withEntriesBytesMax(0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void paxosOptions() {
        PaxosOptions options = PaxosOptions.defaults()
                .withElectionTimeout(ofMillis(500))
                .withHeartbeatInterval(ofMillis(2))
                .withSlotsMax(3)
                .withEntriesBytesMax(4)
                .withUncommittedBytesMax(5)
                .withQuorums(6, 7)
                .withQuorumReads(true);
        var quorums = Optional.of(new PaxosOptions.QuorumSizes(6, 7));

        assertThat(options)
                .usingRecursiveComparison()
                .isEqualTo(new PaxosOptions(ofMillis(500), ofMillis(2), 3, 4, 5, quorums, true));
        assertThat(options.quorums()).isEqualTo(quorums);
    }

    @Test
    void nettyOptions() {
        PeerId self = PeerId.of("a");
        var peers = Map.of(self, InetSocketAddress.createUnresolved("127.0.0.1", 1));
        var listen = InetSocketAddress.createUnresolved("127.0.0.1", 2);
        NettyOptions options = NettyOptions.of(self, peers)
                .withCluster("c")
                .withListen(listen)
                .withFrameBytesMax(3)
                .withOutboundBytesMax(4 << 20)
                .withHandshakeTimeout(ofMillis(5))
                .withReconnect(ofMillis(6), ofMillis(7))
                .withIdleTimeout(ofMillis(8))
                .withThreads(9);

        assertThat(options)
                .usingRecursiveComparison()
                .withEqualsForType(Object::equals, InetSocketAddress.class)
                .isEqualTo(new NettyOptions(
                        "c", self, listen, peers, 3, 4 << 20, ofMillis(5), ofMillis(6), ofMillis(7), ofMillis(8), 9));
        assertThat(new NettyOptions(
                                "c",
                                self,
                                listen,
                                Map.of(),
                                3,
                                4 << 20,
                                ofMillis(5),
                                ofMillis(6),
                                ofMillis(7),
                                ofMillis(8),
                                9)
                        .peers())
                .isEqualTo(Map.of(self, listen));
    }

    @Test
    void linkOptionsWithoutABandwidthHaveNoLimit() {
        LinkOptions link = new LinkOptions(ofMillis(1), ofMillis(2), 0, ofMillis(3), 0, 0, 0, ofMillis(4), 0, true, 5);

        assertThat(link.bytesPerSecond()).isEqualTo(LinkOptions.reliable().bytesPerSecond());
        assertThat(link.queuedBytesMax()).isEqualTo(LinkOptions.reliable().queuedBytesMax());
    }

    /** A program that imports both with a wildcard must still find only one class of each name. */
    @Test
    void theWrappersOfTheTestkitExtendThoseOfANewPackage() {
        assertThat(List.of(ForwardingTransport.class, ForwardingStorage.class))
                .allSatisfy(old -> assertThat(old.getSuperclass().getName())
                        .isEqualTo("io.consenso.forwarding." + old.getSimpleName()));
    }

    @Test
    void readModesHaveTheirNames() {
        assertThat(ReadMode.values()).extracting(ReadMode::name).containsExactly("LINEARIZABLE", "LOCAL");
        assertThat(ReadMode.valueOf("LOCAL")).isSameAs(ReadMode.LOCAL);
        assertThatThrownBy(() -> ReadMode.valueOf("local")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aWatcherWithTheOldMethodHearsOfMissedChanges() {
        List<String> calls = new ArrayList<>();
        MapWatcher watcher = new MapWatcher() {
            @Override
            public void onChange(MapChange change) {}

            @Override
            public void onJump() {
                calls.add("jump");
            }
        };

        watcher.onMissedChanges();

        assertThat(calls).containsExactly("jump");
    }
}
