// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.kubernetes;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds requests back after the API server has answered with 429 or 5xx, as the conventions of the Kubernetes API ask.
 * The pause is that of {@code Retry-After}. Without this field, it doubles with each such answer. Thread-safe.
 */
final class Backoff {
    private static final long FIRST_NANOS = Duration.ofMillis(500).toNanos();
    private static final long LONGEST_NANOS = Duration.ofSeconds(8).toNanos();

    private final LongSupplier nanoClock;
    private @Nullable Response refusal;
    private long endNanos;

    /** The first failure causes no pause, because the next request may reach another server. */
    private long nextPauseNanos;

    Backoff(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Returns the answer that has caused the pause, or empty if a request may be sent. */
    synchronized Optional<Response> refusal() {
        return Optional.ofNullable(refusal).filter(_ -> nanoClock.getAsLong() - endNanos < 0);
    }

    synchronized void record(Response response) {
        if (response.status() != 429 && response.status() < 500) {
            nextPauseNanos = 0;
            return;
        }
        long end = nanoClock.getAsLong()
                + response.retryAfter().map(Duration::toNanos).orElse(nextPauseNanos);
        nextPauseNanos = Math.min(LONGEST_NANOS, Math.max(FIRST_NANOS, 2 * nextPauseNanos));
        // The answer on another connection must not shorten a pause.
        if (refusal == null || end - endNanos > 0) {
            refusal = response;
            endNanos = end;
        }
    }
}
