// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.integration;

import io.consenso.coordination.service.Grant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Excludes the threads of this process from each other, also after a grant was lost. A name has an entry only while a
 * thread holds it or waits for it. Thread-safe.
 */
final class LocalLocks {
    private final Map<String, Local> byName = new HashMap<>();

    static final class Local {
        final ReentrantLock threads = new ReentrantLock(true);

        /** Only the thread that holds {@link #threads} uses it. */
        @Nullable
        Grant grant;

        private long uses;
    }

    /** Returns the entry, which stays until each call has its {@link #leave}. */
    synchronized Local enter(String name) {
        Local local = byName.computeIfAbsent(name, _ -> new Local());
        local.uses++;
        return local;
    }

    synchronized void leave(String name, Local local) {
        if (--local.uses == 0) {
            byName.remove(name);
        }
    }

    synchronized @Nullable Local heldByCurrentThread(String name) {
        Local local = byName.get(name);
        return local != null && local.threads.isHeldByCurrentThread() ? local : null;
    }

    synchronized int size() {
        return byName.size();
    }
}
