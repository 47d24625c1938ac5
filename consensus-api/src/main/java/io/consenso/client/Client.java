// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.FeedHandler;
import io.consenso.ForeignText;
import io.consenso.GroupCalls;
import io.consenso.GroupIdentity;
import io.consenso.GroupPosition;
import io.consenso.Health;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.RequestFuture;
import io.consenso.Version;
import io.consenso.internal.calls.CallTracing;
import io.consenso.internal.calls.CallbackExecutor;
import io.consenso.internal.calls.ClientBudget;
import io.consenso.internal.calls.LibraryCalls;
import io.consenso.internal.calls.WaitedTime;
import io.consenso.runtime.internal.feed.Subscriptions;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.node.CloseWait;
import io.consenso.runtime.internal.remote.GroupDirectory;
import io.consenso.runtime.internal.wire.ClientFrame;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.internal.wire.ReplyFrame;
import io.consenso.runtime.proto.ClientQuery;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.spi.Host;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.ProtobufVersion;
import io.consenso.spi.Surroundings;
import io.consenso.spi.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;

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
 * requests fail with {@link ConsensusException.Halted}. Open a new client then, or let it {@link
 * #followNewHistories}.
 *
 * <p>Thread-safe. Futures complete one at a time. A callback that blocks delays the other futures of this client, but
 * not beyond their deadlines: other threads then complete them. A backlog of quick callbacks stays in order, however
 * late. While the replies that wait for callbacks fill a third of the heap, further large ones are dropped: a query
 * fails with {@code Overloaded}, and a command with {@code OutcomeUnknown}. Cancelling the future of a query drops the
 * query. A command or a change of the group continues.
 */
public final class Client implements GroupCalls, AutoCloseable {
    private static final Logger LOG = ForeignText.logger(Client.class);
    private static final long TICK_NANOS = Duration.ofMillis(25).toNanos();
    private static final int REQUEST_OVERHEAD_BYTES = 128;
    private static final long CLOSE_SESSION_NANOS = Duration.ofSeconds(1).toNanos();

    /** About 73 years. Longer timeouts count as this one, so that differences of deadlines do not overflow. */
    private static final long TIMEOUT_NANOS_MAX = Long.MAX_VALUE / 4;

    private final Transport transport;
    private final String group;
    private final Optional<String> faultOfName;
    private final ClientOptions options;
    private final Host host;
    private final Host.Lane lane;
    private final Callbacks callbacks;
    private final Submissions submissions;
    private final Completions completions;
    private final long timeoutNanos;
    private final FeedCalls feed;
    private final Subscriptions subscriptions;
    private final CallTracing tracing;
    private volatile boolean isClosed;

    // Lane only.
    private final Refusals refusals = new Refusals();
    private final Routes routes;
    private final Commands commands;
    private final Calls calls;
    private boolean isTicking;
    private long invalidFrames;

    static {
        CallTracing.findWith(Client.class, client -> client.tracing);
    }

    private Client(Transport transport, String group, ClientOptions options, Host host) {
        this.transport = transport;
        this.group = group;
        faultOfName = GroupName.fault(group, host);
        this.options = options;
        this.host = host;
        tracing = new CallTracing(group);
        timeoutNanos = nanosOf(options.requestTimeout());
        lane = host.lightLane(group + "-client");
        callbacks = new Callbacks("client of " + group, host, List.of(), CallbackExecutor.Policy.ORDER_UNTIL_DEADLINE);
        ClientBudget budget = transport instanceof ClientBudget.Source shared
                ? shared.budget()
                : ClientBudget.of(MemoryBudget.of(Long.MAX_VALUE));
        submissions = new Submissions(
                options,
                budget.requests(),
                transport.frameBytesMax() - REQUEST_OVERHEAD_BYTES,
                host,
                lane,
                callbacks,
                this::beginSubmitted);
        completions = new Completions(group + "-client", host, callbacks, submissions, budget.replyBytes());
        RandomGenerator random = host.random();
        routes = new Routes(transport, group, refusals, lane, random.nextLong());
        commands = new Commands(routes, completions, options, timeoutNanos, random, budget.slowCommands());
        calls = new Calls(routes);
        feed = new FeedCalls(this, options.requestTimeout(), transport instanceof ClientBudget.Source);
        subscriptions = new Subscriptions("client of " + group, host, feed, budget.pagesAhead());
    }

    /**
     * Returns a client without waiting for a connection. The transport must know at least one member. Clients of
     * different groups can share it. If no group can have this name, each call fails at once with {@link
     * ConsensusException.NotLeader}.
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
        return Surroundings.callOnPlatformThread(host, () -> subscribed(transport, group, options, host));
    }

    private static Client subscribed(Transport transport, String group, ClientOptions options, Host host) {
        ProtobufVersion.require();
        ClientFrame.loadClasses();
        Client client = new Client(transport, group, options, host);
        try {
            transport.subscribe(Transport.TO_CLIENT + group, client.new Inbox());
        } catch (RuntimeException e) {
            client.lane.close();
            throw e;
        }
        client.routes.watch().start(transport::peers);
        return client;
    }

    /**
     * Returns the names of the groups that serve clients on the first node that answers. Fails with {@link
     * ConsensusException.NotLeader} if none answers within the request timeout.
     *
     * @throws IllegalStateException if another such call is in progress on the transport
     */
    public static CompletableFuture<SortedSet<String>> groups(Transport transport, ClientOptions options) {
        return groups(transport, options, Host.system());
    }

    /** Does the same as {@link #groups(Transport, ClientOptions)} with this source of time, randomness and threads. */
    public static CompletableFuture<SortedSet<String>> groups(Transport transport, ClientOptions options, Host host) {
        return new GroupListing(open(transport, GroupDirectory.NAME, options, host), options.requestTimeout()).begin();
    }

    /**
     * Submits a command. The group applies it once, also if the leader changes. Commands are applied in the order of
     * the calls, and need not wait for each other. If the future fails with a {@link ConsensusException}, the exception
     * says whether the command may have been applied.
     */
    @Override
    public CompletableFuture<Bytes> propose(Bytes command) {
        return propose(command, Version.FIRST.application());
    }

    /**
     * {@inheritDoc}
     *
     * <p>If the leader has not reported this version yet, the client asks it first, and later commands wait for that round
     * trip.
     */
    @Override
    public CompletableFuture<Bytes> propose(Bytes command, int version) {
        return tracing.isOn()
                ? tracing.command(() -> submitCommand(command, version))
                : submitCommand(command, version);
    }

    private CompletableFuture<Bytes> submitCommand(Bytes command, int version) {
        Surroundings.requireStack();
        Request<Bytes> request = commands.request(
                command,
                LibraryCalls.originOf(command),
                version,
                host.nanoTime() + WaitedTime.remainingOf(timeoutNanos));
        submissions.add(request);
        return request.future;
    }

    /** Submits a linearizable query. */
    public CompletableFuture<Bytes> query(Bytes query) {
        return query(query, ReadMode.LINEARIZABLE);
    }

    /**
     * Submits a query to the leader, or to another replica while no leader is known. If the state machine throws, the
     * future fails with {@link ConsensusException.Rejected}.
     *
     * <p>If the leader changes, a query that still waits goes to the new one. A query that has begun stays with its member,
     * unless that member declines it, loses its connection or stops answering.
     */
    @Override
    public CompletableFuture<Bytes> query(Bytes query, ReadMode mode) {
        return tracing.isOn() ? tracing.query(() -> submitQuery(query, mode)) : submitQuery(query, mode);
    }

    private CompletableFuture<Bytes> submitQuery(Bytes query, ReadMode mode) {
        Surroundings.requireStack();
        ClientQuery.Builder request = ClientQuery.newBuilder()
                .setQuery(UnsafeByteOperations.unsafeWrap(query.asByteBuffer()))
                .setRenewsLease(LibraryCalls.originOf(query).isRenewal());
        if (mode.trustsLease()) {
            request.setLease(true);
        } else if (mode.ageMax().isPresent()) {
            request.setAgeNanosMax(TimeUnit.NANOSECONDS.convert(mode.ageMax().get()));
        } else {
            request.setIndexMin(mode.indexMin());
            mode.history().map(IdentityCodec::encode).ifPresent(request::setOfIndex);
        }
        mode.timeout().ifPresent(timeout -> request.setTimeoutNanos(timeout.toNanos()));
        return call(
                ClientRequest.newBuilder().setQuery(request),
                Routes::any,
                mode.timeout().orElse(options.requestTimeout()),
                Client::valueOf);
    }

    private static Bytes valueOf(Calls.Answer answer) {
        // A transport may keep many frames in one array.
        return Bytes.wrap(answer.value().toArray());
    }

    /**
     * {@inheritDoc}
     *
     * <p>While no member answers, the subscription waits. It fails with {@link ConsensusException.NotSupported} if the
     * member has no feed: its state machine emits no events, or its build is older.
     */
    @Override
    public Flow.Publisher<FeedEvent<Bytes>> events(EventPosition from) {
        return subscriptions.from(from);
    }

    /** Throws {@link ConsensusException.NotSupported}, because named consumers run on the members. Use {@link #events}. */
    @Override
    public void consume(String name, FeedHandler<Bytes> handler) {
        throw new ConsensusException.NotSupported(
                "a named consumer runs on the members of the group; a remote client reads events(position)");
    }

    @Override
    public CompletableFuture<EventPosition> feedEnd() {
        return feed.end();
    }

    /** Returns a log index that includes all answered commands of this client, for {@link ReadMode#atLeast}. */
    public long index() {
        return commands.index();
    }

    /** Returns {@link #index} together with its history, for {@link ReadMode#atLeast(GroupPosition)}. */
    @Override
    public GroupPosition position() {
        // In this order, the index of a former history is never paired with a new one.
        return identity().map(used -> new GroupPosition(used, index())).orElse(GroupPosition.ZERO);
    }

    /**
     * Returns the {@code requestTimeout} of the options.
     *
     * @hidden Only the coordination service needs it.
     */
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know that Javadoc allows the tag "hidden" on methods
    public Duration requestTimeout() {
        return options.requestTimeout();
    }

    String group() {
        return group;
    }

    /** Returns the group and the history that this client uses. Empty until it has found a leader or has read the state. */
    public Optional<GroupIdentity> identity() {
        return routes.identity();
    }

    /**
     * Lets this client continue if its group is restored, recovered or formed again, and returns it. The new history may lack
     * acknowledged commands, so queries may return older states than before.
     *
     * <p>The client moves when only the new history has answered for two seconds, and logs a warning. The requests that wait
     * then fail, and none is sent again. Later ones use a new session, and {@link #index} begins at 0. Subscriptions fail,
     * and so do queries with a {@link #position} of the former history. The client never returns to that history.
     */
    public Client followNewHistories() {
        routes.allowNewHistories(() -> commands.forgetSession(host.random()));
        return this;
    }

    /**
     * Returns whether this client can still use its group. It is not live if it is closed, or if a request has shown that
     * another history has replaced its own. It is not ready while so many callbacks block that it refuses requests.
     * Members that do not answer change nothing. Never blocks.
     */
    public Health health() {
        Optional<String> end = isClosed ? Optional.of(ForeignText.reason(Submissions.closed())) : routes.end();
        return new Health(end.isEmpty(), end.or(callbacks::problem));
    }

    /** Returns the operations of an operator. They use this client. */
    public Admin admin() {
        return new Admin(this, options.requestTimeout());
    }

    <T> CompletableFuture<T> call(
            ClientRequest.Builder request, Calls.Target target, Duration timeout, Function<Calls.Answer, T> decode) {
        CallRequest<T> call = new CallRequest<>(
                calls, completions, request, target, WaitedTime.remainingOf(nanosOf(timeout)), host.nanoTime(), decode);
        if (submissions.add(call) && call.isDroppable) {
            RequestFuture.whenDone(call.future, (_, _) -> submissions.drop(call));
        }
        return call.future;
    }

    long nanoTime() {
        return host.nanoTime();
    }

    static long nanosOf(Duration timeout) {
        return Math.max(0, Math.min(TIMEOUT_NANOS_MAX, TimeUnit.NANOSECONDS.convert(timeout)));
    }

    private void beginSubmitted() {
        long nowNanos = host.nanoTime();
        for (Request<?> request : submissions.take()) {
            request.begin(nowNanos);
        }
        proceed();
    }

    /** Ends each task of the lane. */
    private void proceed() {
        long nowNanos = host.nanoTime();
        commands.run(nowNanos);
        routes.replacedFor(!(commands.isIdle() && calls.isIdle()), nowNanos).ifPresent(failure -> {
            commands.failAll(failure);
            calls.failAll(failure);
        });
        refusal(nowNanos).ifPresent(failure -> {
            commands.failUnsent(failure);
            calls.failAll(failure);
        });
        completions.flush();
        if (!isTicking && (routes.isDeciding() || !commands.isIdle() || !calls.isIdle())) {
            isTicking = true;
            lane.after(TICK_NANOS, this::tick);
        }
    }

    /** Returns the failure of requests that need not wait for their deadline, because no member can answer. */
    private Optional<ConsensusException> refusal(long nowNanos) {
        return faultOfName.isPresent()
                ? Optional.of(new ConsensusException.NotLeader(faultOfName.get(), Optional.empty()))
                : routes.refused(nowNanos);
    }

    private void tick() {
        isTicking = false;
        calls.run(host.nanoTime());
        proceed();
    }

    private void receive(PeerId from, Bytes frame) {
        try {
            ReplyFrame parsed = ReplyFrame.parse(frame);
            routes.admit(from, parsed.reply()).ifPresent(reply -> {
                commands.receive(from, reply, host.nanoTime());
                calls.receive(from, reply, parsed.value(), host.nanoTime());
                if (reply.hasLocation()) {
                    routes.located(from, reply.getLocation(), host.nanoTime());
                }
            });
        } catch (MalformedFrameException | IllegalArgumentException e) {
            if (Long.bitCount(++invalidFrames) == 1) {
                LOG.warn(
                        "client of {}: dropped an invalid frame from {}, number {}; logged whenever that doubles: {}",
                        group,
                        from,
                        invalidFrames,
                        ForeignText.reason(e));
            }
        }
        proceed();
    }

    /**
     * Fails the unanswered requests: commands that were sent with {@code OutcomeUnknown}, others with {@code Halted}.
     * Does not close the transport. Calling it again has no effect.
     *
     * <p>A client that has sent commands gives its session back, and waits at most one second for that. If it fails, the
     * session expires later. Then waits for callbacks, and returns after five seconds in all. An interrupt ends neither
     * wait, and stays set.
     */
    @Override
    public void close() {
        Surroundings.runOnPlatformThread(host, this::end);
    }

    private void end() {
        if (!submissions.close()) {
            return;
        }
        CloseWait wait = new CloseWait(host);
        isClosed = true;
        subscriptions.stop(Submissions.closed());
        CompletableFuture<Boolean> sessionClosed = new CompletableFuture<>();
        lane.defer(() -> closeSession(sessionClosed));
        wait.await(sessionClosed, CLOSE_SESSION_NANOS);
        transport.unsubscribe(Transport.TO_CLIENT + group);
        lane.defer(() -> {
            commands.failAll(Submissions.closed());
            calls.failAll(Submissions.closed());
            completions.flush();
        });
        lane.close();
        completions.close(wait);
        subscriptions.close(Submissions.closed(), wait);
    }

    private void closeSession(CompletableFuture<Boolean> done) {
        Calls.Caller caller = (_, _) -> done.complete(true);
        beginSubmitted();
        long now = host.nanoTime();
        commands.close(now)
                .ifPresentOrElse(
                        request -> calls.add(request, Routes::leader, caller, CLOSE_SESSION_NANOS, now, now),
                        () -> done.complete(true));
        proceed();
    }

    private final class Inbox implements Transport.Receiver {
        @Override
        public void onFrame(PeerId from, Bytes frame) {
            lane.execute(() -> receive(from, frame));
        }

        @Override
        public void onConnect(PeerId peer) {
            lane.execute(() -> {
                refusals.connected(peer);
                routes.watch().connected(peer);
            });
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
                routes.watch().disconnected(peer);
                calls.disconnected(peer, host.nanoTime());
                proceed();
            });
        }
    }
}
