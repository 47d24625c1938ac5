// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.Bytes;
import io.consenso.Divergence;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.runtime.internal.apply.ApplyLane;
import io.consenso.runtime.internal.apply.StateFeatures;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.divergence.DigestSamples;
import io.consenso.runtime.internal.divergence.DivergenceGuard;
import io.consenso.runtime.internal.divergence.DivergenceSearch;
import io.consenso.runtime.internal.loop.LoopLane.Reason;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.DigestSample;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.internal.wire.Sender;
import io.consenso.runtime.proto.CheckReply;
import io.consenso.runtime.proto.DigestReport;
import io.consenso.spi.MalformedFrameException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Connects the comparison of digests with the loop. Loop lane only, unless a method says otherwise. */
public final class DigestComparison {
    private final ReplicaContext context;
    private final LoopLane lane;
    private final Sender sender;
    private final StoredState stored;
    private final ApplyLane apply;
    private final StateFeatures features;
    private final Operations operations;
    private final CurrentEngine<?> current;
    private final DigestSamples samples;
    private final Consumer<Throwable> halt;

    /** Created at the first difference or check, so most replicas never have one. */
    private volatile @Nullable DivergenceSearch search;

    DigestComparison(
            ReplicaContext context,
            LoopLane lane,
            Sender sender,
            StoredState stored,
            ApplyLane apply,
            CurrentEngine<?> current,
            Operations operations,
            Consumer<Throwable> halt) {
        this.context = context;
        this.lane = lane;
        this.sender = sender;
        this.stored = stored;
        this.apply = apply;
        features = apply.features();
        this.operations = operations;
        this.current = current;
        this.halt = halt;
        samples = new DigestSamples(features.digest(), (peer, sample, isEqual) -> {
            if (!isEqual || search != null) {
                search().compared(peer, sample, isEqual);
            }
        });
    }

    /** Lets a stored verdict hold the replica before it can serve. Call it before the first run. */
    void start() {
        if (stored.verdict().isPresent() || !stored.opponents().isEmpty()) {
            search().reconsider();
            search().known().stream()
                    .filter(Divergence::isOfState)
                    .mapToLong(Divergence::index)
                    .max()
                    .ifPresent(features.check()::repeat);
        }
    }

    /** Follows the beginning or the end of a mismatch with the seals. Any thread. */
    public void mismatchChanged() {
        lane.submit(Reason.DUTY, () -> search().reconsider());
    }

    /** Reports that the snapshot of a peer at this index has replaced the state. Any thread. */
    public void copied(long index) {
        lane.submit(Reason.DUTY, () -> {
            stored.setCopiedAt(index);
            if (search != null) {
                search().stateReplaced();
            }
        });
    }

    /** Records the storage of an accepted frame. A dispute with a member ends when its storage changes. */
    void heard(PeerId from, long storageId) {
        if (search != null) {
            search().heard(from, storageId);
        }
    }

    /** Returns whether this peer may copy the state. A witness copies none. */
    boolean mayGiveSnapshot(PeerId to) {
        return features.outcomes().trust().isUndisputed()
                || current.progress().membership().isWitness(to);
    }

    /** Returns whether this replica has applied all that was committed before its start, and is in no dispute. */
    boolean isSound() {
        DivergenceGuard trust = features.outcomes().trust();
        return isCaughtUp() && trust.isUndisputed();
    }

    private boolean isCaughtUp() {
        return operations.catchUp().isReachedBy(apply.appliedIndex());
    }

    /** Returns the replicas that are known to differ. Any thread. */
    public List<Divergence> known() {
        DivergenceSearch begun = search;
        // Nothing may wake the search after the removal of a member.
        return begun == null
                ? List.of()
                : begun.known().stream()
                        .filter(found -> found.replica().equals(context.self())
                                || current.progress().membership().contains(found.replica()))
                        .toList();
    }

    /** Compares the digest of the whole state with those of the others. Any thread. */
    public void checked(long index, int digest, boolean isCanonical) {
        lane.submit(Reason.DUTY, () -> search().checked(index, digest, isCanonical));
    }

    /** Adds the digest to a frame of the engine, if one is due for its receiver. */
    <M> FrameSender.Prepared<M> addTo(FrameSender.Prepared<M> frame, long nowNanos) {
        DigestSample sample = samples.takeFor(frame.to(), current.progress().membership(), nowNanos);
        return sample == null ? frame : frame.with(sample);
    }

    /** Compares the digest in an accepted frame of the engine, if it has one. */
    void onFrame(PeerId from, Bytes frame) {
        DigestSample sample = Envelope.digest(frame);
        if (sample != null) {
            samples.received(from, sample);
        }
    }

    void onReport(PeerId from, Envelope envelope) throws MalformedFrameException {
        search().onReport(
                        from,
                        envelope,
                        Headers.parse(envelope.content(), DigestReport.parser()).header());
    }

    private DivergenceSearch search() {
        DivergenceSearch begun = search;
        if (begun == null) {
            begun = new DivergenceSearch(context, features.outcomes(), stored, sender, new FromSearch());
            search = begun;
        }
        return begun;
    }

    private final class FromSearch implements DivergenceSearch.Events {
        @Override
        public Membership members() {
            return current.progress().membership();
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            lane.lane().after(delayNanos, () -> lane.submit(Reason.DUTY, task::run));
        }

        @Override
        public boolean hasFeatures() {
            return features.isAny();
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
            CheckReply outcome = features.check().outcome(index);
            return !outcome.hasDigest() && !outcome.hasProblem();
        }

        @Override
        public void handOver(List<PeerId> candidates) {
            List<PeerId> voters = candidates.stream().filter(members()::isVoter).toList();
            if (current.progress().role() == Role.LEADER && !operations.isHandingOver() && !voters.isEmpty()) {
                PeerId successor = voters.get(context.host().random().nextInt(voters.size()));
                operations.transferLeadership(
                        successor,
                        new CompletableFuture<>(),
                        context.deadline(context.host().nanoTime()));
            }
        }

        @Override
        public void trustChanged() {
            apply.trustChanged();
        }

        @Override
        public void halt(Throwable cause) {
            halt.accept(cause);
        }
    }
}
