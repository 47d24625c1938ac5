// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.ConsensusException;
import io.consenso.internal.metrics.SampledLatency;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the requests that this replica answers, to its own process and to remote clients. Thread-safe.
 *
 * @param repliedTo the last entry for which a reply has left this replica since its start, or 0
 */
public record RequestCounts(
        SampledLatency commands,
        SampledLatency queries,
        LongAdder rejections,
        LongAdder refusals,
        AtomicLong repliedTo) {
    RequestCounts() {
        this(new SampledLatency(), new SampledLatency(), new LongAdder(), new LongAdder(), new AtomicLong());
    }

    /** Counts a request that has failed at once. */
    public void failed(ConsensusException reason) {
        (reason instanceof ConsensusException.Rejected ? rejections : refusals).increment();
    }
}
