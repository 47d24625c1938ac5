// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.integration;

import static io.consenso.tests.fixtures.RealGroup.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.coordination.service.Coordination;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.integration.leader.AbstractCandidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.SmartLifecycleRoleController;

/** A role is lost while a callback blocks. To close the client loses it like the end of the lease, but at once. */
class BlockedRoleTest extends OnRealGroup {
    private final GenericApplicationContext context = new GenericApplicationContext();
    private final Coordination coordination = group.member(0);
    private final Endpoint endpoint = new Endpoint();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> hang = new CompletableFuture<>();

    private static final class Endpoint implements SmartLifecycle {
        private volatile boolean isRunning;
        private volatile boolean hasRun;

        @Override
        public void start() {
            isRunning = true;
            hasRun = true;
        }

        @Override
        public void stop() {
            isRunning = false;
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }
    }

    private final class HangingCandidate extends AbstractCandidate {
        HangingCandidate() {
            super(null, "role");
        }

        @Override
        public void onGranted(Context granted) {
            calls.add("granted");
            hang.join();
            calls.add("returned");
        }

        @Override
        public void onRevoked(Context revoked) {
            calls.add("revoked");
            hang.join();
        }
    }

    @AfterEach
    void close() {
        hang.complete(null);
        context.close();
    }

    /** Starts a leader with one listener before the controller of its endpoint, and one after it. */
    private void start(
            ConsensoLeaderInitiator initiator,
            Consumer<AbstractLeaderEvent> before,
            Consumer<AbstractLeaderEvent> after) {
        var controller = new SmartLifecycleRoleController(List.of("role"), List.of(endpoint));
        context.getBeanFactory().registerSingleton("controller", controller);
        context.addApplicationListener((ApplicationListener<?>) event -> {
            if (event instanceof AbstractLeaderEvent leaderEvent) {
                calls.add(event.getClass().getSimpleName());
                before.accept(leaderEvent);
            }
        });
        context.addApplicationListener(controller);
        context.addApplicationListener((ApplicationListener<?>) event -> {
            if (event instanceof AbstractLeaderEvent leaderEvent) {
                after.accept(leaderEvent);
            }
        });
        context.registerBean(ConsensoLeaderInitiator.class, () -> initiator);
        context.refresh();
    }

    private void start(Consumer<AbstractLeaderEvent> before, Consumer<AbstractLeaderEvent> after) {
        start(new ConsensoLeaderInitiator(coordination, "role"), before, after);
    }

    private static Consumer<AbstractLeaderEvent> on(Class<?> type, Runnable action) {
        return event -> {
            if (type.isInstance(event)) {
                action.run();
            }
        };
    }

    @Test
    void aListenerThatWorksIsInterrupted() throws InterruptedException {
        start(_ -> {}, on(OnGrantedEvent.class, () -> {
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException _) {
                calls.add("interrupted");
            }
        }));
        await(endpoint::isRunning);
        context.getBean(ConsensoLeaderInitiator.class).getContext().yield();
        await(() -> calls.size() >= 3);
        assertThat(calls).startsWith("OnGrantedEvent", "interrupted", "OnRevokedEvent");
    }

    @Test
    @Tag("long") // the listener must finish within five real seconds
    void aListenerMayFinishWhenTheRoleIsGivenUp() throws InterruptedException {
        start(_ -> {}, on(OnGrantedEvent.class, () -> {
            context.getBean(ConsensoLeaderInitiator.class).getContext().yield();
            try {
                calls.add(new CountDownLatch(1).await(1, TimeUnit.SECONDS) ? "released" : "finished");
            } catch (InterruptedException _) {
                calls.add("interrupted");
            }
        }));
        await(() -> calls.size() >= 3);
        assertThat(calls).startsWith("OnGrantedEvent", "finished", "OnRevokedEvent");
    }

    @Test
    void theEndpointStopsAlthoughListenersOfBothEventsHang() throws InterruptedException {
        start(on(OnRevokedEvent.class, hang::join), on(OnGrantedEvent.class, hang::join));
        await(endpoint::isRunning);
        coordination.close();
        await(() -> !endpoint.isRunning() && calls.contains("OnRevokedEvent"));
    }

    @Test
    void anEndpointThatALateEventStartsIsStoppedAgain() throws InterruptedException {
        CompletableFuture<Void> late = new CompletableFuture<>();
        start(on(OnGrantedEvent.class, late::join), on(OnGrantedEvent.class, hang::join));
        await(() -> calls.contains("OnGrantedEvent"));
        coordination.close();
        await(() -> calls.contains("OnRevokedEvent"));

        late.complete(null);
        await(() -> endpoint.hasRun && !endpoint.isRunning());
        hang.complete(null);
        await(() -> calls.size() == 3);
        assertThat(calls).containsExactly("OnGrantedEvent", "OnRevokedEvent", "OnRevokedEvent");
    }

    @Test
    void aCandidateThatIgnoresItsInterruptIsRevokedAtOnceAndAgainWhenItReturns() throws InterruptedException {
        start(new ConsensoLeaderInitiator(coordination, new HangingCandidate()), _ -> {}, _ -> {});
        await(() -> calls.contains("granted"));
        coordination.close();
        await(() -> !endpoint.isRunning() && calls.size() == 4);
        assertThat(calls).containsExactlyInAnyOrder("OnGrantedEvent", "granted", "revoked", "OnRevokedEvent");
        close();
        assertThat(calls.subList(4, calls.size())).containsExactly("returned", "revoked");
    }

    @Test
    void aContextStopsAllItsRolesAtTheSameTime() throws InterruptedException {
        List<ConsensoLeaderInitiator> initiators = new ArrayList<>();
        for (String role : List.of("a", "b", "c")) {
            ConsensoLeaderInitiator initiator = new ConsensoLeaderInitiator(coordination, role);
            initiators.add(initiator);
            context.registerBean(role, ConsensoLeaderInitiator.class, () -> initiator);
        }
        context.addApplicationListener((ApplicationListener<?>) event -> {
            if (event instanceof OnGrantedEvent) {
                calls.add("granted");
            } else if (event instanceof OnRevokedEvent) {
                calls.add("revoked");
                if (calls.size() >= 2 * initiators.size()) {
                    hang.complete(null);
                }
                // A role that stops alone fails here, long before its initiator gives up.
                hang.orTimeout(15, TimeUnit.SECONDS).join();
                calls.add("returned");
            }
        });
        context.refresh();
        await(() -> calls.size() == initiators.size());
        context.close();
        assertThat(calls).filteredOn("returned"::equals).hasSize(3);
        assertThat(hang).isCompleted();
    }
}
