// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.load;

import io.consenso.tests.processes.cluster.ProcessCluster.Probe;
import io.consenso.tests.processes.cluster.Seed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/**
 * Runs clients, each on a thread of its own. They record their requests in one {@link Audit}. A subclass adds the requests
 * of its application. One thread controls the load.
 */
public class Load implements AutoCloseable {
    private static final long STOP_MINUTES_MAX = 2;

    private final Waiting waiting;
    private final Audit audit;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Clients> started = new ArrayList<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    /** Sends requests to the system under test. */
    public interface Actor {
        /** Sends a few requests, and waits for their results. An exception ends this client and fails the load. */
        void step(RandomGenerator random) throws Exception;

        /** Runs after the last step. */
        default void disconnect() {}
    }

    /** Waits until a condition holds, and throws {@link IllegalStateException} after a timeout. */
    public interface Waiting {
        void await(String what, Probe<Boolean, RuntimeException> condition) throws InterruptedException;
    }

    /** Clients that were started together. */
    public static final class Clients {
        private final CountDownLatch stop = new CountDownLatch(1);
        private final List<CompletableFuture<Void>> ends = new ArrayList<>();

        private Clients() {}

        /** Lets each client end after its current step. */
        public void requestStop() {
            stop.countDown();
        }

        public boolean haveStopped() {
            return ends.stream().allMatch(CompletableFuture::isDone);
        }

        public void awaitStopped() {
            ends.forEach(
                    end -> end.orTimeout(STOP_MINUTES_MAX, TimeUnit.MINUTES).join());
        }
    }

    public Load(Waiting waiting) {
        this(waiting, new Audit());
    }

    public Load(Waiting waiting, Audit audit) {
        this.waiting = waiting;
        this.audit = audit;
    }

    public final Audit audit() {
        return audit;
    }

    /**
     * Starts further clients.
     *
     * @param pause the time between two steps of a client
     * @param actors creates the actor for each number from 0
     */
    public final Clients start(int count, Duration pause, IntFunction<Actor> actors) {
        Clients clients = new Clients();
        started.add(clients);
        for (int number = 0; number < count; number++) {
            Actor actor = actors.apply(number);
            RandomGenerator random = Seed.random();
            clients.ends.add(CompletableFuture.runAsync(() -> run(actor, random, pause, clients.stop), threads));
        }
        return clients;
    }

    private void run(Actor actor, RandomGenerator random, Duration pause, CountDownLatch stop) {
        try {
            do {
                actor.step(random);
            } while (!stop.await(pause.toNanos(), TimeUnit.NANOSECONDS));
        } catch (Throwable e) {
            fail(e);
        } finally {
            actor.disconnect();
        }
    }

    /** Fails the load. Any thread may call this. */
    protected final void fail(Throwable failure) {
        failures.add(failure);
    }

    /** Throws {@link IllegalStateException} with the first failure of a client. */
    public final void requireNoFailure() {
        if (!failures.isEmpty()) {
            throw new IllegalStateException(failures.element());
        }
    }

    /** Waits until the condition holds. Throws as soon as a client has failed. */
    public final void await(String what, BooleanSupplier condition) throws InterruptedException {
        waiting.await(what, () -> {
            boolean holds = condition.getAsBoolean();
            requireNoFailure();
            return holds;
        });
    }

    /** Waits until so many writes are acknowledged in all. */
    public final void awaitAcknowledged(long count) throws InterruptedException {
        await(count + " acknowledged writes", () -> audit.acknowledgedCount() >= count);
    }

    public final void awaitMore(long count) throws InterruptedException {
        awaitAcknowledged(audit.acknowledgedCount() + count);
    }

    /** Waits for a write that begins from now on, and returns the time of its acknowledgement. */
    public final long awaitNewWriteNanos() throws InterruptedException {
        int first = audit.nextId();
        await("a new write", () -> audit.timings(first).writes().count() > 0);
        return audit.timings(first).writes().firstNanos().orElseThrow();
    }

    /** Lets all clients end after their current steps. */
    public final void requestStop() {
        started.forEach(Clients::requestStop);
    }

    /** Stops all clients, and waits for their last steps. Throws if one has failed. */
    public final void stop() {
        requestStop();
        started.forEach(Clients::awaitStopped);
        requireNoFailure();
    }

    /** Interrupts the clients that still run. */
    @Override
    public void close() {
        requestStop();
        threads.shutdownNow();
    }
}
