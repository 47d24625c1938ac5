// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;

/** A bean that changes each replica before it starts. Several apply in their order. */
@FunctionalInterface
public interface ReplicaCustomizer {
    /**
     * Changes the builders, which already have the values of the properties.
     *
     * @param group the name of the group, which may be one that the starter adds
     * @param replica takes another engine or a listener. Its options are replaced by {@code options}
     */
    void customize(String group, Replica.Builder replica, ReplicaOptions.Builder options);
}
