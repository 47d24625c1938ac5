// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.client.Admin;
import io.consenso.client.ClientOptions;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.internal.base.Lanes;
import io.consenso.partitions.internal.base.Layouts;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.route.Admins;
import io.consenso.partitions.internal.route.OwnReplicas;
import io.consenso.partitions.internal.route.Router;
import io.consenso.partitions.proto.Layout;
import io.consenso.partitions.proto.Located;
import io.consenso.partitions.proto.Lookup;
import io.consenso.partitions.proto.Packet;
import io.consenso.partitions.proto.Picture;
import io.consenso.spi.Host;
import io.consenso.spi.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Reaches all partitions of one name through any of their nodes, also without the directory. Thread-safe. */
public final class RemotePartitions implements AutoCloseable {
    private static final long RETRY_NANOS = Duration.ofMillis(200).toNanos();

    private final Channel channel;
    private final Router router;
    private final Duration timeout;
    private final Set<PeerId> answered = ConcurrentHashMap.newKeySet();
    private final Set<String> answeringIds = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Boolean> heard = new CompletableFuture<>();
    private final CompletableFuture<SortedMap<String, String>> wanted = new CompletableFuture<>();
    private final CompletableFuture<Layout> layout = new CompletableFuture<>();

    /** Works on one partition, and may block. */
    public interface Task<T> {
        T run(Admin admin) throws InterruptedException;
    }

    /** The result of a task, or why it has failed. */
    public record Outcome<T>(int number, String group, Optional<T> value, Optional<String> failure) {}

    private RemotePartitions(Transport transport, Names names, ClientOptions options) {
        Host host = Host.system();
        channel = new Channel(transport, host.lane(names.set() + "-partitions"), names, false);
        router = new Router(channel, host, options, 0, OwnReplicas.NONE);
        timeout = options.requestTimeout();
    }

    /**
     * Begins to ask the nodes.
     *
     * @param isLikely if not, waits a moment first, because a node without these partitions counts each question as dropped
     */
    public static RemotePartitions open(Transport transport, String name, ClientOptions options, boolean isLikely) {
        RemotePartitions partitions = new RemotePartitions(transport, new Names(name), options);
        partitions.channel.listenToNodes(partitions.new Answers());
        Host.Lane lane = partitions.channel.lane();
        lane.defer(
                () -> lane.after(isLikely ? 0 : RETRY_NANOS, () -> Lanes.repeat(lane, RETRY_NANOS, partitions::ask)));
        return partitions;
    }

    private void ask() {
        boolean knowsAll = layout.isDone() && wanted.isDone();
        for (PeerId peer : channel.transport().peers()) {
            if (!peer.equals(channel.transport().self()) && !(knowsAll && answered.contains(peer))) {
                channel.send(
                        peer, Packet.newBuilder().setLookup(Lookup.newBuilder().setWantsNodes(!wanted.isDone())));
            }
        }
    }

    private final class Answers implements Channel.Handler {
        @Override
        public void onPacket(PeerId from, Packet packet) {
            // First, so that the router has the layout before a client is opened.
            router.onPacket(from, packet);
            if (packet.hasLocated()) {
                Located answer = packet.getLocated();
                answered.add(from);
                answeringIds.add(answer.getSelf());
                if (answer.getNodesCount() > 0) {
                    SortedMap<String, String> nodes = new TreeMap<>();
                    answer.getNodesList().forEach(node -> nodes.put(node.getId(), node.getAddress()));
                    wanted.complete(nodes);
                }
                if (answer.hasLayout()) {
                    layout.complete(answer.getLayout());
                }
                heard.complete(true);
            }
        }

        @Override
        public void onDisconnect(PeerId peer) {
            router.onDisconnect(peer);
        }
    }

    public String name() {
        return channel.names().set();
    }

    CompletableFuture<Boolean> heard() {
        return heard;
    }

    /** Waits until a node has answered that it runs these partitions. Returns whether one has. */
    public boolean exist(Duration within) {
        return await(heard, within).isPresent();
    }

    /** Waits until a node has answered that the partitions are founded. Returns whether one has. */
    public boolean areFounded(Duration within) {
        return await(layout, within).isPresent();
    }

    /** Returns the result, unless the future fails or is late. */
    public static <T> Optional<T> await(CompletableFuture<T> future, Duration within) {
        return future.handle((value, _) -> Optional.ofNullable(value))
                .completeOnTimeout(Optional.empty(), TimeUnit.NANOSECONDS.convert(within), TimeUnit.NANOSECONDS)
                .join();
    }

    /** Returns the number of partitions. Throws {@link IllegalStateException} if they are not founded in time. */
    public int count() {
        Layout known = await(layout, timeout)
                .orElseThrow(() -> new IllegalStateException(
                        "the partitions '" + name() + "' are not founded yet; see the health or the log of the nodes"));
        if (!known.getHash().equals(Layouts.HASH)) {
            throw new IllegalStateException("the partitions '" + name() + "' divide the keys by "
                    + ForeignText.quoted(known.getHash()) + "; use a newer build of this command");
        }
        return known.getCount();
    }

    /** Returns the addresses of the wanted members by id, as the first node has named them. Empty if none has yet. */
    public SortedMap<String, String> wanted() {
        return wanted.getNow(new TreeMap<>());
    }

    public boolean hasAnswered(String node) {
        return answeringIds.contains(node);
    }

    public CompletableFuture<Picture> placement() {
        return router.placement();
    }

    public CompletableFuture<Picture> setMovesPaused(boolean isPaused) {
        return router.setMovesPaused(isPaused);
    }

    public String group(int partition) {
        return channel.names().group(partition, partition == Names.DIRECTORY ? 0 : count());
    }

    /** Returns the operations of a partition or of the directory. They follow it when it moves. */
    public Admin admin(int partition) {
        return Admins.of(
                router, partition == Names.DIRECTORY ? partition : Layouts.requirePartition(partition, count()));
    }

    /** Runs the task for each partition, at most so many at a time. Returns the outcomes by number. */
    public <T> List<Outcome<T>> onEach(int threads, Task<T> task) {
        int count = count();
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            List<CompletableFuture<Outcome<T>>> outcomes = IntStream.range(0, count)
                    .mapToObj(number -> CompletableFuture.supplyAsync(() -> run(number, task), pool))
                    .toList();
            return outcomes.stream().map(CompletableFuture::join).toList();
        } finally {
            pool.shutdownNow();
        }
    }

    private <T> Outcome<T> run(int number, Task<T> task) {
        try {
            return new Outcome<>(number, group(number), Optional.of(task.run(admin(number))), Optional.empty());
        } catch (RuntimeException | InterruptedException e) {
            return new Outcome<>(number, group(number), Optional.empty(), Optional.of(reason(e)));
        }
    }

    static String reason(Throwable failure) {
        Throwable cause = failure.getCause();
        Throwable shown = failure instanceof CompletionException && cause != null ? cause : failure;
        return Objects.requireNonNullElse(shown.getMessage(), shown.toString());
    }

    @Override
    public void close() {
        router.close();
        channel.close();
        channel.lane().close();
    }
}
