// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.remote;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.GroupPosition;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.core.loop.FrameRouter;
import io.consenso.runtime.internal.core.loop.ProposalBatcher;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.core.request.Admission;
import io.consenso.runtime.internal.core.request.ClientBlock;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.Read;
import io.consenso.runtime.internal.core.request.RefusalFence;
import io.consenso.runtime.internal.core.request.RemoteSessions;
import io.consenso.runtime.internal.node.ClientMemory.Kind;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.snapshot.SnapshotServer;
import io.consenso.runtime.internal.wire.ClientFrame;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.CommandsFrame;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.AwaitedCalls;
import io.consenso.runtime.proto.ClientCommands;
import io.consenso.runtime.proto.ClientQuery;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.runtime.proto.Location;
import io.consenso.runtime.proto.OpenSession;
import io.consenso.runtime.proto.SnapshotRequest;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.Transport;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;

/** Answers the requests of remote clients for one replica. Runs on the threads of the transport and never blocks. */
public final class ClientServer implements Transport.Receiver {
    /** How much longer than its commands a request may be. */
    private static final int HEADER_BYTES_MAX = 64 << 10;

    /** The commands of a client wait at most this long in the transport, where they delay clients of other groups. */
    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    private final FrameRouter<?> router;
    private final ReplicaContext context;
    private final ServedReplica replica;
    private final TaskContext loop;
    private final RemoteSessions sessions;
    private final SnapshotServer snapshots;
    private final MemoryBudget.Account memory;
    private final RemoteCalls calls;
    private final CommandIntake intake;
    private final RemoteFeed feed;
    private final AdminCalls admin;
    private final MemberCalls members;
    private final long requestBytesMax;

    /** Since when the commands of a client have found no room. */
    private final Map<PeerId, Long> pausedAtNanos = new ConcurrentHashMap<>();

    /** The queries with a deadline of their own, which may be hours away. They end when their client leaves. */
    @SuppressWarnings("UndefinedEquals") // a CompletableFuture equals only itself
    private final Map<CompletableFuture<Bytes>, PeerId> timedQueries = new ConcurrentHashMap<>();

    /** The connected clients that have asked for the location. They get it again when the members change. */
    private final Set<PeerId> watchers = new ConcurrentSkipListSet<>();

    public ClientServer(
            ServedReplica replica,
            TaskContext loop,
            LocalRequests requests,
            FrameRouter<?> router,
            SnapshotServer snapshots,
            MemberCalls members,
            Optional<Admission> admission) {
        context = loop.context();
        this.replica = replica;
        this.loop = loop;
        this.router = router;
        sessions = requests.remote();
        this.snapshots = snapshots;
        this.members = members;
        admin = new AdminCalls(context, replica);
        ReplicaOptions options = context.options();
        memory = context.node().clientMemory().openGroup();
        calls = new RemoteCalls(context, requests, memory);
        intake = new CommandIntake(context, replica, router, admission);
        feed = new RemoteFeed(context, replica);
        requestBytesMax = Math.max(options.commandBytesMax(), 2L * options.batchBytesMax()) + HEADER_BYTES_MAX;
    }

    @Override
    public void onFrame(PeerId from, Bytes frame) {
        if (!tryReceive(from, frame)) {
            router.dropped();
        }
    }

    @Override
    public boolean offerFrame(PeerId client, Bytes frame) {
        if (tryReceive(client, frame)) {
            return true;
        }
        long now = context.host().nanoTime();
        if (now - pausedAtNanos.computeIfAbsent(client, _ -> now) < PAUSE_NANOS_MAX) {
            return false;
        }
        router.dropped();
        return true;
    }

    /**
     * Returns false if the frame has commands for which there is no room. They cannot be refused, because a repetition
     * may still be applied. If they are dropped, the client learns that from the log and sends them again.
     */
    private boolean tryReceive(PeerId from, Bytes frame) {
        try {
            if (!ClientFrame.hasCommands(frame)) {
                dispatch(from, ClientFrame.parse(frame, requestBytesMax), frame.length());
                return true;
            }
            Optional<Runnable> release = acceptsCommands() ? acquire(from, frame.length()) : Optional.of(() -> {});
            if (release.isEmpty()) {
                return false;
            }
            pausedAtNanos.remove(from);
            order(from, frame, release.get());
        } catch (MalformedFrameException e) {
            router.droppedInvalid(from, e);
        }
        return true;
    }

