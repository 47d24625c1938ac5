// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import java.util.Objects;

/** A queue of numbers without boxing. Not thread-safe. */
public final class LongQueue {
    private long[] ring = new long[4];
    private int head;
    private int size;

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        // With ==, the JIT compiler assumes that a loop over this never starts empty, and must translate it again.
        return size <= 0;
    }

    public void add(long value) {
        if (size == ring.length) {
            long[] larger = new long[2 * size];
            for (int i = 0; i < size; i++) {
                larger[i] = get(i);
            }
            ring = larger;
            head = 0;
        }
        ring[(head + size++) & (ring.length - 1)] = value;
    }

    /** Returns the number at this place; the oldest has place 0. */
    public long get(int place) {
        return ring[(head + Objects.checkIndex(place, size)) & (ring.length - 1)];
    }

    /** Removes the oldest number and returns it. */
    public long remove() {
        long oldest = get(0);
        head = (head + 1) & (ring.length - 1);
        size--;
        return oldest;
    }

    public void clear() {
        size = 0;
    }
}
