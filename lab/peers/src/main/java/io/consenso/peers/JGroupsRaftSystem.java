// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.peers;

import static java.util.Objects.requireNonNull;

import io.consenso.lab.benchmark.BenchGroup;
import io.consenso.lab.benchmark.BenchSystem;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jgroups.JChannel;
import org.jgroups.raft.Options;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;
import org.jspecify.annotations.Nullable;

/** jgroups-raft. A command without bytes is a read: the state machine has one method for both. */
public final class JGroupsRaftSystem implements BenchSystem {
    private static final Options OPTIONS = Options.create(false);
    private static final byte[] READ = {};

    private @Nullable RaftHandle raft;

    @Override
    public String settings() {
        return "raft.xml of the library with TCP and TCPPING instead of UDP multicast, log_use_fsync=true, "
                + "max_log_size=128 MiB; a silent host is suspected after 40 s, the default of FD_ALL3";
    }

    @Override
    public void start(BenchGroup group) throws Exception {
        String hosts = IntStream.range(0, BenchGroup.SIZE)
                .mapToObj(member -> "127.0.0.1[" + group.port(member, 1) + "]")
                .collect(Collectors.joining(","));
        System.setProperty("bench.hosts", hosts);
        System.setProperty("bench.port", String.valueOf(group.port(group.self(), 1)));
        System.setProperty("bench.id", String.valueOf(group.self()));
        System.setProperty("bench.log", group.data().toString());
        while (!join(group)) {
            Thread.sleep(20);
        }
    }

    /** Returns false while the group believes that the process before this one still runs. */
    private boolean join(BenchGroup group) throws Exception {
        group.applied().set(0);
        JChannel channel = new JChannel("jgroups-raft.xml").name(String.valueOf(group.self()));
        raft = new RaftHandle(channel, new Counter(group.applied()));
        try {
            channel.connect("bench");
            return true;
        } catch (SecurityException e) {
            channel.close();
            return false;
        }
    }

    @Override
    public boolean isLeader() {
        return requireNonNull(raft).isLeader();
    }

    @Override
    public CompletableFuture<Long> write(byte[] command) {
        try {
            return requireNonNull(raft)
                    .setAsync(command, 0, command.length, OPTIONS)
                    .thenApply(JGroupsRaftSystem::toLong);
        } catch (Exception e) { // there is no leader
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<Long> read() {
        try {
            return requireNonNull(raft).getAsync(READ, 0, 0, OPTIONS).thenApply(JGroupsRaftSystem::toLong);
        } catch (Exception e) { // there is no leader
            return CompletableFuture.failedFuture(e);
        }
    }

    private static long toLong(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong();
    }

    private record Counter(AtomicLong applied) implements StateMachine {
        @Override
        public byte[] apply(byte[] data, int offset, int length, boolean serializeResponse) {
            long count = length == 0 ? applied.get() : applied.incrementAndGet();
            return ByteBuffer.allocate(Long.BYTES).putLong(count).array();
        }

        @Override
        public void readContentFrom(DataInput in) throws IOException {
            applied.set(in.readLong());
        }

        @Override
        public void writeContentTo(DataOutput out) throws IOException {
            out.writeLong(applied.get());
        }
    }
}
