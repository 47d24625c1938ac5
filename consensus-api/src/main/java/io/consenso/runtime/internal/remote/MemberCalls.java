// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.remote;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.loop.FrameRouter;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.MemberChannel;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.runtime.proto.MemberCall;
import io.consenso.spi.Host;
import io.consenso.spi.Transport;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Forwards administrative requests to the leader or to another member. A call first asks its target for a ticket, a
 * number that allows one execution; see {@link RequestDeduplicator}. Until the call has a ticket, nothing is executed,
 * so it can switch to a new leader. Afterwards it stays with the member that issued the ticket. Thread-safe.
 *
 * <p>The caller asks for a ticket every 200 ms, and only a member gets an answer. The receiver remembers the last 1,024
 * tickets.
 */
public final class MemberCalls implements Transport.Receiver {
    private static final Logger LOG = ForeignText.logger(MemberCalls.class);
    private static final long REPEAT_NANOS = Duration.ofMillis(200).toNanos();
    private static final int CALLS_MAX = 1_024;

    private final FrameRouter<?> router;
    private final ReplicaContext context;
    private final TaskContext loop;
    private final AdminCalls admin;
    private final MemberChannel channel;
    private final IncomingCalls incoming;
    private final Host.Lane lane;

    // Guarded by this.
    private final Map<Long, Call> open = new LinkedHashMap<>();
    private boolean isClosed;

    /** Lane only, until the lane has ended. */
    private static final class Call {
        private final MemberCall.Builder frame;
        private final Optional<PeerId> member;
        private final CompletableFuture<ClientReply.Builder> future = new CompletableFuture<>();
        private long deadlineNanos;

        /** The member that may have begun the request. */
        private @Nullable PeerId executor;

        Call(MemberCall.Builder frame, Optional<PeerId> member, long deadlineNanos) {
            this.frame = frame;
            this.member = member;
            this.deadlineNanos = deadlineNanos;
        }
    }

    public MemberCalls(ServedReplica replica, TaskContext loop, FrameRouter<?> router) {
        context = loop.context();
        this.loop = loop;
        this.router = router;
        admin = new AdminCalls(context, replica);
        channel = new MemberChannel(context);
        incoming = new IncomingCalls(context, channel, admin, loop::reportedProgress);
        lane = context.host().lightLane(context.name() + "-calls");
    }

    public void start() {
        context.transport().subscribe(channel.name(), this);
    }

    /**
     * Executes the request on the member that it names, or else on the leader. That may be this replica. The future fails
     * if there is no reply.
     */
    public CompletableFuture<ClientReply.Builder> forward(ClientRequest request) {
        Optional<PeerId> member = Optional.of(request.getForwardTo())
                .filter(name -> !name.isEmpty())
                .map(PeerId::of);
        long id = channel.newNumber();
        MemberCall.Builder frame =
                MemberCall.newBuilder().setId(id).setRequest(request).setForLeader(member.isEmpty());
        Call call = new Call(frame, member, context.deadline(context.host().nanoTime()));
        synchronized (this) {
            if (isClosed) {
                return CompletableFuture.failedFuture(ReplicaContext.closedFault());
            } else if (open.size() >= (request.hasStatus() && member.isPresent() ? CALLS_MAX / 2 : CALLS_MAX)) {
                // Any client may ask for the status of a silent member. That must leave room for an administrator.
                return CompletableFuture.failedFuture(
                        new ConsensusException.Overloaded(open.size() + " administrative calls are in progress"));
            }
            open.put(id, call);
        }
        lane.execute(() -> repeat(id));
        return call.future;
    }

    private synchronized @Nullable Call find(long id) {
        return open.get(id);
    }

    private void repeat(long id) {
        Call call = find(id);
        if (call == null) {
            return;
        }
        PeerId executor = call.executor;
        if (executor == null) {
            offer(call);
        } else if (executor.equals(context.self())) {
            return;
        } else if (isLate(call)) {
            fail(call, unknown(executor + " has not answered"));
        } else {
            channel.send(executor, call.frame);
        }
        lane.after(REPEAT_NANOS, () -> repeat(id));
    }

    private boolean isLate(Call call) {
        return context.host().nanoTime() - call.deadlineNanos >= 0;
    }

