// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot.internal.shutdown;

import io.consenso.ForeignText;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Closes several parts at the same time, within a bound. */
public final class Shutdown {
    private static final Logger LOG = ForeignText.logger(Shutdown.class);

    private Shutdown() {}

    /** Closes the parts, and then what they share. After the timeout, that continues in the background. */
    public static void close(List<? extends AutoCloseable> parts, AutoCloseable shared, Duration timeout) {
        close(parts, shared, timeout, () -> Duration.ZERO);
    }

    /** Does the same, but asks for more time once, when the timeout is over. */
    public static void close(
            List<? extends AutoCloseable> parts, AutoCloseable shared, Duration timeout, Supplier<Duration> extension) {
        CompletableFuture<?> closed = CompletableFuture.allOf(
                        parts.stream().map(Shutdown::closeApart).toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> closeApart(shared));
        Host.system().awaitUninterruptibly(closed, TimeUnit.NANOSECONDS.convert(timeout));
        Host.system().awaitUninterruptibly(closed, TimeUnit.NANOSECONDS.convert(extension.get()));
        if (!closed.isDone()) {
            LOG.warn(
                    "Consenso has not closed within consenso.shutdown-timeout. A state machine or a callback may hang");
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
