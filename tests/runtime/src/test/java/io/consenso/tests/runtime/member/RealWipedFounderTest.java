// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.RealGroup;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests with real sockets that the members reach an empty founder before it founds their group again. */
@Tag("long")
class RealWipedFounderTest {
    @TempDir
    Path directory;

    private Map<PeerId, InetSocketAddress> addresses;

    /** The order of the ids decides which side connects first. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aFounderThatKnowsOnlyItselfAcknowledgesNothing(int place) throws Exception {
        addresses = RealGroup.freeAddresses();
        List<PeerId> ids = List.copyOf(addresses.keySet());
        try (Node second = emptyNode(ids.get(1));
                Node third = emptyNode(ids.get(2 - place))) {
            Replica member = replica(second).join().start();
            replica(third).join().start();
            try (Node first = emptyNode(ids.get(place))) {
                Replica founder = replica(first).start();
                founder.propose(Bytes.EMPTY).get();
                founder.admin()
                        .changeMembership(founder.status()
                                .membership()
                                .withVoter(second.self(), second.transport().address())
                                .withVoter(third.self(), third.transport().address()))
                        .get();
            }

            try (Node wiped = emptyNode(ids.get(place))) {
                Replica founder = replica(wiped).start();
                assertThatThrownBy(() -> founder.propose(Bytes.EMPTY).get())
                        .hasCauseInstanceOf(ConsensusException.NotLeader.class);
                assertThat(founder.identity()).isEmpty();
            }
            assertThat(member.propose(Bytes.EMPTY).get().toLong()).isEqualTo(2);
        }
    }

    private Node emptyNode(PeerId id) throws IOException {
        return Node.start(
                NettyTransport.bind(id, Map.of(id, addresses.get(id))),
                RocksStorage.at(Files.createTempDirectory(directory, "node")));
    }

    private static Replica.Builder replica(Node node) {
        return node.replica("counter")
                .engine(Raft.engine())
                .stateMachine(new Counter())
                .options(ReplicaOptions.builder()
                        .sleepAfter(Duration.ofMillis(100))
                        .build());
    }

    private static final class Counter implements StateMachine {
        private long count;

        @Override
        public Bytes apply(Command command) {
            return Bytes.ofLong(++count);
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.ofLong(count);
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofLong(count)::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = Bytes.readFrom(in).toLong();
        }
    }
}
