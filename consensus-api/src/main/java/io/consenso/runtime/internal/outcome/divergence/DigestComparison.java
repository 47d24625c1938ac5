// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Divergence;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.EnvelopeFields;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.health.CatchUp;
import io.consenso.runtime.internal.leadership.HandOverReason;
import io.consenso.runtime.internal.leadership.LeadershipTransfer;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.DigestSample;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.DigestReport;
import io.consenso.spi.MalformedFrameException;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Connects the comparison of digests with the loop. Loop lane only, unless a method says otherwise. */
public final class DigestComparison extends LoopTask implements EnvelopeFields {
    private final ReplicaContext context;
    private final StoredState stored;
    private final StateAccess apply;
    private final CatchUp catchUp;
    private final LeadershipTransfer transfer;
    private final Outcomes outcomes;
    private final DigestSamples samples;
    private LongPredicate isChecking = _ -> false;
    private Runnable beforeWrite = () -> {};
    private long confirmedIndex;

    /** Created at the first difference or check, so most replicas never have one. */
    private volatile @Nullable DivergenceSearch search;

    public DigestComparison(
            TaskContext loop, StoredState stored, StateAccess apply, CatchUp catchUp, LeadershipTransfer transfer) {
        super(loop);
        this.catchUp = catchUp;
        this.transfer = transfer;
        context = loop.context();
        this.stored = stored;
        this.apply = apply;
        Replay replay = new Replay(loop.tail().lastIndex(), context.host().wallMillis(), catchUp::isReachedBy);
        outcomes = new Outcomes(loop, apply, replay, this);
        Holds.Hold differs = loop.holds().create("a decision on replicas that differ", Holds.Scope.SERVING);
        outcomes.guard().onChange(() -> differs.set(!outcomes.guard().mayServe()));
        samples = new DigestSamples(outcomes.digest(), (peer, sample, isEqual) -> {
            if (!isEqual || search != null) {
                search().compared(peer, sample, isEqual);
            }
            if (isEqual || outcomes.guard().acceptsDifferences()) {
                confirmedIndex = Math.max(confirmedIndex, sample.index());
            }
        });
    }

    /** Returns the part of this feature on the apply lane. Any thread. */
    public Outcomes outcomes() {
        return outcomes;
    }

    /** Sets what runs after each vote and each round of samples, before the hard state is written. Call it before the start. */
    public void onVerdicts(Runnable listener) {
        beforeWrite = listener;
    }

    /** Sets what tells whether a check of the state at an index is still running. Call it before the start. */
    public void setChecks(LongPredicate isRunning) {
        isChecking = isRunning;
    }

    /** Lets a stored verdict hold the replica before it can serve. */
    @Override
    protected void onStart() {
        if (stored.verdict().isPresent() || !stored.opponents().isEmpty()) {
            search().reconsider();
        }
    }

    /** A leader sends its digest to all members, and any other replica to the leader. */
    @Override
    protected State state() {
        return samples.isComplete(
                        loop.isLeader() ? loop.progress().membership().members().size() - 1 : 1)
                ? State.IDLE
                : State.WATCHING;
    }

    @Override
    protected long dueAt(long nowNanos) {
        return samples.nextRoundAt();
    }

    @Override
    protected void beforeMessages(Ready<?> ready, long nowNanos) {
        samples.beginRoundIfDue(ready.progress().membership(), nowNanos);
        beforeWrite.run();
    }

    /** Follows the beginning or the end of a mismatch with the seals. Any thread. */
    void mismatchChanged() {
        submit(() -> {
            // Other tasks depend on what the guard allows.
            loop.activateAll();
            search().reconsider();
        });
    }

    /** Reports a new version of the application, which usually ends the known differences. Any thread. */
    void versionRaised() {
        if (!known().isEmpty()) {
            submit(() -> search().versionRaised());
        }
    }

    /** Reports that the snapshot of a peer at this index has replaced the state. Any thread. */
    void copied(long index) {
        submit(() -> {
            stored.setCopiedAt(index);
            if (search != null) {
                search().stateReplaced();
            }
        });
    }

    /** A dispute with a member ends when its storage changes. */
    @Override
    protected void onEnvelope(PeerId from, Envelope envelope, boolean isOtherStorage, long nowNanos) {
        if (search != null) {
            search().heard(from, envelope.storageId());
        }
    }

    /** Returns whether this replica has applied all that was committed before its start, and is in no dispute. */
    public boolean isSound() {
        DivergenceGuard guard = outcomes.guard();
        return isCaughtUp() && guard.isUndisputed();
    }

    /** Returns the last entry at which a peer has agreed as far as the options demand, or at which none had to. */
    public long confirmedIndex() {
        if (new FromSearch().isAlone()) {
            confirmedIndex = apply.appliedIndex();
        }
        return confirmedIndex;
    }

    private boolean isCaughtUp() {
        return catchUp.isReachedBy(apply.appliedIndex());
    }

    /** Returns the replicas that are known to differ. Any thread. */
    public List<Divergence> known() {
        DivergenceSearch begun = search;
        // Nothing may wake the search after the removal of a member.
        return begun == null
                ? List.of()
                : begun.known().stream()
                        .filter(found -> found.replica().equals(context.self())
                                || loop.progress().membership().contains(found.replica()))
                        .toList();
    }

    /** Compares the digest of the whole state with those of the others. Any thread. */
    public void checked(long index, int digest, boolean isCanonical) {
        submit(() -> search().checked(index, digest, isCanonical));
    }

    @Override
    public @Nullable DigestSample digestFor(PeerId to) {
        return samples.takeFor(to, loop.progress().membership());
    }

    @Override
    public void onDigest(PeerId from, DigestSample sample) {
        samples.received(from, sample);
    }

    @Override
    protected boolean handles(Envelope.Kind kind) {
        return kind == Envelope.Kind.DIGESTS;
    }

    @Override
    protected void receive(PeerId from, Envelope envelope, long nowNanos) throws MalformedFrameException {
        if (!stored.peers().isOther(from, envelope.storageId())) {
            search().onReport(
                            from,
                            envelope,
                            Headers.parse(envelope.content(), DigestReport.parser())
                                    .header());
        }
    }

    private DivergenceSearch search() {
        DivergenceSearch begun = search;
        if (begun == null) {
            begun = new DivergenceSearch(context, outcomes, stored, loop.frames()::send, new FromSearch());
            search = begun;
        }
        return begun;
    }

    private final class FromSearch implements DivergenceSearch.Events {
        @Override
        public Membership members() {
            return loop.progress().membership();
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            loop.lane().lane().after(delayNanos, () -> submit(task));
        }

        @Override
        public boolean hasFeatures() {
            return outcomes.hasFeatures();
        }

        @Override
        public boolean isAlone() {
            return members().voters().stream()
                    .allMatch(voter -> voter.equals(context.self()) || members().isWitness(voter));
        }

        @Override
        public boolean hasCaughtUp() {
            return isCaughtUp();
        }

        @Override
        public boolean isChecking(long index) {
            return isChecking.test(index);
        }

        @Override
        public void handOver(List<PeerId> candidates) {
            transfer.handOver(HandOverReason.DIFFERS, candidates::contains);
        }

        @Override
        public void decisionChanged() {
            loop.activateAll();
            apply.proceed();
        }

        @Override
        public void halt(Throwable cause) {
            loop.halt(cause);
        }
    }
}
