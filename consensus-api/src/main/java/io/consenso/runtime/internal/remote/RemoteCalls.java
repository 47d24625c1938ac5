// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.remote;

import io.consenso.PeerId;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.QueryShedder;
import io.consenso.runtime.internal.core.request.RemoteSessions;
import io.consenso.runtime.internal.node.ClientMemory.Kind;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.ClientFrame;
import io.consenso.runtime.proto.AwaitedCalls;
import io.consenso.runtime.proto.ClientFailure;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.spi.MemoryBudget;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The queries and administrative calls of remote clients that are in progress on one replica. Limits them, and
 * recognizes repetitions. Thread-safe.
 */
final class RemoteCalls {
    /** A client repeats a request if the reply is lost. This many changes are then not executed again. */
    private static final int FINISHED_MAX = 1_024;

    private static final int ADMIN_CALLS_MAX = 1_024;

    /** For the requests that wait even while their client is idle. */
    private static final int POLLS_MAX = 16_384;

    private static final int AWAITED_MAX = 4_096;

    /** The decoded request, its futures and their callbacks. */
    private static final int CALL_COST_BYTES = 768;

    private final ReplicaContext context;
    private final RemoteSessions sessions;
    private final QueryShedder.Report queryLoad;
    private final MemoryBudget.Account memory;
    private final Map<Id, Call> calls = new ConcurrentHashMap<>();
    private final ArrayDeque<Id> finished = new ArrayDeque<>();
    private final CallClass queries;

    /** Separate from the other queries, which must not cost a client its lease. Each idle holder has one. */
    private final CallClass renewals;

    /** Separate from the queries, so that an administrator can reach a replica on which many of them wait. */
    private final CallClass adminCalls;

    /** Separate from the queries, because each idle subscriber has one. */
    private final CallClass feedCalls;

    private volatile boolean isClosed;

    /** The limits of calls that are alike: on their number, on the memory of their requests, and on their answers. */
    private record CallClass(CallLimit limit, Kind kind, AnswerBackpressure backpressure) {
        CallClass(ReplicaContext context, int callsMax, Kind kind) {
            this(new CallLimit(callsMax, context.options().pendingBytesMax()), kind, new AnswerBackpressure(context));
        }
    }

    private record Id(PeerId client, long number) {}

    /** A withdrawn query keeps its memory, because it stays in the queue of the state machine. */
    private enum Stage {
        WAITING,
        RUNNING,
        WITHDRAWN
    }

    /**
     * @param ended completes when the call needs no memory any more
     * @param reply completes when the transport has the reply
     */
    private record Call(
            CompletableFuture<Boolean> ended, CompletableFuture<ClientReply> reply, AtomicReference<Stage> stage) {
        void beginQuery() {
            if (stage.compareAndExchange(Stage.WAITING, Stage.RUNNING) == Stage.WITHDRAWN) {
                throw new AnswerBackpressure.Refused(false);
            }
        }
    }

    RemoteCalls(ReplicaContext context, LocalRequests requests, MemoryBudget.Account memory) {
        this.context = context;
        sessions = requests.remote();
        queryLoad = requests.queryLoad();
        this.memory = memory;
        int queriesMax = context.options().pendingCommandsMax();
        queries = new CallClass(context, queriesMax, Kind.CALLS);
        renewals = new CallClass(context, Math.max(queriesMax, POLLS_MAX), Kind.RENEWALS);
        adminCalls = new CallClass(context, ADMIN_CALLS_MAX, Kind.CALLS);
        feedCalls = new CallClass(context, POLLS_MAX, Kind.CALLS);
    }

    /** A check is logged, but it is no change: a client may repeat it. */
    static boolean needsLeader(ClientRequest request) {
        return ClientFrame.isChange(request) || request.hasCheck();
    }

    /**
     * Returns the reply to a request for which there is no room.
     *
     * @param isOverloaded whether the caller gets {@code Overloaded}. Otherwise the client repeats the request
     */
    static ClientReply.Builder refusal(boolean isOverloaded) {
        return ClientReply.newBuilder()
                .setFailure(ClientFailure.newBuilder()
                        .setKind(ClientFailure.Kind.UNAVAILABLE)
                        .setOverloaded(isOverloaded)
                        .setMessage(
                                isOverloaded
                                        ? "the memory budget of the member has no room for this request"
                                        : "the member has no room for this request now"));
    }

