// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Polls the {@link Readings} of all replicas that one process has started, between the tasks of that process. It adds
 * no event to the simulation and draws no random number.
 *
 * <p>Each reading has its own actor. If one actor made them all, the locks and volatile fields of one reading would
 * order the next, and hide its races. For the same reason, an actor learns nothing from the task that follows the poll.
 */
final class Monitoring {
    private static final int TASKS_PER_POLL = 32;

    private final List<Poller> pollers = new ArrayList<>();
    private long tasks;

    private record Poller(Actor actor, Runnable reading) {}

    /** Adds the readings of a replica. They see all that the starter has done so far, as a new thread would. */
    void add(Actor starter, Map<String, Runnable> readings) {
        readings.forEach((name, reading) -> {
            Actor actor = starter.memory.actor((Actor.POLLER + name).intern(), Object::toString);
            starter.precede(actor);
            pollers.add(new Poller(actor, reading));
        });
    }

    /** Counts a task of the process. If a poll is due, passes each reading with its actor to the runner. */
    void beforeTask(BiConsumer<Actor, Runnable> runner) {
        if (++tasks % TASKS_PER_POLL == 0) {
            pollers.forEach(poller -> runner.accept(poller.actor(), poller.reading()));
        }
    }
}
