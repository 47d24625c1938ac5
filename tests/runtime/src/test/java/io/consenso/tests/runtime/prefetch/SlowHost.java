// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.prefetch;

import io.consenso.runtime.internal.core.SlowDiskHost;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.ForwardingHost;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** A host on which reads count as slow while a condition holds. It counts its open lanes for hints and reads. */
class SlowHost extends ForwardingHost implements SlowDiskHost {
    private final BooleanSupplier isSlow;
    private final AtomicInteger open;

    SlowHost(Host host, BooleanSupplier isSlow, AtomicInteger open) {
        super(host);
        this.isSlow = isSlow;
        this.open = open;
    }

    @Override
    public boolean hasSlowReads() {
        return isSlow.getAsBoolean();
    }

    @Override
    public Lane lane(String name) {
        Lane lane = super.lane(name);
        if (!name.startsWith("prefetch-") && !name.endsWith("-hints")) {
            return lane;
        }
        open.incrementAndGet();
        return new Lane() {
            @Override
            public void execute(Runnable task) {
                lane.defer(task);
            }

            @Override
            public void after(long delayNanos, Runnable task) {
                lane.after(delayNanos, task);
            }

            @Override
            public void close() {
                open.decrementAndGet();
                lane.close();
            }
        };
    }
}
