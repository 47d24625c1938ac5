// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.LogPosition;
import io.consenso.spi.Entry;

/** The position of the last applied entry. The apply lane sets it, and any thread reads it. */
final class AppliedPosition {
    // Two numbers, so that an entry stores no object here. The lock keeps them together.
    private volatile long index;
    private long epoch;

    long index() {
        return index;
    }

    synchronized LogPosition get() {
        return new LogPosition(index, epoch);
    }

    void reach(Entry entry) {
        reach(entry.index(), entry.epoch());
    }

    synchronized void reach(long newIndex, long newEpoch) {
        epoch = newEpoch;
        index = newIndex;
    }
}
