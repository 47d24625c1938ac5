// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.internal.calls.Callback.Priority;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides which waiting call runs next. The calls of one target keep their order. The lock of the executor guards it. */
final class CallbackQueue {
    private final ArrayDeque<Callback> all = new ArrayDeque<>(0);

    // These calls are also in the queue of all calls.
    private final ArrayDeque<Callback> urgent = new ArrayDeque<>(0);
    private final ArrayDeque<Callback> failures = new ArrayDeque<>(0);

    /** For each target that is busy with a slow call, the later calls whose turn has come meanwhile. */
    private final IdentityHashMap<Object, ArrayDeque<Callback>> parked = new IdentityHashMap<>(0);

    void add(Callback call, long nowNanos) {
        call.addedNanos = nowNanos;
        all.add(call);
        if (call.priority != Priority.NONE) {
            queueOf(call.priority).add(call);
        }
    }

    /** Returns the number of calls that are not parked. */
    int size() {
        return all.size();
    }

    boolean hasUrgent() {
        return !urgent.isEmpty();
    }

    boolean hasDue(long nowNanos) {
        return all.stream().anyMatch(call -> call.isDue(nowNanos));
    }

    /** Returns whether a call with this priority was added at this time or before. {@code NONE} means any call. */
    boolean waitsSince(Priority priority, long nanos) {
        Callback first = queueOf(priority).peek();
        return first != null && first.addedNanos <= nanos;
    }

    /** Removes the next call. The priority of a call counts only if it waits since this time. */
    @Nullable
    Callback poll(long lateNanos, boolean isUrgentOnly) {
        while (isUrgentOnly ? hasUrgent() : !all.isEmpty()) {
            Callback call;
            if (isUrgentOnly || waitsSince(Priority.URGENT, lateNanos)) {
                call = pollFirstOf(urgent.element().target());
            } else if (waitsSince(Priority.FAILURE, lateNanos)) {
                call = pollFirstOf(failures.element().target());
            } else {
                call = removed(all.remove());
            }
            ArrayDeque<Callback> behind = call == null || parked.isEmpty() ? null : parked.get(call.target());
            if (call == null || behind == null) {
                return call;
            }
            behind.add(call);
        }
        return null;
    }

    /** Removes the first call of this target, also if it is parked. */
    @Nullable
    Callback pollParked(Object target) {
        ArrayDeque<Callback> behind = parked.get(target);
        return behind == null || behind.isEmpty() ? pollFirstOf(target) : behind.remove();
    }

    @SuppressWarnings("ReferenceEquality") // listeners are told apart by identity
    private @Nullable Callback pollFirstOf(@Nullable Object target) {
        for (var calls = all.iterator(); calls.hasNext(); ) {
            Callback call = calls.next();
            if (call.target() == target) {
                calls.remove();
                return removed(call);
            }
        }
        return null;
    }

    void drain(Predicate<Callback> isWanted, Consumer<Callback> receiver) {
        for (int left = all.size(); left > 0; left--) {
            Callback call = all.remove();
            if (isWanted.test(call)) {
                receiver.accept(removed(call));
            } else {
                all.add(call);
            }
        }
    }

    /** Lets {@link #poll} skip the calls of this target. */
    void park(Object target) {
        parked.put(target, new ArrayDeque<>());
    }

    /** Puts the skipped calls of this target back at the front. */
    void unpark(Object target) {
        ArrayDeque<Callback> behind = parked.remove(target);
        while (behind != null && !behind.isEmpty()) {
            Callback call = behind.removeLast();
            all.addFirst(call);
            if (call.priority != Priority.NONE) {
                queueOf(call.priority).addFirst(call);
            }
        }
    }

    private Callback removed(Callback call) {
        if (call.priority != Priority.NONE) {
            queueOf(call.priority).remove(call);
        }
        return call;
    }

    private ArrayDeque<Callback> queueOf(Priority priority) {
        return priority == Priority.URGENT ? urgent : priority == Priority.FAILURE ? failures : all;
    }
}
