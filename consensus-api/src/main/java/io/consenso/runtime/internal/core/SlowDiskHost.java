// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core;

/**
 * A host that says whether the reads of states on disk count as slow, which turns prefetching on. On other hosts, a replica
 * measures the real disk, and also asks it whether a flush has ended. A simulation must not depend on that, or a seed would not repeat.
 */
public interface SlowDiskHost {
    /** Returns whether reads count as slow now. */
    default boolean hasSlowReads() {
        return false;
    }
}