    private Optional<Runnable> acquire(PeerId client, long bytes) {
        return context.node()
                .clientMemory()
                .tryAcquire(client, Kind.COMMANDS, memory, bytes + ProposalBatcher.BLOCK_COST_BYTES);
    }

    @Override
    public void onDisconnect(PeerId peer) {
        pausedAtNanos.remove(peer);
        watchers.remove(peer);
        calls.disconnected(peer);
        sessions.disconnected(peer);
        timedQueries.forEach((answer, client) -> {
            if (client.equals(peer)) {
                // If the client has returned and gets this, it repeats the query.
                context.callbacks().fail(answer, new ConsensusException.Overloaded("the connection has ended"));
            }
        });
    }

    /** Sends the location to the clients that have asked for it before. Any thread. */
    void announceMembers() {
        if (!watchers.isEmpty()) {
            ClientReply.Builder notice = location();
            watchers.forEach(client -> sessions.send(client, notice));
        }
    }

    /** Releases the memory of a closed replica. */
    public void close() {
        intake.close();
        calls.close();
        memory.close();
    }

    private void dispatch(PeerId from, ClientFrame frame, int frameBytes) {
        ClientRequest request = frame.request();
        if (request.hasLocate()) {
            watchers.add(from);
        }
        if (isRedirected(from, request)) {
            return;
        }
        switch (request.getRequestCase()) {
            case LOCATE -> {
                calls.withdraw(from, request.getWithdrawnList());
                sessions.send(from, location(calls.report(from, request)).setId(request.getId()));
            }
            case OPEN -> open(from, request);
            case QUERY,
                    FEED,
                    STATUS,
                    CHANGE,
                    TRANSFER_TO,
                    REPLACE_STORAGE,
                    CHECKPOINT,
                    READ_SNAPSHOT,
                    CHECK,
                    CHECKED,
                    REMOVE_CONSUMER,
                    RAISE_VERSION,
                    INSPECT,
                    SKIP_EVENT,
                    ERASE,
                    COMMANDS,
                    GROUPS_AFTER,
                    REQUEST_NOT_SET ->
                calls.call(
                        from,
                        request,
                        frameBytes,
                        (backpressure, begin) -> execute(from, frame, backpressure, begin)
                                .exceptionally(failure -> new CallAnswer(AdminCalls.failure(failure, request))));
        }
    }

    /** Answers a client of another history with the location. Returns whether it is one. */
    private boolean isRedirected(PeerId from, ClientRequest request) {
        boolean isForeign = request.hasIdentity() && !serves(IdentityCodec.decode(request.getIdentity()), request);
        if (isForeign) {
            sessions.send(from, location().setId(request.getId()));
        }
        return isForeign;
    }

    /**
     * Returns whether a client of this history may make the request. A witness and a new member may not know the id of
     * the group. They execute only what concerns themselves.
     */
    private boolean serves(GroupIdentity client, ClientRequest request) {
        Optional<GroupIdentity> own = context.identity().get();
        boolean isLocal = request.hasStatus()
                || request.hasChecked()
                || request.hasErase()
                || (request.hasCheckpoint() && !request.getCheckpoint());
        return isLocal
                ? own.filter(client::differsFrom).isEmpty()
                : own.filter(known -> known.confirms(client)).isPresent();
    }

    private boolean leads() {
        return loop.reportedProgress().role() == Role.LEADER;
    }

    private boolean acceptsCommands() {
        return leads() && replica.spaceRefusal().isEmpty();
    }

    private ClientReply.Builder location() {
        return location(AwaitedCalls.getDefaultInstance());
    }

    private ClientReply.Builder location(AwaitedCalls awaited) {
        Progress progress = loop.reportedProgress();
        Location.Builder location = Location.newBuilder()
                .setSelf(context.self().value())
                .setAwaited(awaited)
                .setLeads(progress.role() == Role.LEADER)
                .setEpoch(progress.epoch())
                .setForwards(true)
                .setKnowsLeader(progress.leader().isPresent())
                .setApplicationVersion(replica.version().application())
                .setLibraryVersion(replica.version().library())
                .setNoSpace(replica.spaceRefusal().orElse(""))
                .setReady(replica.health().isReady())
                .setHasState(progress.role() != Role.WITNESS
                        && loop.fault().isEmpty()
                        && context.identity().get().isPresent());
        for (PeerId member : progress.membership().members().keySet()) {
            context.transport().addressOf(member).ifPresent(address -> location.putAddresses(member.value(), address));
        }
        return ClientReply.newBuilder().setLocation(location);
    }

