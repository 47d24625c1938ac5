// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits until other threads have made a condition true. */
public final class Await {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private Await() {}

    public static boolean until(BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > TIMEOUT_NANOS) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        return true;
    }

    /** Fails if the condition becomes false within this time. */
    public static void holds(Duration time, BooleanSupplier condition) {
        long start = System.nanoTime();
        sure("the time passes", () -> {
            assertThat(condition.getAsBoolean()).isTrue();
            return System.nanoTime() - start > time.toNanos();
        });
    }

    public static void sure(String what, BooleanSupplier condition) {
        assertThat(until(condition)).as(what).isTrue();
    }
}
