// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.leadership;

import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.internal.flow.ApplyCost;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.Succession;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.time.Duration;

/**
 * Replaces a leader that applies commands much more slowly than another voter. Loop lane only.
 *
 * <p>A leader whose state machine is saturated reports its pace in each round. A voter answers if it has needed less than
 * half the time for a command in several rounds in a row, or if the leader is behind by all of those rounds. The length
 * of the leader's queue would not do: senders keep it short, and load alone makes it long.
 */
public final class SlowLeader extends LoopTask {
    private static final long ROUND_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int ROUNDS = 3;

    /** The time of a command includes its reply, which only one member sends. */
    private static final long REPLY_NANOS = 20_000;

    private final LeadershipTransfer transfer;
    private final ApplyCost cost;

    // The round of a leader, and what it had when the round began.
    private long round;
    private long beganAtNanos;
    private long spentNanos;
    private long commitIndex;

    // A voter's comparison with a series of reports.
    private Succession last = Succession.getDefaultInstance();
    private int reports;
    private long firstAppliedIndex;
    private boolean isFaster;

    /** The cause may follow the leadership, so a voter that has answered does not report at once when it leads. */
    private long quietUntilNanos = Long.MIN_VALUE;

    public SlowLeader(TaskContext loop, LocalRequests requests, LeadershipTransfer transfer) {
        super(loop);
        this.transfer = transfer;
        cost = requests.groupCost();
        beganAtNanos = loop.context().host().nanoTime();
    }

    @Override
    protected State state() {
        return State.IDLE;
    }

    @Override
    protected long dueAt(long nowNanos) {
        return loop.isLeader() ? beganAtNanos + ROUND_NANOS : NEVER;
    }

    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        if (nowNanos < dueAt(nowNanos)) {
            return;
        }
        long spent = cost.spentNanos() - spentNanos;
        boolean isSaturated =
                spent > (nowNanos - beganAtNanos) / 3 * 2 || loop.appliedState().appliedIndex() < commitIndex;
        round++;
        beganAtNanos = nowNanos;
        spentNanos += spent;
        commitIndex = progress.commitIndex();
        // A leader that finishes no command hangs, which has rules of its own.
        if (isSaturated && spent > 0 && nowNanos >= quietUntilNanos) {
            report(progress);
        }
    }

    private void report(Progress progress) {
        Succession.Builder pace = Succession.newBuilder()
                .setStep(Succession.Step.PACE)
                .setEpoch(progress.epoch())
                .setRound(round)
                .setAppliedIndex(loop.appliedState().appliedIndex())
                .setCommandNanos(cost.nanos());
        for (PeerId voter : progress.membership().voters()) {
            if (!progress.membership().isWitness(voter)
                    && !voter.equals(loop.context().self())) {
                send(voter, pace);
            }
        }
    }

    @Override
    protected boolean handles(Envelope.Kind kind) {
        return kind == Envelope.Kind.SUCCESSION;
    }

    @Override
    protected void receive(PeerId from, Envelope envelope, long nowNanos) throws MalformedFrameException {
        Succession message =
                Headers.parse(envelope.content(), Succession.parser()).header();
        if (message.getEpoch() != loop.progress().epoch()) {
            return;
        }
        if (message.getStep() == Succession.Step.FASTER && message.getRound() == round) {
            transfer.handOver(HandOverReason.SLOW, from::equals);
        } else if (message.getStep() == Succession.Step.PACE && outpaces(message)) {
            quietUntilNanos = nowNanos + LeadershipTransfer.PAUSE_NANOS;
            transfer.passOverSlow(from);
            send(from, message.toBuilder().setStep(Succession.Step.FASTER));
        }
    }

    /** Adds a report to the series. Returns whether it completes one in which this voter did much better. */
    private boolean outpaces(Succession pace) {
        long applied = loop.appliedState().appliedIndex();
        if (reports == ROUNDS || pace.getEpoch() != last.getEpoch() || pace.getRound() != last.getRound() + 1) {
            reports = 0;
            firstAppliedIndex = applied;
            isFaster = true;
        }
        last = pace;
        isFaster &= applied >= pace.getAppliedIndex() && 2 * cost.nanos() + REPLY_NANOS < pace.getCommandNanos();
        return ++reports == ROUNDS && (isFaster || pace.getAppliedIndex() < firstAppliedIndex);
    }

    private void send(PeerId to, Succession.Builder message) {
        loop.frames().send(to, Envelope.Kind.SUCCESSION, Frame.of(Headers.encode(message.build())));
    }
}
