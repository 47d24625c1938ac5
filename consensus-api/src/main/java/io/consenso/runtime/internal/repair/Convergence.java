// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.repair;

import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.EntryKind;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.leadership.HandOverReason;
import io.consenso.runtime.internal.leadership.LeadershipTransfer;
import io.consenso.runtime.internal.outcome.divergence.DigestComparison;
import io.consenso.runtime.internal.outcome.divergence.RunningDigest;
import io.consenso.runtime.internal.snapshot.Compaction;
import io.consenso.runtime.internal.snapshot.CompactionReason;
import io.consenso.runtime.internal.snapshot.SnapshotDemand;
import io.consenso.runtime.internal.snapshot.Snapshots;
import io.consenso.runtime.internal.wire.DigestSample;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.ConvergenceStep;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Gives all members the state of the leader before the version of the application rises, if differences were accepted.
 * Loop lane only.
 *
 * <p>When all members run the new build, the leader appends an empty entry, the <em>cut</em>. No old build has applied
 * it. The leader then collects the digests of all members with data, in rounds. The first round chooses the state: if
 * more voters share another one, the leader hands over to one of them. In later rounds, each member runs a
 * {@link StateReplacement} if it differs, and compacts its log beyond the cut. The version rises when all confirm that
 * in the same round, because a member could fetch a snapshot from a peer that still differs.
 *
 * <p>Nothing is stored but snapshots, and each member has a complete state at all times. So if the leader is lost, the
 * next one begins again.
 */
public final class Convergence extends LoopTask {
    private static final Logger LOG = ForeignText.logger(Convergence.class);
    private static final long ASK_NANOS = Duration.ofMillis(100).toNanos();
    private static final long WARN_NANOS = Duration.ofSeconds(30).toNanos();

    private final StoredState stored;
    private final DigestComparison digests;
    private final RunningDigest digest;
    private final SnapshotDemand demand;
    private final Compaction compaction;
    private final StateReplacement replacement;
    private final LeadershipTransfer transfer;
    private final boolean acceptsDifferences;

    /** The answers to the {@link #question}. */
    private final Map<PeerId, ConvergenceStep> answers = new TreeMap<>();

    /** The question of the current round. It stays the same, so that a member that lags can reach its entry. */
    private @Nullable ConvergenceStep question;

    /** The members that differed when the state of this leader was chosen. Null until then. */
    private @Nullable List<PeerId> differing;

    /** The cut of this leader, or 0. */
    private long cutIndex;

    /** The version of the application for which the cut was made. */
    private int target;

    private long askAtNanos = Long.MIN_VALUE;
    private long warnAtNanos = Long.MIN_VALUE;

