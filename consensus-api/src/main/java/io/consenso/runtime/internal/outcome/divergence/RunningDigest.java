// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;
import io.consenso.runtime.internal.wire.DigestSample;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A digest of all results of a replica up to each entry: whether each command was rejected, its reply, and its effects.
 * Once two replicas differ, all their later digests do. It begins at the entry that gives the group version 3 of the
 * library, again with version 4, and when the version of the application rises. Snapshots contain it.
 *
 * <p>The digests of the last seconds stay, so that the first difference can be found.
 */
public final class RunningDigest {
    private static final int KEPT_MAX = 32_768;
    private static final long KEPT_NANOS = Duration.ofSeconds(4).toNanos();

    // Apply lane only.
    private boolean isRunning;
    private long value;

    // Guarded by this.
    private int[] ring = new int[4];
    private int count;
    private long lastIndex;
    private long keepFrom;
    private long markIndex;
    private long markNanos;

    /** Begins the digest anew, at the same entry on all replicas. {@link #reached} must follow. Apply lane. */
    public void begin() {
        restore(OptionalLong.of(0));
    }

    /** Apply lane. */
    public void add(long number) {
        value = Hashes.add(value, number);
    }

    /** Apply lane. */
    public void add(Bytes bytes) {
        value = Hashes.add(value, bytes);
    }

    /** Returns a value for {@link #reset}. Apply lane. */
    public long mark() {
        return value;
    }

    /** Takes back what was added since the mark. Apply lane. */
    public void reset(long mark) {
        value = mark;
    }

    /** Records the digest after an entry. Apply lane. */
    public void reached(long index, long nowNanos) {
        if (isRunning) {
            keep(index, nowNanos);
        }
    }

    /** Returns the digest for a snapshot. Apply lane. */
    public OptionalLong capture() {
        return isRunning ? OptionalLong.of(value) : OptionalLong.empty();
    }

    /** Continues with the digest of a snapshot. {@link #reached} must follow. Apply lane. */
    public synchronized void restore(OptionalLong stored) {
        isRunning = stored.isPresent();
        value = stored.orElse(0);
        count = 0;
    }

    private synchronized void keep(long index, long nowNanos) {
        if (count == 0 || nowNanos - markNanos > KEPT_NANOS) {
            keepFrom = count == 0 ? index : markIndex;
            markIndex = lastIndex;
            markNanos = nowNanos;
        }
        if (count == ring.length && count < KEPT_MAX && index - count >= keepFrom) {
            int[] larger = new int[2 * count];
            for (long kept = index - count; kept < index; kept++) {
                larger[(int) kept & (larger.length - 1)] = ring[slot(kept)];
            }
            ring = larger;
        }
        ring[slot(index)] = (int) value;
        count = Math.min(count + 1, ring.length);
        lastIndex = index;
    }

    private int slot(long index) {
        return (int) index & (ring.length - 1);
    }

    public synchronized long lastIndex() {
        return lastIndex;
    }

    public synchronized @Nullable DigestSample last() {
        return count == 0 ? null : new DigestSample(lastIndex, ring[slot(lastIndex)]);
    }

    public synchronized OptionalInt at(long index) {
        return index > lastIndex || index <= lastIndex - count
                ? OptionalInt.empty()
                : OptionalInt.of(ring[slot(index)]);
    }

    synchronized Digests recent() {
        int[] values = new int[count];
        long first = lastIndex - count + 1;
        for (int i = 0; i < count; i++) {
            values[i] = ring[slot(first + i)];
        }
        return new Digests(first, values);
    }
}
