// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Waits for real threads. The limit is reached only if a test fails. */
final class Waiting {
    static final Duration LIMIT = Duration.ofMinutes(3);

    private static final long POLL_MILLIS = 20;

    private Waiting() {}

    static <T> T get(Future<T> future) throws Exception {
        return future.get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    static void until(String claim, Callable<Boolean> isTrue) throws Exception {
        long start = System.nanoTime();
        while (!isTrue.call()) {
            if (System.nanoTime() - start > LIMIT.toNanos()) {
                throw new AssertionError("after " + LIMIT.toSeconds() + " s it is still not true that " + claim);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
