// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.finality;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.outcome.divergence.DigestComparison;
import io.consenso.runtime.internal.outcome.divergence.DigestSamples;
import io.consenso.runtime.internal.outcome.divergence.Outcomes;
import io.consenso.runtime.internal.outcome.divergence.RunningDigest;
import io.consenso.runtime.internal.wire.DigestSample;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Asks the voters for their digests at the entries whose replies wait here, and answers such questions. The exchange runs
 * while the seal is replicated, so it adds no round. The samples on frames of the engine would not do: a follower sends
 * its frame before it applies the entry, and sends none to other followers. Loop lane only, unless a method says otherwise.
 */
public final class OutcomeConfirmations extends LoopTask {
    private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();
    private static final int FRAME_BYTES = 1 + Long.BYTES + Integer.BYTES;
    private static final byte ANSWER = 0;
    private static final byte ASK_WHEN_APPLIED = 1;
    private static final byte ASK_NOW = 2;

    private final StateAccess apply;
    private final StoredState stored;
    private final RunningDigest digest;
    private final OutcomeQuorum quorum;
    private final DigestSamples answers;
    private final AppliedState.Watch watch;
    private final Map<PeerId, Questions> open = new TreeMap<>();
    private Runnable releaseReplies = () -> {};
    private long askedTo;
    private long retryAtNanos = NEVER;
    private volatile long finalTo;

    /** The range of entries for which a peer awaits an answer. */
    private record Questions(long first, long last) {}

    private OutcomeConfirmations(TaskContext loop, StoredState stored, StateAccess apply, RunningDigest digest) {
        super(loop);
        this.apply = apply;
        this.stored = stored;
        this.digest = digest;
        quorum = new OutcomeQuorum(
                loop.context().self(), loop.context().version().application());
        answers = new DigestSamples(digest, quorum::compared);
        watch = apply.newWatch(() -> submit(this::answerApplied));
    }

    /** Creates this task, and connects the other classes of this package with the replica. */
    public static OutcomeConfirmations install(
            TaskContext loop, StoredState stored, StateAccess apply, LocalRequests requests, DigestComparison digests) {
        Outcomes outcomes = digests.outcomes();
        var task = new OutcomeConfirmations(loop, stored, apply, outcomes.digest());
        var overruled = new OverruledReplies(loop, stored, requests, outcomes.guard());
        digests.onVerdicts(() -> overruled.update(digests.known()));
        if (loop.context().options().replyAfterSeal()
                || apply.doubtfulRejections().isPresent()) {
            var held = new HeldReplies(loop.context(), requests, outcomes, task, apply);
            task.releaseReplies = held::release;
            apply.replyThrough(held);
        }
        return task;
    }

    /** Returns the last entry up to which the outcomes are final. Any thread. */
    long finalTo() {
        return finalTo;
    }

    /** Requests the confirmation of an applied entry. Repeat the call while a reply waits, to drive the retries. Any thread. */
    void request(long index) {
        submit(() -> {
            if (index > askedTo) {
                askedTo = index;
                quorum.await(
                        index,
                        loop.progress().membership(),
                        loop.context().host().nanoTime());
                quorum.missing().forEach(peer -> send(peer, ASK_WHEN_APPLIED, index, 0));
            }
        });
    }

    @Override
    protected State state() {
        return State.IDLE;
    }

    @Override
    protected long dueAt(long nowNanos) {
        return retryAtNanos;
    }

    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        if (askedTo == 0) {
            return;
        }
        quorum.await(askedTo, progress.membership(), nowNanos);
        if (nowNanos >= retryAtNanos) {
            retryAtNanos = NEVER;
            // The digest of the awaited entry may be gone. A later one covers it.
            quorum.missing().forEach(peer -> send(peer, ASK_NOW, digest.lastIndex(), 0));
        }
        retryAtNanos = quorum.missing().isEmpty() ? NEVER : Math.min(retryAtNanos, nowNanos + RETRY_NANOS);
        long reached = quorum.finalTo(apply.version().application(), nowNanos);
        if (reached > finalTo) {
            finalTo = reached;
            apply.submitSlow(releaseReplies);
        }
    }

    @Override
    protected void onEnvelope(PeerId from, Envelope envelope, boolean isOtherStorage, long nowNanos) {
        quorum.heard(from, envelope.storageId(), envelope.version().application(), nowNanos);
    }

    @Override
    protected void onDisconnect(PeerId peer, long nowNanos) {
        quorum.disconnected(peer);
        open.remove(peer);
    }

    @Override
    protected boolean handles(Envelope.Kind kind) {
        return kind == Envelope.Kind.OUTCOME;
    }

    @Override
    protected void receive(PeerId from, Envelope envelope, long nowNanos) throws MalformedFrameException {
        if (envelope.content().length() < FRAME_BYTES) {
            throw new MalformedFrameException("a frame about an outcome is too short");
        } else if (stored.peers().isOther(from, envelope.storageId())) {
            return;
        }
        ByteBuffer fields = envelope.content().asByteBuffer();
        byte type = fields.get();
        long index = fields.getLong();
        switch (type) {
            case ANSWER -> answers.received(from, new DigestSample(index, fields.getInt()));
            case ASK_NOW -> answer(from, index);
            case ASK_WHEN_APPLIED -> {
                open.merge(
                        from,
                        new Questions(index, index),
                        (known, _) -> new Questions(Math.min(known.first(), index), Math.max(known.last(), index)));
                // Set before the applied index is read, so that one of the two lanes sees the other.
                watch.from(0, NEVER);
                answerApplied();
            }
            default -> throw new MalformedFrameException("unknown type of a frame about an outcome: " + type);
        }
    }

    private void answerApplied() {
        long applied = digest.lastIndex();
        for (Map.Entry<PeerId, Questions> peer : open.entrySet()) {
            Questions asked = peer.getValue();
            if (asked.first() <= applied) {
                answer(peer.getKey(), asked.last());
                peer.setValue(new Questions(applied + 1, asked.last()));
            }
        }
        open.values().removeIf(asked -> asked.last() <= applied);
        watch.from(open.isEmpty() ? NEVER : 0, NEVER);
    }

    /** Sends the digest at this entry, or else the last one. */
    private void answer(PeerId to, long index) {
        DigestSample last = digest.last();
        OptionalInt exact = digest.at(index);
        if (exact.isPresent()) {
            send(to, ANSWER, index, exact.getAsInt());
        } else if (last != null) {
            send(to, ANSWER, last.index(), last.digest());
        }
    }

    private void send(PeerId to, byte type, long index, int value) {
        ByteBuffer fields =
                ByteBuffer.allocate(FRAME_BYTES).put(type).putLong(index).putInt(value);
        loop.frames().send(to, Envelope.Kind.OUTCOME, Frame.of(Bytes.wrap(fields.array())));
    }
}
