// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The behavior of one direction of a connection.
 *
 * @param delayMin the minimum delay of a frame
 * @param delayMean the mean of a random, exponentially distributed delay on top
 * @param tail the share of frames that take much longer
 * @param tailMax how much longer they take at most; each order of magnitude between {@code delayMean} and this is
 *     equally likely
 * @param loss the share of frames that are lost
 * @param duplication the share of frames that arrive twice
 * @param replay the share of frames that arrive a second time up to {@code replayWithin} later
 * @param replayWithin how late a repeated frame arrives at most
 * @param corruption the share of frames that are damaged on the way; the receiving transport drops them
 * @param inOrder whether frames keep their order, as in a TCP connection; then frames under way to a process that dies
 *     are lost. Otherwise
 *     each frame has its own delay and may overtake others
 * @param queuedMax how many frames may be under way; more frames are dropped
 * @param bytesPerSecond the bandwidth
 * @param queuedBytesMax how many bytes may wait to leave; more bytes are dropped, but a single larger frame passes when
 *     none waits
 */
public record LinkOptions(
        Duration delayMin,
        Duration delayMean,
        double tail,
        Duration tailMax,
        double loss,
        double duplication,
        double replay,
        Duration replayWithin,
        double corruption,
        boolean inOrder,
        int queuedMax,
        long bytesPerSecond,
        long queuedBytesMax) {
    /** Throws {@link IllegalArgumentException} for shares outside 0 to 1, negative durations and bounds of zero. */
    public LinkOptions {
        for (double share : new double[] {tail, loss, duplication, replay, corruption}) {
            require(share >= 0 && share <= 1, () -> "a share is from 0 to 1, not " + share);
        }
        for (Duration duration : List.of(delayMin, delayMean, tailMax, replayWithin)) {
            require(!duration.isNegative(), () -> "negative duration: " + duration);
        }
        require(queuedMax > 0 && bytesPerSecond > 0 && queuedBytesMax >= 0, () -> "no frame would pass");
    }

    /** Returns the behavior of TCP in a data centre: 150 µs on average, frames in order, none lost. */
    public static LinkOptions reliable() {
        return new Values().toOptions();
    }

    /** Returns the worst behavior of a transport: frames are late, lost, repeated and out of order. */
    public static LinkOptions hostile() {
        return reliable()
                .withDelay(Duration.ofNanos(50_000), Duration.ofMillis(1))
                .withLoss(0.02)
                .withDuplication(0.02)
                .withReplay(0.002, Duration.ofSeconds(30))
                .withCorruption(0.001)
                .withInOrder(false)
                .withQueuedMax(10_000);
    }

    /** Returns a copy with these delays. */
    public LinkOptions withDelay(Duration min, Duration mean) {
        return with(values -> {
            values.delayMin = min;
            values.delayMean = mean;
        });
    }

    /** Returns a copy where this share of frames takes up to this much longer. */
    public LinkOptions withTail(double share, Duration max) {
        return with(values -> {
            values.tail = share;
            values.tailMax = max;
        });
    }

    /** Returns a copy that loses this share of frames. */
    public LinkOptions withLoss(double share) {
        return with(values -> values.loss = share);
    }

    /** Returns a copy where this share of frames arrives twice. */
    public LinkOptions withDuplication(double share) {
        return with(values -> values.duplication = share);
    }

    /** Returns a copy where this share of frames arrives a second time, up to this much later. */
    public LinkOptions withReplay(double share, Duration within) {
        return with(values -> {
            values.replay = share;
            values.replayWithin = within;
        });
    }

    /** Returns a copy that damages this share of frames. */
    public LinkOptions withCorruption(double share) {
        return with(values -> values.corruption = share);
    }

    /** Returns a copy that keeps or changes the order of frames. */
    public LinkOptions withInOrder(boolean keepOrder) {
        return with(values -> values.inOrder = keepOrder);
    }

    /** Returns a copy with this bound on the frames under way. */
    public LinkOptions withQueuedMax(int frames) {
        return with(values -> values.queuedMax = frames);
    }

    /** Returns a copy with this bandwidth in bytes per second and this bound on the bytes that wait to leave. */
    public LinkOptions withBandwidth(long bytes, long queuedBytes) {
        return with(values -> {
            values.bytesPerSecond = bytes;
            values.queuedBytesMax = queuedBytes;
        });
    }

    private LinkOptions with(Consumer<Values> change) {
        Values values = new Values();
        values.delayMin = delayMin;
        values.delayMean = delayMean;
        values.tail = tail;
        values.tailMax = tailMax;
        values.loss = loss;
        values.duplication = duplication;
        values.replay = replay;
        values.replayWithin = replayWithin;
        values.corruption = corruption;
        values.inOrder = inOrder;
        values.queuedMax = queuedMax;
        values.bytesPerSecond = bytesPerSecond;
        values.queuedBytesMax = queuedBytesMax;
        change.accept(values);
        return values.toOptions();
    }

    private static void require(boolean isAllowed, Supplier<String> message) {
        if (!isAllowed) {
            throw new IllegalArgumentException(message.get());
        }
    }

    /** The same values before they are final; at first those of {@link #reliable()}. */
    private static final class Values {
        Duration delayMin = Duration.ofNanos(50_000);
        Duration delayMean = Duration.ofNanos(100_000);
        double tail;
        Duration tailMax = Duration.ZERO;
        double loss;
        double duplication;
        double replay;
        Duration replayWithin = Duration.ofSeconds(30);
        double corruption;
        boolean inOrder = true;
        int queuedMax = 100_000;
        long bytesPerSecond = Long.MAX_VALUE;
        long queuedBytesMax = Long.MAX_VALUE;

        LinkOptions toOptions() {
            return new LinkOptions(
                    delayMin,
                    delayMean,
                    tail,
                    tailMax,
                    loss,
                    duplication,
                    replay,
                    replayWithin,
                    corruption,
                    inOrder,
                    queuedMax,
                    bytesPerSecond,
                    queuedBytesMax);
        }
    }
}
