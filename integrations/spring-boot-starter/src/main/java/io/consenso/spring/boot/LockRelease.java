// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.ForeignText;
import io.consenso.coordination.service.Coordination;
import io.consenso.spi.Host;
import io.consenso.spring.integration.ConsensoLeaderInitiator;
import io.consenso.spring.integration.ConsensoLockRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Decides whether a process that stops releases its locks. A release spares the others the wait for the lease. But a thread
 * that holds a lock of a registry works until the JVM ends, and would do so beside the next holder.
 *
 * <p>The release of all locks and roles is one wait, which counts against {@code consenso.shutdown-timeout}.
 *
 * <p>As a post-processor, this bean is created before the groups, and destroyed after them.
 */
final class LockRelease implements BeanPostProcessor, ApplicationListener<ContextClosedEvent>, DisposableBean {
    private static final Logger LOG = ForeignText.logger(LockRelease.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration POLL = Duration.ofMillis(10);

    // These classes cannot be loaded without Spring Integration.
    private static final String REGISTRY = "io.consenso.spring.integration.ConsensoLockRegistry";
    private static final String INITIATOR = "io.consenso.spring.integration.ConsensoLeaderInitiator";

    private final ApplicationContext context;
    private final List<Consumer<Duration>> releaseTimeouts = new CopyOnWriteArrayList<>();
    private final List<BooleanSupplier> uses = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> groupsClosed = new CompletableFuture<>();

    LockRelease(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean.getClass().getName().equals(REGISTRY)) {
            uses.add(((ConsensoLockRegistry) bean)::isInUse);
        } else if (bean.getClass().getName().equals(INITIATOR)) {
            releaseTimeouts.add(((ConsensoLeaderInitiator) bean)::setReleaseTimeout);
        }
        return bean;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context)) {
            releaseTimeouts.forEach(timeout -> timeout.accept(Duration.ZERO));
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /** Closes the client, now or when it cannot reach its group any more. Leaves the groups a third of the timeout. */
    void close(Coordination coordination, Groups groups, Duration shutdownTimeout) {
        long start = Host.system().nanoTime();
        release(coordination, Math.min(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS.convert(shutdownTimeout) / 3));
        groups.shortenClose(Duration.ofNanos(Host.system().nanoTime() - start));
    }

    private void release(Coordination coordination, long stepNanos) {
        Host host = Host.system();
        long start = host.nanoTime();
        // An executor that is destroyed interrupts its tasks, but does not wait for them.
        while (uses.stream().anyMatch(BooleanSupplier::getAsBoolean)) {
            if (host.nanoTime() - start >= stepNanos) {
                LOG.warn(
                        "A thread still holds or awaits a lock, so the locks of this process stay until its lease ends");
                var _ = groupsClosed.thenRun(coordination::close);
                return;
            }
            host.awaitUninterruptibly(groupsClosed, POLL.toNanos());
        }
        host.awaitUninterruptibly(coordination.closeAsync(), stepNanos);
    }

    @Override
    public void destroy() {
        groupsClosed.complete(true);
    }
}
