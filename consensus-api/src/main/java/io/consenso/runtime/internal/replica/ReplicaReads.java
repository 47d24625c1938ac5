// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.GroupPosition;
import io.consenso.MappedFuture;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.StateView;
import io.consenso.WaitingTimer;
import io.consenso.internal.calls.LibraryCalls;
import io.consenso.internal.calls.Origin;
import io.consenso.runtime.internal.core.apply.ApplyLane;
import io.consenso.runtime.internal.core.log.MemberKind;
import io.consenso.runtime.internal.core.request.HistoryQuery;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.Read;
import io.consenso.runtime.internal.core.request.Reads;
import io.consenso.runtime.internal.effects.StateEffects;
import io.consenso.runtime.internal.feed.FeedPage;
import io.consenso.runtime.internal.feed.Subscriptions;
import io.consenso.runtime.internal.history.scan.StateQuestions;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.node.VirtualCallers;
import io.consenso.runtime.internal.remote.ServedReplica;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Begins the calls that read a replica: queries, functions on views, and reads of the change feed. Thread-safe. */
final class ReplicaReads {
    private final ReplicaContext context;
    private final MemberKind kind;
    private final LocalRequests requests;
    private final VirtualCallers virtualCallers;
    private final ApplyLane apply;
    private final StateEffects effects;
    private final Supplier<Optional<PeerId>> leader;

    ReplicaReads(ReplicaContext context, MemberKind kind, ReplicaAssembly parts, Supplier<Optional<PeerId>> leader) {
        this.context = context;
        this.kind = kind;
        requests = parts.requests;
        virtualCallers = parts.virtualCallers;
        apply = parts.apply;
        effects = parts.features.effects;
        this.leader = leader;
    }

    /**
     * Submits a query.
     *
     * @param remote see {@link ServedReplica#query}
     * @param function reads a view in place of the query; may be null
     */
    CompletableFuture<Bytes> query(
            Bytes query, ReadMode mode, Read.@Nullable Remote remote, @Nullable Function<StateView, Bytes> function) {
        return query(query, mode, remote, function, null);
    }

    private CompletableFuture<Bytes> query(
            Bytes query,
            ReadMode mode,
            Read.@Nullable Remote remote,
            @Nullable Function<StateView, Bytes> function,
            @Nullable Runnable atBarrier) {
        Surroundings.requireStack();
        Origin origin = LibraryCalls.originOf(query);
        CompletableFuture<Bytes> future = origin.newFuture();
        try {
            kind.requireServes(context.self(), leader);
            if (mode.history().isPresent()) {
                long began = context.host().nanoTime();
                return new HistoryQuery(context.identity(), mode.history().get(), query)
                        .run(bytes -> query(bytes, atIndex(mode, began), remote, function, atBarrier));
            }
            long now = context.host().nanoTime();
            long deadline =
                    mode.timeout().isPresent() ? now + mode.timeout().get().toNanos() : context.deadline(now);
            if (remote != null && remote.waitNanos() > 0) {
                deadline = now + Math.min(deadline - now, remote.waitNanos());
            }
            Read read = new Read(
                    query,
                    mode.trustsLease(),
                    remote,
                    future,
                    origin,
                    deadline,
                    context.node().queries());
            read.readWith(function);
            read.runAtBarrier(atBarrier);
            read.began(now, mode);
            if (remote != null || virtualCallers.tryEnter(origin)) {
                submit(read, mode, now);
            } else {
                virtualCallers.add(query.length(), future, origin, () -> submit(read, mode, now));
            }
        } catch (ConsensusException refused) {
            requests.counts().failed(refused);
            future.completeExceptionally(refused);
        }
        return future;
    }

    /** Returns the mode without its history, and with the rest of its timeout. */
    private ReadMode atIndex(ReadMode mode, long beganNanos) {
        ReadMode atIndex = ReadMode.atLeast(mode.indexMin());
        return mode.timeout()
                .map(timeout -> timeout.toNanos() - (context.host().nanoTime() - beganNanos))
                .map(left -> atIndex.withTimeout(Duration.ofNanos(Math.max(1, left))))
                .orElse(atIndex);
    }

    private void submit(Read read, ReadMode mode, long nowNanos) {
        OptionalLong index = requests.readRequests().knownIndex(mode, nowNanos);
        if (index.isPresent()) {
            requests.queryLocally(read);
            apply.serve(index.getAsLong(), List.of(read));
        } else {
            requests.query(read);
        }
    }

    <T> CompletableFuture<T> read(ReadMode mode, Function<StateView, T> function) {
        if (kind.hasState() && apply.views().isEmpty()) {
            return CompletableFuture.failedFuture(
                    new ConsensusException.NotSupported("the state machine is no ViewableState"));
        }
        AtomicReference<T> result = new AtomicReference<>();
        CompletableFuture<Bytes> ran = query(Bytes.EMPTY, mode, null, view -> {
            result.set(function.apply(view));
            return Bytes.EMPTY;
        });
        return MappedFuture.of(ran, _ -> result.get());
    }

    CompletableFuture<List<WaitingTimer>> timers(String prefix, @Nullable String after) {
        AtomicReference<List<WaitingTimer>> page = new AtomicReference<>(List.of());
        Runnable list = () -> page.set(effects.timers().timers().page(prefix, after));
        return MappedFuture.of(query(Reads.BARRIER, ReadMode.LINEARIZABLE, null, null, list), _ -> page.get());
    }

    /** Answers an administrator's question about tables or timers, as a linearizable read. */
    CompletableFuture<Bytes> inspect(String topic, Bytes question) {
        int bytesMax = StateQuestions.replyBytesMax(context.transport());
        if (topic.equals(StateQuestions.TIMERS)) {
            return StateQuestions.answerTimers(this::timers, question, bytesMax);
        } else if (kind.hasState() && apply.views().isEmpty()) {
            return CompletableFuture.failedFuture(StateQuestions.noTables());
        }
        return query(
                Reads.INSPECTION,
                ReadMode.LINEARIZABLE,
                null,
                view -> StateQuestions.answerTables(view, question, bytesMax));
    }

    Flow.Publisher<FeedEvent<Bytes>> events(EventPosition from) {
        return effects.subscriptions().map(open -> open.from(from)).orElseGet(() -> Subscriptions.failing(noFeed()));
    }

    CompletableFuture<FeedPage> readFeed(EventPosition from, int bytesMax, long untilNanos) {
        return effects.feed()
                .map(feed -> feed.read(from, bytesMax, untilNanos))
                .orElseGet(() -> CompletableFuture.failedFuture(noFeed()));
    }

    CompletableFuture<EventPosition> feedEnd(Supplier<GroupPosition> position) {
        return effects.feed().isEmpty()
                ? CompletableFuture.failedFuture(noFeed())
                : MappedFuture.of(
                        query(Reads.BARRIER, ReadMode.LINEARIZABLE, null, null),
                        _ -> EventPosition.after(position.get()));
    }

    private ConsensusException noFeed() {
        return kind.hasState()
                ? new ConsensusException.NotSupported(
                        "the state machine emits no events, because it is no EffectSource")
                : new ConsensusException.NotLeader(context.self() + " is a witness, which has no events", leader.get());
    }
}
