// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.leadership;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.LoopEnd;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.PeerView;
import io.consenso.runtime.internal.core.loop.TaskContext;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides who leads next: a voter that can {@linkplain #isPrompt answer promptly}, unless the application names one. It
 * hands over at a request, for a {@link HandOverReason}, to a preferred leader, and before this replica stops. Loop lane
 * only, except {@link #request}, {@link #isSlow} and {@link #resign}.
 */
public final class LeadershipTransfer extends LoopTask {
    private static final Logger LOG = ForeignText.logger(LeadershipTransfer.class);
    private static final Logger HANG_LOG = ForeignText.logger("io.consenso.runtime.internal.health.HangingLeader");

    /** Commands wait during an attempt, so one that fails is not repeated at once. */
    private static final long RETRY_NANOS = Duration.ofSeconds(3).toNanos();

    /** How often a leader tries to hand over to a preferred one. A failed attempt can delay commands. */
    private static final long PREFERENCE_NANOS = Duration.ofSeconds(10).toNanos();

    /**
     * How long a preferred leader that could not commit is passed over. Only leading again shows whether it has
     * recovered, and a failed attempt stops commands for seconds.
     */
    static final long PAUSE_NANOS = Duration.ofMinutes(5).toNanos();

    private final CurrentEngine<?> current;
    private final ReplicaContext context;
    private final DiskSpace space;
    private final Predicate<PeerId> canServe;
    /** The preferred leaders that have sent a frame since the last attempt to hand over to them. */
    private final Set<PeerId> untried = new HashSet<>();

    /** When each preferred leader that was passed over may be tried again. */
    private final Map<PeerId, Long> pausedUntil = new HashMap<>();

    /** Until when each leader that this replica has outpaced counts as slow. */
    private final Map<PeerId, Long> slowUntil = new ConcurrentHashMap<>();

    private final CompletableFuture<Void> resigned = new CompletableFuture<>();

    // Guarded by this.
    private final List<Request> requests = new ArrayList<>();
    private Optional<ConsensusException.Halted> closed = Optional.empty();

    private boolean isResigning;
    private boolean hasResigned;
    private boolean hasResignedAsLeader;
    private boolean wasLeader;
    private long preferenceAt;
    private int preferencesTried;
    private boolean isAvoiding;
    private long retryAt = Long.MIN_VALUE;
    private int attempts;

    /** The hand-over that this leader has chosen, until the poll that shows whether it has begun. */
    private @Nullable Attempt attempt;

    private boolean isAttemptStarted;

    private record Attempt(HandOverReason reason, PeerId to) {}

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

    public LeadershipTransfer(
            TaskContext loop, CurrentEngine<?> current, LoopEnd end, DiskSpace space, Predicate<PeerId> canServe) {
        super(loop);
        this.current = current;
        context = loop.context();
        this.space = space;
        this.canServe = canServe;
        preferenceAt = context.host().nanoTime() + PREFERENCE_NANOS;
        end.handOverWith(this::resign);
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
        // The caller may be a run of the loop. As an input, this begins in the next one, even if the task is active.
        submit(() -> isResigning = true);
        return resigned;
    }

    /** Lets a leader try to hand over to one of the suitable voters. Repeat the call while the reason lasts. */
    public void handOver(HandOverReason reason, Predicate<PeerId> isSuitable) {
        long now = context.host().nanoTime();
        if (!loop.isLeader()
                || attempt != null
                || now < retryAt
                || loop.progress().successor().isPresent()) {
            return;
        }
        List<PeerId> candidates = voters(voter -> isSuitable.test(voter) && isPrompt(voter, now));
        if (candidates.isEmpty() && !reason.needsPromptSuccessor) {
            candidates = voters(voter -> isSuitable.test(voter) && mayLead(voter, now));
        }
        int quorum = loop.setup().engine().electionQuorum(loop.progress().membership());
        if (!candidates.isEmpty() && voters(voter -> answers(voter, now)).size() >= quorum) {
            attempt = new Attempt(reason, candidates.get(Math.floorMod(attempts++, candidates.size())));
            activate();
        }
    }

    private List<PeerId> voters(Predicate<PeerId> condition) {
        return loop.progress().membership().voters().stream().filter(condition).toList();
    }

    private boolean answers(PeerId voter, long nowNanos) {
        return voter.equals(context.self())
                || loop.peers()
                        .isHeardSince(
                                voter,
                                loop.clock().time(nowNanos) - loop.setup().timeoutNanos());
    }

    private boolean mayLead(PeerId voter, long nowNanos) {
        return !voter.equals(context.self())
                && !loop.progress().membership().isWitness(voter)
                && answers(voter, nowNanos)
                && canServe.test(voter);
    }

    /** Returns whether the voter could answer clients as soon as it leads. */
    private boolean isPrompt(PeerId voter, long nowNanos) {
        PeerView peer = loop.peers().of(voter);
        return mayLead(voter, nowNanos) && peer.isFit() && !peer.lags() && !space.isLow(voter);
    }

    /**
     * Limits the choice of the engine, which picks a successor when this leader stops, is removed or cannot write.
     *
     * @param wantsPrompt whether to exclude the voters that are not prompt, provided that another one is
     */
    private void restrictSuccessors(boolean wantsPrompt, long nowNanos) {
        boolean hasPrompt = wantsPrompt
                && loop.isLeader()
                && !voters(voter -> isPrompt(voter, nowNanos)).isEmpty();
        List<PeerId> avoided = voters(voter ->
                !canServe.test(voter) || (hasPrompt && mayLead(voter, nowNanos) && !isPrompt(voter, nowNanos)));
        isAvoiding = !avoided.isEmpty();
        current.get().avoidAsLeaders(Set.copyOf(avoided));
    }

    private void transferTo(PeerId voter, long nowNanos) {
        restrictSuccessors(false, nowNanos);
        current.get().transferLeadership(voter);
    }

    private synchronized boolean isIdle() {
        return requests.isEmpty() && !isResigning && attempt == null;
    }

    /** Starts what was requested since the last poll. The engine refuses proposals afterwards. */
    @Override
    protected synchronized void afterProposals(long nowNanos) {
        Engine<?> engine = current.get();
        Progress progress = loop.progress();
        for (Request request : requests) {
            // A voter that seems to hang may only be in a slow call, so it has until the deadline.
            boolean waits = loop.isLeader()
                    && !request.to.equals(context.self())
                    && !canServe.test(request.to)
                    && nowNanos - request.deadlineNanos < 0;
            if (!request.isStarted && !waits) {
                request.isStarted = true;
                transferTo(request.to, nowNanos);
            }
        }
        if (isResigning && !hasResigned) {
            hasResigned = true;
            hasResignedAsLeader = progress.role() == Role.LEADER;
            restrictSuccessors(true, nowNanos);
            engine.resign();
            if (isAvoiding) {
                // The engine ignores this if it has found a prompt successor. Any other is better than an election.
                restrictSuccessors(false, nowNanos);
                engine.resign();
            }
        }
        if (space.needsSuccessor()) {
            handOver(HandOverReason.LOW_SPACE, voter -> !space.isLow(voter));
        }
        if (attempt != null) {
            isAttemptStarted = true;
            transferTo(attempt.to(), nowNanos);
        }
        if (progress.role() == Role.LEADER && nowNanos - preferenceAt >= 0) {
            preferenceAt = nowNanos + PREFERENCE_NANOS;
            tryPreferred(nowNanos);
        }
        restrictSuccessors(true, nowNanos);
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

    /** Passes over a leader that applies commands much more slowly than this replica. */
    void passOverSlow(PeerId leader) {
        passOver(leader);
        slowUntil.keySet().retainAll(loop.progress().membership().voters());
        slowUntil.put(leader, context.host().nanoTime() + PAUSE_NANOS);
    }

    /** Returns whether the member has lately been too slow to lead, so that it would hand over again. Any thread. */
    public boolean isSlow(PeerId member) {
        return context.host().nanoTime() < slowUntil.getOrDefault(member, Long.MIN_VALUE);
    }

    @Override
    protected void beforeMessages(Ready<?> ready, long nowNanos) {
        if (!isIdle()) {
            // This replica may stop soon.
            loop.sendCommitNotices();
        }
    }

    @Override
    protected State state() {
        return isIdle() ? State.IDLE : State.BUSY;
    }

    @Override
    protected long dueAt(long nowNanos) {
        // No event reports that the last prompt voter is silent.
        long sampleAt = isAvoiding ? loop.clock().nextSampleAt(nowNanos) : NEVER;
        return Math.min(sampleAt, loop.isLeader() && preferredCount() > 0 ? preferenceAt : NEVER);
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
    private void tryPreferred(long nowNanos) {
        List<PeerId> order = context.options().preferredLeaders();
        int better = preferredCount();
        if (better > 0) {
            PeerId preferred = order.get(preferencesTried++ % better);
            if (nowNanos < pausedUntil.getOrDefault(preferred, Long.MIN_VALUE)) {
                return;
            }
            untried.remove(preferred);
            loop.peers().recheck(preferred);
            if (isPrompt(preferred, nowNanos)) {
                transferTo(preferred, nowNanos);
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
            retryAt = Long.MIN_VALUE;
        }
        if (attempt != null && isAttemptStarted) {
            if (progress.successor().equals(Optional.of(attempt.to()))) {
                retryAt = nowNanos + loop.setup().timeoutNanos() + RETRY_NANOS;
                log(attempt);
            }
            attempt = null;
            isAttemptStarted = false;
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

    private void log(Attempt begun) {
        String line = "{}: hands leadership over to {}, because " + begun.reason().text;
        switch (begun.reason()) {
            case HANGS -> HANG_LOG.warn(line, context.name(), begun.to());
            case SLOW -> LOG.warn(line, context.name(), begun.to());
            // These causes have their own reports, and may affect all groups of a node.
            case SUSPENDED, LOW_SPACE, DIFFERS -> LOG.debug(line, context.name(), begun.to());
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
