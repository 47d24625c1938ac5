// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.quiescence;

import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.proto.LogEnd;
import io.consenso.spi.Host;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Decides how fast the time of the engine passes: not at all while the group sleeps, and slowly while many groups are
 * awake. Joins {@link Sleep}, {@link EngineClock} and {@link StopNotices} for the loop. Loop lane only.
 */
public final class Pacing {
    private final EngineClock clock;
    private final Sleep sleep;
    private final StopNotices stops;

    public Pacing(ReplicaContext context, GroupSetup<?> setup, FrameSender frames) {
        long timeout = setup.timeoutNanos();
        boolean mayPause = setup.engine().mayPause();
        int groupsAtFullSpeed = mayPause ? context.options().groupsAtFullSpeed() : Integer.MAX_VALUE;
        long sleepAfter = mayPause ? context.options().sleepAfter().toNanos() : Long.MAX_VALUE;
        long now = context.host().nanoTime();
        stops = new StopNotices(context.self(), frames, timeout);
        clock = new EngineClock(context.node(), groupsAtFullSpeed, timeout, now);
        sleep = new Sleep(context.self(), frames, clock, sleepAfter, timeout, now);
    }

    public void start(long nowNanos) {
        clock.start(nowNanos);
    }

    public void stop(long nowNanos) {
        clock.stop(nowNanos);
    }

    /** Tells the members that this replica has stopped. */
    public void tellPeers(Progress last, Host.Lane lane) {
        stops.stopped(last, lane);
    }

    /** Returns the time of the engine. */
    public long time(long nowNanos) {
        return clock.time(nowNanos);
    }

    public int slowdown() {
        return clock.slowdown();
    }

    public boolean isAsleep() {
        return sleep.isAsleep();
    }

    public boolean isSilent(PeerId peer) {
        return sleep.isSilent(peer);
    }

    /** Records a frame other than a stop notice. */
    public void onFrame(PeerId from, Envelope envelope, Progress progress, long nowNanos) {
        sleep.onFrame(from, envelope.kind(), progress, nowNanos);
        clock.heard(from, nowNanos);
        if (envelope.kind() == Envelope.Kind.ENGINE) {
            clock.reported(from, envelope.slowdown(), nowNanos);
        }
    }

    /** Returns whether further frames of the engine with the same slowdown need only {@link #onLeaderFrame}. */
    public boolean hasNoted(PeerId peer) {
        return !sleep.isAsleep() && clock.isPresent(peer);
    }

    public void onLeaderFrame(long nowNanos) {
        sleep.heardLeader(nowNanos);
    }

    public void onSleepRequest(
            PeerId from, LogEnd end, Progress progress, long lastIndex, boolean isIdle, long nowNanos) {
        sleep.onRequest(from, end, progress, lastIndex, isIdle && stops.hasLeader(progress), nowNanos);
    }

    public void onAsleep(PeerId from, LogEnd end, Progress progress) {
        sleep.onAnswer(from, end, progress);
    }

    /** Returns whether the frame is for {@link #onStopNotice}. */
    public static boolean isStopNotice(Envelope envelope) {
        return StopNotices.isNotice(envelope);
    }

    /** Returns whether the sender counts as disconnected. */
    public boolean onStopNotice(PeerId from, LogEnd notice, Progress progress, long nowNanos) {
        boolean hasStopped = stops.receive(from, notice, progress);
        if (hasStopped) {
            onDisconnect(from, progress, nowNanos);
            if (notice.getEpoch() >= progress.epoch()) {
                clock.electAtFullSpeed(nowNanos);
            }
        }
        return hasStopped;
    }

    public void onDisconnect(PeerId peer, Progress progress, long nowNanos) {
        // The transport also reports the nodes of other groups.
        if (progress.membership().contains(peer) || progress.leader().equals(Optional.of(peer))) {
            sleep.onDisconnect(peer, progress, nowNanos);
            clock.disconnected(peer, nowNanos);
        }
    }

    /** Wakes a leader that has work. Call it before {@link #chooseSpeed}: its next frames must report the speed. */
    public void wakeLeader(long nowNanos) {
        sleep.end(nowNanos);
    }

    /**
     * Chooses the speed after a poll, before its messages are sent.
     *
     * @param isUrgent whether the application waits for a change of the members
     */
    public void chooseSpeed(Ready<?> ready, long lastIndex, boolean isUrgent, long nowNanos) {
        if (isUrgent) {
            clock.speedUp(nowNanos);
        }
        clock.follow(ready, lastIndex, stops.hasLeader(ready.progress()), nowNanos);
    }

    /** Tells the members if this leader has stepped down. */
    public void follow(Progress before, Progress after) {
        stops.follow(before, after);
    }

    /** Falls asleep or wakes up at the end of a run. Returns when the loop must run again. */
    public long settle(Progress progress, boolean isIdle, BooleanSupplier isMember, long nowNanos) {
        long sleepAt = sleep.follow(progress, isIdle, isMember, nowNanos);
        return Math.min(clock.wakeAt(), sleepAt);
    }
}
