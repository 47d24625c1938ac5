// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import io.consenso.ConsensusException;
import io.consenso.ReplicatedState;
import io.consenso.runtime.proto.SnapshotHeader;
import java.util.Iterator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores timers by name, and for each kind in the order of {@code due} and {@code number}. Changes are tentative until
 * {@link #commit}, and only {@link #requireRoom}, {@link #put} and {@link #remove} may be called meanwhile. Apply lane only.
 */
interface TimerStore {
    /** What a timer counts against a limit, besides its name and its command. */
    int OVERHEAD_BYTES = 160;

    /** Throws {@link ConsensusException.Rejected} if there is no room for the timer, in place of the one with its name. */
    void requireRoom(Timer timer);

    /** Adds a timer, in place of the one with its name. */
    void put(Timer timer);

    /** Removes the timer with this name. Returns whether there was one. */
    boolean remove(String name);

    void commit();

    void rollBack();

    @Nullable
    Timer first(Timer.Kind kind);

    /** Returns the timer that fires after this one among those of its kind, unless finding it needs the disk. */
    @Nullable
    Timer nextInMemory(Timer timer);

    long count();

    /** Returns the timers of each kind in their order. The stream is valid until the next change. */
    Stream<Timer> all();

    /** Returns the timers of the log time that are due at exactly this time, from this number on, like {@link #all}. */
    Stream<Timer> dueAt(long millis, long firstNumber);

    /** Returns at least the first {@code count} timers with this prefix and a name after that one, ordered by name. */
    Iterator<Timer> named(String prefix, @Nullable String after, int count);

    /** Returns the current timers in a form that is equal in all stores. Any thread may write and release it. */
    ReplicatedState.Snapshot digestible();

    void capture(SnapshotHeader.Builder header);
}
