// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot.internal.shutdown;

import io.consenso.ForeignText;
import io.consenso.partitions.Partitions;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/** Closes several parts at the same time, within a bound. */
public final class Shutdown {
    private static final Logger LOG = ForeignText.logger(Shutdown.class);

    private Shutdown() {}

    /** Closes the parts, and then what they share. After the timeout, that continues in the background. */
    public static void close(List<? extends AutoCloseable> parts, AutoCloseable shared, Duration timeout) {
        drainAndClose(List.of(), parts, shared, timeout, Duration.ZERO);
    }

    /**
     * Does the same, and closes these partitions too. The timeout begins after their drains, which have their own bound.
     *
     * @param extension is added to the timeout of a member that was drained
     */
    public static void drainAndClose(
            Collection<Partitions> sets,
            List<? extends AutoCloseable> parts,
            AutoCloseable shared,
            Duration timeout,
            Duration extension) {
        AtomicBoolean isDrained = new AtomicBoolean();
        List<CompletableFuture<?>> drains = new ArrayList<>();
        List<CompletableFuture<?>> closings = new ArrayList<>();
        parts.forEach(part -> closings.add(closeApart(part)));
        for (Partitions set : sets) {
            CompletableFuture<Void> drained = closeApart(() -> isDrained.compareAndSet(false, drain(set)));
            drains.add(drained);
            closings.add(drained.thenCompose(_ -> closeApart(set)));
        }
        CompletableFuture<?> closed = CompletableFuture.allOf(closings.toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> closeApart(shared));
        drains.forEach(drained -> Host.system().awaitUninterruptibly(drained, Long.MAX_VALUE));
        Host.system()
                .awaitUninterruptibly(
                        closed, TimeUnit.NANOSECONDS.convert(isDrained.get() ? timeout.plus(extension) : timeout));
        if (!closed.isDone()) {
            LOG.warn(
                    "Consenso has not closed within consenso.shutdown-timeout. A state machine or a callback may hang");
        }
    }

    private static boolean drain(Partitions set) throws InterruptedException {
        try {
            return set.drain();
        } catch (TimeoutException e) {
            LOG.error("The drain has not finished. {}", e.getMessage());
            return false;
        }
    }

    private static CompletableFuture<Void> closeApart(AutoCloseable part) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        part.close();
                    } catch (Exception e) {
                        LOG.warn("Closing Consenso failed", e);
                    }
                },
                task -> Surroundings.capture().newThread("consenso-close", task).start());
    }
}
