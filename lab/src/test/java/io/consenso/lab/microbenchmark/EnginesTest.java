// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.microbenchmark;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class EnginesTest {
    private static final int ROUNDS = 100;

    /** Multi-Paxos needs about a tenth more, for the votes of each slot. */
    @Test
    void multiPaxosAllocatesLittleMoreThanRaft() {
        assertThat(allocatedBytes("paxos")).isLessThan(allocatedBytes("raft") * 5 / 4);
    }

    /** Few rounds, because the JVM removes allocations from code that has run often. */
    private static long allocatedBytes(String engine) {
        Engines engines = new Engines();
        engines.engine = engine;
        engines.entries = 64;
        engines.elect();
        engines.commit();
        long before = allocatedBytes();
        long committed = engines.commit();
        for (int i = 1; i < ROUNDS; i++) {
            committed = engines.commit();
        }
        // The first assertion of a JVM allocates megabytes, because it loads classes.
        long allocated = allocatedBytes() - before;
        assertThat(committed).isGreaterThan(64L * ROUNDS);
        return allocated;
    }

    private static long allocatedBytes() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean())
                .getThreadAllocatedBytes(Thread.currentThread().threadId());
    }
}
