// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.runtime.ReplicaOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Open-loop load: commands arrive at random moments, whether or not earlier ones were answered. */
final class OpenLoad {
    static final Duration TIMEOUT = ReplicaOptions.defaults().requestTimeout();

    /** A call that has ended. The numbers rise in the order of submission. */
    record Call(
            int number,
            int caller,
            long beganNanos,
            long endedNanos,
            @Nullable Throwable failure) {
        boolean succeeded() {
            return failure == null;
        }

        boolean wasRefused() {
            return failure instanceof ConsensusException known && !known.mayBeApplied();
        }
    }

    /** Submits the command of a caller. */
    interface Route {
        CompletableFuture<Bytes> propose(int caller, Bytes command);
    }

    private final Testbed bed;
    private final RandomGenerator random;
    private final Route route;
    private final List<Call> ended = new ArrayList<>();
    private int submitted;

    OpenLoad(Testbed bed, RandomGenerator random, Route route) {
        this.bed = bed;
        this.random = random;
        this.route = route;
    }

    /** Schedules arrivals from now on, as a Poisson process. Does not wait for them. */
    void offer(double perSecond, Duration time, Runnable arrival) {
        long began = bed.nowNanos();
        for (long at = pauseNanos(perSecond); at < time.toNanos(); at += pauseNanos(perSecond)) {
            bed.after(Duration.ofNanos(Math.max(0, began + at - bed.nowNanos())), arrival);
        }
    }

    private long pauseNanos(double perSecond) {
        return 1 + (long) (-StrictMath.log(1 - random.nextDouble()) * 1e9 / perSecond);
    }

    /** Submits a command. After a failure, the caller tries a new one about 100 ms later, at most so many times. */
    void submit(int caller, int bytes, int retries) {
        int number = nextNumber();
        long began = bed.nowNanos();
        Future<?> _ = route.propose(caller, NumberedCommands.command(number, bytes))
                .whenComplete((_, thrown) -> {
                    Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
                    end(new Call(number, caller, began, bed.nowNanos(), failure));
                    if (failure != null && retries > 0) {
                        bed.after(Duration.ofNanos(pauseNanos(10)), () -> submit(caller, bytes, retries - 1));
                    }
                });
    }

    private synchronized int nextNumber() {
        return submitted++;
    }

    private synchronized void end(Call call) {
        ended.add(call);
    }

    private synchronized int open() {
        return submitted - ended.size();
    }

    /** Waits until all calls have ended. Throws {@link AssertionError} if one outlasts its deadline. */
    void drain() {
        long deadline = bed.nowNanos() + TIMEOUT.plusSeconds(2).toNanos();
        while (open() > 0) {
            if (bed.nowNanos() > deadline) {
                throw new AssertionError("deadline: " + open() + " calls do not end");
            }
            bed.run(Duration.ofMillis(200));
        }
    }

    synchronized List<Call> calls() {
        return List.copyOf(ended);
    }

    /** Returns how many calls per second succeeded in the last part of the time so far. */
    double goodput(Duration last) {
        long from = bed.nowNanos() - last.toNanos();
        return calls().stream()
                        .filter(call -> call.succeeded() && call.endedNanos() >= from)
                        .count()
                * 1e9
                / last.toNanos();
    }
}
