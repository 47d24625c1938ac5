// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.repair;

import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.runtime.internal.divergence.DigestComparison;
import io.consenso.runtime.internal.divergence.RunningDigest;
import io.consenso.runtime.internal.snapshot.SnapshotDemand;
import io.consenso.runtime.internal.wire.DigestSample;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.ConvergenceStep;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Gives all members the state of the leader before the version of the application rises, if differences were accepted.
 * Loop lane only.
 *
 * <p>When all members run the new build, the leader appends an empty entry, the <em>cut</em>. No old build has applied
 * it. Each member with data then compares its digest with the leader's, runs a {@link StateReplacement} if they differ,
 * and compacts its log beyond the cut. The version rises when all have confirmed that.
 *
 * <p>Nothing is stored but snapshots, and each member has a complete state at all times. So if the leader is lost, the
 * next one begins again with its own state.
 */
public final class Convergence extends LoopTask {
    private static final Logger LOG = ForeignText.logger(Convergence.class);
    private static final long ASK_NANOS = Duration.ofMillis(100).toNanos();
    private static final long WARN_NANOS = Duration.ofSeconds(30).toNanos();

    private final DigestComparison digests;
    private final RunningDigest digest;
    private final SnapshotDemand demand;
    private final StateReplacement replacement;
    private final boolean acceptsDifferences;

    /** The members that have confirmed the cut of this leader, with their storage ids. */
    private final Map<PeerId, Long> confirmed = new HashMap<>();

    /** The cut of this leader, or 0. */
    private long cutIndex;

    /** The version of the application for which the cut was made. */
    private int target;

    private long askAtNanos = Long.MIN_VALUE;
    private long warnAtNanos = Long.MIN_VALUE;

    /** The oldest question whose entry is not applied yet. A follower that lags might never reach the newest. */
    private @Nullable ConvergenceStep early;

    public Convergence(ReplicaLoop<?> loop, DigestComparison digests, SnapshotDemand demand, Repairs<?> repairs) {
        super(loop);
        this.digests = digests;
        this.demand = demand;
        digest = digests.outcomes().digest();
        replacement = repairs.replacement();
        acceptsDifferences = !loop.context().options().haltOnDivergence().orElse(true);
    }

    /** Returns whether this leader may propose a version that all members support. If not, ask again in each run. */
    public boolean prepare(Version raised) {
        if (!isNeededFor(raised)) {
            return true;
        }
        long nowNanos = loop.context().host().nanoTime();
        if (target != raised.application()) {
            target = raised.application();
            cutIndex = loop.log().tail().lastIndex() + 1;
            confirmed.clear();
            warnAtNanos = nowNanos + WARN_NANOS;
            LOG.info(
                    "{}: all members take its state before the version rises to {}",
                    loop.context().name(),
                    target);
        }
        List<PeerId> awaited = awaited();
        if (!awaited.isEmpty() && nowNanos >= askAtNanos) {
            askAtNanos = nowNanos + ASK_NANOS;
            loop.lane().lane().after(ASK_NANOS, this::announce);
            ask(awaited);
            warnIfLate(awaited, nowNanos);
        }
        return awaited.isEmpty();
    }

    private boolean isNeededFor(Version raised) {
        Version group = loop.apply().version();
        // A member that differs from a strict leader, and still takes part, has accepted the difference.
        boolean isAccepted = acceptsDifferences
                || target == raised.application()
                || (digests.outcomes().guard().isStrict() && !digests.known().isEmpty());
        return isAccepted
                && raised.application() > group.application()
                && Format.DIGESTS.isPartOf(group)
                && Format.CONVERGENCE.isPartOf(raised)
                && !reliesOnLog();
    }

    /** An application that postpones snapshots, and has never taken one, may be unable to restore one. */
    private boolean reliesOnLog() {
        return loop.context().implied().postponesSnapshots()
                && demand.covering(0).isEmpty();
    }

    private List<PeerId> awaited() {
        if (!isCompactedTo(cutIndex)) {
            return List.of(loop.context().self());
        }
        Membership members = loop.progress().membership();
        return members.members().keySet().stream()
                .filter(peer -> !peer.equals(loop.context().self()))
                .filter(peer -> !members.isWitness(peer) && !confirmed.containsKey(peer))
                .toList();
    }

