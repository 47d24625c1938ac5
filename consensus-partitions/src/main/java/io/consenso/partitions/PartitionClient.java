// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions;

import io.consenso.Bytes;
import io.consenso.GroupCalls;
import io.consenso.Health;
import io.consenso.MappedFuture;
import io.consenso.ReadMode;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.internal.calls.CallTracing;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.route.OwnReplicas;
import io.consenso.partitions.internal.route.Router;
import io.consenso.spi.Host;
import io.consenso.spi.ProtobufVersion;
import io.consenso.spi.Surroundings;
import io.consenso.spi.Transport;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Calls partitions from a process that holds none. The nodes need {@code ReplicaOptions.servesClients}.
 *
 * <pre>{@code
 * try (Transport transport = NettyTransport.client("10.0.0.1:7000");
 *         PartitionClient orders = PartitionClient.open(transport, "orders")) {
 *     orders.of("customer-7").propose(command).get();
 * }
 * }</pre>
 *
 * <p>The first calls wait until a node has told the number of partitions, which counts towards their timeout. Like a {@link
 * Client}, it stays with the first history of each partition: after a restore, open a new one, or {@linkplain
 * #followNewHistories follow}. Thread-safe.
 */
public final class PartitionClient implements PartitionCalls, AutoCloseable {
    private final Host host;
    private final Channel channel;
    private final Router router;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    static {
        CallTracing.findWith(PartitionClient.class, client -> client.router.tracing());
    }

    private PartitionClient(Transport transport, Names names, ClientOptions options, Host host) {
        this.host = host;
        channel = new Channel(transport, host.lane(names.set() + "-partitions"), names, false);
        router = new Router(channel, host, options, 0, OwnReplicas.NONE);
    }

    /**
     * Returns a client without waiting for a connection. The transport must know at least one node.
     *
     * @throws IllegalArgumentException if the name is invalid
     * @throws IllegalStateException if these partitions, or a client of them, are open on the transport
     */
    public static PartitionClient open(Transport transport, String name) {
        return open(transport, name, ClientOptions.defaults());
    }

    /**
     * Returns a client with these limits, which hold for each partition. The requests to all partitions together get a
     * quarter of the heap, or twice {@code pendingBytesMax} if that is more. Until a node has told the number of partitions,
     * a {@code pendingMax} other than the default holds for all of them together.
     */
    public static PartitionClient open(Transport transport, String name, ClientOptions options) {
        return open(transport, name, options, Host.system());
    }

    /** Returns a client that uses this source of time, randomness and threads. */
    public static PartitionClient open(Transport transport, String name, ClientOptions options, Host host) {
        Objects.requireNonNull(transport);
        Objects.requireNonNull(options);
        Names names = new Names(name);
        ProtobufVersion.require();
        return Surroundings.callOnPlatformThread(
                host, () -> new PartitionClient(transport, names, options, host).listen());
    }

    private PartitionClient listen() {
        try {
            channel.listenToNodes(router);
            router.followNodes();
            return this;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    @Override
    public GroupCalls of(Bytes key) {
        return router.of(key);
    }

    @Override
    public GroupCalls partition(int number) {
        return router.partition(number);
    }

    @Override
    public CompletableFuture<Void> eraseDeleted() {
        return router.eraseDeleted();
    }

    @Override
    public CompletableFuture<List<Bytes>> queryAll(Bytes query, ReadMode mode) {
        return router.queryAll(query, mode);
    }

    @Override
    public CompletableFuture<Placement> placement() {
        return MappedFuture.of(router.placement(), picture -> new Placement(channel.names(), picture));
    }

    /** Does what {@link Client#followNewHistories} does, for each partition, and returns this client. */
    public PartitionClient followNewHistories() {
        router.followNewHistories();
        return this;
    }

    /** Does what {@link Partitions#pauseMoves} does. With TLS, it needs the certificate of an administrator. */
    public CompletableFuture<Placement> pauseMoves() {
        return MappedFuture.of(router.setMovesPaused(true), picture -> new Placement(channel.names(), picture));
    }

    /** Does what {@link Partitions#resumeMoves} does. With TLS, it needs the certificate of an administrator. */
    public CompletableFuture<Placement> resumeMoves() {
        return MappedFuture.of(router.setMovesPaused(false), picture -> new Placement(channel.names(), picture));
    }

    /** Returns the worst {@link Client#health} among the partitions that this client has used. Never blocks. */
    public Health health() {
        return router.health();
    }

    /** Does what {@link Client#close} does, for all partitions and within about six seconds. Does not close the transport. */
    @Override
    public void close() {
        Surroundings.runOnPlatformThread(host, () -> {
            if (isClosed.compareAndSet(false, true)) {
                router.close();
                channel.close();
                channel.lane().close();
            }
        });
    }
}
