// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.spi.Host;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Forwards all calls to another host. Subclasses override what they change. */
public abstract class ForwardingHost implements Host {
    private final Host host;

    /** Creates a wrapper around this host. */
    protected ForwardingHost(Host host) {
        this.host = host;
    }

    @Override
    public long nanoTime() {
        return host.nanoTime();
    }

    @Override
    public long wallMillis() {
        return host.wallMillis();
    }

    @Override
    public RandomGenerator random() {
        return host.random();
    }

    @Override
    public Lane lane(String name) {
        return host.lane(name);
    }

    @Override
    public Lane lightLane(String name) {
        return host.lightLane(name);
    }

    @Override
    public String jdkVersion() {
        return host.jdkVersion();
    }

    @Override
    public boolean showsUserData() {
        return host.showsUserData();
    }

    @Override
    public boolean isCallerVirtual() {
        return host.isCallerVirtual();
    }

    @Override
    public void await(CompletableFuture<?> future, long nanosMax) {
        host.await(future, nanosMax);
    }
}
