// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.environment;

import io.consenso.runtime.internal.core.AuditingHost;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.ForwardingHost;
import java.util.concurrent.TimeUnit;

/** A host on which a state on disk prefetches for four seconds, and then does not for two. */
final class SlowReads extends ForwardingHost implements AuditingHost {
    SlowReads(Host host) {
        super(host);
    }

    @Override
    public boolean hasSlowReads() {
        return Math.floorMod(TimeUnit.NANOSECONDS.toSeconds(nanoTime()), 6) < 4;
    }
}
