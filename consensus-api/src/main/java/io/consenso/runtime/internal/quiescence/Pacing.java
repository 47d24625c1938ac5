// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.quiescence;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.loop.FrameRouter;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.LogEnd;
import io.consenso.spi.Entry;
import io.consenso.spi.MalformedFrameException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;

/**
 * Decides how fast the time of the engine passes: not at all while the group sleeps, and slowly while many groups are
 * awake. Connects {@link Sleep}, {@link ClockSpeed} and {@link StopNotices} with the loop.
 */
public final class Pacing extends LoopTask {
    private final FrameRouter<?> router;
    private final ReplicaLog log;
    private final ClockSpeed speed;
    private final Sleep sleep;
    private final StopNotices stops;
    private final BooleanSupplier isUrgent;
    private final ObjLongConsumer<PeerId> onAsleep;
    private long wakeAtNanos = NEVER;
    private boolean hasRun;

    /**
     * Creates the task.
     *
     * @param isUrgent whether the application waits for something that needs the full speed
     * @param onAsleep receives each member that agrees to sleep, and the end of its log
     */
    public Pacing(
            TaskContext loop,
            ReplicaLog log,
            FrameRouter<?> router,
            BooleanSupplier isUrgent,
            ObjLongConsumer<PeerId> onAsleep) {
        super(loop);
        this.router = router;
        this.log = log;
        this.isUrgent = isUrgent;
        this.onAsleep = onAsleep;
        ReplicaContext context = loop.context();
        long timeout = loop.setup().timeoutNanos();
        boolean mayPause = loop.setup().engine().mayPause();
        int groupsAtFullSpeed = mayPause ? context.options().groupsAtFullSpeed() : Integer.MAX_VALUE;
        long sleepAfter = mayPause ? context.options().sleepAfter().toNanos() : Long.MAX_VALUE;
        long now = context.host().nanoTime();
        stops = new StopNotices(context.self(), loop.frames(), timeout);
        speed = new ClockSpeed(loop.clock(), context.node(), groupsAtFullSpeed, timeout, now);
        sleep = new Sleep(loop, speed, sleepAfter, now);
    }

    /** Returns whether the member has sent nothing since this leader asked it to sleep. */
    public boolean isSilent(PeerId peer) {
        return sleep.isSilent(peer);
    }

    @Override
    protected State state() {
        return sleep.isAsleep() || !speed.isSettled() ? State.WATCHING : State.IDLE;
    }

    @Override
    protected long wakeAt(long nowNanos) {
        return wakeAtNanos;
    }

    /** No event reports that other groups of the node have woken up or fallen asleep. */
    @Override
    protected long dueAt(long nowNanos) {
        return loop.clock().nextSampleAt(nowNanos);
    }

    /** Wakes a leader that has work, and chooses the speed, which the frames of this poll must report. */
    @Override
    protected void beforeMessages(Ready<?> ready, long nowNanos) {
        List<Entry> appended = ready.persist().entries();
        if (sleep.isAsleep() && loop.isLeader() && !(appended.isEmpty() && loop.isIdle())) {
            sleep.end(nowNanos);
        }
        if (isUrgent.getAsBoolean()) {
            speed.speedUp(nowNanos);
        }
        long lastIndex = Math.max(
                loop.tail().lastIndex(),
                appended.isEmpty() ? 0 : appended.getLast().index());
        speed.choose(ready, lastIndex, stops.hasLeader(ready.progress()), nowNanos);
    }

    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        wakeAtNanos = sleep.afterPoll(progress, nowNanos);
        if (sleep.isAsleep()) {
            log.tail().release();
        }
    }

    @Override
    protected boolean handles(Envelope.Kind kind) {
        return kind == Envelope.Kind.SLEEP || kind == Envelope.Kind.ASLEEP || kind == Envelope.Kind.WAKE;
    }

    @Override
    protected void receive(PeerId from, Envelope envelope, long nowNanos) throws MalformedFrameException {
        Progress progress = loop.progress();
        if (envelope.kind() == Envelope.Kind.SLEEP) {
            boolean isIdle = loop.isIdle() && stops.hasLeader(progress);
            sleep.onRequest(from, logEnd(envelope), progress, loop.tail().lastIndex(), isIdle, nowNanos);
        } else if (envelope.kind() == Envelope.Kind.ASLEEP) {
            sleep.onAnswer(from, logEnd(envelope), progress);
            onAsleep.accept(from, logEnd(envelope).getIndex());
        } else if (StopNotices.isNotice(envelope)) {
            onStopNotice(from, logEnd(envelope), progress, nowNanos);
        }
    }

    private static LogEnd logEnd(Envelope envelope) throws MalformedFrameException {
        return Headers.parse(envelope.content(), LogEnd.parser()).header();
    }

    private void onStopNotice(PeerId from, LogEnd notice, Progress progress, long nowNanos) {
        if (stops.receive(from, notice, progress)) {
            router.disconnected(from);
            if (notice.getEpoch() >= progress.epoch()) {
                speed.electAtFullSpeed(nowNanos);
            }
        }
    }

    /** The replica counts as awake from its first run on, because no {@link #onStop} follows a failed start. */
    @Override
    protected void beforeInputs() {
        if (!hasRun) {
            hasRun = true;
            speed.start(loop.context().host().nanoTime());
        }
    }

    @Override
    protected void onEnvelope(PeerId from, Envelope envelope, boolean isOtherStorage, long nowNanos) {
        if (StopNotices.isNotice(envelope) || (isOtherStorage && envelope.kind().isAboutStorages())) {
            return;
        }
        activate();
        sleep.onFrame(from, envelope.kind(), loop.progress(), nowNanos);
        speed.heard(from, nowNanos);
        if (envelope.kind() == Envelope.Kind.ENGINE) {
            speed.reported(from, envelope.slowdown(), nowNanos);
        }
        if (sleep.isAsleep() || !speed.isPresent(from)) {
            // This frame was late, but the next one may not be.
            loop.peers().recheck(from);
        }
    }

    @Override
    protected void onDisconnect(PeerId peer, long nowNanos) {
        Progress progress = loop.progress();
        // The transport also reports the nodes of other groups.
        if (progress.membership().contains(peer) || progress.leader().equals(Optional.of(peer))) {
            sleep.onDisconnect(peer, progress, nowNanos);
            speed.disconnected(peer, nowNanos);
        }
    }

    @Override
    protected void onLeader(Progress before, Progress after) {
        stops.onLeader(before, after);
    }

    @Override
    protected void onStop(ConsensusException.Halted reason) {
        speed.stop(loop.context().host().nanoTime());
        if (log.stored().isMember()) {
            stops.stopped(loop.progress(), loop.lane().lane());
        }
    }
}
