// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One direction of the connection between two nodes. */
final class Link {
    final SimulatedNode from;
    final SimulatedNode to;
    final RandomGenerator random;

    @Nullable
    LinkOptions override;

    // The change that active faults make to the options.
    @Nullable
    UnaryOperator<LinkOptions> fault;

    boolean cut;
    long clogUntil;
    int underway;
    private long lastArrival;
    // When the last queued frame will have left.
    private long freeAt;
    private long launched;
    private long resetFrom;
    private long resetTo;

    /** Incremented to stop earlier flapping. */
    int flapping;

    /** The frames in transit that the bandwidth delays, in the order in which they leave. */
    private final Queue<Delayed> delayed = new ArrayDeque<>();

    /** @param answersAt a frame that the other side has sent at this time had arrived when this one was sent */
    private record Delayed(long sentAt, long answersAt, long leftAt, long arrivesAt) {}

    Link(SimulatedNode from, SimulatedNode to, RandomGenerator random) {
        this.from = from;
        this.to = to;
        this.random = random;
    }

    /** Returns whether the queue has no room for a frame of this size. */
    boolean isFull(long now, int bytes, LinkOptions options) {
        double queued = Math.max(0, freeAt - now) / 1e9 * options.bytesPerSecond();
        return queued > 0 && queued + bytes > options.queuedBytesMax();
    }

    /** Returns whether a frame that is sent now must wait for others. */
    boolean isBusy(long now) {
        return freeAt > now;
    }

    /** Queues a frame and returns when its last byte has left. */
    long transmit(long now, int bytes, LinkOptions options) {
        freeAt = Math.max(now, freeAt) + (long) (bytes * 1e9 / options.bytesPerSecond());
        return freeAt;
    }

    /** Records a frame that is sent now, and cannot leave at once. */
    void addDelayed(long now, long left, long arrival, Link back) {
        dropArrived(now);
        delayed.add(new Delayed(now, now - back.waitNanos(now), left, arrival));
    }

    /** Returns how long the frame that arrives next has waited for the bandwidth. */
    long waitNanos(long now) {
        dropArrived(now);
        Delayed next = delayed.peek();
        return next == null ? 0 : Math.min(now, next.leftAt) - next.sentAt;
    }

    /** Returns {@link #waitNanos}, plus the wait of the frames that the next one may answer. */
    long roundTripWaitNanos(long now) {
        dropArrived(now);
        Delayed next = delayed.peek();
        return next == null ? 0 : Math.min(now, next.leftAt) - next.answersAt;
    }

    private void dropArrived(long now) {
        while (!delayed.isEmpty() && delayed.element().arrivesAt < now) {
            delayed.remove();
        }
    }

    boolean isBlocked(long now) {
        return cut || clogUntil > now;
    }

    long arrival(long left, LinkOptions options) {
        long at = Math.max(left + delay(options), clogUntil);
        if (options.inOrder()) {
            at = Math.max(at, lastArrival);
            lastArrival = at;
        }
        return at;
    }

    long delay(LinkOptions options) {
        long delay = options.delayMin().toNanos()
                + SimulatedTime.exponential(random, options.delayMean().toNanos());
        return happens(options.tail()) ? delay + tail(options) : delay;
    }

    /** Returns a delay between the mean and the maximum. Each order of magnitude is equally likely. */
    private long tail(LinkOptions options) {
        double least = (double) Math.max(1, options.delayMean().toNanos());
        double most = Math.max(least, (double) options.tailMax().toNanos());
        return (long) (least * StrictMath.pow(most / least, random.nextDouble()));
    }

    /** Counts a frame as in transit and returns its number. */
    long launch() {
        underway++;
        return ++launched;
    }

    /** Counts a frame as arrived and returns whether a reset has lost it. */
    boolean land(long number) {
        underway--;
        return number > resetFrom && number <= resetTo;
    }

    /** Loses a random number of the newest frames in transit. */
    void reset() {
        reconnect();
        long from = launched - random.nextInt(underway + 1);
        // Frames that an earlier reset has lost stay lost.
        resetFrom = resetTo > launched - underway ? Math.min(resetFrom, from) : from;
        resetTo = launched;
    }

    /** Lets frames that are sent from now on overtake those of the old connection. */
    void reconnect() {
        lastArrival = 0;
        freeAt = 0;
        delayed.clear();
    }

    boolean happens(double share) {
        return share > 0 && random.nextDouble() < share;
    }
}
