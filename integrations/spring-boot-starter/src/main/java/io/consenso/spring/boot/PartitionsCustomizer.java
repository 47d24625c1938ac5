// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.partitions.Partitions;
import io.consenso.runtime.ReplicaOptions;

/**
 * A bean that changes partitions before they start, as a {@link ReplicaCustomizer} does for other groups. Several apply in their
 * order.
 */
@FunctionalInterface
public interface PartitionsCustomizer {
    /**
     * Changes the builders, which already have the values of the properties.
     *
     * @param name the name of the partitions
     * @param partitions takes another number, another engine or a listener. Its options are replaced by {@code options}. In
     *     memory, each partition always has one copy
     */
    void customize(String name, Partitions.Builder partitions, ReplicaOptions.Builder options);
}
