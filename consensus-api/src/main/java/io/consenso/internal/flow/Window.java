// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.flow;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A queue whose elements have consecutive sequence numbers, from 1, by which they can be read. */
public final class Window<T> {
    private final List<@Nullable T> slots = new ArrayList<>();

    /** The number of empty slots before the first element. */
    private int removed;

    private long first = 1;

    /** Returns the number of the first element, or {@link #end} if there is none. */
    public long first() {
        return first;
    }

    /** Returns the number that the next element gets. */
    public long end() {
        return first + slots.size() - removed;
    }

    public boolean isEmpty() {
        return removed == slots.size();
    }

    public boolean contains(long sequence) {
        return sequence >= first && sequence < end();
    }

    public T get(long sequence) {
        return Objects.requireNonNull(slots.get(Math.toIntExact(removed + sequence - first)));
    }

    public void add(T element) {
        slots.add(element);
    }

    public T removeFirst() {
        T element = Objects.requireNonNull(slots.set(removed, null));
        removed++;
        first++;
        if (removed > slots.size() / 2) {
            slots.subList(0, removed).clear();
            removed = 0;
        }
        return element;
    }
}
