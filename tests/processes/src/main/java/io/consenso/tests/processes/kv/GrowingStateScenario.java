// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;
import static io.consenso.tests.processes.cluster.ProcessCluster.FOUNDERS;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.GroupCalls;
import io.consenso.client.Client;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.partitions.PartitionClient;
import io.consenso.tests.processes.cluster.ProcessCluster;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/**
 * Rows with random keys and an index fill the volumes of three nodes, until commands are refused for good. The operator
 * releases the reserve, the application deletes half of the rows, and then stores new ones. No replica may halt,
 * and all must catch up in the end.
 */
public final class GrowingStateScenario implements Scenario {
    private static final long VOLUME_BYTES = 192 << 20;
    private static final long ALBUM_BYTES = (long) PhotoNode.PHOTOS_OF_ALBUM * PhotoNode.PHOTO_BYTES;
    private static final int COMMANDS_IN_FLIGHT = 4;

    /** Longer than a replica takes to replace a snapshot that keeps unused files. */
    private static final Duration LASTING = Duration.ofSeconds(6);

    private final int partitions;

    /** @param partitions 0 for a single group */
    public GrowingStateScenario(int partitions) {
        this.partitions = partitions;
    }

    @Override
    public String name() {
        return partitions == 0 ? "growing state: one group" : "growing state: many groups";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path temporary) throws Exception {
        Path data = temporary.toRealPath();
        try (SmallVolumes volumes = SmallVolumes.mount(
                        VOLUME_BYTES, FOUNDERS.stream().map(data::resolve).toList());
                var cluster = new ProcessCluster<LocalProcess>(data, Duration.ofSeconds(60), Duration.ofMillis(10));
                NettyTransport transport = NettyTransport.client(
                        FOUNDERS.stream().map(cluster::address).toArray(String[]::new))) {
            for (String id : FOUNDERS) {
                String members = ProcessCluster.peers(cluster::address);
                List<String> command = ProcessCluster.java(
                        PhotoNode.class,
                        List.of(id, protocol.word(), cluster.path(id).toString(), members, "" + partitions));
                cluster.add(new LocalProcess(id, volumes.inside(command.toArray(String[]::new)), cluster.log(id)));
            }
            cluster.start();
            if (partitions == 0) {
                try (Client client = Client.open(transport, PhotoNode.GROUP)) {
                    new Run(cluster, volumes, _ -> client).run();
                }
            } else {
                try (PartitionClient client = PartitionClient.open(transport, PhotoNode.GROUP)) {
                    new Run(cluster, volumes, album -> client.of(Bytes.ofLong(album))).run();
                }
            }
        }
    }

    private static final class Run {
        private final ProcessCluster<LocalProcess> cluster;
        private final SmallVolumes volumes;
        private final LongFunction<GroupCalls> groups;
        private final Deque<Long> waiting = new ArrayDeque<>();
        private long done;
        private long doneAtNanos;
        private long doneAtFirstRefusal = -1;

        Run(ProcessCluster<LocalProcess> cluster, SmallVolumes volumes, LongFunction<GroupCalls> groups) {
            this.cluster = cluster;
            this.volumes = volumes;
            this.groups = groups;
        }

        void run() throws Exception {
            long albums = fill();
            print(
                    "  rows take %d %% of a volume, and %d %% at the first refusal",
                    share(done), share(doneAtFirstRefusal));
            require(share(done) >= 55, "the rows take too little of the volume");
            Set<Long> unsure = Set.copyOf(waiting);
            requirePhotos(0, PhotoNode.PHOTOS_OF_ALBUM);

            for (String id : FOUNDERS) {
                releaseReserve(id);
            }
            long began = System.nanoTime();
            complete("the deletions", LongStream.range(0, albums).filter(album -> album % 2 == 0), Bytes::ofLong);
            cluster.await("the deletions on all nodes", Duration.ofMillis(200), this::haveCaughtUp);
            // This is more than the reserve, so it fits only if the space of the deleted rows returns.
            long end = albums + albums / 3;
            complete("new albums", LongStream.range(albums, end), PhotoNode::album);
            print("  deleted half, and stored a third anew, in %d s", (System.nanoTime() - began) / 1_000_000_000);

            for (long album = 0; album < end; album++) {
                if (!unsure.contains(album)) {
                    requirePhotos(album, album < albums && album % 2 == 0 ? 0 : PhotoNode.PHOTOS_OF_ALBUM);
                }
            }
            cluster.await("the nodes to apply the same entries", Duration.ofMillis(200), this::haveCaughtUp);
        }

        private void releaseReserve(String id) throws IOException {
            Files.write(volumes.reach(cluster.path(id)).resolve("USE-RESERVE"), new byte[0]);
        }

        /** Returns how many albums were sent. Those that have failed are still waiting. */
        private long fill() throws Exception {
            long[] next = {0};
            while (doneAtFirstRefusal < 0 || System.nanoTime() - doneAtNanos < LASTING.toNanos()) {
                long before = done;
                cluster.await("a stored album or a lasting refusal", () -> {
                    while (waiting.size() < COMMANDS_IN_FLIGHT) {
                        waiting.add(next[0]++);
                    }
                    send(PhotoNode::album);
                    return done > before
                            || (doneAtFirstRefusal >= 0 && System.nanoTime() - doneAtNanos >= LASTING.toNanos());
                });
            }
            return next[0];
        }

        private void complete(String what, LongStream albums, LongFunction<Bytes> command) throws Exception {
            waiting.clear();
            albums.forEach(waiting::add);
            cluster.await(what, () -> {
                send(command);
                return waiting.isEmpty();
            });
        }

        /** Sends the first waiting commands. Those that fail wait again. */
        private void send(LongFunction<Bytes> command) throws InterruptedException, ExecutionException {
            cluster.requireRunning();
            Map<Long, CompletableFuture<Bytes>> sent = new LinkedHashMap<>();
            while (sent.size() < COMMANDS_IN_FLIGHT && !waiting.isEmpty()) {
                long album = waiting.remove();
                sent.put(album, groups.apply(album).propose(command.apply(album)));
            }
            for (Map.Entry<Long, CompletableFuture<Bytes>> reply : sent.entrySet()) {
                try {
                    reply.getValue().get();
                    done++;
                    doneAtNanos = System.nanoTime();
                } catch (ExecutionException e) {
                    if (!(e.getCause() instanceof ConsensusException)) {
                        throw e;
                    } else if (e.getCause() instanceof ConsensusException.NoSpace && doneAtFirstRefusal < 0) {
                        doneAtFirstRefusal = done;
                    }
                    waiting.add(reply.getKey());
                }
            }
        }

        private void requirePhotos(long album, long expected) throws InterruptedException, ExecutionException {
            long found =
                    groups.apply(album).typed(PhotoNode.SCHEMA).query(album).get();
            require(found == expected, "album " + album + " has " + found + " photos instead of " + expected);
        }

        private boolean haveCaughtUp() throws IOException {
            cluster.requireRunning();
            Set<String> reports = new HashSet<>();
            for (LocalProcess node : cluster.processes()) {
                reports.add(node.logLines().stream()
                        .filter(line -> line.startsWith(PhotoNode.APPLIED))
                        .reduce(node.id(), (_, later) -> later));
            }
            return reports.size() == 1;
        }

        private static long share(long albums) {
            return 100 * albums * ALBUM_BYTES / VOLUME_BYTES;
        }
    }
}