    private void open(PeerId from, ClientRequest request) {
        if (!acceptsCommands()) {
            sessions.send(from, location().setId(request.getId()));
            return;
        }
        OpenSession open = request.getOpen();
        Optional<Runnable> release = acquire(from, open.getSerializedSize());
        if (release.isEmpty()) {
            sessions.send(from, RemoteCalls.refusal(true).setId(request.getId()));
            return;
        }
        sessions.awaitOpening(from, request.getId(), open);
        intake.order(from, ClientBlock.withoutDeadline(CommandBlock.open(open), release.get()));
    }

    private void order(PeerId from, Bytes frame, Runnable release) throws MalformedFrameException {
        Optional<ClientBlock> block = Optional.empty();
        try {
            block = accept(from, CommandsFrame.parse(frame, requestBytesMax), release);
        } finally {
            block.ifPresentOrElse(accepted -> intake.order(from, accepted), release);
        }
    }

    private Optional<ClientBlock> accept(PeerId from, CommandsFrame frame, Runnable release)
            throws MalformedFrameException {
        ClientRequest request = frame.request();
        ClientCommands sent = request.getCommands();
        RefusalFence fence = sessions.fenceOfOwner(from, sent);
        if (isRedirected(from, request)) {
            return Optional.empty();
        } else if (!acceptsCommands() || fence == null) {
            sessions.askToReopen(from);
            return Optional.empty();
        } else if (frame.count() > context.options().batchBytesMax()) {
            throw new MalformedFrameException("a client has sent " + frame.count() + " commands at once");
        }
        Bytes encoded = frame.commands();
        ReplicaOptions options = context.options();
        if (frame.longestBytes() > options.commandBytesMax()
                || (frame.count() > 1 && encoded.length() > options.batchBytesMax())) {
            throw new MalformedFrameException("the commands of a client are too long: " + encoded.length() + " bytes");
        }
        if (sent.getFloor() < 1
                || sent.getFloor() > sent.getFirstSequence()
                || sent.getFirstSequence() > Long.MAX_VALUE / 2) {
            throw new MalformedFrameException("the commands of a client have invalid sequence numbers");
        }
        long now = context.host().nanoTime();
        if (frame.count() > 0) {
            sessions.arrived(sent.getSession(), sent.getFirstSequence(), frame.count(), now);
        }
        CommandBlock block = CommandBlock.of(
                sent.getSession(), sent.getFloor(), sent.getFirstSequence(), sent.getAttempt(), encoded);
        long deadline = now + Integer.toUnsignedLong(sent.getTimeoutMillis()) * 1_000_000;
        return Optional.of(new ClientBlock(
                block, sent.getToken() == 0 ? null : fence, deadline, sent.getRenewsLease(), sent.getSheds(), release));
    }

    private CompletableFuture<CallAnswer> execute(
            PeerId client, ClientFrame frame, AnswerBackpressure backpressure, Runnable begin) {
        ClientRequest request = frame.request();
        try {
            return switch (request.getRequestCase()) {
                case QUERY ->
                    query(client, frame, backpressure, begin)
                            .thenApply(value -> answer(client, backpressure, Frame.of(value)));
                case FEED -> feed.read(request.getFeed(), value -> answer(client, backpressure, value));
                case STATUS ->
                    (request.hasForwardTo() ? members.forward(request) : admin.execute(request))
                            .thenApply(CallAnswer::new);
                case CHANGE,
                        TRANSFER_TO,
                        REPLACE_STORAGE,
                        CHECKPOINT,
                        READ_SNAPSHOT,
                        CHECK,
                        CHECKED,
                        REMOVE_CONSUMER,
                        RAISE_VERSION,
                        INSPECT,
                        SKIP_EVENT,
                        ERASE -> administer(client, request, backpressure);
                // The administration refuses these as unknown.
                case LOCATE, OPEN, COMMANDS, GROUPS_AFTER, REQUEST_NOT_SET -> administer(client, request, backpressure);
            };
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(new ConsensusException.ChangeRefused(ForeignText.reason(e)));
        }
    }

