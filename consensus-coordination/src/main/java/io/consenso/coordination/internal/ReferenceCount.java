// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.internal;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the uses of a lane, so that it closes after the last one and drops no task. The owner has the first use. It takes
 * no lock, which a virtual thread could hold while it waits for a carrier.
 */
public final class ReferenceCount {
    private final AtomicLong count = new AtomicLong(1);

    /** Begins a use. Returns false if the last one has ended. */
    public boolean begin() {
        return count.getAndUpdate(before -> before == 0 ? 0 : before + 1) > 0;
    }

    /** Ends a use. Returns whether it was the last one. */
    public boolean end() {
        return count.decrementAndGet() == 0;
    }
}
