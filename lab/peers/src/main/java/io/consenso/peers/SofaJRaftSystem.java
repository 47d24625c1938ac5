// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.peers;

import static java.util.Objects.requireNonNull;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import io.consenso.lab.benchmark.BenchGroup;
import io.consenso.lab.benchmark.BenchSystem;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** SOFAJRaft with its log in RocksDB. */
public final class SofaJRaftSystem implements BenchSystem {
    private static final byte[] NO_CONTEXT = {};

    private @Nullable Node node;
    private @Nullable AtomicLong applied;

    @Override
    public String settings() {
        return "defaults (log synced), and syncMeta=true, so that votes are synced too";
    }

    @Override
    public void start(BenchGroup group) {
        applied = group.applied();
        Configuration members = new Configuration();
        for (int member = 0; member < BenchGroup.SIZE; member++) {
            members.addPeer(peer(group, member));
        }
        NodeOptions options = new NodeOptions();
        options.setInitialConf(members);
        options.setFsm(new Counter(group.applied()));
        options.setLogUri(group.data().resolve("log").toString());
        options.setRaftMetaUri(group.data().resolve("meta").toString());
        options.setSnapshotUri(group.data().resolve("snapshot").toString());
        options.getRaftOptions().setSyncMeta(true);
        node = new RaftGroupService("bench", peer(group, group.self()), options).start();
    }

    private static PeerId peer(BenchGroup group, int member) {
        return new PeerId("127.0.0.1", group.port(member, 1));
    }

    @Override
    public boolean isLeader() {
        return requireNonNull(node).isLeader(false);
    }

    @Override
    public CompletableFuture<Long> write(byte[] command) {
        Write done = new Write(new CompletableFuture<>());
        requireNonNull(node).apply(new Task(ByteBuffer.wrap(command), done));
        return done.result();
    }

    @Override
    public CompletableFuture<Long> read() {
        CompletableFuture<Long> result = new CompletableFuture<>();
        requireNonNull(node).readIndex(NO_CONTEXT, new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                complete(result, status, requireNonNull(applied).get());
            }
        });
        return result;
    }

    private static void complete(CompletableFuture<Long> result, Status status, long count) {
        if (status.isOk()) {
            result.complete(count);
        } else {
            result.completeExceptionally(new IllegalStateException(status.toString()));
        }
    }

    /** Waits for a command. Only failures come through {@link #run}. */
    record Write(CompletableFuture<Long> result) implements Closure {
        @Override
        public void run(Status status) {
            complete(result, status, 0);
        }
    }

    private static final class Counter extends StateMachineAdapter {
        private final AtomicLong applied;

        Counter(AtomicLong applied) {
            this.applied = applied;
        }

        @Override
        public void onApply(Iterator entries) {
            for (; entries.hasNext(); entries.next()) {
                long count = applied.incrementAndGet();
                if (entries.done() instanceof Write write) {
                    write.result().complete(count);
                }
            }
        }
    }
}
