// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.runtime.proto.ClientFailure;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The requests of a client, other than commands, that have no reply yet. Each is repeated until its deadline. A change
 * of the group goes to another replica only if the first one has said that it does not lead. Client lane only.
 */
final class Calls {
    /** How long a replica may work on a snapshot or a change of the members. */
    private static final long WORK_NANOS_MAX = Duration.ofMinutes(11).toNanos();

    private final Routes routes;
    private final Map<Long, Call> open = new LinkedHashMap<>();

    /** Selects the peer for a request. */
    interface Target {
        Optional<PeerId> in(Routes routes);
    }

    /** A reply and the member that has sent it. */
    record Answer(PeerId member, ClientReply reply) {}

    private static final class Call {
        private final ClientRequest.Builder request;
        private final Target target;
        private final CompletableFuture<Answer> future;
        private final long deadlineNanos;
        private final Backoff backoff = Backoff.ofRequest();
        private Optional<PeerId> sentTo = Optional.empty();

        Call(ClientRequest.Builder request, Target target, CompletableFuture<Answer> future, long deadlineNanos) {
            this.request = request;
            this.target = target;
            this.future = future;
            this.deadlineNanos = deadlineNanos;
        }

        boolean mayHaveChanged() {
            return sentTo.isPresent()
                    && (request.hasChange() || request.hasTransferTo() || request.hasReplaceStorage());
        }

        boolean isLate(long nowNanos) {
            boolean isWorking = mayHaveChanged() || (sentTo.isPresent() && request.hasCheckpoint());
            return nowNanos - deadlineNanos >= (isWorking ? WORK_NANOS_MAX : 0);
        }
    }

    Calls(Routes routes) {
        this.routes = routes;
    }

    boolean isIdle() {
        return open.isEmpty();
    }

    void add(
            ClientRequest.Builder request,
            Target target,
            CompletableFuture<Answer> future,
            long deadlineNanos,
            long nowNanos) {
        Call call = new Call(request, target, future, deadlineNanos);
        register(call);
        send(call, nowNanos);
    }

    private void register(Call call) {
        call.request.setId(routes.nextId());
        call.sentTo = Optional.empty();
        open.put(call.request.getId(), call);
    }

    /** Repeats the requests that are due, and fails those that are late. */
    void run(long nowNanos) {
        for (Call call : List.copyOf(open.values())) {
            if (call.isLate(nowNanos)) {
                giveUp(call, routes.unanswered());
            } else {
                send(call, nowNanos);
            }
        }
    }

    private void send(Call call, long nowNanos) {
        Optional<PeerId> to = call.mayHaveChanged() ? call.sentTo : call.target.in(routes);
        if (to.isEmpty()) {
            routes.search(nowNanos);
        } else if (!to.equals(call.sentTo)) {
            call.backoff.restart(nowNanos);
            routes.send(to.get(), call.request);
        } else if (call.backoff.tryNow(nowNanos)) {
            routes.send(to.get(), call.request);
            routes.search(nowNanos);
        }
        call.sentTo = to;
    }

    void receive(PeerId from, ClientReply reply) {
        Call call = open.get(reply.getId());
        if (call == null
                || (reply.getFailure().getKind() == ClientFailure.Kind.UNAVAILABLE
                        && !call.mayHaveChanged()
                        && !call.request.hasCheckpoint())) {
            return;
        }
        open.remove(reply.getId());
        if (reply.hasLocation()) {
            // A new id, because the replica gives the same answer to each repetition of the old one.
            register(call);
        } else if (reply.hasFailure()) {
            call.future.completeExceptionally(exception(reply.getFailure()));
        } else {
            call.future.complete(new Answer(routes.nameOf(from), reply));
            if (call.mayHaveChanged()) {
                // It may not lead any more.
                routes.forget(from);
            }
        }
    }

    private ConsensusException exception(ClientFailure failure) {
        String message = failure.getMessage();
        return switch (failure.getKind()) {
            case UNAVAILABLE ->
                new ConsensusException.NotLeader(message, routes.leader().map(routes::nameOf));
            case REFUSED -> new ConsensusException.ChangeRefused(message);
            case REJECTED -> new ConsensusException.Rejected(message);
            case TOO_LARGE -> new ConsensusException.TooLarge(message);
            case OUTCOME_UNKNOWN, UNRECOGNIZED -> new ConsensusException.OutcomeUnknown(message);
        };
    }

    void disconnected(PeerId peer) {
        for (Call call : List.copyOf(open.values())) {
            if (call.mayHaveChanged() && call.sentTo.equals(Optional.of(peer))) {
                giveUp(call, routes.unanswered());
            }
        }
    }

    private void giveUp(Call call, ConsensusException withoutEffect) {
        open.remove(call.request.getId());
        call.future.completeExceptionally(
                call.mayHaveChanged()
                        ? new ConsensusException.OutcomeUnknown(
                                "the leader has not answered; look at the state of the group")
                        : withoutEffect);
    }

    void failAll(ConsensusException reason) {
        List.copyOf(open.values()).forEach(call -> giveUp(call, reason));
    }
}
