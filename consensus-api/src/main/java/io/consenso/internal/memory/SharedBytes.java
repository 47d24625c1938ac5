// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.memory;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the bytes of the groups that share a pool. Unlike the memory budget, it refuses nothing: each group asks for its
 * limit and makes room itself. Thread-safe, and takes no lock.
 */
public final class SharedBytes {
    /** The limit of an account is never lower, whatever the others hold. */
    private static final long GUARANTEED_BYTES = 48 << 10;

    private final AtomicLong total = new AtomicLong();
    private final AtomicInteger accounts = new AtomicInteger();

    public Account open() {
        accounts.incrementAndGet();
        return new Account();
    }

    /** The bytes of one group. */
    public final class Account {
        private static final long CLOSED = -1;

        private final AtomicLong held = new AtomicLong();

        private Account() {}

        /** Records how much this group holds now. One thread at a time. Has no effect after {@link #close}. */
        public void set(long bytes) {
            long before = held.get();
            if (before != bytes && before != CLOSED && held.compareAndSet(before, bytes)) {
                total.addAndGet(bytes - before);
            }
        }

        /**
         * Returns half of what the others leave of a pool of this size. So no group takes all, and groups that keep
         * growing end with equal parts.
         */
        public long limit(long poolBytes) {
            return Math.max(GUARANTEED_BYTES, (poolBytes - bytesOfOthers()) / 2);
        }

        public long bytesOfOthers() {
            return Math.max(0, total.get() - held.get());
        }

        /** Divides these bytes by the number of open accounts. */
        public long equalPartOf(long bytes) {
            return bytes / Math.max(1, accounts.get());
        }

        /** Returns all bytes to the pool. Calling it again has no effect. */
        public void close() {
            long before = held.getAndSet(CLOSED);
            if (before != CLOSED) {
                total.addAndGet(-before);
                accounts.decrementAndGet();
            }
        }
    }
}
