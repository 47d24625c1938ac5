// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.clock;

import io.consenso.runtime.internal.core.apply.AppliedPosition;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides which time a leader puts into the log: <b>the median of the wall clocks of the voters</b>. {@link ClockRounds}
 * collects their readings.
 *
 * <p>A voter that does not answer counts like the reading that is nearest to the expected time, and that reading also
 * breaks a tie. The expected time is the last known time of the group, continued on the monotonic clock. So one wrong
 * clock of two loses, while a jump that all readings share is accepted at once.
 *
 * <p>The result is kept as a correction of the own wall clock. It holds while that clock keeps pace with the monotonic
 * one, so a write needs no message. An <em>offset</em> is a time minus the monotonic clock, in milliseconds.
 * Thread-safe; only the loop lane decides.
 */
public final class GroupClock {
    /** Clocks agree if they differ by no more. */
    public static final long TOLERANCE_MILLIS = 1_000;

    private final Host host;
    private final AppliedPosition applied;
    private volatile @Nullable Decision decision;

    /** The offset of a wall clock lies between these two, because it was read at some time of a round trip. */
    record Reading(long earliest, long latest) {
        /** Returns by how much the clock is at least ahead of this offset; negative if it is behind. */
        long aheadOf(long offset) {
            return Math.max(earliest, Math.min(latest, offset)) - offset;
        }

        boolean agreesWith(long offset) {
            return Math.abs(aheadOf(offset)) <= TOLERANCE_MILLIS;
        }
    }

    private record Decision(long ownOffset, long groupOffset) {
        boolean holdsFor(long offset) {
            return Math.abs(offset - ownOffset) <= TOLERANCE_MILLIS;
        }

        long correction() {
            return groupOffset - ownOffset;
        }
    }

    GroupClock(Host host, AppliedPosition applied) {
        this.applied = applied;
        this.host = host;
    }

    long ownOffset() {
        return AppliedPosition.offset(host.wallMillis(), host.nanoTime());
    }

    /** Decides the time from the readings of some voters. Without any, the own clock counts. */
    void decide(long ownOffset, Collection<Reading> readings, int voters) {
        List<Long> offsets = new ArrayList<>();
        readings.forEach(reading -> offsets.add(reading.agreesWith(ownOffset) ? ownOffset : reading.earliest()));
        Decision last = decision;
        long expected = Math.max(last == null ? Long.MIN_VALUE : last.groupOffset(), applied.logOffsetMillis());
        // Without an expected time, the earliest is safest: the log time cannot go back.
        Comparator<Long> byDistance = expected == Long.MIN_VALUE
                ? Comparator.naturalOrder()
                : Comparator.comparingLong(offset -> Math.abs(offset - expected));
        long nearest = offsets.stream().min(byDistance).orElse(ownOffset);
        while (offsets.size() < voters || offsets.size() % 2 == 0) {
            offsets.add(nearest);
        }
        Collections.sort(offsets);
        decision = new Decision(ownOffset, offsets.get(offsets.size() / 2));
    }

    /** Returns the time for the log, or {@link Long#MIN_VALUE} if the clocks must be compared first. */
    long checkedMillis(long nowNanos) {
        Decision last = decision;
        long wallMillis = host.wallMillis();
        return last != null && last.holdsFor(AppliedPosition.offset(wallMillis, nowNanos))
                ? wallMillis + last.correction()
                : Long.MIN_VALUE;
    }

    /** Returns the latest time that the group may have, for an alarm. After a jump, any of the clocks may be right. */
    public long millisAtMost() {
        Decision last = decision;
        long wallMillis = host.wallMillis();
        if (last == null) {
            return wallMillis;
        }
        long offset = AppliedPosition.offset(wallMillis, host.nanoTime());
        return last.holdsFor(offset)
                ? wallMillis + last.correction()
                : wallMillis + Math.max(Math.max(0, last.correction()), last.groupOffset() - offset);
    }

    /** Returns a time that the group has reached even if the own clock has jumped, or empty before the first decision. */
    public OptionalLong millisAtLeast() {
        Decision last = decision;
        if (last == null) {
            return OptionalLong.empty();
        }
        long wallMillis = host.wallMillis();
        long offset = AppliedPosition.offset(wallMillis, host.nanoTime());
        return OptionalLong.of(wallMillis + Math.min(last.correction(), last.groupOffset() - offset));
    }

    /** Returns the offset of the last decision, if there was one. */
    OptionalLong groupOffset() {
        Decision last = decision;
        return last == null ? OptionalLong.empty() : OptionalLong.of(last.groupOffset());
    }

    /** Returns how far the own wall clock is ahead of the group; 0 if that is unknown. */
    Duration ownSkew() {
        Decision last = decision;
        return Duration.ofMillis(last != null && last.holdsFor(ownOffset()) ? -last.correction() : 0);
    }

    /** Returns how far the log time is ahead of the best time that this replica knows. */
    Duration logSkew() {
        return Duration.ofMillis(applied.logMillis() - millisAtMost());
    }
}
