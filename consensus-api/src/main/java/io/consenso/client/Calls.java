// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.wire.ClientFrame;
import io.consenso.runtime.proto.ClientFailure;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a client, other than commands, that have no reply yet. A change of the group goes to another replica
 * only if the first one has said that it does not lead. Client lane only.
 *
 * <p>If a reply is late, the client asks the replica whether it still has the request. That answer travels behind the
 * reply, so a slow connection carries nothing twice.
 *
 * <p>A slow query that followed the leader would block one member after the other. So when a query gets another target,
 * the client first asks its replica to withdraw it. The replica does so unless the query has begun. If the replica is
 * silent, the query moves after a short time.
 *
 * <p>A query that fills the heap first pauses its member, and may then halt it. So a query that has begun stays with a
 * silent member whose process still exists, and fails if that member halts for lack of memory.
 */
final class Calls {
    /** How long a replica may work on a snapshot or a change of the members. */
    private static final long WORK_NANOS_MAX = Duration.ofMinutes(11).toNanos();

    /** A question with this many ids has 4 KiB. A replica reads such a frame even if it is overloaded. */
    private static final int ASKED_MAX = 500;

    /** How long a query with another target waits for its replica to withdraw it. */
    private static final long WITHDRAWAL_NANOS_MAX = Duration.ofMillis(500).toNanos();

    /** How long a query that has begun stays with a silent replica. Covers two questions, because one may be lost. */
    private static final long SILENCE_NANOS_MAX = Duration.ofSeconds(3).toNanos();

    /** How long it stays if the process of that replica still exists. */
    private static final long PAUSE_NANOS_MAX = Duration.ofMinutes(1).toNanos();

    private final Routes routes;
    private final Map<Long, Call> open = new LinkedHashMap<>();
    private final Map<PeerId, QueryWindow> windows = new TreeMap<>();

    /** The number of queries that wait for a place in a window. */
    private int held;

    /** Selects the peer for a request. */
    interface Target {
        Optional<PeerId> in(Routes routes);
    }

    /** A reply, its value, and the member that has sent it. */
    record Answer(PeerId member, ClientReply reply, Bytes value) {}

    /** Waits for the outcome of a request. */
    interface Caller {
        /** Takes either the answer or the failure. Called at most once. */
        void end(@Nullable Answer answer, @Nullable ConsensusException failure);

        /** Returns whether the request should be dropped. */
        default boolean hasLeft() {
            return false;
        }
    }

    private final class Call {
        private final ClientRequest.Builder request;
        private final Target target;
        private final Caller caller;
        private final long timeoutNanos;
        private final long deadlineNanos;
        private final Backoff backoff;
        private Optional<PeerId> sentTo = Optional.empty();

        /** Requests with higher ids were sent after the last copy of this one. */
        private long sentAtId;

        private long sentAtNanos;

        /** The id of the last question about that copy. */
        private OptionalLong question = OptionalLong.empty();

        /** Since when the replica has not confirmed that it works on the request. */
        private OptionalLong unconfirmedSinceNanos = OptionalLong.empty();

        /** Whether the replica has answered that it cannot execute the request now. */
        private boolean isDeclined;

        /** Whether the replica has reported that it runs this query. Repetitions then go to the same replica. */
        private boolean hasBegun;

        /** Whether the query has another target, and waits for its replica to withdraw it. */
        private boolean isWithdrawing;

        /** Whether the last word of its replica was that the state machine is behind with its queries. */
        private boolean isBacklogged;

        /** The window in which the query has a place, or waits for one. */
        private @Nullable QueryWindow window;

        /** Since when only the substitute of a {@link FallbackTarget} answers. */
        private OptionalLong fallbackSinceNanos = OptionalLong.empty();

        /** Why a replica could not forward the request. */
        private Optional<String> notForwarded = Optional.empty();

