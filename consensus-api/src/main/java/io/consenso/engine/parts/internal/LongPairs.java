// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts.internal;

import java.util.Objects;

/** A queue of pairs of numbers, without an object for each pair. Positions count from 0, the oldest pair. */
public final class LongPairs {
    private long[] ring = new long[4];
    private int head;
    private int size;

    /** Creates an empty queue. */
    public LongPairs() {}

    public boolean isEmpty() {
        // With ==, the JIT compiler assumes that a loop over this never starts empty, and must translate it again.
        return size <= 0;
    }

    public int size() {
        return size;
    }

    /** Returns the first number of a pair. */
    public long left(int position) {
        return ring[offsetOf(position)];
    }

    /** Returns the second number of a pair. */
    public long right(int position) {
        return ring[offsetOf(position) + 1];
    }

    /** Replaces the second number of a pair. */
    public void setRight(int position, long right) {
        ring[offsetOf(position) + 1] = right;
    }

    /** Adds a pair at the end. */
    public void add(long left, long right) {
        if (2 * size == ring.length) {
            grow();
        }
        size++;
        int offset = offsetOf(size - 1);
        ring[offset] = left;
        ring[offset + 1] = right;
    }

    /** Removes the oldest pair and returns its second number. */
    public long removeFirst() {
        long right = right(0);
        head = (head + 2) & (ring.length - 1);
        size--;
        return right;
    }

    public void clear() {
        size = 0;
    }

    private int offsetOf(int position) {
        return (head + 2 * Objects.checkIndex(position, size)) & (ring.length - 1);
    }

    private void grow() {
        long[] larger = new long[2 * ring.length];
        System.arraycopy(ring, head, larger, 0, ring.length - head);
        System.arraycopy(ring, 0, larger, ring.length - head, head);
        ring = larger;
        head = 0;
    }
}
