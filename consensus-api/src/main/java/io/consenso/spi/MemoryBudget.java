// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.internal.race.Racy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory that the queues of one node use together.
 *
 * <p>Each {@link Use} has its own share that no other use can take. So clients cannot displace members, and no stage
 * waits for memory that an earlier stage holds. Each queue draws from its share through an {@link Account}:
 *
 * <ul>
 *   <li>An account always gets its first {@link #GUARANTEED_BYTES}.
 *   <li>An eighth of the share is reserved for accounts that stay within {@link #MODEST_BYTES}.
 *   <li>While the rest is not used up, such an account gets one item of any size. So an item that is larger than the
 *       share passes, too.
 *   <li>Other accounts get at most eight times what they leave free, so one queue never takes all.
 * </ul>
 *
 * <p>A share is therefore exceeded by at most one item, and by the guaranteed bytes of its accounts.
 *
 * <p>The shares for members can be exceeded by one item for each member. A client has the guaranteed bytes three times:
 * for commands, for queries, and for queries that renew a lease. When the voters of a Multi-Paxos group change, its leader
 * ignores the budget and appends {@code slotsMax} empty entries, which take 128 KiB until they are on disk.
 *
 * <p>Thread-safe. No method blocks.
 */
public final class MemoryBudget {
    /** An account always gets this many bytes. */
    public static final int GUARANTEED_BYTES = 4 << 10;

    /** An account that holds at most this many bytes may use the reserve of its share. */
    public static final int MODEST_BYTES = 64 << 10;

    private static final int HELD_PER_FREE_MAX = 8;

    /** Read once, because some collectors report a maximum that varies. */
    private static final long DEFAULT_BYTES = Runtime.getRuntime().maxMemory() / 3;

    private final long bytesMax;
    private final List<Share> shares;

    /** What memory is used for. A class and not an enum, so that later builds can add uses. */
    public static final class Use {
        /** Frames of members that the transport is reading. */
        public static final Use MEMBER_INPUT = new Use("member-input", 2);

        /** Old log entries that are being read for members. */
        public static final Use LOG_READS = new Use("log-reads", 3);

        /** Frames for members that wait to be sent. */
        public static final Use MEMBER_OUTPUT = new Use("member-output", 13);

        /**
         * Frames of members that wait for their replica.
         *
         * <p>If the share is used up, heartbeats, votes, acknowledgements and snapshot chunks of 4 KiB still pass. A
         * chunk takes at most an eighth of this share.
         */
        public static final Use INBOX = new Use("inbox", 7);

        /**
         * Commands of other members that wait on the leader.
         *
         * <p>A follower sends at most a third of this share ahead.
         */
        public static final Use FORWARDED = new Use("forwarded", 5);

        /** Log entries that wait for the disk. */
        public static final Use UNSYNCED = new Use("unsynced", 10);

        /** Durable log entries that are kept in memory. */
        public static final Use CACHE = new Use("cache", 5);

        /** Replies that sessions keep for retries. */
        public static final Use STORED_REPLIES = new Use("stored-replies", 5);

        /** Unanswered commands and queries of this process. */
        public static final Use LOCAL_REQUESTS = new Use("local-requests", 25);

        /** Frames of remote clients that the transport is reading. */
        public static final Use CLIENT_INPUT = new Use("client-input", 5);

        /**
         * Commands, queries and other calls of remote clients that wait on a replica.
         *
         * <p>If the share is used up, commands wait for up to 1 s. Then they are dropped, and the client repeats them.
         */
        public static final Use CLIENT_REQUESTS = new Use("client-requests", 10);

        /**
         * Replies, answers and other frames for remote clients that wait to be sent.
         *
         * <p>If an answer does not fit, most further queries of that client fail without running, until it would fit.
         */
        public static final Use CLIENT_OUTPUT = new Use("client-output", 10);

        private final String name;
        private final int percent;

        private Use(String name, int percent) {
            this.name = name;
            this.percent = percent;
        }

        /** Returns all uses. */
        public static List<Use> all() {
            return Arrays.asList(
                    MEMBER_INPUT,
                    LOG_READS,
                    MEMBER_OUTPUT,
                    INBOX,
                    FORWARDED,
                    UNSYNCED,
                    CACHE,
                    STORED_REPLIES,
                    LOCAL_REQUESTS,
                    CLIENT_INPUT,
                    CLIENT_REQUESTS,
                    CLIENT_OUTPUT);
        }

        /** Returns a name for metrics, such as {@code client-input}. */
        @Override
        public String toString() {
            return name;
        }
    }

    private MemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax;
        shares = Use.all().stream()
                .map(use -> new Share(bytesMax / 100 * use.percent))
                .toList();
    }

    /** Returns a new budget of this size. Throws {@link IllegalArgumentException} if it is below 1 KiB. */
    public static MemoryBudget of(long bytesMax) {
        if (bytesMax < 1 << 10) {
            throw new IllegalArgumentException("a memory budget needs at least 1024 bytes, has " + bytesMax);
        }
        return new MemoryBudget(bytesMax);
    }

    /** Returns a third of the maximum heap, in bytes. */
    public static long defaultBytes() {
        return DEFAULT_BYTES;
    }

    /** Opens an account for one queue. An account that holds nothing and does not wait need not be closed. */
    public Account open(Use use) {
        return new Account(share(use));
    }

    /**
     * Adds bytes to a share. A negative number takes back bytes that were added. The other shares stay as they are, and
     * a share grows by at most the size of the budget. The runtime calls this for a replica with its own {@code
     * pendingMax}.
     *
     * @return false if the share is now smaller than all added bytes together
     * @throws IllegalArgumentException if this takes back more than was added
     */
    public boolean enlarge(Use use, long bytes) {
        Share share = share(use);
        List<Runnable> served;
        boolean fits;
        synchronized (share) {
            long added = Math.addExact(share.addedBytes, bytes);
            if (added < 0) {
                throw new IllegalArgumentException("only " + share.addedBytes + " bytes were added to " + use);
            }
            share.bytesMax += Math.min(added, bytesMax) - Math.min(share.addedBytes, bytesMax);
            share.addedBytes = added;
            fits = added <= share.bytesMax;
            served = share.serveWaiters(new Account(share));
        }
        Account.run(served);
        return fits;
    }

    /** Returns the size of the budget, in bytes, without what {@link #enlarge} has added. */
    public long bytesMax() {
        return bytesMax;
    }

    /** Returns the size of a share, in bytes. */
    public long bytesMax(Use use) {
        return share(use).bytesMax;
    }

    /** Returns the bytes that all accounts hold. */
    public long usedBytes() {
        return sum(share -> share.used);
    }

    /** Returns the bytes that the accounts of a share hold. */
    public long usedBytes(Use use) {
        return share(use).used;
    }

    /** Returns how often an account was refused or had to wait. */
    public long refusals() {
        return sum(share -> share.refusals);
    }

    /** Returns how often an account of a share was refused or had to wait. */
    public long refusals(Use use) {
        return share(use).refusals;
    }

    private Share share(Use use) {
        return shares.get(Use.all().indexOf(use));
    }

    private long sum(ToLongFunction<Share> value) {
        return shares.stream().mapToLong(value).sum();
    }

    /** Its lock guards it and its accounts. */
    private static final class Share {
        private final long reserve;
        private final Set<Account> modestWaiters = new LinkedHashSet<>();
        private final Set<Account> otherWaiters = new LinkedHashSet<>();
        private volatile long bytesMax;
        private volatile long used;
        private volatile long refusals;

        @Racy("hasRoom reads it without the lock, and its answer is only a hint")
        private long usedByModest;

        private long addedBytes;

        Share(long bytesMax) {
            this.bytesMax = bytesMax;
            reserve = bytesMax / 8;
        }

        long free() {
            return bytesMax - reserve - used;
        }

        boolean admits(long held, long bytes) {
            long after = held + bytes;
            if (after <= GUARANTEED_BYTES || (after <= MODEST_BYTES && usedByModest + bytes <= reserve)) {
                return true;
            }
            return held <= MODEST_BYTES ? free() > 0 : after / HELD_PER_FREE_MAX <= free() - bytes;
        }

        synchronized void add(Account account, long bytes) {
            long before = account.held;
            long after = before + bytes;
            // First, so that the volatile fields publish it to hasRoom.
            usedByModest += (after <= MODEST_BYTES ? after : 0) - (before <= MODEST_BYTES ? before : 0);
            account.held = after;
            used += bytes;
        }

        synchronized void refused() {
            refusals++;
        }

        /** Serves waiting accounts in the order of their arrival, and returns their callbacks. */
        List<Runnable> serveWaiters(Account releaser) {
            if (modestWaiters.isEmpty() && otherWaiters.isEmpty()) {
                return List.of();
            }
            List<Runnable> served = new ArrayList<>();
            for (Iterator<Account> all = otherWaiters.iterator(); all.hasNext() && free() > 0; ) {
                if (serve(all.next(), served)) {
                    all.remove();
                }
            }
            for (Iterator<Account> all = modestWaiters.iterator(); all.hasNext() && serve(all.next(), served); ) {
                all.remove();
            }
            if (serve(releaser, served)) {
                forget(releaser);
            }
            return Collections.unmodifiableList(served);
        }

        private boolean serve(Account account, List<Runnable> served) {
            Runnable granted = account.granted;
            if (granted == null || !admits(account.held, account.wanted)) {
                return false;
            }
            served.add(granted);
            account.granted = null;
            add(account, account.wanted);
            return true;
        }

        void addWaiter(Account account, long bytes, Runnable whenGranted) {
            if (account.granted == null) {
                refused();
            }
            account.wanted = bytes;
            account.granted = whenGranted;
            boolean isModest = account.held + bytes <= MODEST_BYTES;
            (isModest ? otherWaiters : modestWaiters).remove(account);
            (isModest ? modestWaiters : otherWaiters).add(account);
        }

        void forget(Account account) {
            account.granted = null;
            if (!modestWaiters.isEmpty() || !otherWaiters.isEmpty()) {
                modestWaiters.remove(account);
                otherWaiters.remove(account);
            }
        }
    }

    /** The memory of one queue. Count the overhead of objects and all copies, too. */
    public static final class Account implements AutoCloseable {
        private final Share share;
        private volatile long held;
        private long wanted;
        private @Nullable Runnable granted;
        private volatile boolean isClosed;

        private Account(Share share) {
            this.share = share;
        }

        /** Takes the bytes if the share has room for them. Returns false if not, or if this account is closed. */
        public boolean tryAcquire(long bytes) {
            synchronized (share) {
                if (isClosed) {
                    return false;
                } else if (!share.admits(held, bytes)) {
                    share.refused();
                    return false;
                }
                share.add(this, bytes);
                return true;
            }
        }

        /** Returns whether {@link #tryAcquire} would succeed now. */
        public boolean hasRoom(long bytes) {
            // Without the lock, because virtual threads ask. Only a change in progress can be seen in part.
            return !isClosed && share.admits(held, bytes);
        }

        /**
         * Takes the bytes and returns true, or waits for them and returns false. A later call replaces the wait,
         * and keeps its place.
         *
         * @param whenGranted runs when the bytes have been taken after a wait, on the thread that released memory. That
         *     thread may hold locks, so it must only schedule work, and must not throw
         */
        public boolean acquireOrWait(long bytes, Runnable whenGranted) {
            synchronized (share) {
                if (hasRoom(bytes)) {
                    share.forget(this);
                    share.add(this, bytes);
                    return true;
                } else if (!isClosed) {
                    share.addWaiter(this, bytes, whenGranted);
                }
                return false;
            }
        }

        /** Takes the bytes even if the share has no room. The caller must limit them in another way. */
        public void acquire(long bytes) {
            synchronized (share) {
                if (!isClosed) {
                    share.add(this, bytes);
                }
            }
        }

        /**
         * Returns bytes, of one item or of several. Has no effect if this account is closed.
         *
         * @throws IllegalStateException if this account holds fewer
         */
        public void release(long bytes) {
            List<Runnable> served;
            synchronized (share) {
                if (isClosed) {
                    return;
                } else if (bytes > held) {
                    throw new IllegalStateException("releases " + bytes + " bytes, but holds " + held);
                }
                share.add(this, -bytes);
                served = share.serveWaiters(this);
            }
            run(served);
        }

        /** Allocates nothing, because memory is also released after an allocation has failed. */
        private static void run(List<Runnable> served) {
            for (int i = 0; i < served.size(); i++) {
                served.get(i).run();
            }
        }

        /** Returns the bytes that this account holds. */
        public long heldBytes() {
            return held;
        }

        /** Returns all bytes and ends a wait. Calling it again has no effect. */
        @Override
        public void close() {
            List<Runnable> served;
            synchronized (share) {
                isClosed = true;
                share.forget(this);
                share.add(this, -held);
                served = share.serveWaiters(this);
            }
            run(served);
        }
    }
}
