// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Finds the memory that a replica needs to log its halt and to fail its calls while the heap is full. Thread-safe. */
final class HeapReserve {
    /** About one region of G1, which allocates only from a free region. */
    private static final int BYTES =
            (int) Math.max(1_000_000, Math.min(32_000_000, Runtime.getRuntime().maxMemory() / 2048));

    private static final long WAIT_NANOS_MAX = Duration.ofSeconds(2).toNanos();
    private static final long PAUSE_NANOS = Duration.ofMillis(50).toNanos();

    /** Shared by all replicas of the JVM. Null after it was freed, until the next replica starts. */
    private static volatile byte @Nullable [] reserve;

    private HeapReserve() {}

    /** Sets the memory aside, unless that is done. */
    static void fill() {
        if (reserve == null) {
            reserve = new byte[BYTES];
        }
    }

    /**
     * Waits until the heap has room, and frees the reserve if that takes too long. Code that fills the heap usually fails
     * soon, which frees its memory. If the reserve were freed first, that code would use it up.
     */
    static void makeRoom() {
        for (long start = System.nanoTime(); reserve != null && System.nanoTime() - start < WAIT_NANOS_MAX; ) {
            try {
                // Failing the calls can take several times the reserve, so test for that much. Keeping a copy of a part
                // prevents the JIT compiler from leaving out the allocation.
                reserve = Arrays.copyOf(new byte[4 * BYTES], BYTES);
                return;
            } catch (OutOfMemoryError _) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
        reserve = null;
    }

    /** Runs the step, and once more after {@link #makeRoom} if it runs out of memory. */
    static void run(Runnable step) {
        try {
            step.run();
        } catch (OutOfMemoryError _) {
            makeRoom();
            step.run();
        }
    }
}
