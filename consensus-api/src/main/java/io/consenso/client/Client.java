// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.GroupPosition;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.ClientQuery;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.spi.Host;
import io.consenso.spi.ProtobufVersion;
import io.consenso.spi.Surroundings;
import io.consenso.spi.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends commands and queries to a group of which this process is not a member. The client finds the leader, follows it,
 * and repeats each request until its deadline. The replicas need {@code ReplicaOptions.servesClients}.
 *
 * <pre>{@code
 * try (Transport transport = NettyTransport.client("10.0.0.1:7000");
 *         Client client = Client.open(transport, "counter")) {
 *     client.propose(Bytes.ofLong(1)).get();
 * }
 * }</pre>
 *
 * <p>A client stays with the first {@linkplain GroupIdentity history} that it uses. After a restore or a recovery, its
 * requests fail with {@link ConsensusException.Halted}. Open a new client then.
 *
 * <p>Thread-safe. Futures complete one at a time. A callback that blocks delays the other futures of this client.
 * Cancelling the future of a query drops the query. A command or a change of the group continues.
 */
public final class Client implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Client.class);
    private static final long TICK_NANOS = Duration.ofMillis(25).toNanos();
    private static final int REQUEST_OVERHEAD_BYTES = 128;
    private static final long CLOSE_SESSION_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long CLOSE_CALLBACKS_NANOS = Duration.ofSeconds(5).toNanos();

    /** About 73 years. Longer timeouts count as this one, so that differences of deadlines do not overflow. */
    private static final long TIMEOUT_NANOS_MAX = Long.MAX_VALUE / 4;

    private final Transport transport;
    private final String group;
    private final ClientOptions options;
    private final Host host;
    private final Host.Lane lane;
    private final Host.Lane callbacks;

    // Lane only.
    private final Refusals refusals = new Refusals();
    private final Routes routes;
    private final Commands commands;
    private final Calls calls;
    private boolean isTicking;

    // Guarded by this.
    private List<Runnable> submitted = new ArrayList<>();
    private int pending;
    private long pendingBytes;
    private boolean isClosed;

    private Client(Transport transport, String group, ClientOptions options, Host host) {
        this.transport = transport;
        this.group = group;
        this.options = options;
        this.host = host;
        lane = host.lane(group + "-client");
        callbacks = Surroundings.capture().around(host.lane(group + "-client-callbacks"));
        RandomGenerator random = host.random();
        routes = new Routes(transport, group, refusals, random.nextLong());
        commands = new Commands(routes, options, random);
        calls = new Calls(routes);
    }

    /**
     * Returns a client without waiting for a connection. The transport must know at least one member. Clients of
     * different groups can share it.
     *
     * @throws IllegalStateException if the transport has an open client of this group
     */
    public static Client open(Transport transport, String group) {
        return open(transport, group, ClientOptions.defaults());
    }

    /** Returns a client with these limits. */
    public static Client open(Transport transport, String group, ClientOptions options) {
        return open(transport, group, options, Host.system());
    }

    /** Returns a client that uses this source of time, randomness and threads. */
    public static Client open(Transport transport, String group, ClientOptions options, Host host) {
        ProtobufVersion.require();
        Client client = new Client(transport, group, options, host);
        try {
            transport.subscribe(Transport.TO_CLIENT + group, client.new Inbox());
        } catch (RuntimeException e) {
            client.lane.close();
            client.callbacks.close();
            throw e;
        }
        return client;
    }

    /**
     * Submits a command. The group applies it once, also if the leader changes. Commands are applied in the order of
     * the calls, and need not wait for each other. If the future fails with a {@link ConsensusException}, the exception
     * says whether the command may have been applied.
     */
    public CompletableFuture<Bytes> propose(Bytes command) {
        long deadline = host.nanoTime() + nanosOf(options.requestTimeout());
        return this.<Bytes, Bytes>submit(
                command.length(),
                false,
                reply -> reply,
                result -> commands.add(new Commands.Pending(command, result, deadline), host.nanoTime()));
    }

    /** Submits a linearizable query. */
    public CompletableFuture<Bytes> query(Bytes query) {
        return query(query, ReadMode.LINEARIZABLE);
    }

    /**
     * Submits a query to the leader, or to another replica while no leader is known. If the state machine throws, the
     * future fails with {@link ConsensusException.Rejected}.
     */
    public CompletableFuture<Bytes> query(Bytes query, ReadMode mode) {
        ClientQuery.Builder request =
                ClientQuery.newBuilder().setQuery(UnsafeByteOperations.unsafeWrap(query.asByteBuffer()));
        if (mode.trustsLease()) {
            request.setLease(true);
        } else if (mode.ageMax().isPresent()) {
            request.setAgeNanosMax(TimeUnit.NANOSECONDS.convert(mode.ageMax().get()));
        } else {
            request.setIndexMin(mode.indexMin());
            mode.history().map(IdentityCodec::encode).ifPresent(request::setOfIndex);
        }
        return call(
                ClientRequest.newBuilder().setQuery(request),
                Routes::any,
                options.requestTimeout(),
                answer -> valueOf(answer.reply(), mode));
    }

    private static Bytes valueOf(ClientReply reply, ReadMode mode) {
        // An older build ignores the history of a position. Its group has no id.
        if (!reply.hasIdentity()
                && mode.history().filter(named -> named.groupId() != 0).isPresent()) {
            throw new ConsensusException.Rejected(
                    "the position is of another group than this replica, whose build is older");
        }
        return Bytes.wrap(reply.getValue().toByteArray());
    }

    /** Returns a log index that includes all answered commands of this client, for {@link ReadMode#atLeast}. */
    public long index() {
        return commands.index();
    }

    /** Returns {@link #index} together with its history, for {@link ReadMode#atLeast(GroupPosition)}. */
    public GroupPosition position() {
        long index = index();
        return identity().map(used -> new GroupPosition(used, index)).orElse(GroupPosition.ZERO);
    }

    String group() {
        return group;
    }

    /** Returns the group and the history that this client uses. Empty until it has found a leader or has read the state. */
    public Optional<GroupIdentity> identity() {
        return routes.identity();
    }

    /** Returns the operations of an operator. They use this client. */
    public Admin admin() {
        return new Admin(this, options.requestTimeout());
    }

    <T> CompletableFuture<T> call(
            ClientRequest.Builder request, Calls.Target target, Duration timeout, Function<Calls.Answer, T> decode) {
        long start = host.nanoTime();
        return submit(
                request.getQuery().getQuery().size(),
                !Calls.isChange(request),
                decode,
                result -> calls.add(request, target, result, nanosOf(timeout), start, host.nanoTime()));
    }

    long nanoTime() {
        return host.nanoTime();
    }

    static long nanosOf(Duration timeout) {
        return Math.max(0, Math.min(TIMEOUT_NANOS_MAX, TimeUnit.NANOSECONDS.convert(timeout)));
    }

    /**
     * Begins a request on the lane. The future of the application completes on the lane for callbacks.
     *
     * @param isDroppable whether the request ends if the application cancels or completes its future
     */
    private synchronized <R, T> CompletableFuture<T> submit(
            int bytes, boolean isDroppable, Function<R, T> decode, Consumer<CompletableFuture<R>> begin) {
        Optional<ConsensusException> refusal = refusal(bytes);
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        pending++;
        pendingBytes += bytes;
        CompletableFuture<R> result = new CompletableFuture<>();
        CompletableFuture<T> future = new CompletableFuture<>();
        AtomicBoolean isReleased = new AtomicBoolean();
        if (isDroppable) {
            var unused = future.whenComplete((value, failure) -> {
                release(bytes, isReleased);
                result.cancel(false);
            });
        }
        var unused = result.thenApply(decode)
                .whenComplete((value, failure) -> callbacks.execute(() -> {
                    release(bytes, isReleased);
                    if (failure == null) {
                        future.complete(value);
                    } else {
                        future.completeExceptionally(failure.getCause());
                    }
                }));
        submitted.add(() -> begin.accept(result));
        if (submitted.size() == 1) {
            lane.execute(this::beginSubmitted);
        }
        return future;
    }

    private Optional<ConsensusException> refusal(int bytes) {
        if (isClosed) {
            return Optional.of(closed());
        } else if (bytes > transport.frameBytesMax() - REQUEST_OVERHEAD_BYTES) {
            return Optional.of(
                    new ConsensusException.TooLarge("a request of " + bytes + " bytes is longer than a frame"));
        } else if (pending >= options.pendingMax()
                || (pending > 0 && pendingBytes + bytes > options.pendingBytesMax())) {
            return Optional.of(new ConsensusException.Overloaded(
                    pending + " requests of " + pendingBytes + " bytes are unanswered in this client"));
        }
        return Optional.empty();
    }

    private void release(int bytes, AtomicBoolean isReleased) {
        if (!isReleased.getAndSet(true)) {
            synchronized (this) {
                pending--;
                pendingBytes -= bytes;
            }
        }
    }

    private void beginSubmitted() {
        List<Runnable> taken;
        synchronized (this) {
            taken = submitted;
            submitted = new ArrayList<>();
        }
        taken.forEach(Runnable::run);
        proceed();
    }

    private void proceed() {
        commands.run(host.nanoTime());
        routes.replacedFor(!(commands.isIdle() && calls.isIdle()), host.nanoTime())
                .ifPresent(failure -> {
                    commands.failAll(failure);
                    calls.failAll(failure);
                });
        routes.refused(host.nanoTime()).ifPresent(failure -> {
            commands.failUnsent(failure);
            calls.failAll(failure);
        });
        if (!isTicking && !(commands.isIdle() && calls.isIdle())) {
            isTicking = true;
            lane.after(TICK_NANOS, () -> {
                isTicking = false;
                calls.run(host.nanoTime());
                proceed();
            });
        }
    }

    private void receive(PeerId from, Bytes frame) {
        try {
            routes.admit(from, ClientReply.parseFrom(frame.asByteBuffer())).ifPresent(reply -> {
                commands.receive(from, reply, host.nanoTime());
                calls.receive(from, reply, host.nanoTime());
                if (reply.hasLocation()) {
                    routes.located(from, reply.getLocation(), host.nanoTime());
                }
            });
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            LOG.warn("client of {}: dropped an invalid frame from {}: {}", group, from, ForeignText.reason(e));
        }
        proceed();
    }

    private static ConsensusException closed() {
        return new ConsensusException.Halted("this client is closed");
    }

    /**
     * Fails the unanswered requests: commands that were sent with {@code OutcomeUnknown}, others with {@code Halted}.
     * Does not close the transport. Calling it again has no effect.
     *
     * <p>A client that has sent commands gives its session back, and waits at most one second for that. If it fails, the
     * session expires later. Waits at most five seconds for callbacks. An interrupt ends neither wait, and stays set.
     */
    @Override
    public void close() {
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
        }
        CompletableFuture<Calls.Answer> sessionClosed = new CompletableFuture<>();
        lane.defer(() -> closeSession(sessionClosed));
        host.awaitUninterruptibly(sessionClosed, CLOSE_SESSION_NANOS);
        transport.unsubscribe(Transport.TO_CLIENT + group);
        lane.execute(() -> {
            commands.failAll(closed());
            calls.failAll(closed());
        });
        lane.close();
        callbacks.close(CLOSE_CALLBACKS_NANOS);
    }

    private void closeSession(CompletableFuture<Calls.Answer> done) {
        long now = host.nanoTime();
        commands.close()
                .ifPresentOrElse(
                        request -> calls.add(request, Routes::leader, done, CLOSE_SESSION_NANOS, now, now),
                        () -> done.cancel(false));
        proceed();
    }

    private final class Inbox implements Transport.Receiver {
        @Override
        public void onFrame(PeerId from, Bytes frame) {
            lane.execute(() -> receive(from, frame));
        }

        @Override
        public void onConnect(PeerId peer) {
            lane.execute(() -> refusals.connected(peer));
        }

        @Override
        public void onRefusal(PeerId peer, String reason, boolean isLasting) {
            lane.execute(() -> {
                refusals.add(peer, reason, isLasting, host.nanoTime());
                proceed();
            });
        }

        @Override
        public void onDisconnect(PeerId peer) {
            lane.execute(() -> {
                routes.forget(peer);
                calls.disconnected(peer);
                proceed();
            });
        }
    }
}
