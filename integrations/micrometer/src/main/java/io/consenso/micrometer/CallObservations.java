// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import io.consenso.GroupCalls;
import io.consenso.UserData;
import io.consenso.internal.calls.CallTracing;
import io.consenso.partitions.PartitionCalls;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports commands and queries as observations, so that they appear in the application's traces.
 *
 * <pre>{@code
 * CallObservations.observe(replica, registry);
 * }</pre>
 *
 * <p>Each call is one observation {@code consenso.call}, with the keys {@code group} and {@code operation}. It starts on
 * the thread of the caller, and stops on the thread that completes the future, before its callbacks. Handlers must not
 * block. If one throws, the call continues, and the first such exception is logged.
 *
 * <p>Thread-safe. A later registry replaces an earlier one, and {@link ObservationRegistry#NOOP} turns observations off.
 */
public final class CallObservations {
    private CallObservations() {}

    /**
     * Observes all later calls of a replica or a remote client, including those of its typed handles.
     *
     * @throws IllegalArgumentException if the group is neither a {@code Replica} nor a {@code Client}
     */
    public static void observe(GroupCalls group, ObservationRegistry registry) {
        connect(CallTracing.of(group), registry);
    }

    /**
     * Observes all later calls of these partitions. The key {@code group} is their common name.
     *
     * @throws IllegalArgumentException if they are neither {@code Partitions} nor a {@code PartitionClient}
     */
    public static void observePartitions(PartitionCalls partitions, ObservationRegistry registry) {
        // As an overload, it would make the callers of observe need the optional module to compile.
        connect(CallTracing.of(partitions), registry);
    }

    private static void connect(CallTracing tracing, ObservationRegistry registry) {
        // isNoop() is also true for a registry that gets its handlers later.
        boolean isOff = registry.equals(ObservationRegistry.NOOP);
        tracing.setTracer(isOff ? null : (group, operation) -> start(registry, group, operation));
    }

    private static Consumer<@Nullable Throwable> start(ObservationRegistry registry, String group, String operation) {
        Observation observation = Observation.createNotStarted("consenso.call", registry)
                .contextualName(operation + " " + group)
                .lowCardinalityKeyValue("group", group)
                .lowCardinalityKeyValue("operation", operation)
                .start();
        return failure -> {
            try {
                if (failure != null) {
                    observation.error(UserData.hide(failure));
                }
            } finally {
                observation.stop();
            }
        };
    }
}
