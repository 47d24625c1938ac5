// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.peers;

import static java.util.Objects.requireNonNull;

import io.consenso.lab.benchmark.BenchGroup;
import io.consenso.lab.benchmark.BenchSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/** Apache Ratis with gRPC between the replicas. */
public final class RatisSystem implements BenchSystem {
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(ByteString.copyFromUtf8("consenso-bench-1"));

    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private @Nullable RaftServer server;

    @Override
    public String settings() {
        return "defaults, read.option=LINEARIZABLE, rpc.timeout.min=1 s, rpc.timeout.max=2 s";
    }

    @Override
    public void start(BenchGroup group) throws IOException {
        List<RaftPeer> peers = IntStream.range(0, BenchGroup.SIZE)
                .mapToObj(member -> RaftPeer.newBuilder()
                        .setId(id(member))
                        .setAddress("127.0.0.1:" + group.port(member, 1))
                        .build())
                .toList();
        boolean isRestart = requireNonNull(group.data().toFile().list()).length > 0;
        RaftProperties properties = new RaftProperties();
        GrpcConfigKeys.Server.setPort(properties, group.port(group.self(), 1));
        RaftServerConfigKeys.setStorageDir(properties, List.of(group.data().toFile()));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(1, TimeUnit.SECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(2, TimeUnit.SECONDS));
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        server = RaftServer.newBuilder()
                .setServerId(id(group.self()))
                .setGroup(RaftGroup.valueOf(GROUP, peers))
                .setProperties(properties)
                .setOption(isRestart ? RaftStorage.StartupOption.RECOVER : RaftStorage.StartupOption.FORMAT)
                .setStateMachine(new Counter(group.applied()))
                .build();
        server.start();
    }

    private static RaftPeerId id(int member) {
        return RaftPeerId.valueOf("r" + member);
    }

    @Override
    public boolean isLeader() {
        try {
            return requireNonNull(server).getDivision(GROUP).getInfo().isLeaderReady();
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public CompletableFuture<Long> write(byte[] command) {
        return submit(command, RaftClientRequest.writeRequestType());
    }

    @Override
    public CompletableFuture<Long> read() {
        return submit(new byte[0], RaftClientRequest.readRequestType());
    }

    private CompletableFuture<Long> submit(byte[] content, RaftClientRequest.Type type) {
        RaftServer to = requireNonNull(server);
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(to.getId())
                .setGroupId(GROUP)
                .setCallId(calls.incrementAndGet())
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(content)))
                .setType(type)
                .build();
        try {
            return to.submitClientRequestAsync(request).thenApply(RatisSystem::count);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static long count(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw new IllegalStateException(reply.toString());
        }
        return reply.getMessage().getContent().asReadOnlyByteBuffer().getLong();
    }

    private static final class Counter extends BaseStateMachine {
        private final AtomicLong applied;

        Counter(AtomicLong applied) {
            this.applied = applied;
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            updateLastAppliedTermIndex(TermIndex.valueOf(requireNonNull(transaction.getLogEntry())));
            return CompletableFuture.completedFuture(message(applied.incrementAndGet()));
        }

        @Override
        public CompletableFuture<Message> query(Message request) {
            return CompletableFuture.completedFuture(message(applied.get()));
        }

        private static Message message(long count) {
            return Message.valueOf(UnsafeByteOperations.unsafeWrap(
                    ByteBuffer.allocate(Long.BYTES).putLong(0, count)));
        }
    }
}