    private void ask(List<PeerId> awaited) {
        DigestSample own = digest.last();
        if (loop.log().tail().lastIndex() < cutIndex) {
            loop.batcher().proposeEmpty();
        } else if (!isCompactedTo(cutIndex)) {
            compactTo(cutIndex);
        } else if (own != null) {
            ConvergenceStep question = ConvergenceStep.newBuilder()
                    .setEpoch(loop.progress().epoch())
                    .setCutIndex(cutIndex)
                    .setIndex(own.index())
                    .setDigest(own.digest())
                    .build();
            awaited.forEach(peer -> send(peer, question));
        }
    }

    private void warnIfLate(List<PeerId> awaited, long nowNanos) {
        if (nowNanos >= warnAtNanos) {
            warnAtNanos = nowNanos + WARN_NANOS;
            LOG.warn(
                    "{}: version {} waits until {} have stored a snapshot of the leader's state; see their health",
                    loop.context().name(),
                    target,
                    awaited);
        }
    }

    private boolean isCompactedTo(long index) {
        return loop.log().tail().floor().index() >= index;
    }

    private void compactTo(long index) {
        if (loop.apply().appliedIndex() >= index && !demand.isUrgent()) {
            demand.storageAsks();
        }
    }

    @Override
    protected boolean handles(Envelope.Kind kind) {
        return kind == Envelope.Kind.CONVERGENCE;
    }

    @Override
    protected void receive(PeerId from, Envelope envelope, long nowNanos) throws MalformedFrameException {
        ConvergenceStep step =
                Headers.parse(envelope.content(), ConvergenceStep.parser()).header();
        if (step.getEpoch() != loop.progress().epoch()
                || loop.log().stored().peers().isOther(from, envelope.storageId())) {
            return;
        }
        if (step.getConfirmed()) {
            if (step.getCutIndex() == cutIndex) {
                confirmed.put(from, envelope.storageId());
            }
        } else if (loop.progress().leader().equals(Optional.of(from)) && !replacement.isRunning()) {
            ConvergenceStep oldest = early == null ? step : early;
            early = oldest.getIndex() > loop.apply().appliedIndex() ? oldest : null;
            if (early == null) {
                answer(from, oldest, nowNanos);
            }
        }
    }

    private void answer(PeerId leader, ConvergenceStep question, long nowNanos) {
        OptionalInt own = digest.at(question.getIndex());
        // A copy needs no comparison, which it would fail again if its replies are not deterministic.
        boolean isSame =
                own.equals(OptionalInt.of(question.getDigest())) || replacement.copiedAt() >= question.getCutIndex();
        if (isSame || (!acceptsDifferences && !digests.outcomes().guard().isStrict())) {
            // The second case is the default of a plain state machine, whose replies say nothing about its state.
            confirm(leader, question);
        } else if (own.isPresent() && acceptsDifferences) {
            replacement.begin(leader, nowNanos);
        }
    }

    private void confirm(PeerId leader, ConvergenceStep question) {
        if (isCompactedTo(question.getCutIndex())) {
            send(leader, question.toBuilder().setConfirmed(true).build());
        } else {
            compactTo(question.getCutIndex());
        }
    }

    private void send(PeerId to, ConvergenceStep step) {
        loop.frames().send(to, Envelope.Kind.CONVERGENCE, Frame.of(Headers.encode(step)));
    }

    @Override
    protected State state() {
        return replacement.isRunning() ? State.BUSY : State.IDLE;
    }

    @Override
    protected long wakeAt(long nowNanos) {
        return pollWhile(replacement.isRunning(), nowNanos);
    }

    @Override
    protected void beforeProposals(long nowNanos) {
        replacement.advance(nowNanos);
    }

    @Override
    protected void onEnvelope(PeerId from, Envelope envelope, boolean isOtherStorage, long nowNanos) {
        if (envelope.version().application() < target
                && loop.progress().membership().contains(from)) {
            // An old build is back, and may apply entries after the cut.
            target = 0;
        }
        confirmed.computeIfPresent(from, (peer, storageId) -> storageId == envelope.storageId() ? storageId : null);
    }

    @Override
    protected void onDisconnect(PeerId peer, long nowNanos) {
        confirmed.remove(peer);
    }

    @Override
    protected void onLeader(Progress before, Progress after) {
        target = 0;
        early = null;
        replacement.leaderChanged();
    }
}