    /**
     * Executes a request, unless it repeats one that is in progress or a recent change, or there is no room for it.
     *
     * @param execute returns a future that does not fail. The answer to a change has no value beside its reply. A query
     *     must run the given action just before it begins; that throws if the client has withdrawn it
     */
    void call(
            PeerId client,
            ClientRequest request,
            int frameBytes,
            BiFunction<AnswerBackpressure, Runnable, CompletableFuture<CallAnswer>> execute) {
        Id id = new Id(client, request.getId());
        Call call =
                new Call(new CompletableFuture<>(), new CompletableFuture<>(), new AtomicReference<>(Stage.WAITING));
        CallClass own = classOf(request);
        Call earlier = calls.putIfAbsent(id, call);
        if (earlier != null) {
            earlier.stage().compareAndSet(Stage.WITHDRAWN, Stage.WAITING);
            if (earlier.reply().isDone()) {
                sessions.send(client, earlier.reply().join().toBuilder());
            }
        } else if (admit(id, call, own, request, frameBytes)) {
            boolean isKept =
                    ClientFrame.isChange(request) && context.transport().mayAdminister(client);
            var _ = execute.apply(own.backpressure(), call::beginQuery)
                    .thenAccept(answer -> finish(id, call, answer, isKept));
        }
    }

    private boolean admit(Id id, Call call, CallClass own, ClientRequest request, int frameBytes) {
        CallLimit limit = own.limit();
        if (!limit.tryAcquire(frameBytes)) {
            return refuse(id, request, false);
        }
        long chunkBytes = Math.min(
                Math.max(0, request.getReadSnapshot().getBytesMax()),
                context.options().snapshotChunkBytes());
        long bytes = (long) frameBytes + request.getSerializedSize() + chunkBytes + CALL_COST_BYTES;
        Optional<Runnable> release = context.node().clientMemory().tryAcquire(id.client(), own.kind(), memory, bytes);
        if (release.isEmpty()) {
            limit.release(frameBytes);
            return refuse(id, request, request.hasQuery() && !isClosed);
        }
        var _ = call.ended().thenRun(() -> {
            limit.release(frameBytes);
            release.get().run();
        });
        if (isClosed) {
            call.ended().complete(true);
        }
        return true;
    }

    private CallClass classOf(ClientRequest request) {
        if (request.hasQuery()) {
            return request.getQuery().getRenewsLease() ? renewals : queries;
        }
        return request.hasFeed() ? feedCalls : adminCalls;
    }

    /** A change gets no refusal, because a repetition that is under way may still be executed. */
    private boolean refuse(Id id, ClientRequest request, boolean isOverloaded) {
        sessions.counts().refusals().increment();
        if (!ClientFrame.isChange(request)) {
            ClientReply.Builder reply = refusal(isOverloaded).setId(id.number());
            reply.getFailureBuilder()
                    .setBusy(request.hasQuery()
                            && queryLoad.hasBacklog(context.host().nanoTime()));
            sessions.send(id.client(), reply);
        }
        calls.remove(id);
        return false;
    }

    private void finish(Id id, Call call, CallAnswer answer, boolean isKept) {
        ClientReply.Builder reply = answer.reply().setId(id.number());
        call.ended().complete(true);
        try {
            sessions.send(id.client(), reply, answer.value());
        } finally {
            if (isKept) {
                call.reply().complete(reply.build());
                keep(id);
            } else {
                calls.remove(id);
            }
        }
    }

    private synchronized void keep(Id id) {
        finished.add(id);
        if (finished.size() > FINISHED_MAX) {
            calls.remove(finished.remove());
        }
    }

    /** Withdraws those of the queries that have not begun. */
    void withdraw(PeerId client, List<Long> queries) {
        queries.stream().limit(AWAITED_MAX).forEach(number -> {
            Call call = calls.get(new Id(client, number));
            if (call != null) {
                call.stage().compareAndSet(Stage.WAITING, Stage.WITHDRAWN);
            }
        });
    }

    /** Returns which of the requests in the question are not in progress, and which are running queries. */
    AwaitedCalls report(PeerId client, ClientRequest question) {
        AwaitedCalls.Builder report = AwaitedCalls.newBuilder()
                .setBacklog(queryLoad.hasBacklog(context.host().nanoTime()));
        Stream.concat(question.getAwaitedList().stream(), question.getWithdrawnList().stream())
                .limit(AWAITED_MAX)
                .forEach(number -> {
                    Call call = calls.get(new Id(client, number));
                    if (call == null || call.reply().isDone() || call.stage().get() == Stage.WITHDRAWN) {
                        report.addMissing(number);
                    } else if (call.stage().get() == Stage.RUNNING) {
                        report.addRunning(number);
                    }
                });
        return report.build();
    }

    void disconnected(PeerId client) {
        List.of(queries, renewals, adminCalls, feedCalls)
                .forEach(own -> own.backpressure().forget(client));
    }

    /** Releases the memory of the calls that a closed replica will not answer. */
    void close() {
        isClosed = true;
        calls.values().forEach(call -> call.ended().complete(true));
    }
}
