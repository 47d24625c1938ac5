// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.client.ClientOptions;
import io.consenso.coordination.service.proto.CoordinationQuery;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.QueueKind;
import io.consenso.coordination.service.proto.QueueQuery;
import io.consenso.coordination.service.proto.QueueReply;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Storage;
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
import java.util.stream.Stream;

/** A node of the build that writes the samples, and the settings that the programs share. */
final class Release implements Closeable {
    static final ClientOptions CLIENT =
            ClientOptions.defaults().withSessionTtl(Cluster.CENTURY).withRequestTimeout(Cluster.TIMEOUT);

    /** So small that checkpoints move entries to RocksDB. */
    private static final RocksOptions JOURNAL =
            RocksOptions.builder().journalBytesMax(256 << 10).build();

    final Node node;

    Release(PeerId self, Map<PeerId, InetSocketAddress> peers, Path directory) throws IOException {
        node = Node.start(NettyTransport.bind(self, peers), RocksStorage.at(directory, JOURNAL));
    }

    Replica.Builder replica(String group, Duration sessionTtl) {
        return node.replica(group).options(options(sessionTtl).build());
    }

    static ReplicaOptions.Builder options(Duration sessionTtl) {
        return ReplicaOptions.builder()
                .requestTimeout(Cluster.TIMEOUT)
                .sessionTtl(sessionTtl)
                .trailingEntries(1)
                .version(2)
                .snapshotOnClose(false)
                .servesClients(true);
    }

    @Override
    public void close() throws IOException {
        node.close();
    }

    static Storage openStorage(Path directory, PeerId self, String cluster) throws IOException {
        return RocksStorage.open(
                directory, self, JOURNAL.toBuilder().cluster(cluster).build());
    }

    static void expectMembers(Draft draft, String group, Replica replica) throws IOException {
        Membership members = replica.status().membership();
        draft.expect(
                "members/" + group,
                "voters " + members.voters() + ", learners " + members.learners() + ", witnesses "
                        + members.witnesses());
        draft.expect("version/" + group, replica.status().version().application());
        if (replica.status().version().library() >= 3) {
            GroupIdentity identity = replica.identity().orElseThrow();
            draft.expect("group id/" + group, identity.groupId());
            draft.expect("history id/" + group, identity.historyId());
        }
    }

    /** Returns the requests in a queue, first the granted ones. */
    static List<String> requests(Replica replica, String kind, String name) throws Exception {
        CoordinationQuery query = CoordinationQuery.newBuilder()
                .setQueue(
                        QueueQuery.newBuilder().setKind(QueueKind.valueOf(kind)).setName(name))
                .build();
        Bytes reply = replica.query(Bytes.wrap(query.toByteArray())).get();
        QueueReply queue = CoordinationReply.parseFrom(reply.toArray()).getQueue();
        return Stream.concat(queue.getGrantedList().stream(), queue.getWaitingList().stream())
                .map(each -> each.getOwner() + " permits " + each.getPermits() + " token " + each.getToken())
                .toList();
    }
}
