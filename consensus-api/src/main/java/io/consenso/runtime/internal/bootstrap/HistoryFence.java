// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.log.StartChecks;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.Continuation;
import io.consenso.runtime.proto.GroupConfig;
import io.consenso.runtime.proto.Introduction;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stops a replica for good when a take-over has ended its history. Loop lane only.
 *
 * <p>The members of the new history have the take-over in their configuration, so each of their hellos shows it. They
 * also record it in the archive. Only a learner can take over while the voters have a majority. So a leader asks each learner
 * that it has not heard since their connection began, even if the group sleeps. So does a member that knows no leader.
 *
 * <p>After its start, a member is ready and serves only when the learners and the archive have answered, or when it has
 * known a leader for three seconds. If it waited longer, the loss of the second site would stop the first. Stand-bys
 * need the autopilot, so a member without one asks its learners, but does not wait for them.
 */
public final class HistoryFence extends LoopTask {
    /** How often a replica asks whether its history has ended. */
    public static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final long START_NANOS_MAX = Duration.ofSeconds(3).toNanos();

    private final ReplicaLog log;
    private final JoinHandshake handshake;
    private final List<Holds.Hold> holds;
    private final Backoff questions = new Backoff(Duration.ofMillis(250), INTERVAL);
    private boolean awaitsArchive;
    private boolean isHolding;

    /** No hold lasts beyond this time. It is open until a leader is known, and past once this replica serves. */
    private long servesAtNanos = NEVER;

    public HistoryFence(TaskContext loop, ReplicaLog log, Bootstrap bootstrap) {
        super(loop);
        this.log = log;
        handshake = bootstrap.formation().joinHandshake();
        holds = Stream.of(Holds.Scope.PROPOSALS, Holds.Scope.EXPIRY, Holds.Scope.READ_INDEX, Holds.Scope.LEASE_READS)
                .map(scope -> loop.holds().create("the check for a take-over", scope))
                .toList();
    }

    /** Makes the start wait for {@link #onArchiveAsked}. The starting thread may call it too. */
    public void expectArchive() {
        awaitsArchive = true;
    }

    /** Takes the take-over that the archive has for this history. It is empty also if the archive has failed. */
    public void onArchiveAsked(Optional<Continuation> takeOver) {
        takeOver.ifPresent(this::end);
        awaitsArchive = false;
        activate();
    }

    /** Returns whether this replica serves nothing yet, so that it should not be made the leader. */
    public boolean isHolding() {
        return isHolding;
    }

    /** A learner in a later history has another storage id, so its frames do not count as heard. */
    private List<PeerId> unheardLearners() {
        Membership members = loop.progress().membership();
        return members.learners().isEmpty()
                ? List.of()
                : members.learners().stream()
                        .filter(peer -> !peer.equals(loop.context().self()))
                        .filter(peer -> loop.peers().of(peer).versionSince(0).isEmpty())
                        .toList();
    }

    private boolean awaitsLearners() {
        return loop.setup().hasAutopilot() && !unheardLearners().isEmpty();
    }

    private boolean asks() {
        boolean follows = !loop.isLeader() && loop.progress().leader().isPresent();
        return (isHolding || !follows) && !unheardLearners().isEmpty();
    }

    @Override
    protected State state() {
        return isHolding || asks() ? State.WATCHING : State.IDLE;
    }

    @Override
    protected long wakeAt(long nowNanos) {
        return Math.min(isHolding ? servesAtNanos : NEVER, asks() ? questions.dueAtNanos() : NEVER);
    }

    @Override
    protected void onMembers(Membership members) {
        if (!members.learners().isEmpty()) {
            announce();
        }
    }

    @Override
    protected void onLeader(Progress before, Progress after) {
        if (after.leader().isPresent()) {
            servesAtNanos = Math.min(servesAtNanos, loop.context().host().nanoTime() + START_NANOS_MAX);
            questions.reset();
        }
    }

    @Override
    protected void beforeProposals(long nowNanos) {
        boolean waits = nowNanos < servesAtNanos && (awaitsArchive || awaitsLearners());
        if (waits != isHolding) {
            isHolding = waits;
            holds.forEach(hold -> hold.set(waits));
            HealthProblems problems = loop.context().problems();
            if (waits) {
                problems.report(HealthProblems.Kind.CHECKS_FOR_TAKE_OVER, "checks for a take-over");
            } else {
                problems.clear(HealthProblems.Kind.CHECKS_FOR_TAKE_OVER);
            }
        }
        if (!waits && loop.isMember() && loop.progress().leader().isPresent()) {
            // It serves now, so a learner that is added later must not interrupt that.
            servesAtNanos = Long.MIN_VALUE;
        }
    }

    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        if (asks() && questions.tryNow(nowNanos)) {
            unheardLearners().forEach(peer -> handshake.sendHello(peer, Envelope.ANY_STORAGE));
        }
    }

    @Override
    protected boolean handles(Envelope.Kind kind) {
        return kind == Envelope.Kind.HELLO || kind == Envelope.Kind.CONFIG_MISMATCH;
    }

    @Override
    protected void receive(PeerId from, Envelope envelope, long nowNanos) throws MalformedFrameException {
        Introduction other = Hello.parse(from, envelope).header();
        GroupIdentity own = loop.context().identity().get().orElse(null);
        if (own != null && own.groupId() != 0 && own.groupId() == other.getGroupId()) {
            other.getGroup().getContinuationsList().stream()
                    .filter(made -> made.getEndedHistoriesList().contains(own.historyId()))
                    .findFirst()
                    .ifPresent(this::end);
        }
    }

    /** Tells the voters, which may reach neither the new history nor the archive. Then halts by throwing. */
    private void end(Continuation takeOver) {
        log.stored().setEndedBy(takeOver);
        // If this write fails, the replica asks again after its restart.
        log.writeHardState();
        Frame notice = Frame.of(Headers.encode(Introduction.newBuilder()
                .setGroupId(loop.context().identity().groupId())
                .setGroup(GroupConfig.newBuilder().addContinuations(takeOver))
                .build()));
        for (PeerId peer : loop.progress().membership().voters()) {
            if (!peer.equals(loop.context().self())) {
                loop.frames().sendToAnyStorage(peer, Envelope.Kind.CONFIG_MISMATCH, notice);
            }
        }
        throw new IllegalStateException(StartChecks.endedHistory(
                loop.context().self(), log.stored().group().orElse(GroupConfig.getDefaultInstance()), takeOver));
    }
}
