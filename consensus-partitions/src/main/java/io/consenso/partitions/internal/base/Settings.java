// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.base;

import io.consenso.autopilot.AutopilotOptions;
import io.consenso.partitions.proto.Layout;
import io.consenso.runtime.ReplicaOptions;
import java.time.Duration;
import java.util.Optional;

/**
 * What the application has set for the partitions on one node.
 *
 * @param zone empty if the nodes have no zones
 */
public record Settings(
        Names names,
        Layout layout,
        int copies,
        String zone,
        ReplicaOptions replicas,
        AutopilotOptions autopilots,
        Optional<Duration> moveFromSilentNodeAfter,
        Duration drainTimeout) {

    public int count() {
        return layout.getCount();
    }

    public String group(int partition) {
        return names.group(partition, count());
    }

    public long intervalNanos() {
        return autopilots.interval().toNanos();
    }

    /** Returns how long the wanted members must stay the same before they count. */
    public long settleNanos() {
        return 4 * intervalNanos();
    }

    /** Returns how long an answer or a report counts. */
    public long freshNanos() {
        return 6 * intervalNanos();
    }

    /** Returns how long a plan waits for missing nodes, and how long a move or code of the application may hang. */
    public long graceNanos() {
        return 30 * intervalNanos();
    }
}
