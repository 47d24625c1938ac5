// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.metrics;

import io.consenso.GroupCalls;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What a replica measures. It is no part of the public API of a replica, so {@link #of} finds it. */
public abstract class ReplicaFigures implements MetricSource {
    private static volatile @Nullable Function<GroupCalls, ReplicaFigures> finder;

    /** Called once, by the class of the replicas. */
    public static void findWith(Function<GroupCalls, ReplicaFigures> function) {
        finder = function;
    }

    public static ReplicaFigures of(GroupCalls replica) {
        return Objects.requireNonNull(finder).apply(replica);
    }

    /** Returns the times from the arrival of a command until its reply. */
    public abstract SampledLatency commands();

    /** Returns the times from the arrival of a query until its answer. */
    public abstract SampledLatency queries();

    /** Returns how much of the snapshot that was last asked for has arrived. */
    public abstract long fetchedBytes();

    /** Returns whether a fetched snapshot waits for the state machine or is being restored. */
    public abstract boolean isRestoring();
}
