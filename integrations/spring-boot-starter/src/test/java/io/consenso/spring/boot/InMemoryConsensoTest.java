// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.TypedGroup;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;

@SpringBootTest(
        classes = InMemoryConsensoTest.Application.class,
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = {
            "consenso.id=${NO_SUCH_NAME}",
            "consenso.members=a=one.invalid:7000",
            "consenso.data=target/never-created",
            "consenso.request-timeout=2m",
            "consenso.replica.snapshot-entries=20",
            "spring.profiles.active=prod"
        })
@InMemoryConsenso
class InMemoryConsensoTest {
    @Configuration
    static class Application {
        @Bean
        Tally tally() {
            return new Tally();
        }

        @Bean
        ReplicaCustomizer shortLog() {
            return (_, _, options) -> options.trailingEntries(0);
        }
    }

    @Autowired
    ApplicationContext context;

    @Autowired
    TypedGroup<Long, ?, Long, ?> tally;

    @Autowired
    InMemoryCluster cluster;

    @Test
    void keepsTheSumWhenTheLeaderFails() {
        long before = tally.propose(1L).join();
        cluster.disconnectLeader("tally");
        assertThat(tally.propose(1L).join()).isEqualTo(before + 1);
    }

    @Test
    void overridesTheConfigurationForProduction() {
        assertThat(context.getBean(Replica.class).status().membership().voters())
                .hasSize(3);
        assertThat(context.getBean(Node.class).transport()).isNotInstanceOf(NettyTransport.class);
        assertThat(context.getBean(Tally.class)).isSameAs(context.getBean("tally"));
        assertThat(Path.of("target/never-created")).doesNotExist();
    }

    /** Like a slice, this application has no auto-configuration of its own. */
    @Test
    void bringsTheLocks() {
        assertThat(context.getBeanNamesForType(LockProvider.class)).hasSize(1);
        assertThat(context.getBeanNamesForType(LockRegistry.class)).hasSize(1);
    }

    @Test
    void eachLeaderThatFailsIsReplacedAndCatchesUpLater() {
        Replica replica = context.getBean(Replica.class);
        for (int round = 0; round < 3; round++) {
            PeerId failed = cluster.disconnectLeader("tally");
            // More than the log keeps, so the member returns by a snapshot.
            for (int i = 0; i < 60; i++) {
                tally.propose(1L).join();
            }
            assertThat(replica.status().leader()).isNotEqualTo(Optional.of(failed));
        }
        assertThat(replica.divergences()).isEmpty();
        assertThatThrownBy(() -> cluster.disconnectLeader("other"))
                .hasMessageContaining("only [coordination, shedlock, tally]");
    }

    @Nested
    @InMemoryConsenso(members = 1)
    class AnotherContext {
        @Test
        void runsBesideTheFirstWithItsOwnState(@Autowired ApplicationContext own) {
            assertThat(own.getBean(Replica.class).status().membership().voters())
                    .hasSize(1);
            assertThat(Apps.add(own, 1)).isEqualTo(1);
            assertThatThrownBy(() -> own.getBean(InMemoryCluster.class).disconnectLeader("tally"))
                    .hasMessageContaining("three members");
        }
    }

    @Test
    void membersCannotShareOneStateMachine() {
        Tally only = new Tally();
        new ApplicationContextRunner()
                .withInitializer(created ->
                        created.getBeanFactory().registerSingleton(InMemoryCluster.BEAN, new InMemoryCluster(3)))
                .withConfiguration(AutoConfigurations.of(ConsensoAutoConfiguration.class))
                .withBean(Tally.class, () -> only)
                .run(failed -> assertThat(failed).getFailure().hasStackTraceContaining("always the same object"));
    }
}
