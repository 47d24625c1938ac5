// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.GroupCalls;
import io.consenso.GroupIdentity;
import io.consenso.GroupPosition;
import io.consenso.client.Client;
import io.consenso.internal.calls.LibraryCalls;
import io.consenso.runtime.Replica;
import io.consenso.shedlock.LockReply.Outcome;
import io.consenso.spi.Host;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import net.javacrumbs.shedlock.support.LockException;
import org.jspecify.annotations.Nullable;

/** Sends commands to the group of a {@link ShedLockMachine} and waits for the replies. Thread-safe. */
final class LockGroup {
    static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
    static final int REPEATED_UNLOCKS_MAX = 1_000;
    private static final long REPEAT_MILLIS_MAX = TimeUnit.HOURS.toMillis(1);

    private final GroupCalls group;
    private final Host host;
    private final Executor afterPause;
    private final long createdNanos;
    private final Semaphore repeatedUnlocks = new Semaphore(REPEATED_UNLOCKS_MAX);
    private final AtomicReference<@Nullable Seen> history = new AtomicReference<>();

    private record Seen(GroupIdentity identity, OptionalLong followedNanos) {}

    /** The group has not answered, but may answer a later command. */
    static final class NoAnswer extends Exception {
        private static final long serialVersionUID = 1;
        private final boolean mayBeApplied;

        NoAnswer(String reason, boolean mayBeApplied) {
            super(reason, null, false, false);
            this.mayBeApplied = mayBeApplied;
        }

        boolean mayBeApplied() {
            return mayBeApplied;
        }
    }

    LockGroup(GroupCalls group, Host host, Executor afterPause) {
        this.group = group;
        this.host = host;
        this.afterPause = afterPause;
        createdNanos = host.nanoTime();
    }

    /**
     * Returns the reply if it arrives within {@link #WAIT_NANOS_MAX} of the start. An interrupt ends only the wait for a
     * new lock, because a job that leaves its thread interrupted must still unlock.
     *
     * @throws LockException if repeating the command does not help
     */
    LockReply call(LockCommand command, long startNanos) throws NoAnswer {
        long leftNanos = WAIT_NANOS_MAX - (host.nanoTime() - startNanos);
        if (leftNanos <= 0) {
            throw new NoAnswer("the replies of the group took too long for lockAtMostFor", true);
        }
        CompletableFuture<Bytes> reply =
                command.verb() == LockCommand.Verb.EXTEND ? renew(command.encode()) : group.propose(command.encode());
        if (command.verb() == LockCommand.Verb.LOCK) {
            host.await(reply, leftNanos);
            if (Thread.currentThread().isInterrupted()) {
                throw new NoAnswer("the thread was interrupted", true);
            }
        } else {
            host.awaitUninterruptibly(reply, leftNanos);
        }
        if (!reply.isDone()) {
            throw new NoAnswer("the group did not answer within 10 s", true);
        }
        return decode(command, result(command, reply));
    }

    /** Sends a command that keeps the lock of a running job, without waiting. */
    CompletableFuture<LockReply> send(LockCommand command) {
        // Turns an exception of the call into a failure of the future.
        return CompletableFuture.completedFuture(command.encode())
                .thenCompose(this::renew)
                .thenApply(reply -> decode(command, reply));
    }

    private CompletableFuture<Bytes> renew(Bytes command) {
        return group instanceof Replica || group instanceof Client
                ? LibraryCalls.renew(command, group::propose)
                : LibraryCalls.renewIndirectly(command, group::propose);
    }

    /**
     * Returns how long ago a client was first seen to have followed a new history, or {@link Long#MAX_VALUE} if it has not.
     */
    long millisInNewHistory() {
        GroupPosition position = group.position();
        Seen seen = history.updateAndGet(before -> {
            if (position.equals(GroupPosition.ZERO)) {
                return before;
            }
            boolean isNew = before != null && before.identity().differsFrom(position.identity());
            OptionalLong since = before == null ? OptionalLong.empty() : before.followedNanos();
            return new Seen(position.identity(), isNew ? OptionalLong.of(host.nanoTime()) : since);
        });
        return seen == null || seen.followedNanos().isEmpty()
                ? Long.MAX_VALUE
                : TimeUnit.NANOSECONDS.toMillis(
                        host.nanoTime() - seen.followedNanos().getAsLong());
    }

    /** Returns whether the group was restored or recovered, and may have had a lock of this age before this object. */
    boolean mayHaveRestored(long ageMillis) {
        return group.position().identity().historyId() != 0
                && ageMillis > TimeUnit.NANOSECONDS.toMillis(host.nanoTime() - createdNanos);
    }

    private static Bytes result(LockCommand command, CompletableFuture<Bytes> reply) throws NoAnswer {
        try {
            return reply.join();
        } catch (CompletionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            if (cause instanceof ConsensusException known && isTemporary(known)) {
                throw new NoAnswer(ForeignText.reason(known), known.mayBeApplied());
            }
            throw new LockException(failed(command, ForeignText.reason(cause)), cause);
        }
    }

    private static LockReply decode(LockCommand command, Bytes bytes) {
        LockReply reply = LockReply.decode(bytes).orElse(null);
        if (reply == null || reply.outcome() == Outcome.MALFORMED) {
            throw new LockException(failed(command, "the state machine of the group is not a ShedLockMachine"));
        }
        if (reply.outcome() == Outcome.FULL) {
            throw new LockException(failed(command, "the group already holds " + ShedLockMachine.LOCKS_MAX + " locks"));
        }
        return reply;
    }

    private static String failed(LockCommand command, String reason) {
        return "the request for the lock " + ForeignText.quoted(command.name()) + " failed: " + reason;
    }

    static boolean isTemporary(@Nullable Throwable failure) {
        if (!(failure instanceof ConsensusException known)) {
            return false;
        }
        return switch (known) {
            case ConsensusException.NotLeader _,
                    ConsensusException.OutcomeUnknown _,
                    ConsensusException.Overloaded _,
                    ConsensusException.NoSpace _ -> true;
            case ConsensusException.ChangeRefused _,
                    ConsensusException.NotSupported _,
                    ConsensusException.TooLarge _,
                    ConsensusException.Rejected _,
                    ConsensusException.Halted _ -> false;
        };
    }

    /**
     * Sends an unlock without waiting, and repeats it until the group answers or the lock has ended anyway. The commands
     * of a replica or client are applied in order or never, so it also undoes a request whose outcome is unknown.
     */
    void unlockInBackground(LockCommand unlock, long lockMillis) {
        if (repeatedUnlocks.tryAcquire()) {
            repeat(unlock, host.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(lockMillis, REPEAT_MILLIS_MAX)));
        } else {
            var _ = group.propose(unlock.encode());
        }
    }

    private void repeat(LockCommand unlock, long endNanos) {
        var _ = group.propose(unlock.encode()).whenComplete((_, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (isTemporary(cause) && endNanos - host.nanoTime() > 0) {
                afterPause.execute(() -> repeat(unlock, endNanos));
            } else {
                repeatedUnlocks.release();
            }
        });
    }
}
