// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.testkit.faults.Fault;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Checks that one wrong wall clock does not decide the log time. That time is never far ahead of the true one, and not far
 * behind it after the faults.
 */
final class LogTimeCheck {
    /** The tolerance of the replicas, and a slow round trip. */
    private static final Duration BEHIND_MAX = Duration.ofSeconds(3);

    /** A clock that is ahead by less than the delay of an answer is not noticed. */
    private static final Duration AHEAD_MAX = Duration.ofSeconds(15);

    private static final Set<FaultKind> WRONG_CLOCKS =
            Set.of(FaultKind.CLOCK_JUMP, FaultKind.CLOCK_SKEW, FaultKind.CLOCK_STOP);

    private final Simulation simulation;
    private final GroupChecks<?> first;
    private final long startMillis;
    private final Duration drift;

    /** Checks each command of these groups from now on. The time is that of the wall clocks before the first fault. */
    LogTimeCheck(Simulation simulation, List<? extends GroupChecks<?>> groups, Duration faultyFor, long nowMillis) {
        this.simulation = simulation;
        first = groups.getFirst();
        startMillis = nowMillis - elapsedMillis(simulation);
        drift = faultyFor.dividedBy(10);
        long aheadMillis = AHEAD_MAX.plus(first.timeouts(4)).plus(drift).toMillis();
        long limit = startMillis + aheadMillis;
        groups.forEach(group -> group.group().agreement().limitTime(() -> limit + elapsedMillis(simulation)));
    }

    /** Returns whether at most one clock is wrong, and no voter leaves. Each fault of the leader may hit another node. */
    static boolean appliesTo(FaultSchedule schedule) {
        List<Integer> wrong = schedule.faults().stream()
                .filter(fault -> WRONG_CLOCKS.contains(fault.kind()))
                .map(fault -> fault.nodes().getFirst())
                .toList();
        boolean isOneNode = wrong.size() <= 1
                || (!wrong.contains(Fault.LEADER) && wrong.stream().distinct().count() == 1);
        return isOneNode && schedule.faults().stream().noneMatch(fault -> fault.kind() == FaultKind.LEAVE);
    }

    private static long elapsedMillis(Simulation simulation) {
        return TimeUnit.NANOSECONDS.toMillis(simulation.now());
    }

    /** Requires the present time of all later commands of the first group. Call it when that has recovered. */
    void requirePresent() {
        first.group()
                .agreement()
                .requireTime(startMillis
                        + elapsedMillis(simulation)
                        - BEHIND_MAX.plus(drift).toMillis());
    }
}