        Call(ClientRequest.Builder request, Target target, Caller caller, long timeoutNanos, long startNanos) {
            this.request = request;
            this.target = target;
            this.caller = caller;
            this.timeoutNanos = timeoutNanos;
            deadlineNanos = startNanos + timeoutNanos;
            backoff = Backoff.ofRequest(timeoutNanos);
        }

        boolean mayHaveChanged() {
            return sentTo.isPresent() && ClientFrame.isChange(request);
        }

        boolean isHeld() {
            return window != null && sentTo.isEmpty();
        }

        boolean isShed(long nowNanos) {
            return window != null
                    && isHeld()
                    && isLinkBusy()
                    && window.shedder.refuses(deadlineNanos - timeoutNanos, deadlineNanos, 1, nowNanos);
        }

        void noteServed(long nowNanos) {
            if (window != null && !isHeld()) {
                window.shedder.served(deadlineNanos - timeoutNanos, deadlineNanos, 1, nowNanos - sentAtNanos, nowNanos);
            }
        }

        boolean isLinkBusy() {
            return window != null && window.wasBusySince(deadlineNanos - timeoutNanos);
        }

        /** A renewal is quick, and a delay could cost its lease. */
        boolean runsOnOneReplica() {
            return request.hasQuery() && !request.getQuery().getRenewsLease();
        }

        /** Returns whether the query must stay with its replica, whatever its target is. */
        boolean mustStay(long nowNanos) {
            long limitNanos = mayStillRun() ? PAUSE_NANOS_MAX : hasBegun ? SILENCE_NANOS_MAX : WITHDRAWAL_NANOS_MAX;
            return sentTo.isPresent()
                    && (hasBegun || !isDeclined)
                    && nowNanos - unconfirmedSinceNanos.orElse(nowNanos) < Math.min(timeoutNanos / 4, limitNanos);
        }

        boolean mayStillRun() {
            return hasBegun
                    && runsOnOneReplica()
                    && sentTo.filter(routes::isListening).isPresent();
        }

        /** Returns the peer that should have the query now, and begins its withdrawal if that is not the target. */
        Optional<PeerId> steerQuery(Optional<PeerId> wanted, long nowNanos) {
            boolean wasWithdrawing = isWithdrawing;
            isWithdrawing = false;
            if (wanted.equals(sentTo)) {
                return sentTo;
            } else if (!mustStay(nowNanos)) {
                hasBegun = false;
                unconfirmedSinceNanos = OptionalLong.empty();
                return wanted;
            }
            isWithdrawing = !hasBegun && wanted.isPresent();
            if (isWithdrawing && !wasWithdrawing) {
                backoff.reset();
            }
            return sentTo;
        }

        void awaitConfirmation(long nowNanos) {
            unconfirmedSinceNanos = OptionalLong.of(unconfirmedSinceNanos.orElse(nowNanos));
        }

        /** A change or a snapshot outlasts its deadline while the replica confirms within the timeout that it works. */
        boolean isLate(long nowNanos) {
            boolean isWorking = (mayHaveChanged() || (sentTo.isPresent() && request.hasCheckpoint()))
                    && nowNanos - unconfirmedSinceNanos.orElse(nowNanos) < timeoutNanos;
            return nowNanos - deadlineNanos >= (isWorking ? WORK_NANOS_MAX : 0);
        }
    }

    Calls(Routes routes) {
        this.routes = routes;
    }

    boolean isIdle() {
        return open.isEmpty();
    }

    /** Adds a request that began at {@code startNanos}. It is dropped when its caller has left. */
    void add(
            ClientRequest.Builder request,
            Target target,
            Caller caller,
            long timeoutNanos,
            long startNanos,
            long nowNanos) {
        if (!caller.hasLeft()) {
            Call call = new Call(request, target, caller, timeoutNanos, startNanos);
            register(call);
            route(call, held > 0, nowNanos);
            if (call.window != null && call.isHeld()) {
                held++;
                call.window.shedder.arrived(1, nowNanos);
            }
        }
    }

