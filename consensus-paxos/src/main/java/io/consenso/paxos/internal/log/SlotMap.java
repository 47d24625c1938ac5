// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos.internal.log;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Maps slots to values, in the order of the slots. Adding a highest slot and removing the lowest one take constant time
 * on average, without an object for each slot. Other changes move the values after or before the slot.
 *
 * @param <V> the type of the values
 */
public final class SlotMap<V> {
    private static final int CAPACITY_MIN = 4;

    /** An empty map gives larger arrays back, because a node may have thousands of engines. */
    private static final int KEPT_MAX = 128;

    private long[] slots = new long[CAPACITY_MIN];
    private @Nullable Object[] values = new Object[CAPACITY_MIN];

    /** The arrays are used from {@code head} (inclusive) to {@code tail} (exclusive). */
    private int head;

    private int tail;

    public boolean isEmpty() {
        return head == tail;
    }

    public @Nullable V get(long slot) {
        int found = find(slot);
        return found < 0 ? null : valueAt(found);
    }

    /** Returns the lowest slot above this one that has a value, or 0 if there is none. */
    public long slotAfter(long slot) {
        int found = find(slot);
        int next = found < 0 ? -found - 1 : found + 1;
        return next == tail ? 0 : slots[next];
    }

    /** Returns an immutable copy of the values, in the order of their slots. */
    public List<V> values() {
        if (tail - head == 1) {
            return List.of(valueAt(head));
        }
        List<V> copy = new ArrayList<>(tail - head);
        for (int i = head; i < tail; i++) {
            copy.add(valueAt(i));
        }
        return List.copyOf(copy);
    }

    public void put(long slot, V value) {
        if (tail == slots.length) {
            resize(Math.max(CAPACITY_MIN, 2 * (tail - head)));
        }
        int at = find(slot);
        if (at < 0) {
            at = -at - 1;
            move(at, at + 1, tail - at);
            tail++;
            slots[at] = slot;
        }
        values[at] = value;
    }

    /** Removes and returns the value of a slot, which must have one. */
    public V remove(long slot) {
        int found = find(slot);
        V removed = valueAt(found);
        move(head, head + 1, found - head);
        values[head++] = null;
        if (isEmpty()) {
            clear();
        }
        return removed;
    }

    /** Removes the values of all slots up to and including this one. */
    void removeUpTo(long slot) {
        while (!isEmpty() && slots[head] <= slot) {
            remove(slots[head]);
        }
    }

    public void clear() {
        Arrays.fill(values, head, tail, null);
        head = 0;
        tail = 0;
        if (slots.length > KEPT_MAX) {
            resize(CAPACITY_MIN);
        }
    }

    /** Returns a position like {@link Arrays#binarySearch}. */
    private int find(long slot) {
        return isEmpty() || slot > slots[tail - 1] ? -tail - 1 : Arrays.binarySearch(slots, head, tail, slot);
    }

    @SuppressWarnings("unchecked") // only put() adds values
    private V valueAt(int position) {
        return (V) Objects.requireNonNull(values[position]);
    }

    private void move(int from, int to, int count) {
        if (count > 0) {
            System.arraycopy(slots, from, slots, to, count);
            System.arraycopy(values, from, values, to, count);
        }
    }

    private void resize(int capacity) {
        slots = Arrays.copyOfRange(slots, head, head + capacity);
        values = Arrays.copyOfRange(values, head, head + capacity);
        tail -= head;
        head = 0;
    }
}
