// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.GroupCalls;
import io.consenso.shedlock.LockGroup.NoAnswer;
import io.consenso.shedlock.LockReply.Outcome;
import io.consenso.spi.Host;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import net.javacrumbs.shedlock.support.LockException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Provides the locks of ShedLock from a group whose state machine is a {@link ShedLockMachine}. That class explains which
 * clock counts.
 *
 * <p>Each call waits for the group for at most 10 seconds. Without an answer, it logs one warning: {@link #lock} and
 * {@link SimpleLock#extend} return empty, and {@link SimpleLock#unlock} continues in the background. A lock whose
 * extension has failed can still be unlocked.
 *
 * <p>A lock ends after {@code lockAtMostFor}, unless the provider {@linkplain #withKeepAlive keeps it alive}.
 *
 * <p>A new history of the group lacks the locks of running jobs. So after its client has followed one, the provider takes
 * no lock until that lock's {@code lockAtMostFor} has passed.
 *
 * <p>Thread-safe. Do not call it from a callback of the replica or client. It needs no closing.
 */
public final class ConsensoLockProvider implements ExtensibleLockProvider {
    private static final Logger LOG = ForeignText.logger(ConsensoLockProvider.class);

    /** A reply within this time is never late. ShedLock's contract grants locks that are shorter than a round trip. */
    private static final long PROMPT_MILLIS = 100;

    /** Leaves room for proxies and wrappers between a {@link KeepAliveLockProvider} and this class. */
    private static final int CALLERS_MAX = 33;

    private final LockGroup group;
    private final Host host;
    private final boolean keepsAlive;

    /**
     * Creates a provider on a {@code Replica} or a remote {@code Client}, which the caller closes. A decorator of them must
     * not block in {@code propose}: the extensions of a lock wait for it, and so does each call of the provider.
     */
    public ConsensoLockProvider(GroupCalls group) {
        this(group, Host.system(), ConsensoLockProvider::runAfterPause);
    }

    ConsensoLockProvider(GroupCalls group, Host host, Executor afterPause) {
        this(new LockGroup(Objects.requireNonNull(group, "group"), host, afterPause), host, false);
    }

    private ConsensoLockProvider(LockGroup group, Host host, boolean keepsAlive) {
        this.group = group;
        this.host = host;
        this.keepsAlive = keepsAlive;
    }

    /** The timer of {@code CompletableFuture} would not do: the application's timeouts run their callbacks on it. */
    private static void runAfterPause(Runnable task) {
        Host.Lane lane = Host.system().lane("shedlock");
        lane.after(SECONDS.toNanos(1), () -> {
            try (lane) {
                task.run();
            }
        });
    }

    /**
     * Returns a provider that extends each lock until it is unlocked, after each third of {@code lockAtMostFor}. That time
     * then only says how long the lock outlasts a process that has failed, and a job that hangs keeps its lock. The
     * extensions need no thread of the application, and are repeated if they fail.
     *
     * <p>Every provider does this for the locks that ShedLock's {@code KeepAliveLockProvider} asks for, because the job may
     * occupy the executor of that class.
     */
    public ConsensoLockProvider withKeepAlive() {
        return new ConsensoLockProvider(group, host, true);
    }

    /**
     * Returns the lock, with at least three quarters of {@code lockAtMostFor} left if that is 400 ms or more. Returns
     * empty if the lock is held or was held while the request was delayed, if the group does not answer, or if the thread
     * is interrupted. The interrupt stays set.
     *
     * @throws IllegalArgumentException if the name is longer than 256 bytes in UTF-8
     * @throws LockException if the replica or client has stopped, if the group has another state machine, or if it holds
     *     too many locks
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        String name = configuration.getName();
        if (Bytes.ofUtf8(name).length() > LockCommand.NAME_BYTES_MAX) {
            throw new IllegalArgumentException("the name of a lock may have at most " + LockCommand.NAME_BYTES_MAX
                    + " bytes in UTF-8: " + ForeignText.quoted(name));
        }
        if (Thread.currentThread().isInterrupted()) {
            return Optional.empty();
        }
        return new HeldLock(UUID.randomUUID(), configuration).acquire();
    }

    private static boolean isCalledToKeepAlive() {
        return StackWalker.getInstance()
                .walk(frames -> frames.limit(CALLERS_MAX)
                        .anyMatch(frame -> frame.getClassName().equals(KeepAliveLockProvider.class.getName())));
    }

    private long millisSince(long startNanos) {
        return NANOSECONDS.toMillis(host.nanoTime() - startNanos);
    }

    /** One grant or extension. Unlike ShedLock's base class, it stays usable if an extension fails. */
    private final class HeldLock implements SimpleLock {
        private final UUID holder;
        private final String name;
        private final long atMostMillis;
        private final long atLeastMillis;

        /** Whether a {@link KeepAliveLockProvider} has asked for it. */
        private volatile boolean isWrapped;

        private volatile boolean isUsed;
        private volatile @Nullable Extensions extensions;

        /** The log time from which {@link #atLeastMillis} counts. */
        private volatile long sinceMillis;

        HeldLock(UUID holder, LockConfiguration configuration) {
            this.holder = holder;
            name = configuration.getName();
            atMostMillis = MILLISECONDS.convert(configuration.getLockAtMostFor());
            atLeastMillis = Math.max(0, MILLISECONDS.convert(configuration.getLockAtLeastFor()));
        }

        Optional<SimpleLock> acquire() {
            if (mayBeHeldInFormerHistory()) {
                return Optional.empty();
            }
            long startNanos = host.nanoTime();
            long askedAtMillis = host.wallMillis();
            boolean wasGranted = false;
            try {
                while (true) {
                    long sentNanos = host.nanoTime();
                    LockCommand command = LockCommand.lock(name, holder, atMostMillis, askedAtMillis);
                    LockReply reply = group.call(command, startNanos);
                    if (mayBeHeldInFormerHistory()) {
                        group.unlockInBackground(LockCommand.unlock(name, holder, 0), atMostMillis);
                        return Optional.empty();
                    } else if (reply.outcome() == Outcome.DONE) {
                        if (isFresh(sentNanos)) {
                            sinceMillis = reply.nowMillis();
                            isWrapped = isCalledToKeepAlive();
                            if (keepsAlive || isWrapped) {
                                extensions = Extensions.start(group, host, command, sentNanos, abandonment());
                            }
                            return Optional.of(this);
                        }
                        wasGranted = true;
                    } else if (!wasGranted && wasFreeAt(startNanos, reply)) {
                        askedAtMillis = reply.untilMillis();
                    } else {
                        logIfRestored(reply);
                        return Optional.empty();
                    }
                }
            } catch (NoAnswer e) {
                if (!mayBeHeldInFormerHistory()) {
                    LOG.warn("Skipping {}, because its lock was not acquired: {}", quotedName(), e.getMessage());
                }
                if (wasGranted || e.mayBeApplied()) {
                    group.unlockInBackground(LockCommand.unlock(name, holder, 0), atMostMillis);
                }
                return Optional.empty();
            } catch (LockException e) {
                if (mayBeHeldInFormerHistory()) {
                    return Optional.empty();
                }
                throw e;
            }
        }

        /** A {@link KeepAliveLockProvider} drops the lock without an unlock if its executor refuses a task. */
        private BooleanSupplier abandonment() {
            WeakReference<HeldLock> self = new WeakReference<>(this);
            return isWrapped ? () -> self.refersTo(null) : () -> false;
        }

        private boolean mayBeHeldInFormerHistory() {
            long leftMillis = atMostMillis - group.millisInNewHistory();
            if (leftMillis > 0) {
                LOG.warn(
                        "Skipping {} for {} ms more, because the group has a new history and a job of the former one may run",
                        quotedName(),
                        leftMillis);
            }
            return leftMillis > 0;
        }

        /** A backup has the locks of the jobs that ran when it was taken. No process releases them. */
        private void logIfRestored(LockReply refusal) {
            long leftMillis = refusal.untilMillis() - refusal.nowMillis();
            if (leftMillis > 0 && group.mayHaveRestored(atMostMillis - leftMillis)) {
                LOG.info(
                        "Skipping {}, because its lock is held for {} ms more. The group was restored or recovered, so the"
                                + " lock may be that of a job that has ended",
                        quotedName(),
                        leftMillis);
            }
        }

        /** The time of a lock may have begun when its command was sent. If much of it is gone, the caller asks again. */
        private boolean isFresh(long sentNanos) {
            return millisSince(sentNanos) <= Math.max(PROMPT_MILLIS, atMostMillis / 4);
        }

        /** A request also seems late if the clock of this process is behind. Then the lock was free for the whole call. */
        private boolean wasFreeAt(long startNanos, LockReply reply) {
            long freeMillis = reply.nowMillis() - reply.untilMillis();
            return reply.outcome() == Outcome.LATE && millisSince(startNanos) <= freeMillis + PROMPT_MILLIS;
        }

        @Override
        public Optional<SimpleLock> extend(Duration lockAtMostFor, Duration lockAtLeastFor) {
            requireUnused();
            HeldLock extended =
                    new HeldLock(holder, new LockConfiguration(Instant.EPOCH, name, lockAtMostFor, lockAtLeastFor));
            extended.isWrapped = isWrapped;
            isUsed = extended.renew();
            Extensions running = extensions;
            if (isUsed && running != null) {
                extended.extensions = running;
                running.continueWith(extended.atMostMillis, extended.abandonment());
            }
            return isUsed ? Optional.of(extended) : Optional.empty();
        }

        private boolean renew() {
            long startNanos = host.nanoTime();
            try {
                while (true) {
                    long sentNanos = host.nanoTime();
                    LockReply reply = group.call(LockCommand.extend(name, holder, atMostMillis), startNanos);
                    if (reply.outcome() != Outcome.DONE || isFresh(sentNanos)) {
                        sinceMillis = reply.nowMillis();
                        return reply.outcome() == Outcome.DONE;
                    }
                }
            } catch (NoAnswer | LockException e) {
                // The executor of a KeepAliveLockProvider would hide an exception.
                LOG.warn("The lock {} was not extended: {}", quotedName(), e.getMessage());
                return false;
            }
        }

        /** Does not throw for a failure, which would replace the result of the job. */
        @Override
        public void unlock() {
            // First, because the job has also ended if it has ignored the result of an extension.
            long movedMillis = stopExtensions();
            requireUnused();
            isUsed = true;
            LockCommand unlock = LockCommand.unlock(name, holder, Math.max(0, atLeastMillis - movedMillis));
            try {
                if (group.call(unlock, host.nanoTime()).outcome() == Outcome.ENDED) {
                    LOG.warn("The lock {} ended before its job; lockAtMostFor is {} ms", quotedName(), atMostMillis);
                }
            } catch (NoAnswer e) {
                LOG.warn("The lock {} is not released yet: {}", quotedName(), e.getMessage());
                group.unlockInBackground(unlock, atMostMillis);
            } catch (LockException e) {
                LOG.warn("The lock {} stays until lockAtMostFor has passed: {}", quotedName(), e.getMessage());
            }
        }

        /** Returns how far they have moved the time from which the group counts {@code lockAtLeastFor}. */
        private long stopExtensions() {
            Extensions running = extensions;
            if (running == null) {
                return 0;
            }
            running.stop();
            return Math.max(0, running.sinceMillis() - sinceMillis);
        }

        private void requireUnused() {
            if (isUsed) {
                throw new IllegalStateException("the lock " + quotedName() + " was already unlocked or extended");
            }
        }

        private String quotedName() {
            return ForeignText.quoted(name);
        }
    }
}
