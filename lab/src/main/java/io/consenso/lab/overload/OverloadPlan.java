// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import java.util.random.RandomGenerator;

/**
 * What a seed draws. The bottleneck and the distances last for the whole run, and the rest for the time of stress.
 *
 * @param hasRegions whether the first leader is alone, and its followers are in pairs that are close to each other
 * @param peak the additional load, as a multiple of the capacity
 * @param largeCommands how many commands are 10 to 30 times as long as the others
 */
record OverloadPlan(
        int members,
        int roundTripMillis,
        boolean hasRegions,
        Bottleneck limit,
        int peak,
        Callers callers,
        int retries,
        int largeCommands,
        SlowPart slow,
        LeaderEvent event,
        boolean isLossy) {
    /** Where the peak and the large commands are submitted. */
    enum Callers {
        LEADER,
        FOLLOWERS,
        CLIENTS,
        ALL
    }

    /** What is slow on one member. */
    enum SlowPart {
        NONE,
        APPLY,
        DISK,
        APPLY_OF_LEADER
    }

    /** What happens to the leader. */
    enum LeaderEvent {
        NONE,
        CRASH,
        RESTART,
        HAND_OVER
    }

    static OverloadPlan draw(RandomGenerator random) {
        var plan = new OverloadPlan(
                oneOf(random, 3, 3, 5),
                oneOf(random, 2, 80, 300),
                random.nextBoolean(),
                oneOf(random, Bottleneck.values()),
                oneOf(random, 0, 0, 2, 2, 4, 10),
                oneOf(random, Callers.values()),
                oneOf(random, 0, 0, 2),
                oneOf(random, 0, 0, 1, 3),
                random.nextBoolean() ? SlowPart.NONE : oneOf(random, SlowPart.NONE, SlowPart.APPLY, SlowPart.DISK),
                random.nextInt(4) == 0 ? LeaderEvent.NONE : oneOf(random, LeaderEvent.values()),
                random.nextInt(4) == 0);
        return random.nextInt(25) == 1 ? plan.withSlowLeader() : plan;
    }

    /** Makes a slow leader the only fault. The peak is remote, because local callers stay with their slow member. */
    private OverloadPlan withSlowLeader() {
        return new OverloadPlan(
                members,
                roundTripMillis,
                hasRegions,
                limit,
                Math.max(2, peak),
                Callers.CLIENTS,
                retries,
                0,
                SlowPart.APPLY_OF_LEADER,
                LeaderEvent.NONE,
                false);
    }

    boolean hasSlowLeader() {
        return slow == SlowPart.APPLY_OF_LEADER;
    }

    @SafeVarargs
    private static <T> T oneOf(RandomGenerator random, T... values) {
        return values[random.nextInt(values.length)];
    }

    int commandBytes() {
        return limit == Bottleneck.APPLY ? 128 : 20_000;
    }

    /** Returns whether anything but load disturbs the group. */
    boolean hasFaults() {
        return slow != SlowPart.NONE || event != LeaderEvent.NONE || isLossy;
    }
}
