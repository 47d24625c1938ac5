// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.budget;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Limits the memtables of several databases. RocksDB's own limit flushes the oldest memtable of the database that writes,
 * however small it is, and never one of an idle database. This class flushes the largest ones, in any database.
 *
 * <p>A write only adds an estimate that is too high. When the estimates pass a limit, the writing thread measures the
 * memtables and begins flushes. It waits while the flushes in progress exceed the limit by half. Thread-safe.
 */
public final class MemtableLimit {
    private static final long PAUSE_NANOS = Duration.ofMillis(1).toNanos();

    /** A disk that hangs must not stop the databases on other disks for good. */
    private static final long WAIT_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    private final long bytesMax;
    private final long bytesOfOneMax;
    private final AtomicLong totalBytes = new AtomicLong();

    /** Guarded by this. */
    private final Set<Account> accounts = new LinkedHashSet<>();

    /** A database. Called on the thread of any writer, but not after {@link Account#close}. */
    public interface Database {
        /** Returns the memtables that have rows. */
        List<Memtable> memtables();
    }

    /**
     * The rows of a column family that are not in a file yet.
     *
     * @param bytes those that wait for a flush to be requested
     * @param flushingBytes those whose flush is requested
     * @param flush requests the flush without waiting for it; returns false if the database cannot do that now
     */
    public record Memtable(long bytes, long flushingBytes, BooleanSupplier flush) {}

    private record Candidate(Account account, Memtable memtable) {}

    MemtableLimit(long bytesMax, long bytesOfOneMax) {
        this.bytesMax = bytesMax;
        this.bytesOfOneMax = bytesOfOneMax;
    }

    public synchronized Account open(Database database) {
        Account account = new Account(database);
        accounts.add(account);
        return account;
    }

    /** The memtables of one database. */
    public final class Account {
        private final Database database;
        private final AtomicLong bytes = new AtomicLong();
        private final AtomicLong waitedNanos = new AtomicLong();
        private volatile boolean isWritten;

        // Guarded by the limit.
        private List<Memtable> measured = List.of();
        private boolean isStale;
        private boolean isIdle;

        private Account(Database database) {
            this.database = database;
        }

        /** Counts a write that takes at most so many bytes. May wait for flushes, so hold nothing that they need. */
        public void written(long estimate) {
            isWritten = true;
            add(estimate);
            if (isOverLimit()) {
                long began = System.nanoTime();
                flushAndThrottle(this, began);
                waitedNanos.addAndGet(System.nanoTime() - began);
            }
        }

        /** Returns for how long the limit has delayed writes. */
        public long waitedNanos() {
            return waitedNanos.get();
        }

        private boolean isOverLimit() {
            return bytes.get() > bytesOfOneMax || totalBytes.get() > bytesMax;
        }

        private void add(long more) {
            bytes.addAndGet(more);
            totalBytes.addAndGet(more);
        }

        private void measure() {
            isStale = false;
            long estimate = bytes.get();
            measured = database.memtables();
            add(measured.stream().mapToLong(Memtable::bytes).sum() - estimate);
        }

        private long flushingBytes() {
            return measured.stream().mapToLong(Memtable::flushingBytes).sum();
        }

        public void close() {
            synchronized (MemtableLimit.this) {
                accounts.remove(this);
                add(-bytes.get());
            }
        }
    }

    private synchronized void flushAndThrottle(Account writer, long beganNanos) {
        if (!writer.isOverLimit()) {
            return;
        }
        for (Account account : accounts) {
            account.isIdle = !account.isWritten;
            account.isWritten = false;
            account.isStale |= !account.isIdle;
        }
        measureChanged();
        flushLargest();
        measureChanged();
        // Other writers wait for the lock meanwhile, as soon as they pass the limit.
        while (isBehind()
                && System.nanoTime() - beganNanos < WAIT_NANOS_MAX
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(PAUSE_NANOS);
            measureChanged();
        }
    }

    private void measureChanged() {
        for (Account account : accounts) {
            if (account.isStale || account.flushingBytes() > 0) {
                account.measure();
            }
        }
    }

    private boolean isBehind() {
        long flushing = accounts.stream().mapToLong(Account::flushingBytes).sum();
        return flushing > 0 && totalBytes.get() + flushing > bytesMax + bytesMax / 2;
    }

    private void flushLargest() {
        List<Candidate> candidates = new ArrayList<>();
        accounts.forEach(account -> account.measured.stream()
                .filter(memtable -> memtable.bytes() > 0)
                .forEach(memtable -> candidates.add(new Candidate(account, memtable))));
        candidates.sort(
                Comparator.comparingLong(candidate -> -candidate.memtable().bytes()));
        Set<Account> refusing = new HashSet<>();
        candidates.removeIf(next -> isNear(next.account().bytes.get(), bytesOfOneMax) && flush(next, refusing));
        // Many idle databases, each with less than a busy one, would otherwise keep nearly all memory.
        candidates.removeIf(next -> next.account().isIdle
                && isNear(totalBytes.get(), bytesMax)
                && idleBytes() > bytesMax / 4
                && flush(next, refusing));
        candidates.removeIf(next -> isNear(totalBytes.get(), bytesMax) && flush(next, refusing));
    }

    /** The last eighth stays free, so that the next measurement is not due at once. */
    private static boolean isNear(long bytes, long limit) {
        return bytes > limit - limit / 8;
    }

    private long idleBytes() {
        return accounts.stream()
                .filter(account -> account.isIdle)
                .mapToLong(account -> account.bytes.get())
                .sum();
    }

    private static boolean flush(Candidate candidate, Set<Account> refusing) {
        Account account = candidate.account();
        if (refusing.contains(account) || !candidate.memtable().flush().getAsBoolean()) {
            refusing.add(account);
            return false;
        }
        account.add(-candidate.memtable().bytes());
        account.isStale = true;
        return true;
    }
}
