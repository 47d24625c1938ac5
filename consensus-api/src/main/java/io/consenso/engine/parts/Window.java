// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import io.consenso.Internal;

/**
 * Counts the messages or entries that were sent but are not confirmed yet, and their total size.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class Window {
    private long[] indexes = new long[16];
    private long[] sizes = new long[16];
    private int head;
    private int count;
    private long bytes;

    /** Creates an empty window. */
    public Window() {}

    /** Returns the number of unconfirmed items. */
    public int count() {
        return count;
    }

    /** Returns the total size of the unconfirmed items, in bytes. */
    public long bytes() {
        return bytes;
    }

    /**
     * Adds an item.
     *
     * @param index the last log index in the item; must not be lower than that of the previous item
     * @param size in bytes
     */
    public void add(long index, long size) {
        if (count == indexes.length) {
            grow();
        }
        int slot = (head + count) & (indexes.length - 1);
        indexes[slot] = index;
        sizes[slot] = size;
        count++;
        bytes += size;
    }

    /** Removes all items up to and including this index. */
    public void releaseTo(long index) {
        while (count > 0 && indexes[head] <= index) {
            bytes -= sizes[head];
            head = (head + 1) & (indexes.length - 1);
            count--;
        }
    }

    /** Removes all items above this index. */
    public void removeAfter(long index) {
        while (count > 0) {
            int last = (head + count - 1) & (indexes.length - 1);
            if (indexes[last] <= index) {
                return;
            }
            bytes -= sizes[last];
            count--;
        }
    }

    /** Removes all items. */
    public void clear() {
        head = 0;
        count = 0;
        bytes = 0;
    }

    private void grow() {
        indexes = unrolled(indexes);
        sizes = unrolled(sizes);
        head = 0;
    }

    private long[] unrolled(long[] ring) {
        long[] larger = new long[ring.length * 2];
        System.arraycopy(ring, head, larger, 0, ring.length - head);
        System.arraycopy(ring, 0, larger, ring.length - head, head);
        return larger;
    }
}
