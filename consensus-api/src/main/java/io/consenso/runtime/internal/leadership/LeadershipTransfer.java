// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.leadership;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.space.DiskSpace;
import io.consenso.runtime.internal.wire.Envelope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Hands leadership over: when the application requests it, when a preferred leader is available, and before this
 * replica stops. Loop lane only, except {@link #request} and {@link #resign}.
 */
public final class LeadershipTransfer extends LoopTask {
    /** How often a leader tries to hand over to a preferred one. A failed attempt can delay commands. */
    private static final long PREFERENCE_NANOS = Duration.ofSeconds(10).toNanos();

    /**
     * How long a preferred leader that could not commit is passed over. Only leading again shows whether it has
     * recovered, and a failed attempt stops commands for seconds.
     */
    private static final long PAUSE_NANOS = Duration.ofMinutes(5).toNanos();

    private final ReplicaContext context;
    private final DiskSpace space;
    private final Predicate<PeerId> canServe;
    /** The preferred leaders that have sent a frame since the last attempt to hand over to them. */
    private final Set<PeerId> untried = new HashSet<>();

    /** When each preferred leader that was passed over may be tried again. */
    private final Map<PeerId, Long> pausedUntil = new HashMap<>();

    private final CompletableFuture<Void> resigned = new CompletableFuture<>();

    // Guarded by this.
    private final List<Request> requests = new ArrayList<>();
    private boolean isResigning;
    private Optional<ConsensusException.Halted> closed = Optional.empty();

    private boolean hasResigned;
    private boolean hasResignedAsLeader;
    private boolean wasLeader;
    private long preferenceAt;
    private int preferencesTried;

    private static final class Request {
        private final PeerId to;
        private final CompletableFuture<Void> future;
        private final long deadlineNanos;
        private boolean isStarted;
        private boolean isInProgress;

        private Request(PeerId to, CompletableFuture<Void> future, long deadlineNanos) {
            this.to = to;
            this.future = future;
            this.deadlineNanos = deadlineNanos;
        }
    }

    public LeadershipTransfer(ReplicaLoop<?> loop, DiskSpace space, Predicate<PeerId> canServe) {
        super(loop);
        context = loop.context();
        this.space = space;
        this.canServe = canServe;
        preferenceAt = context.host().nanoTime() + PREFERENCE_NANOS;
        loop.end().handOverWith(this::resign);
    }

    /** Hands leadership over to this voter. Any thread. */
    public CompletableFuture<Void> request(PeerId to) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        synchronized (this) {
            if (closed.isPresent()) {
                return CompletableFuture.failedFuture(closed.get());
            }
            requests.add(new Request(to, future, context.deadline(context.host().nanoTime())));
        }
        announce();
        return future;
    }

    /**
     * Hands over to any voter. The future completes when another replica leads, or when none can take over. Any thread.
     */
    private CompletableFuture<Void> resign() {
        synchronized (this) {
            isResigning = true;
        }
        announce();
        return resigned;
    }

    public synchronized boolean isIdle() {
        return requests.isEmpty() && !isResigning;
    }

    /** Starts what was requested since the last poll. The engine refuses proposals afterwards. */
    @Override
    protected synchronized void afterProposals(long nowNanos) {
        Engine<?> engine = loop.engine();
        Progress progress = loop.progress();
        for (Request request : requests) {
            // A voter that seems to hang may only be in a slow call, so it has until the deadline.
            boolean waits = loop.isLeader()
                    && !request.to.equals(context.self())
                    && !canServe.test(request.to)
                    && nowNanos - request.deadlineNanos < 0;
            if (!request.isStarted && !waits) {
                request.isStarted = true;
                engine.transferLeadership(request.to);
            }
        }
        if (isResigning && !hasResigned) {
            hasResigned = true;
            hasResignedAsLeader = progress.role() == Role.LEADER;
            engine.resign();
        }
        if (progress.role() == Role.LEADER && nowNanos - preferenceAt >= 0) {
            preferenceAt = nowNanos + PREFERENCE_NANOS;
            tryPreferred(engine);
        }
    }

    /**
     * Records a frame of a peer. If the peer is preferred to this leader, a hand-over is tried even if the group then
     * sleeps.
     */
    @Override
    protected void onEnvelope(PeerId peer, Envelope envelope, boolean isOtherStorage, long nowNanos) {
        List<PeerId> order = context.options().preferredLeaders();
        int place = order.indexOf(peer);
        if (place >= 0
                && !isOtherStorage
                && wasLeader
                && !order.subList(0, place).contains(context.self())) {
            untried.add(peer);
            activate();
        }
    }

    /** Suspends the preference for a member that is unfit to lead, for example because it cannot commit. */
    public void passOver(PeerId leader) {
        if (context.options().preferredLeaders().contains(leader)) {
            pausedUntil.put(leader, context.host().nanoTime() + PAUSE_NANOS);
        }
    }

    @Override
    protected void beforeMessages(Ready<?> ready, long nowNanos) {
        if (!isIdle()) {
            // This replica may stop soon.
            loop.executor().sendCommitNotices();
        }
    }

    @Override
    protected State state() {
        return isIdle() ? State.IDLE : State.BUSY;
    }

    @Override
    protected long dueAt(long nowNanos) {
        return loop.isLeader() && preferredCount() > 0 ? preferenceAt : NEVER;
    }

    /** A preferred leader that was heard gets its turn even if the group sleeps by then. */
    @Override
    protected long wakeAt(long nowNanos) {
        return Math.min(untried.isEmpty() ? NEVER : preferenceAt, pollWhile(!isIdle(), nowNanos));
    }

    private int preferredCount() {
        List<PeerId> order = context.options().preferredLeaders();
        return order.contains(context.self()) ? order.indexOf(context.self()) : order.size();
    }

    /** Hands over to a replica that is preferred to this one. Each attempt tries the next of them. */
    private void tryPreferred(Engine<?> engine) {
        List<PeerId> order = context.options().preferredLeaders();
        int better = preferredCount();
        if (better > 0) {
            PeerId preferred = order.get(preferencesTried++ % better);
            if (context.host().nanoTime() < pausedUntil.getOrDefault(preferred, Long.MIN_VALUE)) {
                return;
            }
            untried.remove(preferred);
            loop.peers().recheck(preferred);
            if (!space.isLow(preferred)) {
                engine.transferLeadership(preferred);
            }
        }
    }

    /** Completes the requests that the last poll has decided. */
    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        boolean isLeader = progress.role() == Role.LEADER;
        if (!wasLeader || !isLeader) {
            preferenceAt = nowNanos + PREFERENCE_NANOS;
            untried.clear();
        }
        wasLeader = isLeader;
        boolean isHandingOver =
                isLeader ? progress.successor().isPresent() : progress.leader().isEmpty();
        if (hasResigned && !(hasResignedAsLeader && isHandingOver)) {
            resigned.complete(null);
        }
        synchronized (this) {
            requests.removeIf(request -> request.isStarted && isDecided(request, progress, nowNanos));
        }
    }

    private boolean isDecided(Request request, Progress progress, long nowNanos) {
        if (progress.leader().equals(Optional.of(request.to))) {
            context.callbacks().complete(() -> request.future.complete(null));
            return true;
        }
        boolean isInProgress = progress.successor().equals(Optional.of(request.to))
                || (request.isInProgress && progress.leader().isEmpty());
        if (isInProgress && nowNanos - request.deadlineNanos < 0) {
            request.isInProgress = true;
            return false;
        }
        context.callbacks()
                .fail(request.future, new ConsensusException.NotLeader(reason(request, progress), progress.leader()));
        return true;
    }

    private String reason(Request request, Progress progress) {
        if (progress.role() != Role.LEADER) {
            return request.isInProgress
                    ? request.to + " has not won the election"
                    : "only the leader can hand over, and " + context.self() + " does not lead";
        }
        if (!progress.membership().isVoter(request.to)) {
            return request.to + " is not a voter of this group";
        }
        return progress.successor()
                .map(other -> context.self() + " already hands over to " + other)
                .orElse(
                        request.isInProgress
                                ? request.to + " has not taken over in time"
                                : request.to
                                        + " cannot lead now: it does not answer, it hangs, or its log is far behind");
    }

    /** Fails all requests and refuses new ones. */
    @Override
    protected void onStop(ConsensusException.Halted reason) {
        List<Request> open;
        synchronized (this) {
            closed = Optional.of(reason);
            open = List.copyOf(requests);
            requests.clear();
        }
        open.forEach(request -> context.callbacks().fail(request.future, reason));
        resigned.complete(null);
    }
}
