// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.integration;

import static io.consenso.tests.fixtures.RealGroup.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.coordination.service.Coordination;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.handler.advice.LockRequestHandlerAdvice;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.store.SimpleMessageStore;
import org.springframework.integration.support.MessageBuilder;
import org.springframework.integration.support.SmartLifecycleRoleController;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;

/** Gives the registry and the events to the classes of Spring Integration that use them. */
class SpringIntegrationUsersTest extends OnRealGroup {
    private final List<AnnotationConfigApplicationContext> contexts = new ArrayList<>();

    @EnableIntegration
    static class Integration {}

    static class Beans {
        // tag::beans[]
        @Bean
        ConsensoLockRegistry lockRegistry(Coordination coordination) {
            return new ConsensoLockRegistry(coordination);
        }

        @Bean
        ConsensoLeaderInitiator importLeaderInitiator(Coordination coordination) {
            return new ConsensoLeaderInitiator(coordination, "import");
        }
        // end::beans[]
    }

    static class Importer {
        volatile boolean isImporting;

        // tag::events[]
        @EventListener(condition = "event.role == 'import'")
        void start(OnGrantedEvent event) {
            isImporting = true;
        }

        @EventListener(condition = "event.role == 'import'")
        void stop(OnRevokedEvent event) {
            isImporting = false;
        }
        // end::events[]
    }

    private AnnotationConfigApplicationContext start(Consumer<AnnotationConfigApplicationContext> beans) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        contexts.add(context);
        context.register(Integration.class);
        beans.accept(context);
        context.refresh();
        return context;
    }

    private MessageChannel startFlow(IntegrationFlow flow) {
        return start(context -> context.registerBean("flow", IntegrationFlow.class, () -> flow))
                .getBean("flow.input", MessageChannel.class);
    }

    @AfterEach
    void closeContexts() {
        contexts.forEach(AnnotationConfigApplicationContext::close);
    }

    @Test
    void aggregatorsOfTwoProcessesReleaseEachGroupOnce() throws Exception {
        SimpleMessageStore shared = new SimpleMessageStore();
        List<Object> released = new CopyOnWriteArrayList<>();
        List<Background<?>> senders = new ArrayList<>();
        List<MessageChannel> inputs = new ArrayList<>();
        for (int member = 0; member < 2; member++) {
            ConsensoLockRegistry registry = new ConsensoLockRegistry(group.member(member));
            inputs.add(startFlow(flow -> flow.aggregate(aggregator -> aggregator
                            .messageStore(shared)
                            .lockRegistry(registry)
                            .releaseStrategy(parts -> slowly(parts.size() == 2)))
                    .handle(message -> released.add(message.getPayload()))));
        }
        for (MessageChannel input : inputs) {
            senders.add(Background.start(() -> {
                for (int order = 0; order < 20; order++) {
                    input.send(MessageBuilder.withPayload(order)
                            .setCorrelationId(order)
                            .build());
                }
                return null;
            }));
        }
        for (Background<?> sender : senders) {
            sender.get();
        }
        assertThat(released).hasSize(20).doesNotHaveDuplicates().contains(List.of(7, 7));
    }

    private static boolean slowly(boolean result) {
        LockSupport.parkNanos(5_000_000);
        return result;
    }

    @Test
    void anAdviceRunsItsHandlerUnderTheLock() throws InterruptedException {
        ConsensoLockRegistry locks = new ConsensoLockRegistry(group.member(0));
        LockRequestHandlerAdvice advice = new LockRequestHandlerAdvice(locks, (Object) "report");
        advice.setWaitLockDuration(Duration.ofMillis(50));
        List<Boolean> wasHeld = new ArrayList<>();
        IntegrationFlow flow = steps -> steps.handle(
                Object.class,
                (_, _) -> {
                    wasHeld.add(locks.obtain("report").isHeldByCurrentThread());
                    return null;
                },
                endpoint -> endpoint.advice(advice));
        MessageChannel input = start(context -> {
                    context.registerBean(LockRequestHandlerAdvice.class, () -> advice);
                    context.registerBean("flow", IntegrationFlow.class, () -> flow);
                })
                .getBean("flow.input", MessageChannel.class);
        Message<String> message = MessageBuilder.withPayload("work").build();

        input.send(message);
        writeReport(
                new ConsensoLockRegistry(group.member(1)),
                _ -> assertThatThrownBy(() -> input.send(message)).hasStackTraceContaining("not acquired in time"));
        assertThat(wasHeld).containsExactly(true);
    }

    private interface Store {
        void write(long token);
    }

    private static void writeReport(ConsensoLockRegistry registry, Store store) throws InterruptedException {
        // tag::lock[]
        ConsensoLock lock = registry.obtain("report");
        if (lock.tryLock(30, TimeUnit.SECONDS)) {
            try {
                store.write(lock.token());
            } finally {
                lock.unlock();
            }
        }
        // end::lock[]
    }

    @Test
    @Tag("long")
    void springsOwnInitiatorLosesAndRegainsTheLeadership() throws Exception {
        LockRegistryLeaderInitiator first = springInitiator(group.memberWithShortLease(0));
        await(() -> first.getContext().isLeader());
        LockRegistryLeaderInitiator second = springInitiator(group.member(1));

        group.cutOff(0);
        await(() -> second.getContext().isLeader() && !first.getContext().isLeader());
        group.heal();
        second.stop();
        await(() -> first.getContext().isLeader());
    }

    private LockRegistryLeaderInitiator springInitiator(Coordination coordination) {
        LockRegistryLeaderInitiator initiator =
                new LockRegistryLeaderInitiator(new ConsensoLockRegistry(coordination), new DefaultCandidate());
        start(context -> context.registerBean(LockRegistryLeaderInitiator.class, () -> initiator));
        return initiator;
    }

    @Test
    void endpointsOfARoleRunOnlyOnTheLeader() throws Exception {
        AnnotationConfigApplicationContext first = importer(0);
        Importer importer = first.getBean(Importer.class);
        await(() -> runsEndpoint(first) && importer.isImporting);
        AnnotationConfigApplicationContext second = importer(1);
        assertThat(runsEndpoint(second)).isFalse();

        first.close();
        assertThat(importer.isImporting).isFalse();
        await(() -> runsEndpoint(second));
    }

    private AnnotationConfigApplicationContext importer(int member) {
        IntegrationFlow flow = steps -> steps.handle(
                Object.class,
                (_, _) -> null,
                endpoint -> endpoint.role("import").autoStartup(false));
        return start(context -> {
            context.registerBean(Coordination.class, () -> group.member(member));
            context.registerBean("flow", IntegrationFlow.class, () -> flow);
            context.register(Beans.class, Importer.class);
        });
    }

    private static boolean runsEndpoint(AnnotationConfigApplicationContext context) {
        return context.getBean(SmartLifecycleRoleController.class).allEndpointsRunning("import");
    }
}
