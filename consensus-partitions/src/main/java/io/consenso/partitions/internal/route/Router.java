// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.route;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.GroupAdmin;
import io.consenso.GroupCalls;
import io.consenso.GroupPosition;
import io.consenso.Health;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.RequestFuture;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.internal.calls.BlockedCallbacks;
import io.consenso.internal.calls.CallTracing;
import io.consenso.internal.calls.Callback;
import io.consenso.internal.calls.CallbackExecutor;
import io.consenso.internal.calls.ClientBudget;
import io.consenso.internal.calls.WaitedTime;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.internal.base.Lanes;
import io.consenso.partitions.internal.base.Layouts;
import io.consenso.partitions.proto.Located;
import io.consenso.partitions.proto.Packet;
import io.consenso.partitions.proto.Picture;
import io.consenso.runtime.Replica;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Passes calls to the partitions, through one {@link Client} for each that is used. Nodes do that, too: the session of a
 * client outlives every replica, so a move ends no command and keeps their order. Thread-safe.
 */
public final class Router implements Channel.Handler {
    /** A client waits up to a second for its session to end, so many close at a time. */
    private static final int CLOSING_LANES_MAX = 64;

    private static final long CLOSE_NANOS_MAX = Duration.ofSeconds(6).toNanos();

    private final Channel channel;
    private final Host host;
    private final ClientOptions options;
    private final OwnReplicas own;
    private final ClientBudget budget;
    private final Surroundings surroundings = Surroundings.capture();
    private final CallbackExecutor callbacks;
    private final Host.Lane replies;
    private final Locator locator;
    private final SetFilter set = new SetFilter();
    private final AwaitedLayout layout;
    private final PlacementQueries placements;
    private final CallTracing tracing;
    private final Map<Integer, Client> clients = new ConcurrentHashMap<>();

    /** Changes under the lock of this. */
    private volatile boolean isClosed;

    /** Changes under the lock of this. */
    private volatile boolean followsNewHistories;

    /** Creates the router of a process without a node. */
    public Router(Channel channel, Host host, ClientOptions options, int count, OwnReplicas own) {
        this(channel, host, options, count, own, budgetWithoutNode(options));
    }

    /**
     * Creates a router whose requests draw from this budget.
     *
     * @param count the number of partitions, or 0 if a node must tell it
     */
    public Router(Channel channel, Host host, ClientOptions options, int count, OwnReplicas own, MemoryBudget memory) {
        budget = ClientBudget.of(memory);
        this.channel = channel;
        this.host = host;
        this.options = options;
        this.own = own;
        // Otherwise each node would need a restart after the restore of one partition.
        followsNewHistories = channel.isNode();
        String name = channel.names().set();
        tracing = new CallTracing(name);
        replies = host.lightLane(name + "-replies");
        var blocked = new BlockedCallbacks(name, ForeignText.logger(Router.class), replies);
        callbacks = new CallbackExecutor(name, host, CallbackExecutor.Policy.ORDER_UNTIL_DEADLINE, blocked);
        locator = new Locator(channel, host);
        layout = new AwaitedLayout(count, channel, locator, host, options, memory, this::complete);
        placements = new PlacementQueries(channel, locator, host, options.requestTimeout(), this::complete);
    }

    /** Requests get a quarter of this budget: a quarter of the heap, or twice what the options allow one partition. */
    private static MemoryBudget budgetWithoutNode(ClientOptions options) {
        return MemoryBudget.of((long) Math.max(4.0 * ClientBudget.SHARE_BYTES, 8.0 * options.pendingBytesMax()));
    }

    /** Completes a future of the application. A callback that blocks does not keep the others beyond their deadlines. */
    private void complete(Runnable completion) {
        callbacks.execute(List.of(Callback.of(null, Callback.Priority.NONE, completion)));
    }

    /** Keeps a remote client in touch with the nodes, even if it makes no call. */
    public void followNodes() {
        layout.ignoreUntilCalled();
        locator.followDirectoryAfter(Duration.ofSeconds(1).toNanos());
    }

    public static ConsensusException closed() {
        return new ConsensusException.Halted("the partitions are closed in this process");
    }

    public GroupCalls of(Bytes key) {
        Objects.requireNonNull(key);
        return new RoutedCalls(this, count -> Layouts.partitionOf(key, count));
    }

    public GroupCalls partition(int number) {
        Layouts.requirePartition(number, layout.count() == 0 ? Layouts.COUNT_MAX : layout.count());
        return new RoutedCalls(this, count -> Layouts.requirePartition(number, count));
    }

    public CompletableFuture<List<Bytes>> queryAll(Bytes query, ReadMode mode) {
        return tracing.isOn() ? tracing.query(() -> submitToAll(query, mode)) : submitToAll(query, mode);
    }

    private CompletableFuture<List<Bytes>> submitToAll(Bytes query, ReadMode mode) {
        return layout.call(
                query.length(),
                mode.timeout().orElse(timeout()),
                count -> Futures.all(IntStream.range(0, count)
                        .mapToObj(partition -> query(partition, query, mode))
                        .toList()));
    }

    /** Erases one partition after the other, so that a node needs free space for only one. */
    public CompletableFuture<Void> eraseDeleted() {
        return layout.call(0, timeout(), CompletableFuture::completedFuture).thenCompose(count -> eraseFrom(0, count));
    }