    public Convergence(
            TaskContext loop,
            StoredState stored,
            DigestComparison digests,
            Snapshots snapshots,
            Repairs<?> repairs,
            LeadershipTransfer transfer) {
        super(loop);
        this.stored = stored;
        this.transfer = transfer;
        this.digests = digests;
        demand = snapshots.demand();
        compaction = snapshots.compaction();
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
            cutIndex = loop.tail().lastIndex() + 1;
            differing = null;
            endRound();
            warnAtNanos = nowNanos + WARN_NANOS;
            LOG.info(
                    "{}: the members agree on one state before the version rises to {}",
                    loop.context().name(),
                    target);
        }
        List<PeerId> awaited = awaited();
        if (!awaited.isEmpty() && nowNanos >= askAtNanos) {
            askAtNanos = nowNanos + ASK_NANOS;
            loop.lane().lane().after(ASK_NANOS, this::announce);
            advance();
            warnIfLate(awaited, nowNanos);
        }
        return awaited.isEmpty();
    }

    private boolean isNeededFor(Version raised) {
        Version group = loop.appliedState().version();
        // A member that differs from a strict leader, and still takes part, has accepted the difference.
        boolean isAccepted = acceptsDifferences
                || target == raised.application()
                || (digests.outcomes().guard().isStrict() && !digests.known().isEmpty());
        // A group that has not reached the floor is new here, and has no states that could differ.
        return isAccepted
                && Format.BASE.isPartOf(group)
                && raised.application() > group.application()
                && !reliesOnLog();
    }

    /** An application that postpones snapshots, and has never taken one, may be unable to restore one. */
    private boolean reliesOnLog() {
        return loop.context().implied().postponesSnapshots()
                && demand.covering(0).isEmpty();
    }

    private List<PeerId> awaited() {
        return differing != null && !isCompactedTo(cutIndex)
                ? List.of(loop.context().self())
                : membersWithout(ConvergenceStep::getConfirmed);
    }

    /** Returns the members with data that have not given such an answer in this round. */
    private List<PeerId> membersWithout(Predicate<ConvergenceStep> expected) {
        Membership members = loop.progress().membership();
        return members.members().keySet().stream()
                .filter(peer -> !members.isWitness(peer))
                .filter(peer ->
                        Optional.ofNullable(answers.get(peer)).filter(expected).isEmpty())
                .toList();
    }

    private void advance() {
        if (question != null && membersWithout(_ -> true).isEmpty()) {
            if (differing == null && membersWithout(ConvergenceStep::hasDigest).isEmpty()) {
                choose(question.getDigest());
            }
            endRound();
        }
        if (differing != null) {
            differing.forEach(transfer::passOver);
        }
        if (loop.tail().lastIndex() < cutIndex) {
            loop.entries().tryAppend(EntryKind.EMPTY);
        } else if (differing == null || compactTo(cutIndex)) {
            ask();
        }
    }

    private void ask() {
        DigestSample own = digest.last();
        if (question == null && own != null && own.index() >= cutIndex) {
            question = ConvergenceStep.newBuilder()
                    .setEpoch(loop.progress().epoch())
                    .setCutIndex(differing == null ? 0 : cutIndex)
                    .setIndex(own.index())
                    .setDigest(own.digest())
                    .build();
            answers.put(
                    loop.context().self(),
                    question.toBuilder().setConfirmed(differing != null).build());
        }
        if (question != null) {
            for (PeerId peer : membersWithout(_ -> true)) {
                send(peer, question);
            }
        }
    }

    /** A reply that a majority has computed may have been final, so a single leader must not overrule it. */
    private void choose(int own) {
        List<PeerId> most = answers.values().stream()
                .map(answer -> votersWith(answer.getDigest()))
                .max(Comparator.comparingInt(List::size))
                .orElseThrow();
        if (most.size() <= votersWith(own).size()) {
            differing = membersWithout(answer -> answer.getDigest() == own);
        } else {
            transfer.handOver(HandOverReason.DIFFERS, most::contains);
        }
    }

    private List<PeerId> votersWith(int value) {
        return answers.entrySet().stream()
                .filter(answer -> answer.getValue().getDigest() == value)
                .map(Map.Entry::getKey)
                .filter(loop.progress().membership()::isVoter)
                .toList();
    }

    private void endRound() {
        question = null;
        answers.clear();
    }

    private void warnIfLate(List<PeerId> awaited, long nowNanos) {
        if (nowNanos >= warnAtNanos) {
            warnAtNanos = nowNanos + WARN_NANOS;
            String condition = compaction.isDeferred(CompactionReason.NEW_VERSION)
                    ? "the archive has the commands of the old version; see the advice of this replica"
                    : awaited + " have stored a snapshot of the leader's state; see their health";
            LOG.warn("{}: version {} waits until {}", loop.context().name(), target, condition);
        }
    }

    private boolean isCompactedTo(long index) {
        return loop.tail().floor().index() >= index;
    }

    /** Returns whether the log is compacted up to this applied entry, and asks for that if it is not. */
    private boolean compactTo(long index) {
        if (!isCompactedTo(index) && !demand.isUrgent()) {
            demand.replaceLog(CompactionReason.NEW_VERSION);
        }
        return isCompactedTo(index);
    }

    @Override
    protected boolean handles(Envelope.Kind kind) {
        return kind == Envelope.Kind.CONVERGENCE;
    }

    @Override
    protected void receive(PeerId from, Envelope envelope, long nowNanos) throws MalformedFrameException {
        ConvergenceStep step =
                Headers.parse(envelope.content(), ConvergenceStep.parser()).header();
        if (step.getEpoch() != loop.progress().epoch() || stored.peers().isOther(from, envelope.storageId())) {
            return;
        }
        if (question != null
                && step.getIndex() == question.getIndex()
                && step.getCutIndex() == question.getCutIndex()) {
            answers.put(from, step);
        } else if (loop.progress().leader().equals(Optional.of(from))
                && !replacement.isRunning()
                && step.getIndex() <= loop.appliedState().appliedIndex()) {
            answer(from, step, nowNanos);
        }
    }

    private void answer(PeerId leader, ConvergenceStep asked, long nowNanos) {
        OptionalInt own = digest.at(asked.getIndex());
        boolean differs = own.isPresent() && own.getAsInt() != asked.getDigest();
        ConvergenceStep.Builder answer = asked.toBuilder().clearDigest();
        own.ifPresent(answer::setDigest);
        if (asked.getCutIndex() == 0) {
            if (differs) {
                // If that leader hands over, it must not get the leadership back during its copy.
                transfer.passOver(leader);
            }
        } else if ((own.isPresent() && !differs) || needsNoComparison(asked.getCutIndex())) {
            answer.setConfirmed(compactTo(asked.getCutIndex()));
        } else if (differs && acceptsDifferences) {
            replacement.begin(leader, nowNanos);
        }
        send(leader, answer.build());
    }

    /** A copy would differ again if replies are not deterministic. By default, a plain state machine may have those. */
    private boolean needsNoComparison(long cut) {
        return replacement.copiedAt() >= cut
                || (!acceptsDifferences && !digests.outcomes().guard().isStrict());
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
    }

    @Override
    protected void onDisconnect(PeerId peer, long nowNanos) {
        answers.remove(peer);
    }

    @Override
    protected void onLeader(Progress before, Progress after) {
        target = 0;
        endRound();
        replacement.leaderChanged();
    }
}
