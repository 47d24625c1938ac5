// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.peers;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import io.consenso.lab.benchmark.BenchConnection;
import io.consenso.lab.benchmark.BenchGroup;
import io.consenso.lab.benchmark.BenchSystem;
import io.consenso.lab.benchmark.Load;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpLock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Aeron Cluster with its own client. It has no reads beside the log, so a read is a command that changes nothing. The
 * first bytes of a command are the number of the request, and a byte that is 1 for a read.
 */
public final class AeronClusterSystem implements BenchSystem {
    private static final String LOCAL_UDP = "aeron:udp?endpoint=127.0.0.1:";
    private static final String IPC = "aeron:ipc?term-length=64k";

    private volatile Cluster.Role role = Cluster.Role.FOLLOWER;

    @Override
    public String settings() {
        return "ClusterConfig of the samples (shared threads), file and catalog sync level 2, heartbeat and election "
                + "timeout 1 s; reads go through the log";
    }

    @Override
    public void start(BenchGroup group) throws InterruptedException {
        while (!launch(group)) {
            Thread.sleep(20);
        }
    }

    /** Returns false while Aeron believes that the process before this one still runs: for ten seconds after a kill. */
    private boolean launch(BenchGroup group) {
        try {
            launchAll(group);
            return true;
        } catch (IllegalStateException e) {
            if (String.valueOf(e.getMessage()).startsWith("active mark file")) {
                return false;
            }
            throw e;
        }
    }