    private void register(Call call) {
        call.request.setId(routes.nextId());
        call.sentTo = Optional.empty();
        call.unconfirmedSinceNanos = OptionalLong.empty();
        open.put(call.request.getId(), call);
    }

    /** Fails the requests that are past their deadlines. Sends the others, or asks about them, if that is due. */
    void run(long nowNanos) {
        Map<PeerId, List<Call>> doubtful = new TreeMap<>();
        held = 0;
        for (Call call : List.copyOf(open.values())) {
            if (call.caller.hasLeft()) {
                open.remove(call.request.getId());
            } else if (call.isLate(nowNanos) || call.isShed(nowNanos)) {
                call.noteServed(nowNanos);
                giveUp(call, lateness(call));
            } else if (route(call, false, nowNanos) && call.backoff.tryNow(nowNanos)) {
                if (call.isDeclined) {
                    send(call, nowNanos);
                } else {
                    doubtful.computeIfAbsent(call.sentTo.orElseThrow(), _ -> new ArrayList<>())
                            .add(call);
                }
                routes.search(nowNanos);
            }
            held += call.isHeld() && open.containsKey(call.request.getId()) ? 1 : 0;
        }
        doubtful.forEach((peer, calls) -> ask(peer, calls, nowNanos));
    }

    private ConsensusException lateness(Call call) {
        if (call.isLinkBusy()) {
            return new ConsensusException.Overloaded("the link cannot carry the answers to all queries in time");
        }
        return call.isBacklogged && call.sentTo.isPresent()
                ? new ConsensusException.Overloaded("the state machine did not answer the query before its deadline")
                : call.notForwarded.map(this::notLeader).orElseGet(routes::unanswered);
    }

    /** Sends the request if it has a new target. Returns whether the target has got it before. */
    private boolean route(Call call, boolean isBehindHeld, long nowNanos) {
        Optional<PeerId> before = call.sentTo;
        Optional<PeerId> wanted = call.mayHaveChanged() ? before : select(call, nowNanos);
        call.sentTo = call.runsOnOneReplica() ? call.steerQuery(wanted, nowNanos) : wanted;
        if (call.runsOnOneReplica() && (before.isEmpty() || !call.sentTo.equals(before))) {
            call.window = call.sentTo.map(this::windowOf).orElse(null);
            if (call.window != null && (isBehindHeld || call.window.isFull())) {
                call.sentTo = Optional.empty();
            }
        }
        // The answers to a search also free the places of lost queries.
        if (wanted.isEmpty() || call.isHeld()) {
            routes.search(nowNanos);
        } else if (!call.sentTo.equals(before)) {
            call.isBacklogged = false;
            call.backoff.restart(nowNanos);
            send(call, nowNanos);
        }
        return call.sentTo.isPresent() && call.sentTo.equals(before);
    }

    private QueryWindow windowOf(PeerId peer) {
        return windows.computeIfAbsent(peer, _ -> new QueryWindow());
    }

    /** Returns the peer for the request, and notes in it where that peer must forward it. */
    private Optional<PeerId> select(Call call, long nowNanos) {
        Optional<PeerId> direct = call.target.in(routes);
        call.request.clearForwardTo();
        if (direct.isPresent()
                || !(call.target instanceof FallbackTarget fallback)
                || fallback.substitute().in(routes).isEmpty()) {
            call.fallbackSinceNanos = OptionalLong.empty();
            return direct;
        }
        long since = call.fallbackSinceNanos.orElse(nowNanos);
        call.fallbackSinceNanos = OptionalLong.of(since);
        fallback.forwardTo().ifPresent(call.request::setForwardTo);
        return nowNanos - since >= FallbackTarget.AFTER_NANOS
                ? fallback.substitute().in(routes)
                : Optional.empty();
    }

