// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.GroupCalls;
import io.consenso.coordination.service.Coordination;
import io.consenso.runtime.Node;
import io.consenso.shedlock.ConsensoLockProvider;
import io.consenso.shedlock.ShedLockMachine;
import io.consenso.spring.boot.ConsensoAutoConfiguration;
import io.consenso.spring.boot.ReplicatedGroup;
import io.consenso.spring.integration.ConsensoLeaderInitiator;
import io.consenso.tests.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

class LocksAutoConfigurationTest {
    private static final AutoConfigurations LOCKS =
            AutoConfigurations.of(ShedLockAutoConfiguration.class, SpringIntegrationAutoConfiguration.class);

    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(LOCKS)
            .withConfiguration(AutoConfigurations.of(ConsensoAutoConfiguration.class))
            .withPropertyValues("consenso.local=true", "consenso.coordination.lease=60s");

    static class Events {
        final List<String> seen = new CopyOnWriteArrayList<>();

        @EventListener
        void on(AbstractLeaderEvent event) {
            seen.add(event.getClass().getSimpleName() + " " + event.getRole());
        }
    }

    static class OwnBeans {
        @Bean
        LockProvider provider() {
            return _ -> Optional.empty();
        }

        @Bean
        DefaultLockRegistry registry() {
            return new DefaultLockRegistry();
        }

        @Bean
        ConsensoLeaderInitiator importLeaderInitiator(Coordination coordination) {
            ConsensoLeaderInitiator initiator = new ConsensoLeaderInitiator(coordination, "import");
            initiator.setAutoStartup(false);
            return initiator;
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(2)).pollInSameThread();
    }

    private static Optional<SimpleLock> lockJob(ApplicationContext context) {
        return context.getBean(LockProvider.class)
                .lock(new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO));
    }

    private static Lock door(ApplicationContext context) {
        return context.getBean(LockRegistry.class).obtain("door");
    }

    @Test
    void bootFindsBoth() {
        assertThat(ImportCandidates.load(AutoConfiguration.class, getClass().getClassLoader()))
                .contains(
                        ShedLockAutoConfiguration.class.getName(), SpringIntegrationAutoConfiguration.class.getName());
    }

    @Test
    void aLocalApplicationHasLocksAndLeadsEachRoleUntilItCloses() {
        Events events = new Events();
        app.withBean(Events.class, () -> events)
                .withPropertyValues("consenso.leader.roles=import, export,,import")
                .run(context -> {
                    await().until(() -> lockJob(context).isPresent());
                    assertThat(lockJob(context)).isEmpty();
                    assertThat(door(context).tryLock(2, TimeUnit.MINUTES)).isTrue();
                    await().until(() -> events.seen.size() == 2);
                });
        assertThat(events.seen)
                .containsExactlyInAnyOrder(
                        "OnGrantedEvent import",
                        "OnGrantedEvent export",
                        "OnRevokedEvent import",
                        "OnRevokedEvent export");
    }

    @Test
    void theBeansOfTheApplicationWin() {
        app.withUserConfiguration(OwnBeans.class)
                .withPropertyValues("consenso.leader.roles[0]=import", "consenso.leader.roles[1]=export")
                .run(context -> {
                    assertThat(context).getBeans(LockProvider.class).containsOnlyKeys("provider");
                    assertThat(context).getBeans(LockRegistry.class).containsOnlyKeys("registry");
                    assertThat(context.getBean(Node.class).groups()).doesNotContainKey("shedlock");
                    assertThat(context.getBeansOfType(ConsensoLeaderInitiator.class))
                            .hasEntrySatisfying(
                                    "importLeaderInitiator",
                                    own -> assertThat(own.isRunning()).isFalse())
                            .hasEntrySatisfying(
                                    "exportLeaderInitiator",
                                    added -> assertThat(added.isRunning()).isTrue());
                });
    }

    static class KeepAlive {
        // tag::keepAlive[]
        @Bean(defaultCandidate = false)
        @ReplicatedGroup("shedlock")
        ShedLockMachine shedLockMachine() {
            return new ShedLockMachine();
        }

        @Bean
        LockProvider lockProvider(@Qualifier("shedlock") GroupCalls group) {
            return new ConsensoLockProvider(group).withKeepAlive();
        }
        // end::keepAlive[]
    }

    @Test
    void anApplicationCanWrapTheProvider() {
        app.withUserConfiguration(KeepAlive.class).run(context -> {
            await().until(() -> lockJob(context).isPresent());
            assertThat(lockJob(context)).isEmpty();
        });
    }

    @Test
    void addsNothingWithoutTheLibrariesOrTheStarter() {
        app.withClassLoader(new FilteredClassLoader("net.javacrumbs", "org.springframework.integration"))
                .run(context -> {
                    assertThat(context).doesNotHaveBean(LockProvider.class).doesNotHaveBean(LockRegistry.class);
                    assertThat(context.getBean(Node.class).groups()).containsOnlyKeys("coordination");
                });
        app.withPropertyValues("consenso.coordination.enabled=false")
                .run(context ->
                        assertThat(context).hasSingleBean(LockProvider.class).doesNotHaveBean(LockRegistry.class));
        new ApplicationContextRunner()
                .withConfiguration(LOCKS)
                .withPropertyValues("consenso.leader.roles=import")
                .run(context -> assertThat(context).doesNotHaveBean(LockProvider.class));
    }

    @Test
    void rolesThatWouldHaveNoEffectFailTheStart() {
        ApplicationContextRunner withRole = app.withPropertyValues("consenso.leader.roles=import");
        withRole.withClassLoader(new FilteredClassLoader("org.springframework.integration"))
                .run(context ->
                        assertThat(context).getFailure().hasMessageContaining("spring-boot-starter-integration"));
        withRole.withPropertyValues("consenso.coordination.enabled=false")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("consenso.coordination.enabled"));
    }

    @Test
    @Tag("process")
    void aMemberAndARemoteClientShareLocksAndRoles(@TempDir Path directory) throws IOException {
        String address = "127.0.0.1:" + FreePorts.next();
        ApplicationContextRunner candidate = new ApplicationContextRunner()
                .withConfiguration(LOCKS)
                .withConfiguration(AutoConfigurations.of(ConsensoAutoConfiguration.class))
                .withBean(Events.class)
                .withPropertyValues("consenso.leader.roles=import", "consenso.coordination.lease=60s");
        candidate
                .withPropertyValues(
                        "consenso.id=a",
                        "consenso.members=a=" + address,
                        "consenso.data=" + directory,
                        "consenso.serves-clients=true")
                .run(member -> {
                    await().until(() -> member.getBean(Events.class).seen.size() == 1);
                    candidate
                            .withPropertyValues("consenso.client.addresses=" + address)
                            .run(client -> takeTurns(member, client));
                });
    }

    private static void takeTurns(ApplicationContext member, ApplicationContext client) throws InterruptedException {
        SimpleLock job =
                await().until(() -> lockJob(client), Optional::isPresent).orElseThrow();
        assertThat(lockJob(member)).isEmpty();
        job.unlock();
        await().until(() -> lockJob(member).isPresent());

        assertThat(door(client).tryLock(2, TimeUnit.MINUTES)).isTrue();
        assertThat(door(member).tryLock()).isFalse();
        door(client).unlock();
        assertThat(door(member).tryLock(2, TimeUnit.MINUTES)).isTrue();

        List<String> seen = client.getBean(Events.class).seen;
        assertThat(seen).isEmpty();
        member.getBean(ConsensoLeaderInitiator.class).stop();
        await().until(() -> seen.contains("OnGrantedEvent import"));
    }
}
