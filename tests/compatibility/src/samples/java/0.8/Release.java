// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.client.ClientOptions;
import io.consenso.coordination.service.LeaderLatch;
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

/** A node of this build, and all else that the common programs cannot say in the same way for each build. */
final class Release implements Closeable {
    static final Map<String, WriteSamples.Program> PROGRAMS = Map.ofEntries(
            Map.entry("ledger-members", OperatorProgram::members),
            Map.entry("ledger-witness", OperatorProgram::witness),
            Map.entry("ledger-continued", OperatorProgram::continued),
            Map.entry("backup", OperatorProgram::backup),
            Map.entry("ledger-without", FoundingProgram::without),
            Map.entry("ledger-autopilot", FoundingProgram::autopilot),
            Map.entry("ledger-restored", FoundingProgram::restored),
            Map.entry("ledger-compressed", StateProgram::compressed),
            Map.entry("ledger-disk", StateProgram::disk),
            Map.entry("backup-disk", StateProgram::diskBackup),
            Map.entry("accounts", StateProgram::accounts),
            Map.entry("shedlock", StateProgram::shedLock),
            Map.entry("parcels-seals", ParcelsProgram.directories(ParcelsProgram::seals)),
            Map.entry("parcels-effects", ParcelsProgram.directories(ParcelsProgram::effects)),
            Map.entry("parcels-migrated", ParcelsProgram.directories(ParcelsProgram::migrated)),
            Map.entry("parcels-migrating", Version5Program::stoppedMigration),
            Map.entry("parcels-effects-backup", ParcelsProgram.backups(ParcelsProgram::effects)),
            Map.entry("parcels-migrated-backup", ParcelsProgram.backups(ParcelsProgram::migrated)),
            Map.entry("parcels-migrating-backup", ParcelsProgram.backups(ParcelsProgram::migrating)),
            Map.entry("partitions", PartitionsProgram::directories),
            Map.entry("partitions-backup", PartitionsProgram::backup),
            Map.entry("partitions-paused", Version5Program::pausedPartitions),
            Map.entry("fees", Version5Program::fees),
            Map.entry("archive", Version5Program::archive),
            Map.entry("migration-running", Version5Program::runningMigration),
            Map.entry("histories", HistoriesProgram::write),
            Map.entry("kv-partitions", KeyValueProgram::partitions),
            Map.entry("etcd", EtcdProgram::write),
            Map.entry("keys", PaymentsProgram::keys),
            Map.entry("keys-stream", PaymentsProgram::keysInStream),
            Map.entry("keys-ordered", Version6Program::keys),
            Map.entry("keys-ordered-stream", Version6Program::keysInStream),
            Map.entry("accounts-keyed", PaymentsProgram::accounts),
            Map.entry("erased", PaymentsProgram::erased),
            Map.entry("standbys", SitesProgram::standbys),
            Map.entry("takeover", SitesProgram::takeOver));

    static final boolean SURVIVES_EXCEPTIONS = true;

    static final ClientOptions CLIENT =
            ClientOptions.defaults().withSessionTtl(Cluster.CENTURY).withRequestTimeout(Cluster.TIMEOUT);

    static final String KEY_VALUE_COMMANDS = """
            SET x:expiring value EX 3000000000
            SET x:expiring-absent value NX PX 3100000000000
            SET x:extended value
            EXPIRE x:extended 3200000000
            TTL x:extended
            SET x:persisted value EX 1000
            PERSIST x:persisted
            SET x:replaced old EX 1000
            SET x:replaced new
            SET x:ended value
            EXPIRE x:ended 0
            SET x:expired value PX 100
            SETEX x:seconds 3300000000 value
            PSETEX x:millis 3400000000000 value
            SET x:at-second value EXAT 5000000000
            SET x:at-milli value PXAT 5100000000000
            SET x:at-milli kept KEEPTTL
            SET x:unlinked value
            UNLINK x:unlinked
            MULTI
            SET x:together 1
            INCR x:together
            EXPIRE x:together 3500000000
            TYPE x:together
            EXEC
            SET x:released holder
            DELEX x:released IFEQ holder
            SET x:held holder
            DELIFEQ x:held other
            CONFIG SET maxmemory 64mb
            """;
    static final String LOCK_SERVICE_CLUSTER = "default";
    static final String LOCK_SERVICE_GROUP = "locks";

    /** So small that checkpoints move entries to RocksDB. */
    private static final RocksOptions JOURNAL =
            RocksOptions.builder().journalBytesMax(256 << 10).build();

    /** The library version at which the nodes that start from now on are held. */
    static volatile int library = 6;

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
                .libraryVersion(library)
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

    static List<String> lockServiceArguments(Path directory, int port) {
        return List.of("--peers=a=127.0.0.1:" + port, "--listen=127.0.0.1:" + port, "--data=" + directory);
    }

    static void campaign(LeaderLatch latch) {
        latch.campaign();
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
