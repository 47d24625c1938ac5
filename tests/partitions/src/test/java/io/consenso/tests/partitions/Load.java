// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ConsensusException;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Counts up each partition from one process, and checks that no acknowledged command is lost or applied twice. */
public final class Load {
    private final PartitionedCluster cluster;
    private final PartitionedCluster.Caller caller;
    private final Duration pause;
    private final long[] seen;
    private final long[] unknown;
    private final List<Throwable> failures = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private long longestNanos;
    private long acknowledged;
    private int busy;
    private boolean isStopped;

    /** Begins at once. Nothing else may change these partitions, and they must be empty. */
    public Load(PartitionedCluster cluster, PartitionedCluster.Caller caller, Duration pause, IntStream partitions) {
        this.cluster = cluster;
        this.caller = caller;
        this.pause = pause;
        seen = new long[cluster.count];
        unknown = new long[cluster.count];
        partitions.forEach(partition -> {
            busy++;
            next(partition, true);
        });
    }

    private void next(int partition, boolean isCommand) {
        long beganNanos = cluster.simulation.now();
        var _ = (isCommand ? caller.add(partition) : caller.read(partition)).whenComplete((value, failure) -> {
            longestNanos = Math.max(longestNanos, cluster.simulation.now() - beganNanos);
            if (failure == null) {
                check(partition, value, isCommand ? 1 : 0);
            } else {
                failures.add(failure);
                unknown[partition] +=
                        isCommand && !(failure instanceof ConsensusException known && !known.mayBeApplied()) ? 1 : 0;
            }
            if (isStopped && !isCommand && failure == null) {
                busy--;
            } else {
                cluster.simulation.after(pause, () -> next(partition, !isCommand && !isStopped));
            }
        });
    }

    private void check(int partition, long value, int added) {
        long surplus = value - seen[partition] - added;
        if (surplus < 0 || surplus > unknown[partition]) {
            violations.add("partition " + partition + " answers " + value + " after " + seen[partition]);
        }
        unknown[partition] -= surplus;
        seen[partition] = value;
        acknowledged += added;
    }

    /** Ends with a read of each partition. */
    public void stop() {
        isStopped = true;
        cluster.until(() -> busy == 0);
        assertThat(violations).as("seed %s", cluster.simulation.seed()).isEmpty();
        assertThat(acknowledged).isPositive();
    }

    public List<Throwable> failures() {
        return failures;
    }

    public Duration longest() {
        return Duration.ofNanos(longestNanos);
    }
}
