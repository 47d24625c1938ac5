// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.lab.explore.fault.Fault;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Counts the phases of a run. A phase ends at an event of the protocol, or if none happens for some time. */
final class Phases {
    /** Long enough for an election and the end of a lease. */
    static final Duration SILENCE = Subject.ELECTION_TIMEOUT.multipliedBy(3);

    private final Simulation simulation;
    private final TreeSet<Integer> changes = new TreeSet<>();
    private final List<String> names = new ArrayList<>();
    private final Consumer<Integer> onBegin;
    private int phase = -1;

    Phases(Simulation simulation, List<Fault> faults, Consumer<Integer> onBegin) {
        this.simulation = simulation;
        this.onBegin = onBegin;
        for (Fault fault : faults) {
            changes.add(fault.from());
            if (fault.condition().kind().lasts && fault.until() != Fault.END) {
                changes.add(fault.until());
            }
        }
    }

    int current() {
        return phase;
    }

    /** Returns whether a fault begins or ends in a later phase. */
    boolean hasChangesLeft() {
        return !changes.isEmpty() && changes.last() > phase;
    }

    /** Returns the number, the time and the event of each phase so far. */
    List<String> names() {
        return names;
    }

    void next(String event) {
        begin(phase + 1, event);
    }

    private void begin(int number, String event) {
        phase = number;
        names.add(number + " at " + simulation.now() / 1000 + " us: " + event);
        simulation.note("phase " + number + ": " + event);
        onBegin.accept(number);
        if (hasChangesLeft()) {
            // If nothing happens under the same faults, nothing happens in the next phases either.
            int next = Objects.requireNonNull(changes.higher(number));
            simulation.after(SILENCE, () -> {
                if (phase == number) {
                    begin(next, "silence");
                }
            });
        }
    }
}
