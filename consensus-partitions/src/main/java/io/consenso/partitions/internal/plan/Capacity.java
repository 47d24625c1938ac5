// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.plan;

/**
 * What a node can take.
 *
 * <p>A node gives copies away when its disk is full, but takes optional ones only while a fifth of its space stays free. The
 * gap between these two watermarks keeps copies from moving back and forth.
 *
 * @param freeBytes 0 if the node takes no new copy
 * @param usedBytes the size of its copies
 * @param copiesMax it gives further copies to nodes that have space to spare
 */
public record Capacity(long freeBytes, long usedBytes, int copiesMax) {
    public static final Capacity UNLIMITED = new Capacity(Long.MAX_VALUE, 0, Integer.MAX_VALUE);
    public static final Capacity NONE = new Capacity(0, 0, Integer.MAX_VALUE);

    /** Returns what is left after copies of this size have arrived. */
    public Capacity after(long bytes) {
        return new Capacity(freeBytes - bytes, usedBytes + bytes, copiesMax);
    }

    public boolean fits(long bytes) {
        return bytes < freeBytes;
    }

    /** The copy counts twice, because it writes each snapshot before it deletes the last one. */
    boolean fitsEasily(long bytes) {
        return fits(2 * bytes + (usedBytes + bytes) / 4);
    }
}
