// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.consenso.ForeignText;
import io.consenso.shedlock.LockReply.Outcome;
import io.consenso.spi.Host;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Extends one lock after each third of its time, on a lane of its own, until {@link #stop}. If the lock has ended although
 * its job runs, takes it again as soon as it is free. Thread-safe.
 */
final class Extensions {
    private static final Logger LOG = ForeignText.logger(ConsensoLockProvider.class);
    private static final long PERIOD_NANOS_MIN = MILLISECONDS.toNanos(10);
    private static final long RETRY_NANOS_MAX = SECONDS.toNanos(1);

    private final LockGroup group;
    private final Host host;
    private final Host.Lane lane;
    private final LapseWatch watch;
    private final String name;
    private final UUID holder;
    private volatile long sinceMillis;
    private volatile BooleanSupplier isAbandoned;

    // Lane only.
    private long atMostMillis;
    private long extendedNanos;
    private boolean isFailing;
    private boolean isLost;

    /** Only the timer and the reply of the latest command count. */
    private long sent;

    /** The latest command at the first failure that is not temporary, since the last other outcome. */
    private long sentBeforeHalt = Long.MAX_VALUE;

    private Extensions(LockGroup group, Host host, LockCommand granted, long askedNanos, BooleanSupplier isAbandoned) {
        this.group = group;
        this.host = host;
        this.isAbandoned = isAbandoned;
        name = granted.name();
        holder = granted.holder();
        atMostMillis = granted.millis();
        extendedNanos = askedNanos;
        lane = host.lane("shedlock");
        watch = new LapseWatch(host, name);
    }

    /**
     * Starts the extensions.
     *
     * @param askedNanos when the command was sent
     * @param isAbandoned whether nobody can unlock any more
     */
    static Extensions start(
            LockGroup group, Host host, LockCommand granted, long askedNanos, BooleanSupplier isAbandoned) {
        Extensions extensions = new Extensions(group, host, granted, askedNanos, isAbandoned);
        extensions.watch.confirmed(0, askedNanos, granted.millis());
        extensions.lane.execute(() -> extensions.sendAfter(extensions.periodNanos() - (host.nanoTime() - askedNanos)));
        return extensions;
    }

    /** Returns the log time of the latest extension that was answered, or 0. */
    long sinceMillis() {
        return sinceMillis;
    }

    /** Continues with another time. Extends at once, because an extension with the former time may have come last. */
    void continueWith(long millis, BooleanSupplier abandoned) {
        // At once, because the former object may be collected before the lane runs.
        isAbandoned = abandoned;
        lane.execute(() -> {
            atMostMillis = millis;
            send();
        });
    }

    /** Sends nothing after it has returned, so an unlock is the last command of the holder. */
    void stop() {
        watch.close();
        lane.close();
    }

    private long periodNanos() {
        return Math.max(PERIOD_NANOS_MIN, MILLISECONDS.toNanos(atMostMillis) / 3);
    }

    private void sendAfter(long delayNanos) {
        long latest = sent;
        lane.after(Math.max(0, delayNanos), () -> {
            if (sent == latest) {
                send();
            }
        });
    }

    private void send() {
        if (isAbandoned.getAsBoolean()) {
            LOG.warn("The lock {} was dropped without an unlock, and ends after lockAtMostFor", quotedName());
            stop();
            return;
        }
        long number = ++sent;
        long sentNanos = host.nanoTime();
        LockCommand command = isLost
                ? LockCommand.lock(name, holder, atMostMillis, Long.MAX_VALUE)
                : LockCommand.extend(name, holder, atMostMillis);
        var _ = sendWatched(command, number, sentNanos)
                .whenComplete((reply, failure) -> lane.execute(() -> {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    boolean isHalted = cause != null && !LockGroup.isTemporary(cause);
                    sentBeforeHalt = isHalted ? Math.min(sentBeforeHalt, sent) : Long.MAX_VALUE;
                    if (cause != null && !mayRetry(cause, number)) {
                        stop();
                    } else if (sent == number) {
                        ended(reply, sentNanos);
                    }
                }));
        // A callback of the application on the same replica or client may hold up the reply.
        sendAfter(periodNanos());
    }

    private CompletableFuture<LockReply> sendWatched(LockCommand command, long number, long sentNanos) {
        watch.sending(Thread.currentThread());
        CompletableFuture<LockReply> answered = group.send(command);
        watch.sending(null);
        return answered.thenApply(reply -> {
            if (reply.outcome() == Outcome.DONE) {
                watch.confirmed(number, sentNanos, command.millis());
            }
            return reply;
        });
    }

    private void ended(@Nullable LockReply reply, long sentNanos) {
        if (reply != null && reply.outcome() == Outcome.DONE) {
            extended(reply, sentNanos);
        } else if (reply != null && !isLost) {
            LOG.warn("The lock {} ended while its job runs, so the job may run twice. Taking it again", quotedName());
            isLost = true;
            send();
        } else {
            sendAfter(Math.min(RETRY_NANOS_MAX, periodNanos() / 3));
        }
    }

    private void extended(LockReply reply, long sentNanos) {
        if (isLost || isFailing) {
            LOG.info("The lock {} is held and extended again", quotedName());
        }
        isLost = false;
        isFailing = false;
        sinceMillis = reply.nowMillis();
        extendedNanos = sentNanos;
    }

    /** Logs the failure. A client that follows a new history halts the commands that wait, but not the next ones. */
    private boolean mayRetry(Throwable failure, long number) {
        boolean hasEnded = host.nanoTime() - extendedNanos > MILLISECONDS.toNanos(atMostMillis);
        if (hasEnded && number > sentBeforeHalt) {
            LOG.error(
                    "The lock {} has ended and cannot be extended, so its job may run twice: {}",
                    quotedName(),
                    ForeignText.reason(failure));
            return false;
        }
        if (!isFailing) {
            LOG.warn("The lock {} was not extended; trying again: {}", quotedName(), ForeignText.reason(failure));
        }
        isFailing = true;
        return true;
    }

    private String quotedName() {
        return ForeignText.quoted(name);
    }
}
