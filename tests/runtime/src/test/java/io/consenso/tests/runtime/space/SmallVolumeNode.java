// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** One replica with {@link Albums}, on a volume in memory that its process has mounted. Every wait fails if it halts. */
final class SmallVolumeNode implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final Path volume;
    private final Albums.Shape shape;
    private Node node;
    private Replica replica;
    private int version;

    SmallVolumeNode(Path volume, Albums.Shape shape) {
        this.volume = volume;
        this.shape = shape;
    }

    /** Starts the build with this version, in place of the one that runs. */
    void start(int newVersion) throws Exception {
        close();
        version = newVersion;
        PeerId self = PeerId.of("a");
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        node = Node.start(NettyTransport.bind(self, Map.of(self, address)), RocksStorage.at(volume.resolve("data")));
        replica = node.replica("albums")
                .engine(Raft.engine())
                .stateMachine(new Albums(shape, version))
                .options(ReplicaOptions.builder()
                        .version(version)
                        .requestTimeout(LIMIT)
                        .build())
                .start();
        replica.awaitReady(LIMIT);
    }

    Replica replica() {
        return replica;
    }

    int version() {
        return version;
    }

    long freeMebibytes() {
        return volume.toFile().getUsableSpace() >> 20;
    }

    /** A state keeps the sizes of files that suit the volume at its start. */
    void resize(long mebibytes) throws IOException, InterruptedException {
        Process mount = new ProcessBuilder(
                        "mount", "-t", "tmpfs", "-o", "remount,size=" + mebibytes + "m", "none", volume.toString())
                .inheritIO()
                .start();
        assertThat(mount.waitFor()).isZero();
    }

    void leaveFree(long mebibytes) throws IOException, InterruptedException {
        resize((volume.toFile().getTotalSpace() >> 20) - freeMebibytes() + mebibytes);
    }

    void releaseReserve() throws Exception {
        Path request = Files.createFile(volume.resolve("data/USE-RESERVE"));
        await("the node to take the request", () -> Files.notExists(request));
    }

    /** Returns false if the node has no space for the command for so long. */
    boolean trySend(long command, Duration timeout) throws Exception {
        return holdsWithin(timeout, () -> {
            CompletableFuture<Long> reply = replica.typed(Albums.SCHEMA).propose(command);
            // A command that was accepted just before the refusals began waits for space.
            while (!reply.isDone() && !replica.advice().orElse("").contains("NoSpace")) {
                Thread.sleep(1);
            }
            try {
                return reply.get(1, TimeUnit.SECONDS) == command;
            } catch (ExecutionException e) {
                assertThat(e).hasCauseInstanceOf(ConsensusException.NoSpace.class);
                return false;
            } catch (TimeoutException _) {
                return false;
            }
        });
    }

    void send(long command) throws Exception {
        await("command " + command, () -> trySend(command, Duration.ZERO));
    }

    long rowsOf(long album) throws Exception {
        return replica.typed(Albums.SCHEMA).query(album).get();
    }

    /** Returns when a query has a view of the current rows. It keeps that view until the result is run. */
    Runnable beginQuery() throws Exception {
        var hasBegun = new CompletableFuture<Boolean>();
        var mayEnd = new CompletableFuture<Boolean>();
        var _ = replica.read(TableView.class, _ -> hasBegun.complete(true) && mayEnd.join());
        await("the query", hasBegun::isDone);
        return () -> mayEnd.complete(true);
    }

    void await(String what, Callable<Boolean> condition) throws Exception {
        assertThat(holdsWithin(LIMIT, condition))
                .as(() -> what + ", with " + freeMebibytes() + " MiB free; " + replica.advice())
                .isTrue();
    }

    void runFor(Duration time) throws Exception {
        holdsWithin(time, () -> false);
    }

    private boolean holdsWithin(Duration timeout, Callable<Boolean> condition) throws Exception {
        for (long began = System.nanoTime(); ; Thread.sleep(50)) {
            assertThat(replica.status().fault()).isEmpty();
            if (condition.call()) {
                return true;
            } else if (System.nanoTime() - began >= timeout.toNanos()) {
                return false;
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (node != null) {
            node.close();
        }
    }
}
