// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.coordination.service.LeaderLatch;
import io.consenso.coordination.service.proto.CoordinationQuery;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.RoomKind;
import io.consenso.coordination.service.proto.RoomQuery;
import io.consenso.coordination.service.proto.RoomReply;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** A node of this build, and all else that the common programs cannot say in the same way for each build. */
final class Release implements Closeable {
    static final Map<String, WriteSamples.Program> PROGRAMS = Map.of();

    /** A replica of this build halts at a command that throws, and again at each start. */
    static final boolean SURVIVES_EXCEPTIONS = false;

    static final String KEY_VALUE_COMMANDS = "";
    static final String LOCK_SERVICE_CLUSTER = "lock";
    static final String LOCK_SERVICE_GROUP = "lock";

    private final PeerId self;
    private final Set<PeerId> voters;
    private final Transport transport;
    private final Storage storage;

    Release(PeerId self, Map<PeerId, InetSocketAddress> peers, Path directory) throws IOException {
        this.self = self;
        voters = peers.keySet();
        transport = NettyTransport.bind(self, peers);
        storage = RocksStorage.open(directory, self);
    }

    Replica.Builder replica(String group, Duration sessionTtl) {
        return Replica.builder()
                .group(group)
                .self(self)
                .voters(voters)
                .transport(transport)
                .storage(storage)
                .options(ReplicaOptions.defaults()
                        .withRequestTimeout(Cluster.TIMEOUT)
                        .withSessionTtl(sessionTtl)
                        .withTrailingEntries(1));
    }

    @Override
    public void close() throws IOException {
        transport.close();
        storage.close();
    }

    static Storage openStorage(Path directory, PeerId self, String cluster) throws IOException {
        return RocksStorage.open(directory, RocksOptions.of(self).withClusterId(cluster));
    }

    static void expectMembers(Draft draft, String group, Replica replica) throws IOException {
        Membership members = replica.status().membership();
        draft.expect(
                "members/" + group,
                "voters " + members.voters() + ", learners " + members.learners() + ", witnesses []");
    }

    static List<String> lockServiceArguments(Path directory, int port) {
        return List.of(
                "--peers=a=" + port,
                "--data=" + directory.resolve("a"),
                "--file=" + directory.resolve("file"),
                "--lease-ms=2000",
                "--parent=" + ProcessHandle.current().pid());
    }

    static void campaign(LeaderLatch latch) {
        latch.stand();
    }

    /** Returns the requests in a queue, first the granted ones. */
    static List<String> requests(Replica replica, String kind, String name) throws Exception {
        CoordinationQuery query = CoordinationQuery.newBuilder()
                .setRoom(RoomQuery.newBuilder().setKind(RoomKind.valueOf(kind)).setName(name))
                .build();
        Bytes reply = replica.query(Bytes.wrap(query.toByteArray())).get();
        RoomReply room = CoordinationReply.parseFrom(reply.toArray()).getRoom();
        return Stream.concat(room.getSeatedList().stream(), room.getWaitingList().stream())
                .map(seat -> seat.getOwner() + " permits " + seat.getPermits() + " token " + seat.getToken())
                .toList();
    }
}