    private Optional<PeerId> target(Call call) {
        return call.member.or(() -> loop.reportedProgress().leader());
    }

    /** Looks for the member that will execute the request. */
    private void offer(Call call) {
        Optional<PeerId> target = target(call);
        Optional<ConsensusException> refusal = refusal(call, target);
        if (refusal.isPresent()) {
            fail(call, refusal.get());
        } else if (target.equals(Optional.of(context.self()))) {
            call.executor = context.self();
            var _ = admin.execute(call.frame.getRequest()).thenAccept(reply -> complete(call, reply));
        } else if (target.isPresent()) {
            context.identity().get().map(IdentityCodec::encode).ifPresent(call.frame::setIdentity);
            channel.send(target.get(), call.frame);
        }
    }

    private Optional<ConsensusException> refusal(Call call, Optional<PeerId> target) {
        Optional<PeerId> leader = loop.reportedProgress().leader();
        if (target.isEmpty() && loop.fault().isPresent()) {
            return loop.fault().map(context::haltedFault);
        } else if (isLate(call)) {
            String reason = target.map(peer -> " gets no answer from " + peer).orElse(" knows no leader");
            return Optional.of(new ConsensusException.NotLeader(context.self() + reason, leader));
        }
        return Optional.empty();
    }

    @Override
    public void onFrame(PeerId from, Bytes frame) {
        try {
            MemberCall call = MemberCall.parseFrom(frame.asByteBuffer());
            if (call.getUndeliverable().isEmpty()) {
                lane.execute(call.hasRequest() ? () -> incoming.receive(from, call) : () -> onAnswer(from, call));
            } else {
                onUndeliverable(from, call.getUndeliverable());
            }
        } catch (InvalidProtocolBufferException e) {
            router.droppedInvalid(from, e);
        }
    }

    /**
     * Reports a health problem because a peer cannot deliver its frames. The problem ends as soon as the commit index
     * advances, which is long before the report would expire.
     */
    private void onUndeliverable(PeerId from, String reason) {
        Progress before = loop.reportedProgress();
        HealthProblems.Kind kind = before.leader().equals(Optional.of(from))
                ? HealthProblems.Kind.ENTRIES_DO_NOT_ARRIVE
                : HealthProblems.Kind.PEER_CANNOT_SEND;
        long commitIndex = before.commitIndex();
        if (context.problems()
                .report(kind, from, reason, () -> loop.reportedProgress().commitIndex() == commitIndex)) {
            LOG.warn("{}: {}", context.name(), ForeignText.line(reason));
        }
    }

    private void onAnswer(PeerId from, MemberCall answer) {
        Call call = find(answer.getId());
        if (call == null) {
            return;
        } else if (answer.hasReply()) {
            complete(call, answer.getReply().toBuilder());
            return;
        } else if (call.executor == null && target(call).equals(Optional.of(from))) {
            call.executor = from;
            channel.send(from, call.frame.setTicket(answer.getTicket()));
        }
        if (from.equals(call.executor)) {
            call.deadlineNanos = context.deadline(context.host().nanoTime());
        }
    }

    private void complete(Call call, ClientReply.Builder reply) {
        end(call, () -> call.future.complete(reply));
    }

    private void fail(Call call, ConsensusException failure) {
        end(call, () -> call.future.completeExceptionally(failure));
    }

    private void end(Call call, Runnable completion) {
        boolean wasOpen;
        synchronized (this) {
            wasOpen = open.remove(call.frame.getId()) != null;
        }
        if (wasOpen) {
            context.callbacks().complete(completion);
        }
    }

    private static ConsensusException unknown(String reason) {
        return new ConsensusException.OutcomeUnknown(reason + "; look at the state of the group");
    }

    /** Fails the calls that have no reply, and refuses new ones. */
    public void close() {
        context.transport().unsubscribe(channel.name());
        synchronized (this) {
            isClosed = true;
        }
        // No call finds an executor after this.
        lane.close();
        List<Call> left;
        synchronized (this) {
            left = List.copyOf(open.values());
        }
        left.forEach(call ->
                fail(call, call.executor == null ? ReplicaContext.closedFault() : unknown("this replica has stopped")));
    }
}