    @SuppressWarnings("CollectionUndefinedEquality") // a future is equal only to itself
    private CompletableFuture<Bytes> query(
            PeerId client, ClientFrame frame, AnswerBackpressure backpressure, Runnable begin) {
        ClientQuery query = frame.request().getQuery();
        Runnable check = () -> {
            backpressure.requireForQuery(client);
            begin.run();
        };
        Read.Remote remote = new Read.Remote(check, query.getRenewsLease(), query.getWaitNanos());
        if (query.getTimeoutNanos() == 0) {
            return replica.query(frame.query(), mode(query), remote);
        }
        ReadMode mode = mode(query).withTimeout(Duration.ofNanos(query.getTimeoutNanos()));
        CompletableFuture<Bytes> answer = replica.query(frame.query(), mode, remote);
        timedQueries.put(answer, client);
        return answer.whenComplete((_, _) -> timedQueries.remove(answer));
    }

    private CompletableFuture<CallAnswer> administer(
            PeerId client, ClientRequest request, AnswerBackpressure backpressure) {
        if (!context.transport().mayAdminister(client)) {
            throw new IllegalArgumentException("this client has no certificate of an administrator");
        } else if (request.hasInspect()) {
            Bytes question = Bytes.wrap(request.getInspect().getQuestion().toByteArray());
            return replica.inspect(request.getInspect().getTopic(), question)
                    .thenApply(value -> answer(client, backpressure, Frame.of(value)));
        } else if (request.hasForwardTo()) {
            return members.forward(request).thenApply(CallAnswer::new);
        } else if (RemoteCalls.needsLeader(request) && !leads()) {
            return CompletableFuture.completedFuture(new CallAnswer(location()));
        } else if (request.getCheckpoint()) {
            return snapshots.takeFor(client, () -> admin.execute(request)).thenApply(CallAnswer::new);
        }
        return request.hasReadSnapshot()
                ? read(client, request.getReadSnapshot(), backpressure)
                : admin.execute(request).thenApply(CallAnswer::new);
    }

    private static ReadMode mode(ClientQuery query) {
        return switch (query.getModeCase()) {
            case INDEX_MIN ->
                query.hasOfIndex()
                        ? ReadMode.atLeast(
                                new GroupPosition(IdentityCodec.decode(query.getOfIndex()), query.getIndexMin()))
                        : ReadMode.atLeast(query.getIndexMin());
            case AGE_NANOS_MAX -> ReadMode.notOlderThan(Duration.ofNanos(query.getAgeNanosMax()));
            case LEASE -> ReadMode.LEASE;
            case MODE_NOT_SET -> ReadMode.LINEARIZABLE;
        };
    }

    private CompletableFuture<CallAnswer> read(
            PeerId client, SnapshotRequest request, AnswerBackpressure backpressure) {
        if (request.getOffset() < 0 || request.getBytesMax() < 0) {
            throw new IllegalArgumentException("the offset or the length is negative");
        }
        CompletableFuture<CallAnswer> part = new CompletableFuture<>();
        snapshots.onRequest(
                client,
                request,
                (chunk, data) -> part.complete(
                        backpressure.hasRoom(client, data.length())
                                ? withValue(ClientReply.newBuilder().setChunk(chunk), Frame.of(data))
                                : new CallAnswer(RemoteCalls.refusal(false))));
        return part;
    }

    /** If only the queue of this client is full, it repeats the query when it has read the earlier answers. */
    private CallAnswer answer(PeerId client, AnswerBackpressure backpressure, Frame value) {
        if (sessions.fitsFrame(value.length())) {
            backpressure.requireForAnswer(client, (int) value.length());
        }
        return withValue(ClientReply.newBuilder(), value);
    }

    private CallAnswer withValue(ClientReply.Builder reply, Frame value) {
        if (!sessions.fitsFrame(value.length())) {
            throw new ConsensusException.TooLarge("the answer has " + value.length() + " bytes, more than a frame");
        }
        return new CallAnswer(reply, value);
    }
}
