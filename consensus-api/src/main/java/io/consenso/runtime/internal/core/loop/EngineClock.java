// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

/**
 * The time of an engine. It follows the monotonic clock of the host, unless a feature stops it or slows it down. A
 * <em>slowdown</em> of n divides the speed by 2<sup>n</sup>. Loop lane only.
 */
public final class EngineClock {
    private static final int SAMPLES_PER_TIMEOUT = 8;

    /** The clock may speed up again before the next sample. */
    private static final int SAMPLE_SLOWDOWN_MAX = 3;

    private final long sampleNanos;
    private boolean isRunning = true;
    private int slowdown;

    // The times of the host and of the engine at the last change of the speed.
    private long hostBase;
    private long engineBase;

    private long dueAt = Long.MAX_VALUE;

    EngineClock(long electionTimeoutNanos) {
        sampleNanos = Math.max(1, electionTimeoutNanos / SAMPLES_PER_TIMEOUT);
    }

    public long time(long nowNanos) {
        return isRunning ? engineBase + ((nowNanos - hostBase) >> slowdown) : engineBase;
    }

    public boolean isRunning() {
        return isRunning;
    }

    public int slowdown() {
        return slowdown;
    }

    /** Stops the clock, or lets it continue at full speed. */
    public void setRunning(boolean runs, long nowNanos) {
        setSlowdown(0, nowNanos);
        isRunning = runs;
    }

    /** Changes the speed of a running clock. */
    public void setSlowdown(int to, long nowNanos) {
        engineBase = time(nowNanos);
        hostBase = nowNanos;
        slowdown = isRunning ? to : 0;
    }

    /** Moves the clock forward to this time of the engine, unless it is past it. */
    public void skipTo(long engineNanos, long nowNanos) {
        engineBase += Math.max(0, engineNanos - time(nowNanos));
    }

    /** Returns how long this duration of the engine takes on the host. */
    public long stretch(long nanos) {
        return nanos << slowdown;
    }

    /** Returns when the clock reaches this time of the engine at its current speed, or {@link Long#MAX_VALUE}. */
    public long hostTime(long engineNanos) {
        return !isRunning || engineNanos == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : hostBase + stretch(engineNanos - engineBase);
    }

    /** Returns when the engine needs its next tick according to its last processed poll, in its own time. */
    public long dueAt() {
        return dueAt;
    }

    void setDueAt(long engineNanos) {
        dueAt = engineNanos;
    }

    /**
     * Returns the {@link LoopTask#dueAt} of a task that watches for something which no event reports, such as silence.
     * The times lie on a grid, so that such tasks share a run, a few times in each election timeout.
     */
    public long nextSampleAt(long nowNanos) {
        long interval = sampleNanos << Math.min(slowdown, SAMPLE_SLOWDOWN_MAX);
        return nowNanos - Math.floorMod(nowNanos, interval) + interval;
    }
}
