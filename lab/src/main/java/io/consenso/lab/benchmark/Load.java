// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SingleWriterRecorder;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests and records their latencies. A closed loop keeps a constant number of requests in flight. An open loop
 * sends at a constant rate, and a latency counts from the time at which the request was due.
 */
public final class Load {
    /** The longest time between two calls of {@link #tick} if this is an open loop. */
    public static final long TICK_MICROS = 200;

    private final int inFlight;
    private final double nanosPerRequest;
    private final boolean reads;
    private final byte[] payload;
    private final long[] sentNanos;
    private final SingleWriterRecorder latencies = new SingleWriterRecorder(3);
    private final AtomicLong failed = new AtomicLong();
    private @Nullable BenchConnection connection;
    private volatile boolean isPaused;
    private long startNanos;
    private long sent;
    private long intervalNanos = System.nanoTime();
    private volatile long successNanos = System.nanoTime();

    private Load(int inFlight, double perSecond, int bytes, boolean reads) {
        this.inFlight = inFlight;
        nanosPerRequest = 1e9 / perSecond;
        this.reads = reads;
        payload = new byte[bytes];
        sentNanos = new long[inFlight];
    }

    static Load closedLoop(int inFlight, int bytes, boolean reads) {
        return new Load(inFlight, 0, bytes, reads);
    }

    static Load openLoop(double perSecond, int bytes) {
        return new Load(0, perSecond, bytes, false);
    }

    /** Creates an open loop that sends nothing before {@link #resume}. */
    static Load paused(double perSecond, int bytes) {
        Load load = openLoop(perSecond, bytes);
        load.isPaused = true;
        return load;
    }

    /**
     * What happened in an interval.
     *
     * @param perSecond successful requests per second
     * @param micros the latencies of successful requests
     * @param failed the number of requests that failed
     */
    record Interval(double perSecond, Histogram micros, long failed) {}

    boolean isOpenLoop() {
        return inFlight == 0;
    }

    /** Starts to send. The connection calls this once. */
    public void start(BenchConnection to) {
        connection = to;
        startNanos = System.nanoTime();
        for (int slot = 0; slot < inFlight; slot++) {
            send(to, slot);
        }
    }

    /** Takes the reply to a request. */
    public void answered(long id, boolean success) {
        long since = isOpenLoop() ? dueNanos(id) : sentNanos[(int) id];
        if (success) {
            latencies.recordValue((System.nanoTime() - since) / 1_000);
            successNanos = since;
        } else {
            failed.incrementAndGet();
        }
        if (!isOpenLoop() && connection != null) {
            send(connection, id);
        }
    }

    void resume() {
        isPaused = false;
    }

    /** Sends what an open loop has to send by now. */
    public void tick() {
        if (isPaused) {
            startNanos = System.nanoTime();
        } else if (isOpenLoop() && connection != null) {
            for (long now = System.nanoTime(); dueNanos(sent) <= now; sent++) {
                connection.send(sent, reads, payload);
            }
        }
    }

    private long dueNanos(long request) {
        return startNanos + (long) (request * nanosPerRequest);
    }

    private void send(BenchConnection to, long slot) {
        sentNanos[(int) slot] = System.nanoTime();
        to.send(slot, reads, payload);
    }

    /** Returns whether a request succeeded that was sent, or due, after this time. */
    boolean hasSucceededSince(long nanos) {
        return successNanos - nanos > 0;
    }

    /** Returns what happened since the last call. One thread at a time. */
    Interval interval() {
        Histogram micros = latencies.getIntervalHistogram();
        long now = System.nanoTime();
        double seconds = (now - intervalNanos) / 1e9;
        intervalNanos = now;
        return new Interval(micros.getTotalCount() / seconds, micros, failed.getAndSet(0));
    }

    /** Returns what happens from now on in this time. */
    Interval measure(double seconds) throws InterruptedException {
        interval();
        TimeUnit.MICROSECONDS.sleep((long) (seconds * 1e6));
        return interval();
    }

    /** Like {@link #measure}, but goes on for up to 30 s until a request succeeds. A slow system may need that long. */
    Interval measureUntilASuccess(double seconds) throws InterruptedException {
        interval();
        long successBefore = successNanos;
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        do {
            TimeUnit.MICROSECONDS.sleep((long) (seconds * 1e6));
        } while (successNanos == successBefore && System.nanoTime() < end);
        return interval();
    }
}
