// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.GroupIdentity;
import io.consenso.ReadMode;
import io.consenso.client.Client;
import io.consenso.coordination.service.proto.ChangesQuery;
import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.CoordinationQuery;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.Events;
import io.consenso.coordination.service.proto.EventsQuery;
import io.consenso.coordination.service.proto.KeepAlive;
import io.consenso.internal.calls.LibraryCalls;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link RemoteView} current. A query waits on a member for the next log entry, and returns the events since the
 * last answer. A command of this process completes when the view contains it, as on a replica.
 *
 * <p>A member keeps a waiting query until its deadline, also if it is cancelled. So a new watcher does not replace that
 * query. A second one, which does not wait, asks for the leader of a new latch. If an answer may lack a change for a new
 * watcher of a map, it is dropped. The next query then asks for all changes, so that further watchers cannot delay it.
 *
 * <p>The remote client may follow a new history at any time, and never returns. So an answer belongs to the history of the
 * view if the client still uses that history after the answer has arrived. No other reply may renew the lease.
 */
final class RemoteState {
    private static final long NONE = -1;

    /** For the prefixes of a query, and again for its latches. A member reads a query for each log entry. */
    private static final int NAMES_BYTES_MAX = 30 << 10;

    private final Client client;
    private final Host host;
    private final Host.Lane lane;
    private final RemoteView view = new RemoteView();
    private final Watchers watchers = new Watchers(this::pollSoon);
    private final HeldReplies held = new HeldReplies();
    private final CompletableFuture<Throwable> fault = new CompletableFuture<>();

    /** Used on the lane. */
    private final RejectedPolls rejected;

    // Guarded by this.
    private final List<Poll> polls = new ArrayList<>();
    private long ownClient;
    private BiConsumer<Long, Throwable> beginAgain = (_, _) -> {};

    /** The history of the view, or empty until the remote client has one. */
    private Optional<GroupIdentity> history = Optional.empty();

    /** The view has all events up to this log entry. */
    private long knownIndex = NONE;

    /** A member has answered at this log entry. It is later than {@link #knownIndex} if the answer was cut. */
    private long seenIndex;

    private boolean needsState = true;
    private boolean needsAllEntries;
    private boolean isResting;
    private boolean lacksRoom;
    private boolean isStopped;

    /**
     * A query in progress. All of them ask for the events after {@link #knownIndex}.
     *
     * @param answeredIndex {@link Client#index} when it began
     * @param watchersAdded {@link Watchers#mapWatchersAdded} when it began
     */
    private record Poll(
            EventsQuery query,
            boolean waits,
            long indexMin,
            long answeredIndex,
            long watchersAdded,
            long beganNanos,
            CompletableFuture<Bytes> reply) {}

    private RemoteState(Client client, Host host) {
        this.client = client;
        this.host = host;
        rejected = new RejectedPolls(client.requestTimeout());
        lane = Surroundings.capture().around(host.lane("coordination-state"));
    }

    /** Returns a client that follows the group until it has ended. */
    static CoordinationClient open(Client remote, CoordinationOptions options, Host host) {
        RemoteState state = new RemoteState(remote, host);
        GroupAccess group = new GroupAccess(state::propose, state::query, remote.requestTimeout());
        CoordinationClient opened = new CoordinationClient(group, state.view, state.watchers, options, host);
        opened.open();
        opened.onEnd(state::stop);
        state.begin(opened);
        return opened;
    }

    private synchronized void begin(CoordinationClient opened) {
        ownClient = opened.id();
        beginAgain = opened::beginAgain;
        var _ = fault.thenAccept(opened::disconnected);
        poll();
    }

    /** Starts again without a state if the remote client has followed a new history. Returns whether it has. */
    private synchronized boolean resetIfHistoryChanged() {
        Optional<GroupIdentity> former = history;
        history = client.identity();
        if (former.isEmpty() || history.filter(former.get()::differsFrom).isEmpty() || isStopped || fault.isDone()) {
            return false;
        }
        cancelPolls();
        view.clear();
        knownIndex = NONE;
        seenIndex = 0;
        needsState = true;
        ownClient = CoordinationClient.newId(host);
        beginAgain.accept(
                ownClient,
                new ConsensusException.Halted(
                        "the group was restored, recovered or formed again; ask again in its new history"));
        held.failUpTo(Long.MAX_VALUE);
        pollSoon();
        return true;
    }

