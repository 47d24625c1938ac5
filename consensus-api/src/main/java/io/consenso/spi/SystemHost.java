// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import java.security.SecureRandom;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The host for production. All lanes share its threads, which exist from the first task until the last lane has ended. */
final class SystemHost implements Host {
    static final Host INSTANCE = new SystemHost(Surroundings.library().threads("consenso-lanes"));

    private final SecureRandom seeds = new SecureRandom();
    private final ThreadFactory factory;
    private final BooleanSupplier isVirtual;
    private final Relay relay = new Relay();

    // Guarded by this.
    private @Nullable HostThreads shared;
    private int users;

    /** @param factory creates the threads for lanes */
    SystemHost(ThreadFactory factory) {
        this(factory, () -> Thread.currentThread().isVirtual());
    }

    /** @param isVirtual tells whether the calling thread is a virtual one */
    SystemHost(ThreadFactory factory, BooleanSupplier isVirtual) {
        this.factory = factory;
        this.isVirtual = isVirtual;
    }

    @Override
    public boolean isCallerVirtual() {
        return isVirtual.getAsBoolean();
    }

    @Override
    public String jdkVersion() {
        return Runtime.version().version().stream().map(String::valueOf).collect(Collectors.joining("."));
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public RandomGenerator random() {
        return new SplittableRandom(seeds.nextLong());
    }

    @Override
    public Lane lane(String name) {
        return new SharedLane(this, name, false);
    }

    @Override
    public Lane lightLane(String name) {
        return new SharedLane(this, name, true);
    }

    /** Runs a short task of a virtual thread on a platform thread. */
    void relay(Runnable task) {
        relay.execute(task);
    }

    synchronized HostThreads acquire() {
        if (shared == null) {
            shared = new HostThreads(factory);
        }
        users++;
        return shared;
    }

    synchronized void release(HostThreads threads) {
        if (--users == 0) {
            shared = null;
            threads.end();
        }
    }
}
