// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.GroupCalls;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.runtime.Replica;
import java.util.Optional;
import java.util.UUID;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Lazy;

/** Adds the group {@code coordination} and its client. */
@Configuration(proxyBeanMethods = false)
@Conditional(Switches.OnCoordination.class)
@ConditionalOnMissingBean(Coordination.class)
final class CoordinationConfiguration {
    /** The handle of the group, which a property may rename. */
    private static final String CALLS = "consensoCoordinationMachine.calls";

    @Bean(defaultCandidate = false)
    @ReplicatedGroup("coordination")
    CoordinationMachine consensoCoordinationMachine() {
        return new CoordinationMachine();
    }

    @Bean
    static LockRelease consensoLockRelease(ApplicationContext context) {
        return new LockRelease(context);
    }

    @Bean
    @Lazy
    @DependsOn(CALLS)
    Session consensoCoordinationSession(
            BeanFactory factory, GroupBeans beans, ConsensoProperties properties, LockRelease release, Groups groups) {
        GroupCalls calls = factory.getBean(CALLS, GroupCalls.class);
        CoordinationOptions options = new CoordinationOptions(
                owner(calls, properties), properties.coordination().lease());
        Coordination coordination = calls instanceof Replica replica
                ? Coordination.on(replica, (CoordinationMachine) beans.machine(replica.group()), options)
                : Coordination.on((Client) calls, options);
        groups.watch(coordination::health);
        return new Session(coordination, () -> release.close(coordination, groups, properties.shutdownTimeout()));
    }

    private static PeerId owner(GroupCalls calls, ConsensoProperties properties) {
        if (calls instanceof Replica replica) {
            return replica.node().self();
        }
        String id = Optional.ofNullable(properties.id())
                .map(String::strip)
                .filter(text -> !text.isEmpty() && !text.contains("${"))
                .orElseGet(() -> "client-" + UUID.randomUUID().toString().substring(0, 8));
        return StartFailure.checking("consenso.id", () -> PeerId.of(id));
    }

    @Bean(destroyMethod = "")
    @Lazy
    Coordination consensoCoordination(Session session) {
        return session.coordination();
    }

    /** Is destroyed after all beans that inject the client, and before the group. */
    record Session(Coordination coordination, Runnable release) implements AutoCloseable {
        @Override
        public void close() {
            release.run();
        }
    }
}