    /** The lock keeps the replies in the order of the commands, also if one arrives before its callback is set. */
    private synchronized CompletableFuture<Bytes> propose(Bytes command) {
        resetIfHistoryChanged();
        pollIfRefused();
        long sender = ownClient;
        return fault.isDone()
                ? CompletableFuture.failedFuture(fault.join())
                : call(() -> client.propose(command)).thenCompose(reply -> hold(reply, sender));
    }

    private synchronized CompletableFuture<Bytes> query(Bytes query, ReadMode mode) {
        pollIfRefused();
        return call(() -> client.query(query, mode));
    }

    /** After the stop, the callbacks of counters and maps may run on the thread that completes the reply. */
    private synchronized CompletableFuture<Bytes> call(Supplier<CompletableFuture<Bytes>> request) {
        return isStopped ? request.get() : LibraryCalls.make(request);
    }

    /** Gives the next free place in a full client to the poll, because the replies of all commands wait for it. */
    private void pollIfRefused() {
        if (lacksRoom) {
            poll();
        }
    }

    private synchronized CompletableFuture<Bytes> hold(Bytes reply, long sender) {
        if (isStopped) {
            return CompletableFuture.completedFuture(reply);
        }
        long index = client.index();
        resetIfHistoryChanged();
        if (sender != ownClient) {
            return CompletableFuture.failedFuture(
                    new ConsensusException.OutcomeUnknown("applied, but perhaps in a history that has ended"));
        }
        CompletableFuture<Bytes> future = held.add(index, reply);
        lane.execute(this::release);
        return future;
    }

    private void release() {
        held.releaseUpTo(releasedIndex());
        if (fault.isDone()) {
            held.failUpTo(Long.MAX_VALUE);
        }
    }

    private synchronized long releasedIndex() {
        return isStopped ? Long.MAX_VALUE : knownIndex;
    }

    private void pollSoon() {
        lane.execute(this::poll);
    }

    /** Sends the next query, unless such a query is in progress. */
    private synchronized void poll() {
        resetIfHistoryChanged();
        if (isStopped || isResting || fault.isDone() || polls.stream().anyMatch(poll -> !poll.waits())) {
            return;
        }
        List<String> latches = view.unknownLatches(watchers.queues(), NAMES_BYTES_MAX);
        boolean waits = !needsState && latches.isEmpty();
        if (waits && !polls.isEmpty()) {
            return;
        }
        long watchersAdded = watchers.mapWatchersAdded();
        long answered = client.index();
        long indexMin = Math.max(Math.max(seenIndex, answered), waits ? knownIndex + 1 : 0);
        EventsQuery query = eventsQuery(latches);
        Bytes encoded = Bytes.wrap(CoordinationQuery.newBuilder()
                .setChanges(ChangesQuery.newBuilder().setEvents(query))
                .build()
                .toByteArray());
        // The reply to a keep-alive waits for it.
        CompletableFuture<Bytes> reply =
                LibraryCalls.renew(encoded, poll -> client.query(poll, ReadMode.atLeast(indexMin)));
        await(new Poll(query, waits, indexMin, answered, watchersAdded, host.nanoTime(), reply));
    }

    private EventsQuery eventsQuery(List<String> latches) {
        EventsQuery.Builder query = EventsQuery.newBuilder()
                .setClient(ownClient)
                .addAllLatches(latches)
                .setAllEntries(needsAllEntries);
        watchers.commonPrefixes(NAMES_BYTES_MAX)
                .ifPresentOrElse(query::putAllPrefixes, () -> query.setAllEntries(true));
        return (needsState ? query : query.setAfter(knownIndex)).build();
    }

    private void await(Poll poll) {
        boolean lackedRoom = lacksRoom;
        lacksRoom = poll.reply()
                .handle((_, failure) -> failure instanceof ConsensusException.Overloaded)
                .getNow(false);
        if (!lacksRoom) {
            polls.add(poll);
            var _ = poll.reply().whenComplete((reply, failure) -> lane.execute(() -> ended(poll, reply, failure)));
        } else if (!lackedRoom) {
            lane.after(CoordinationClient.RETRY_NANOS, this::pollAgain);
        }
    }