    private void send(Call call, long nowNanos) {
        call.sentAtId = routes.nextId();
        call.sentAtNanos = nowNanos;
        if (call.window != null) {
            call.window.sent(call.sentAtId, call.timeoutNanos, nowNanos);
        }
        call.question = OptionalLong.empty();
        call.isDeclined = false;
        if (call.hasBegun) {
            // The replica has just answered. Only a new question can show that it has become silent.
            call.unconfirmedSinceNanos = OptionalLong.empty();
        } else {
            call.awaitConfirmation(nowNanos);
        }
        if (call.request.getQuery().getTimeoutNanos() != 0) {
            call.request.getQueryBuilder().setTimeoutNanos(Math.max(1, call.deadlineNanos - nowNanos));
        } else if (call.request.hasQuery()) {
            call.request.getQueryBuilder().setWaitNanos(Math.max(1, call.deadlineNanos - nowNanos));
        }
        routes.send(call.sentTo.orElseThrow(), call.request);
    }

    private void ask(PeerId peer, List<Call> calls, long nowNanos) {
        for (int from = 0; from < calls.size(); from += ASKED_MAX) {
            ClientRequest.Builder question =
                    ClientRequest.newBuilder().setId(routes.nextId()).setLocate(true);
            for (Call call : calls.subList(from, Math.min(calls.size(), from + ASKED_MAX))) {
                if (call.isWithdrawing) {
                    question.addWithdrawn(call.request.getId());
                } else {
                    question.addAwaited(call.request.getId());
                }
                call.question = OptionalLong.of(question.getId());
                call.awaitConfirmation(nowNanos);
            }
            routes.send(peer, question);
        }
    }

    /** Repeats the requests that the replica may have lost, according to a location that it has sent after them. */
    private void onLocation(PeerId from, ClientReply reply, long nowNanos) {
        Set<Long> missing = Set.copyOf(reply.getLocation().getAwaited().getMissingList());
        Set<Long> running = Set.copyOf(reply.getLocation().getAwaited().getRunningList());
        for (Call call : open.values()) {
            if (call.question.isEmpty()
                    || !call.sentTo.equals(Optional.of(from))
                    || reply.getId() - call.sentAtId <= 0) {
                continue;
            }
            call.isBacklogged =
                    call.request.hasQuery() && reply.getLocation().getAwaited().getBacklog();
            boolean isMissing = missing.contains(call.request.getId());
            boolean isConfirmed = !isMissing && reply.getId() == call.question.getAsLong();
            if (running.contains(call.request.getId())) {
                call.hasBegun = true;
                call.unconfirmedSinceNanos = OptionalLong.empty();
            } else if (call.isWithdrawing) {
                call.isDeclined |= isMissing;
            } else if (isMissing) {
                send(call, nowNanos);
            }
            if (isConfirmed && !call.isWithdrawing) {
                call.unconfirmedSinceNanos = OptionalLong.empty();
            }
        }
    }

    private void measure(QueryWindow window, @Nullable Call call, ClientReply reply, Bytes value, long nowNanos) {
        if (call == null ? !value.isEmpty() : call.runsOnOneReplica()) {
            window.answered(call == null ? reply.getId() : call.sentAtId, value.length(), held > 0, nowNanos);
        } else if (reply.hasLocation() && reply.getId() != 0) {
            window.located(reply.getId(), held > 0, nowNanos);
        }
    }

