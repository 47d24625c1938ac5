// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core;

/**
 * A simulated host. A simulation must not depend on the speed of the real disk, or a seed would not repeat. So this
 * host says whether the reads of states on disk count as slow, which turns prefetching on, and a replica on it does not
 * ask whether a flush has ended.
 */
public interface SlowDiskHost {
    /** Returns whether reads count as slow now. */
    default boolean hasSlowReads() {
        return false;
    }
}
