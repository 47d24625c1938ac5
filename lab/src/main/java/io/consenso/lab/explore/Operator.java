// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Performs the steps of a script, one after the other.
 *
 * <p>Empty founders cannot know of an earlier group, so the operator never lets them found a second one. The last
 * founder that loses its disk starts with {@code join}. After the first commit, no replica starts with
 * {@code formWithout}. Autopilots may found only until the first commit, or until the list of a founded group changes.
 */
final class Operator {
    private static final Duration RETRY = Duration.ofMillis(200);

    /** A call can wait for minutes on a replica that does not lead any more. */
    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(5);

    private final Group group;
    private final List<Step> steps;
    private final Consumer<String> events;
    private int done;
    private long attempts;

    Operator(Group group, List<Step> steps, Consumer<String> events) {
        this.group = group;
        this.steps = steps;
        this.events = events;
    }

    boolean isDone() {
        return done == steps.size();
    }

    /** Returns the step in progress. */
    Step step() {
        return steps.get(done);
    }

    void start() {
        attemptAfter(Duration.ZERO);
    }

    /** Schedules the next attempt. Earlier attempts and timers do not count any more. */
    private void attemptAfter(Duration delay) {
        long number = ++attempts;
        group.simulation().after(delay, () -> {
            if (number == attempts && !isDone()) {
                attempt();
            }
        });
    }

    private void attempt() {
        attemptAfter(ATTEMPT_MAX);
        long number = attempts;
        var _ = step().attempt(group).whenComplete((isDone, failure) -> {
            if (number != attempts) {
                return;
            }
            boolean hasSucceeded = failure == null && isDone;
            attemptAfter(hasSucceeded ? Duration.ZERO : RETRY);
            if (hasSucceeded) {
                events.accept(steps.get(done++).getClass().getSimpleName() + " done");
            }
        });
    }
}
