// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.ForwardingHost;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Lets the lane of a monitor run in the middle of a call from the replica, which the simulator cannot do. */
class LeaseMonitorTest {
    private static final Duration LEASE = Duration.ofSeconds(1);

    private final List<CompletableFuture<Bytes>> expiries = new ArrayList<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final Queue<Runnable> atNextReadOfTheClock = new ArrayDeque<>();
    private long nowNanos;

    private final Host host = new ForwardingHost(Host.system()) {
        @Override
        public long nanoTime() {
            if (!atNextReadOfTheClock.isEmpty()) {
                atNextReadOfTheClock.remove().run();
            }
            return nowNanos;
        }
    };

    private final Host.Lane lane = new Host.Lane() {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            timers.add(task);
        }

        @Override
        public void close() {}
    };

    private CompletableFuture<Bytes> propose(Bytes expiry) {
        expiries.add(new CompletableFuture<>());
        return expiries.getLast();
    }

    private void waitTwoLeases() {
        nowNanos += 2 * LEASE.toNanos();
        for (int due = timers.size(); due > 0; due--) {
            timers.remove().run();
        }
    }

    @Test
    void aClientThatComesWhileTheLastOneIsForgottenIsExpired() {
        GroupAccess group = new GroupAccess(this::propose, (_, _) -> new CompletableFuture<>(), Duration.ofSeconds(10));
        LeaseMonitor monitor = new LeaseMonitor(group, host, lane, 1, LEASE.toNanos() / 4);
        monitor.heard(7, 10, LEASE.toMillis());
        waitTwoLeases();
        atNextReadOfTheClock.add(() -> {
            expiries.getFirst().complete(Bytes.EMPTY);
            waitTwoLeases();
        });

        monitor.heard(9, 11, LEASE.toMillis());
        waitTwoLeases();

        assertThat(expiries).hasSize(2);
    }
}
