// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

/** What would be one thread in a real process: a lane, the transport, the application or a poller. */
final class Actor {
    static final String TRANSPORT = "transport";
    static final String APPLICATION = "application";

    /** The start of the name of each actor of {@link Monitoring}. */
    static final String POLLER = "the poller of ";

    final Memory memory;
    final String name;
    private final int id;
    private final VectorClock clock = new VectorClock();

    Actor(Memory memory, int id, String name) {
        this.memory = memory;
        this.id = id;
        this.name = name;
        clock.advance(id);
    }

    /** Returns the actor's own time. It advances with each release. */
    int time() {
        return clock.timeOf(id);
    }

    /** Returns whether all that the other actor did at this time happened before the present of this one. */
    boolean isAfter(Actor other, int time) {
        return clock.timeOf(other.id) >= time;
    }

    /** Publishes all that this actor has done and seen so far. */
    void release(VectorClock into) {
        into.join(clock);
        clock.advance(id);
    }

    /** Sees all that was published there. */
    void acquire(VectorClock from) {
        clock.join(from);
    }

    /** Publishes to another actor directly, as the start or the end of a thread does. */
    void precede(Actor later) {
        release(later.clock);
    }
}