    private void launchAll(BenchGroup group) {
        String directory = "/dev/shm/aeron-bench-" + group.port(group.self(), 0);
        MediaDriver.Context driver = new MediaDriver.Context()
                .aeronDirectoryName(directory)
                .dirDeleteOnStart(true)
                .threadingMode(ThreadingMode.SHARED)
                .termBufferSparseFile(true);
        Runtime.getRuntime().addShutdownHook(new Thread(driver::deleteDirectory));
        Archive.Context archive = new Archive.Context()
                .aeronDirectoryName(directory)
                .archiveDir(group.data().resolve("archive").toFile())
                .controlChannel(LOCAL_UDP + group.port(group.self(), 5))
                .archiveClientContext(new AeronArchive.Context().controlResponseChannel(LOCAL_UDP + 0))
                .localControlChannel(IPC)
                .replicationChannel(LOCAL_UDP + 0)
                .recordingEventsEnabled(false)
                .fileSyncLevel(2)
                .catalogFileSyncLevel(2)
                .threadingMode(ArchiveThreadingMode.SHARED);
        AeronArchive.Context archiveClient = new AeronArchive.Context()
                .lock(NoOpLock.INSTANCE)
                .controlRequestChannel(IPC)
                .controlRequestStreamId(archive.localControlStreamId())
                .controlResponseChannel(IPC)
                .aeronDirectoryName(directory);
        ConsensusModule.Context consensus = new ConsensusModule.Context()
                .clusterMemberId(group.self())
                .clusterMembers(members(member -> member
                        + IntStream.rangeClosed(1, 5)
                                .mapToObj(number -> ",127.0.0.1:" + group.port(member, number))
                                .collect(Collectors.joining())
                        + "|"))
                .clusterDir(group.data().resolve("cluster").toFile())
                .archiveContext(archiveClient.clone())
                .ingressChannel("aeron:udp")
                .replicationChannel(LOCAL_UDP + 0)
                .fileSyncLevel(2)
                .leaderHeartbeatIntervalNs(TimeUnit.MILLISECONDS.toNanos(100))
                .leaderHeartbeatTimeoutNs(TimeUnit.SECONDS.toNanos(1))
                .electionTimeoutNs(TimeUnit.SECONDS.toNanos(1));
        ClusteredMediaDriver.launch(driver, archive, consensus);
        ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context()
                .aeronDirectoryName(directory)
                .archiveContext(archiveClient.clone())
                .clusterDir(group.data().resolve("cluster").toFile())
                .clusteredService(new Counter(group.applied())));
    }

    private static String members(IntFunction<String> text) {
        return IntStream.range(0, BenchGroup.SIZE).mapToObj(text).collect(Collectors.joining());
    }

    @Override
    public boolean isLeader() {
        return role == Cluster.Role.LEADER;
    }

    @Override
    public CompletableFuture<Long> write(byte[] command) {
        throw new UnsupportedOperationException("use the client of Aeron Cluster");
    }

    @Override
    public CompletableFuture<Long> read() {
        throw new UnsupportedOperationException("use the client of Aeron Cluster");
    }

    @Override
    public BenchConnection connect(BenchGroup group, int member, Load load) {
        Connection connection = new Connection(
                load, members(peer -> (peer == 0 ? "" : ",") + peer + "=127.0.0.1:" + group.port(peer, 1)));
        connection.thread.start();
        return connection;
    }

    private final class Counter implements ClusteredService {
        private final AtomicLong applied;
        private final UnsafeBuffer reply = new UnsafeBuffer(new byte[2 * Long.BYTES]);
        private IdleStrategy idle = new BackoffIdleStrategy();

        Counter(AtomicLong applied) {
            this.applied = applied;
        }

        @Override
        public void onStart(Cluster cluster, Image snapshot) {
            idle = cluster.idleStrategy();
            role = cluster.role();
        }

        @Override
        public void onSessionMessage(
                ClientSession session, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
            boolean isRead = buffer.getByte(offset + Long.BYTES) == 1;
            reply.putLong(0, buffer.getLong(offset));
            reply.putLong(Long.BYTES, isRead ? applied.get() : applied.incrementAndGet());
            idle.reset();
            while (session.offer(reply, 0, reply.capacity()) < 0 && !session.isClosing()) {
                idle.idle();
            }
        }

        @Override
        public void onRoleChange(Cluster.Role newRole) {
            role = newRole;
        }

        @Override
        public void onSessionOpen(ClientSession session, long timestamp) {}

        @Override
        public void onSessionClose(ClientSession session, long timestamp, CloseReason reason) {}

        @Override
        public void onTimerEvent(long correlationId, long timestamp) {}

        @Override
        public void onTakeSnapshot(ExclusivePublication publication) {
            throw new UnsupportedOperationException("the benchmark asks for no snapshots");
        }

        @Override
        public void onTerminate(Cluster cluster) {}
    }

    /** One thread that sends, receives and ticks the load. */
    private static final class Connection implements BenchConnection {
        private final Load load;
        private final String endpoints;
        private final Queue<DirectBuffer> unsent = new ArrayDeque<>();
        private final Thread thread = new Thread(this::run, "aeron-client");
        private volatile boolean closed;

        Connection(Load load, String endpoints) {
            this.load = load;
            this.endpoints = endpoints;
        }

        private void run() {
            MediaDriver.Context context = new MediaDriver.Context()
                    .threadingMode(ThreadingMode.SHARED)
                    .dirDeleteOnShutdown(true);
            try (MediaDriver driver = MediaDriver.launchEmbedded(context);
                    AeronCluster cluster = AeronCluster.connect(new AeronCluster.Context()
                            .aeronDirectoryName(driver.aeronDirectoryName())
                            .ingressChannel("aeron:udp")
                            .ingressEndpoints(endpoints)
                            .egressChannel(LOCAL_UDP + 0)
                            .egressListener((session, timestamp, buffer, offset, length, header) ->
                                    load.answered(buffer.getLong(offset), true)))) {
                load.start(this);
                IdleStrategy idle = new BackoffIdleStrategy();
                while (!closed) {
                    load.tick();
                    idle.idle(cluster.pollEgress() + sendUnsent(cluster));
                }
            }
        }

        private int sendUnsent(AeronCluster cluster) {
            int sent = 0;
            for (DirectBuffer next = unsent.peek(); next != null; next = unsent.peek()) {
                if (cluster.offer(next, 0, next.capacity()) < 0) {
                    break;
                }
                unsent.remove();
                sent++;
            }
            return sent;
        }

        @Override
        public void send(long id, boolean isRead, byte[] payload) {
            UnsafeBuffer message = new UnsafeBuffer(payload.clone());
            message.putLong(0, id);
            message.putByte(Long.BYTES, (byte) (isRead ? 1 : 0));
            unsent.add(message);
        }

        @Override
        public void close() {
            closed = true;
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