    private synchronized void pollAgain() {
        lacksRoom = false;
        poll();
    }

    private void ended(Poll poll, @Nullable Bytes reply, @Nullable Throwable failure) {
        if (resetIfHistoryChanged() || !remove(poll)) {
            return;
        }
        if (rejected.shouldRepeat(failure, host.nanoTime())) {
            pause(poll);
        } else if (reply != null) {
            answered(poll, reply);
        } else if (failure != null) {
            failed(failure, poll);
        }
        poll();
        release();
    }

    private synchronized boolean remove(Poll poll) {
        return polls.remove(poll);
    }

    private synchronized void answered(Poll poll, Bytes reply) {
        if (isOfFormerHistory(poll)) {
            return;
        }
        Events events;
        try {
            events = eventsIn(reply);
        } catch (IOException e) {
            fault.complete(new IllegalStateException(
                    "the group's state machine is not a CoordinationMachine of 0.8 or newer", e));
            return;
        }
        seenIndex = Math.max(poll.indexMin(), events.getLastIndex());
        long watchersAdded = watchers.mapWatchersAdded();
        needsAllEntries = events.getSkipsEntries() && poll.watchersAdded() != watchersAdded;
        long before = knownIndex;
        if (events.getIsIndexUnknown()) {
            sendKeepAlive(poll);
        } else if (!needsAllEntries) {
            watchers.selectFor(watchersAdded);
            view.apply(events);
            needsState = false;
            knownIndex = events.hasCutAfter() ? events.getCutAfter() : seenIndex;
        }
        // The other query stays valid only if the view has not moved.
        if (seenIndex != before) {
            cancelPolls();
        }
    }

    private static Events eventsIn(Bytes reply) throws IOException {
        CoordinationReply parsed = CoordinationReply.parseFrom(reply.asByteBuffer());
        if (!parsed.hasEvents()) {
            throw new IOException("the reply has no events");
        }
        return parsed.getEvents();
    }

    private void cancelPolls() {
        polls.forEach(poll -> poll.reply().cancel(false));
        polls.clear();
    }

    /** Submits a command, from which the machines of the replicas learn their index. */
    private void sendKeepAlive(Poll poll) {
        isResting = true;
        CoordinationCommand nothing = CoordinationCommand.newBuilder()
                .setKeepAlive(KeepAlive.getDefaultInstance())
                .build();
        var _ = LibraryCalls.renew(Bytes.wrap(nothing.toByteArray()), client::propose)
                .whenComplete((_, failure) -> lane.execute(() -> {
                    if (failure == null || isOfFormerHistory(poll)) {
                        resume();
                    } else {
                        failed(failure, poll);
                        release();
                    }
                }));
    }

    private synchronized boolean isOfFormerHistory(Poll poll) {
        resetIfHistoryChanged();
        return poll.query().getClient() != ownClient;
    }

    /** A query also fails if the group is idle until its deadline. Replies that have waited as long fail. */
    private void failed(Throwable failure, Poll poll) {
        if (failure instanceof ConsensusException.NotLeader) {
            held.failUpTo(poll.answeredIndex());
        }
        if (!rest(failure, poll)) {
            fault.complete(failure);
        }
    }

    /** Pauses the queries. Returns false if no later query can succeed. */
    private synchronized boolean rest(Throwable failure, Poll poll) {
        if (failure instanceof ConsensusException.TooLarge && poll.query().hasAfter()) {
            needsState = true;
        } else if (!CoordinationClient.isTemporary(failure)) {
            return false;
        }
        pause(poll);
        return true;
    }

    /** Delays the next query, unless this one has taken long. */
    private synchronized void pause(Poll poll) {
        isResting = true;
        lane.after(Math.max(0, poll.beganNanos() + CoordinationClient.RETRY_NANOS - host.nanoTime()), this::resume);
    }

    private synchronized void resume() {
        isResting = false;
        poll();
    }

    /** Stops following the group. Replies do not wait from now on. */
    private synchronized void stop() {
        isStopped = true;
        cancelPolls();
        lane.execute(() -> {
            release();
            lane.close();
        });
    }
}