    private CompletableFuture<Void> eraseFrom(int partition, int count) {
        if (partition == count) {
            return CompletableFuture.completedFuture(null);
        }
        // A node is no administrator of its own server, but a member may call the others.
        return own.serving(partition)
                .<GroupAdmin>map(Replica::admin)
                .orElseGet(() -> client(partition).admin())
                .eraseDeleted()
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(new ConsensusException.OutcomeUnknown(
                        channel.names().group(partition, count) + ": " + ForeignText.reason(failure))))
                .thenCompose(_ -> eraseFrom(partition + 1, count));
    }

    public CompletableFuture<Picture> placement() {
        return placements.begin(Optional.empty());
    }

    public CompletableFuture<Picture> setMovesPaused(boolean isPaused) {
        return placements.begin(Optional.of(isPaused));
    }

    public synchronized void followNewHistories() {
        followsNewHistories = true;
        clients.values().forEach(Client::followNewHistories);
    }

    public Health health() {
        if (isClosed) {
            return new Health(false, Optional.of(ForeignText.reason(closed())));
        } else if (set.isReplaced()) {
            return new Health(
                    false,
                    Optional.of(
                            "only other partitions of this name answer; check the addresses, or after a restore, open a new client"));
        }
        return clients.values().stream()
                .map(Client::health)
                .filter(health -> !health.isReady())
                .min(Comparator.comparing(Health::isLive))
                .orElseGet(() -> new Health(true, Optional.empty()));
    }

    public CallTracing tracing() {
        return tracing;
    }

    AwaitedLayout layout() {
        return layout;
    }

    OwnReplicas own() {
        return own;
    }

    Duration timeout() {
        return options.requestTimeout();
    }

    GroupPosition position(int partition) {
        Client client = clients.get(partition);
        return client == null ? GroupPosition.ZERO : client.position();
    }

    CompletableFuture<Bytes> query(int partition, Bytes query, ReadMode mode) {
        boolean needsLeader = mode.ageMax().filter(Duration::isZero).isPresent();
        Optional<Replica> near = needsLeader ? Optional.empty() : own.readable(partition);
        if (near.isEmpty()) {
            return client(partition).query(query, mode);
        }
        CompletableFuture<Bytes> answer = new RequestFuture<>();
        long beganNanos = host.nanoTime();
        CompletableFuture<Bytes> local = near.get().query(query, mode);
        RequestFuture.whenDone(answer, (_, _) -> RequestFuture.abandon(local));
        var _ = local.whenComplete((value, failure) -> {
            if (failure instanceof ConsensusException.Halted) {
                // The replica has left meanwhile.
                IntFunction<CompletableFuture<Bytes>> retry = _ -> WaitedTime.deduct(
                        host.nanoTime() - beganNanos, () -> client(partition).query(query, mode));
                Futures.pass(layout.call(0, timeout(), retry), answer);
            } else {
                Futures.complete(answer, value, failure);
            }
        });
        return answer;
    }

    Client client(int partition) {
        Client known = clients.get(partition);
        return known != null
                ? known
                : Surroundings.callOnPlatformThread(host, () -> surroundings.call(() -> open(partition)));
    }

    private synchronized Client open(int partition) {
        if (isClosed) {
            throw closed();
        }
        return clients.computeIfAbsent(partition, _ -> {
            String group = channel.names().group(partition, layout.count());
            Client client = Client.open(
                    new HolderTransport(channel, group, locator.search(partition), own, replies, budget),
                    group,
                    options,
                    host);
            return followsNewHistories ? client.followNewHistories() : client;
        });
    }

    @Override
    public void onPacket(PeerId from, Packet packet) {
        switch (packet.getContentCase()) {
            case LOCATED -> {
                Located answer = packet.getLocated();
                layout.onLocated(answer);
                if (channel.isNode()
                        || layout.count() == 0
                        || set.accepts(answer, followsNewHistories, host.nanoTime())) {
                    locator.onLocated(from, answer);
                }
            }
            case PLACEMENT_REPLY -> placements.onReply(packet.getPlacementReply());
            // A router gets only the answers to its questions.
            case HELLO, REPORT, REPLY, LOOKUP, PLACEMENT_QUERY, PAUSE_REQUEST, CONTENT_NOT_SET -> {}
        }
    }

    @Override
    public void onDisconnect(PeerId peer) {
        locator.onDisconnect(peer);
    }

    @Override
    public void onRefusal(String reason) {
        layout.onRefusal(reason);
    }

    /** Fails what is unanswered, and gives the sessions back. Does not close the channel, which that needs. */
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        layout.close();
        placements.close();
        Queue<Client> open = new ConcurrentLinkedQueue<>(new TreeMap<>(clients).values());
        CompletableFuture<?>[] closing = IntStream.range(0, Math.min(open.size(), CLOSING_LANES_MAX))
                .mapToObj(_ -> closeOnNewLane(open))
                .toArray(CompletableFuture<?>[]::new);
        host.awaitUninterruptibly(CompletableFuture.allOf(closing), CLOSE_NANOS_MAX);
        replies.close();
        long untilNanos = host.nanoTime() + Locator.RETRY_NANOS;
        callbacks.close(lane -> lane.close(Math.max(0, untilNanos - host.nanoTime())));
    }

    private CompletableFuture<Boolean> closeOnNewLane(Queue<Client> open) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Host.Lane lane = host.lane(channel.names().set() + "-close");
        lane.defer(() -> {
            for (Client client = open.poll(); client != null; client = open.poll()) {
                Lanes.runLogged(client::close);
            }
            lane.close();
            done.complete(true);
        });
        return done;
    }
}
