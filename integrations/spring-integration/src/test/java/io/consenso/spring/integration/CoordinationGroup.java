// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.integration;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.proto.CoordinationQuery;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.QueueKind;
import io.consenso.coordination.service.proto.QueueQuery;
import io.consenso.coordination.service.proto.QueueReply;
import io.consenso.raft.Raft;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.RealGroup;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Three replicas of the coordination service with Netty and RocksDB. */
final class CoordinationGroup extends RealGroup<CoordinationMachine> {
    /** Outlasts the stalls of a busy machine, and an election. */
    private static final Duration LEASE = Duration.ofSeconds(60);

    private static final Duration SHORT_LEASE = Duration.ofSeconds(4);

    private final List<Coordination> opened = new ArrayList<>();

    CoordinationGroup(Path directory) throws IOException, InterruptedException {
        super(
                "coordination",
                Raft.engine(),
                CoordinationMachine::new,
                NettyTransport::bind,
                id -> RocksStorage.at(directory.resolve(id.value())));
    }

    @Override
    protected Transport connect(String address) throws IOException {
        return NettyTransport.client(address);
    }

    Coordination member(int member) {
        return open(member, LEASE);
    }

    Coordination memberWithShortLease(int member) {
        return open(member, SHORT_LEASE);
    }

    private Coordination open(int member, Duration lease) {
        Coordination coordination = Coordination.on(replicas().get(member), machine(member), options(lease));
        opened.add(coordination);
        return coordination;
    }

    Coordination remote() throws IOException {
        Coordination coordination = Coordination.on(client(), options(LEASE));
        opened.add(coordination);
        return coordination;
    }

    private CoordinationOptions options(Duration lease) {
        return new CoordinationOptions(PeerId.of("process" + opened.size()), lease);
    }

    /** Returns the leader and the waiting candidates of a role. */
    QueueReply election(String role) {
        CoordinationQuery query = CoordinationQuery.newBuilder()
                .setQueue(
                        QueueQuery.newBuilder().setKind(QueueKind.LEADER_LATCH).setName(role))
                .build();
        Bytes reply = replicas()
                .getFirst()
                .query(Bytes.wrap(query.toByteArray()), ReadMode.LINEARIZABLE)
                .join();
        try {
            return CoordinationReply.parseFrom(reply.toArray()).getQueue();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends all faults, closes the clients of a test, and waits until every replica works. */
    void reset() throws InterruptedException {
        heal();
        opened.stream().map(Coordination::closeAsync).toList().forEach(CompletableFuture::join);
        opened.clear();
        awaitReplicas();
    }
}
