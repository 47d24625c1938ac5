// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits how often the autopilots of a process ask their peers, all together. One failure can wake thousands of them. Their
 * questions would delay elections and answers, and so keep them awake. Thread-safe.
 */
final class RateLimiter {
    private final int perInterval;

    // Guarded by this.
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private int left;

    RateLimiter(int perInterval) {
        this.perInterval = perInterval;
        left = perInterval;
    }

    synchronized boolean tryAcquire() {
        boolean isFree = left > 0;
        if (isFree) {
            left--;
        }
        return isFree;
    }

    /** Runs the task when a later interval has a permit for it, in the order of arrival. The task must not block. */
    synchronized void await(Runnable onPermit) {
        waiting.add(onPermit);
    }

    /** Begins an interval. */
    void refill() {
        takeWaiting().forEach(Runnable::run);
    }

    private synchronized List<Runnable> takeWaiting() {
        List<Runnable> next = waiting.stream().limit(perInterval).toList();
        next.forEach(waiting::remove);
        left = perInterval - next.size();
        return next;
    }
}