    void receive(PeerId from, ClientReply reply, Bytes value, long nowNanos) {
        Call call = open.get(reply.getId());
        measure(windowOf(from), call, reply, value, nowNanos);
        if (call == null) {
            if (reply.hasLocation()) {
                onLocation(from, reply, nowNanos);
            }
            return;
        } else if (reply.getFailure().getOutOfMemory()
                && call.hasBegun
                && call.runsOnOneReplica()
                && call.sentTo.equals(Optional.of(from))) {
            // The client repeats a query after a new connection, and the halted member has refused that repetition. The
            // first attempt had begun there, and may have caused the halt.
            giveUp(
                    call,
                    new ConsensusException.Rejected(
                            ForeignText.line(reply.getFailure().getMessage())));
            return;
        } else if (isRepeatedAfter(reply.getFailure(), call)) {
            if (call.sentTo.equals(Optional.of(from))) {
                call.isDeclined = true;
                if (!call.isLate(nowNanos)) {
                    call.isBacklogged = reply.getFailure().getBusy();
                }
                // A query that outlasts the timeout of this replica would do so on the next one, too.
                call.hasBegun &= reply.getFailure().getBusy();
            }
            call.notForwarded = Optional.of(ForeignText.line(reply.getFailure().getMessage()))
                    .filter(_ -> call.request.hasForwardTo());
            return;
        }
        PeerId member = routes.nameOf(from);
        call.noteServed(nowNanos);
        open.remove(reply.getId());
        if (reply.hasLocation()) {
            // A new id, because the replica gives the same answer to each repetition of the old one.
            register(call);
        } else if (reply.hasFailure()) {
            call.caller.end(null, exception(reply.getFailure(), call));
        } else {
            call.caller.end(new Answer(member, reply, value), null);
            if (call.mayHaveChanged()) {
                // It may not lead any more.
                routes.forget(from);
            }
        }
    }

    private static boolean isRepeatedAfter(ClientFailure failure, Call call) {
        if (failure.getKind() != ClientFailure.Kind.UNAVAILABLE) {
            return false;
        } else if (failure.getOverloaded()) {
            // These are steps of a backup and of close(), which the caller cannot repeat.
            return call.request.hasReadSnapshot() || call.request.hasOpen();
        }
        return !call.mayHaveChanged() && !call.request.hasCheckpoint();
    }

    private ConsensusException exception(ClientFailure failure, Call call) {
        String message = ForeignText.line(failure.getMessage());
        if (failure.getOverloaded()) {
            return new ConsensusException.Overloaded(message);
        }
        return switch (failure.getKind()) {
            case UNAVAILABLE -> notLeader(message);
            case REFUSED ->
                call.request.hasFeed()
                        ? new ConsensusException.NotSupported("the member has no change feed: " + message)
                        : ClientFrame.refusal(failure);
            case REJECTED -> new ConsensusException.Rejected(failure.getMessage());
            case TOO_LARGE -> new ConsensusException.TooLarge(message);
            case OUTCOME_UNKNOWN, UNRECOGNIZED -> new ConsensusException.OutcomeUnknown(message);
        };
    }

    private ConsensusException notLeader(String message) {
        return new ConsensusException.NotLeader(message, routes.leader().map(routes::nameOf));
    }

    void disconnected(PeerId peer, long nowNanos) {
        windows.remove(peer);
        for (Call call : List.copyOf(open.values())) {
            if (!call.sentTo.equals(Optional.of(peer))) {
                continue;
            }
            if (call.mayHaveChanged()) {
                giveUp(call, routes.unanswered());
            } else if (call.mayStillRun()) {
                // The query waits only while the process exists. Once that is gone, the shorter limit for silence
                // applies. Setting the time back by that limit lets the query move at once then.
                call.unconfirmedSinceNanos = OptionalLong.of(nowNanos - SILENCE_NANOS_MAX);
            } else {
                call.sentTo = Optional.empty();
            }
        }
    }

    private void giveUp(Call call, ConsensusException withoutEffect) {
        open.remove(call.request.getId());
        call.caller.end(
                null,
                call.mayHaveChanged()
                        ? new ConsensusException.OutcomeUnknown(
                                "the leader has not answered; look at the state of the group")
                        : withoutEffect);
    }

    void failAll(ConsensusException reason) {
        List.copyOf(open.values()).forEach(call -> giveUp(call, reason));
    }
}
