// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.runtime.proto.LeaseStamp;
import io.consenso.runtime.proto.SnapshotHeader;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Applies the stamps of leaders that each last less than a lease. */
class LeaseClockTest {
    private LeaseClock clock = new LeaseClock(() -> 0);
    private Timers timers = new Timers(new TimerSet(), clock);
    private long leadership = 1;

    @Test
    void aLeaseBeginsAgainUntilThreeTimesItsLengthIsProven() {
        stamp(0, 0);
        stamp(5_000, 0);
        setLease(100);
        stamp(5_000, clock.nanos());
        for (int i = 0; i < 5; i++) {
            assertThat(lead(50, true)).isFalse();
        }
        assertThat(IntStream.range(0, 2).anyMatch(_ -> lead(50, true))).isTrue();
    }

    @Test
    void theTimeOfLeadersThatConfirmNothingEndsNoLease() {
        stamp(0, 0);
        setLease(100);
        for (int i = 0; i < 50; i++) {
            assertThat(lead(1_000, false)).isFalse();
        }
        assertThat(lead(99, true)).isFalse();
    }

    @Test
    void timeThatWasNeverConfirmedBeforeALeaseBeganDoesNotProlongIt() {
        stamp(0, 0);
        stamp(3_600_000, 0);
        setLease(100);
        for (int i = 0; i < 6; i++) {
            assertThat(lead(50, true)).isFalse();
        }
        assertThat(IntStream.range(0, 3).anyMatch(_ -> lead(50, true))).isTrue();
    }

    private void setLease(long millis) {
        timers.put(timers.createLease("a", millis, Bytes.EMPTY));
        timers.endCall(true);
    }

    /** Restores a snapshot, and applies the entries of a new leader. Returns whether the lease has ended. */
    private boolean lead(long millis, boolean confirms) {
        SnapshotHeader.Builder header = SnapshotHeader.newBuilder();
        timers.capture(header);
        clock = new LeaseClock(() -> 0);
        timers = new Timers(new TimerSet(), clock);
        timers.restore(header.build(), null);
        leadership++;
        return stamp(0, clock.nanos()) || stamp(millis, clock.nanos()) || (confirms && stamp(millis, clock.nanos()));
    }

    private boolean stamp(long millis, long confirmedNanos) {
        timers.beginEntry(LeaseStamp.newBuilder()
                .setLeadership(leadership)
                .setNanos(TimeUnit.MILLISECONDS.toNanos(millis))
                .setConfirmedNanos(confirmedNanos)
                .build());
        return timers.pollDue(0) != null;
    }
}
