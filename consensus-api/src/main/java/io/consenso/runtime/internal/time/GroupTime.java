// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.time;

import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Host;

/** The parts of a replica that deal with time. The apply lane and the loop share them. */
public record GroupTime(
        GroupClock clock,
        ClockAdvice advice,
        LeaseClock leases,
        Timers timers,
        TimerAlarm alarm,
        TimerFailures failures) {
    /**
     * Creates and connects the parts.
     *
     * @param lane the apply lane
     * @param wake wakes the loop
     */
    public static GroupTime of(ReplicaContext context, Host.Lane lane, Runnable wake) {
        Host host = context.node().host();
        LeaseTime leaseTime = host instanceof LeaseTime own ? own : host::nanoTime;
        GroupClock clock = new GroupClock(host);
        LeaseClock leases = new LeaseClock(leaseTime);
        return new GroupTime(
                clock,
                new ClockAdvice(context, clock),
                leases,
                new Timers(new TimerSet(), leases),
                new TimerAlarm(host, clock, leaseTime, lane, wake),
                new TimerFailures(context.name(), lane));
    }

    /** Shows the log time and the timers at the applied position to the other threads. Apply lane. */
    public void publish(long logMillis) {
        clock.logged(logMillis);
        timers.publish();
        long first = timers.firstMillis();
        // The clock of an earlier leader may have been ahead.
        alarm.set(first <= logMillis ? Long.MIN_VALUE : first, timers.firstLeaseNanos());
    }

    /** Apply lane. */
    public void stop() {
        alarm.set(Long.MAX_VALUE, Long.MAX_VALUE);
        failures.logRest();
    }
}
