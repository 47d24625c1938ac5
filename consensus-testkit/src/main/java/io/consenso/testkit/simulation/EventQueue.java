// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Events ordered by time, then by insertion. A binary heap with the keys in arrays, which is fast. */
final class EventQueue {
    private Event[] events = new Event[256];
    private long[] moments = new long[256];
    private long[] sequences = new long[256];
    private int size;
    private long sequence;

    void add(Event event, long at) {
        event.at = at;
        if (size == events.length) {
            events = Arrays.copyOf(events, size * 2);
            moments = Arrays.copyOf(moments, size * 2);
            sequences = Arrays.copyOf(sequences, size * 2);
        }
        int hole = size++;
        // The new event comes after all others of the same time.
        while (hole > 0 && at < moments[(hole - 1) >>> 1]) {
            int parent = (hole - 1) >>> 1;
            move(parent, hole);
            hole = parent;
        }
        put(hole, event, at, sequence++);
    }

    @Nullable
    Event peek() {
        return size == 0 ? null : events[0];
    }

    @Nullable
    Event poll() {
        if (size == 0) {
            return null;
        }
        Event first = events[0];
        size--;
        Event last = events[size];
        clear(size);
        if (size > 0) {
            sink(last, moments[size], sequences[size]);
        }
        return first;
    }

    /**
     * Frees what the events of a dead process refer to, such as its state. Empty events take their places, so that time
     * passes in the same steps.
     */
    void empty(SimulatedProcess dead) {
        for (int slot = 0; slot < size; slot++) {
            if (events[slot].process == dead && !(events[slot] instanceof Suspension.Wake)) {
                events[slot] = new Emptied();
                events[slot].at = moments[slot];
            }
        }
    }

    /** Never happens. It has no process, because that refers to its node. */
    static final class Emptied extends Event {
        private Emptied() {
            super(null);
        }

        @Override
        void fire() {}
    }

    private void sink(Event event, long at, long number) {
        int hole = 0;
        int half = size >>> 1;
        while (hole < half) {
            int child = 2 * hole + 1;
            if (child + 1 < size && isBefore(child + 1, moments[child], sequences[child])) {
                child++;
            }
            if (!isBefore(child, at, number)) {
                break;
            }
            move(child, hole);
            hole = child;
        }
        put(hole, event, at, number);
    }

    private boolean isBefore(int slot, long at, long number) {
        return moments[slot] < at || (moments[slot] == at && sequences[slot] < number);
    }

    private void move(int from, int to) {
        put(to, events[from], moments[from], sequences[from]);
    }

    private void put(int slot, Event event, long at, long number) {
        events[slot] = event;
        moments[slot] = at;
        sequences[slot] = number;
    }

    @SuppressWarnings("NullAway") // the slot is outside the heap from here on
    private void clear(int slot) {
        events[slot] = null;
    }
}
