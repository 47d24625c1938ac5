// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.agreement;

import java.time.Duration;
import java.time.Instant;

/**
 * The timing of synchronous rounds. The length of a round follows from the bounds: a message that is sent at the start
 * of a round arrives at every other process before the round ends there. All processes of a group need the same values.
 *
 * <p>If a bound does not hold, messages arrive after their round. They are counted and not used, so their sender is
 * faulty to the algorithm. The guarantees still hold if there are no more faulty processes, including such senders,
 * than the options allow. A process that finds that it was too slow itself gives up, which is a crash to the others.
 *
 * @param delayMax the maximum time that a message takes from one transport to the other
 * @param processingMax the maximum delay with which a process reacts to a timer or a message
 * @param driftMax the maximum relative error of a clock's speed, for example 0.0002 for 200 ppm
 * @param beginning when the first round starts
 */
public record Rounds(Duration delayMax, Duration processingMax, double driftMax, Beginning beginning) {
    private static final long MILLISECOND = 1_000_000;

    /**
     * Throws {@link IllegalArgumentException} if a bound is negative, the maximum delay is 0, or the drift is one half
     * or more.
     */
    public Rounds {
        if (delayMax.isNegative() || delayMax.isZero() || processingMax.isNegative()) {
            throw new IllegalArgumentException(
                    "delayMax must be positive and processingMax not negative: " + delayMax + ", " + processingMax);
        }
        if (!(driftMax >= 0 && driftMax < 0.5)) {
            throw new IllegalArgumentException("the drift must be at least 0 and below one half: " + driftMax);
        }
    }

    /** Determines when the first round starts. */
    public sealed interface Beginning {}

    /**
     * The first proposal starts the rounds. The proposer tells all others to start, and each process that learns this
     * for the first time tells all others again, which takes N(N-1) messages. A process tells all others before it
     * sends anything in a round. So any two processes start within one message delay of each other, even if others
     * crash in the middle or lie. The clocks need not be synchronized.
     *
     * @param lead the time between the first proposal and the first round, in which the other processes can propose
     */
    public record OnProposal(Duration lead) implements Beginning {
        /** Throws {@link IllegalArgumentException} if the time is negative. */
        public OnProposal {
            if (lead.isNegative()) {
                throw new IllegalArgumentException("the lead must not be negative: " + lead);
            }
        }
    }

    /**
     * The rounds start at a fixed time that all processes know. This takes no messages, and no process can delay the
     * start.
     *
     * @param moment the start time on the wall clock
     * @param offsetMax the maximum difference between two wall clocks, from the call of {@code join} until the start
     */
    public record AtMoment(Instant moment, Duration offsetMax) implements Beginning {
        /** Throws {@link IllegalArgumentException} if the offset is negative. */
        public AtMoment {
            if (offsetMax.isNegative()) {
                throw new IllegalArgumentException("the offset must not be negative: " + offsetMax);
            }
        }
    }

    /**
     * Returns bounds for a local network: a delay of 200 ms, 100 ms for processing and a drift of 200 ppm. The rounds
     * start 500 ms after the first proposal.
     */
    public static Rounds defaults() {
        return new Rounds(
                Duration.ofMillis(200), Duration.ofMillis(100), 0.0002, new OnProposal(Duration.ofMillis(500)));
    }

    /** Returns a copy with these bounds. */
    public Rounds withBounds(Duration delay, Duration processing) {
        return new Rounds(delay, processing, driftMax, beginning);
    }

    /** Returns a copy with this maximum drift. */
    public Rounds withDriftMax(double share) {
        return new Rounds(delayMax, processingMax, share, beginning);
    }

    /** Returns a copy whose rounds start this long after the first proposal. */
    public Rounds withLead(Duration lead) {
        return new Rounds(delayMax, processingMax, driftMax, new OnProposal(lead));
    }

    /** Returns a copy whose rounds start at this time. */
    public Rounds withMoment(Instant moment, Duration offsetMax) {
        return new Rounds(delayMax, processingMax, driftMax, new AtMoment(moment, offsetMax));
    }

    /**
     * Returns the length of a round, measured on every process's own clock. It covers the difference between the start
     * times of sender and receiver, the delays of both, the time of the message, and the drift of the clocks over all
     * rounds. Throws {@link IllegalArgumentException} if the drift is too large for this number of rounds.
     */
    public Duration length(int rounds) {
        double drifting = (2.0 * rounds - 1) * driftMax;
        if (drifting >= 1) {
            throw new IllegalArgumentException(
                    "a drift of " + driftMax + " is too large for " + rounds + " rounds: no round is long enough");
        }
        double nanos = skewNanos() + delayMax.toNanos() + 2.0 * processingMax.toNanos();
        return Duration.ofNanos((long) Math.ceil(nanos / (1 - drifting)));
    }

    private double skewNanos() {
        return switch (beginning) {
            case OnProposal(Duration lead) ->
                delayMax.toNanos() + processingMax.toNanos() + 2.0 * driftMax * lead.toNanos();
            // A wall clock has a resolution of one millisecond.
            case AtMoment moment -> (double) moment.offsetMax().toNanos() + MILLISECOND;
        };
    }
}
