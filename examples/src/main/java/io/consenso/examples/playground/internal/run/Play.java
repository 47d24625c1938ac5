// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.run;

import io.consenso.Bytes;
import io.consenso.PeerId;
import java.util.List;
import java.util.Set;

/**
 * One run of an algorithm, in virtual or real time.
 *
 * @param <T> the class of its processes
 */
public abstract class Play<T> {
    private final String title;
    private final List<PeerId> peers;
    private final Faults faults;

    public Play(String title, List<PeerId> peers, Faults faults) {
        this.title = title;
        this.peers = List.copyOf(peers);
        this.faults = faults;
    }

    /** Returns the title of the picture. */
    final String title() {
        return title;
    }

    /** Returns all processes. */
    public final List<PeerId> peers() {
        return peers;
    }

    /** Returns the crashes and restarts. */
    public final Faults faults() {
        return faults;
    }

    /** Returns when a process crashes if the user did not give a time. */
    public abstract long crashMillis(Timing timing);

    /** Starts a process. */
    public abstract T join(ProcessContext context);

    /** Stops the process in the normal way. */
    public abstract void leave(T process);

    /** Describes a message: a name without spaces, then a few words. */
    public abstract String describe(Bytes frame);

    /** Returns the names of heartbeat messages. They are not printed, counted or drawn. */
    public Set<String> chatter() {
        return Set.of();
    }

    /** Returns the millisecond at which the picture begins. */
    public long drawnFromMillis(Timing timing) {
        return 0;
    }

    /** Schedules the requests and other events of the run. Called once after the start. */
    public abstract void begin(PlayEnvironment<T> environment);

    /** Returns whether the run is complete. */
    public abstract boolean isOver(PlayEnvironment<T> environment);

    /** Returns the result. */
    public abstract Outcome outcome(PlayEnvironment<T> environment);
}
