// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.coordination.service.Coordination;
import io.consenso.spi.Host;
import io.consenso.spring.integration.ConsensoLockRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Decides whether a process that stops releases its locks. A release spares the others the wait for the lease. But a thread
 * that holds a lock of a registry works until the JVM ends, and would do so beside the next holder.
 *
 * <p>As a post-processor, this bean is created before the groups, and destroyed after them.
 */
final class LockRelease implements BeanPostProcessor, DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(LockRelease.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration POLL = Duration.ofMillis(10);

    /** The class cannot be loaded without Spring Integration. */
    private static final String REGISTRY = "io.consenso.spring.integration.ConsensoLockRegistry";

    private final List<BooleanSupplier> uses = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> groupsClosed = new CompletableFuture<>();

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean.getClass().getName().equals(REGISTRY)) {
            uses.add(((ConsensoLockRegistry) bean)::isInUse);
        }
        return bean;
    }

    /** Closes the client, now or when it cannot reach its group any more. */
    void close(Coordination coordination) {
        Host host = Host.system();
        long start = host.nanoTime();
        // An executor that is destroyed interrupts its tasks, but does not wait for them.
        while (uses.stream().anyMatch(BooleanSupplier::getAsBoolean)) {
            if (host.nanoTime() - start >= TIMEOUT.toNanos()) {
                LOG.warn(
                        "A thread still holds or awaits a lock, so the locks of this process stay until its lease ends");
                var unused = groupsClosed.thenRun(coordination::close);
                return;
            }
            host.awaitUninterruptibly(groupsClosed, POLL.toNanos());
        }
        host.awaitUninterruptibly(coordination.closeAsync(), TIMEOUT.toNanos());
    }

    @Override
    public void destroy() {
        groupsClosed.complete(true);
    }
}
