// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Invocations and returns of completed operations in their order. A doubly linked list: an operation is removed when it
 * is linearized, and inserted again when the search goes back (Wing and Gong, 1993, "Testing and verifying concurrent
 * objects"; Lowe, 2017, "Testing for linearizability", section 3).
 */
final class EventList {
    private final Event head = new Event(-1, -1);

    /** An invocation, or a return if {@link #returned} is null. */
    static final class Event {
        /** The number of the operation in the list that the events were created from. */
        final int operation;

        final long place;

        @Nullable
        Event returned;

        private Event next = this;
        private Event previous = this;

        private Event(int operation, long place) {
            this.operation = operation;
            this.place = place;
        }

        boolean isInvocation() {
            return returned != null;
        }

        Event next() {
            return next;
        }
    }

    EventList(List<Operation> operations) {
        List<Event> events = new ArrayList<>();
        for (int i = 0; i < operations.size(); i++) {
            Event invoked = new Event(i, operations.get(i).invoked().place());
            Event returned = new Event(i, operations.get(i).returned().place());
            invoked.returned = returned;
            events.add(invoked);
            events.add(returned);
        }
        events.sort(Comparator.comparingLong(event -> event.place));
        for (Event event : events) {
            event.previous = head.previous;
            event.next = head;
            relink(event);
        }
    }

    Event first() {
        return head.next;
    }

    /** Returns the first return. Only operations invoked before it may come next. The list must not be empty. */
    Event firstReturn() {
        Event event = head.next;
        while (event.isInvocation()) {
            event = event.next;
        }
        return event;
    }

    void lift(Event invocation) {
        unlink(invocation);
        unlink(returnOf(invocation));
    }

    /** Reverts the last {@link #lift} that was not reverted yet. */
    void unlift(Event invocation) {
        relink(returnOf(invocation));
        relink(invocation);
    }

    private static Event returnOf(Event invocation) {
        Event returned = invocation.returned;
        if (returned == null) {
            throw new IllegalStateException("a return, not an invocation");
        }
        return returned;
    }

    private static void unlink(Event event) {
        event.previous.next = event.next;
        event.next.previous = event.previous;
    }

    private static void relink(Event event) {
        event.previous.next = event;
        event.next.previous = event;
    }
}
