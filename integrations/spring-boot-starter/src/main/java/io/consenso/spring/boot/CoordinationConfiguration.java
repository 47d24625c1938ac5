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
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** Adds the group {@code coordination} and its client. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(name = "consenso.coordination.enabled", matchIfMissing = true)
@ConditionalOnMissingBean(Coordination.class)
final class CoordinationConfiguration {
    private static final String GROUP = "coordination";

    @Bean(defaultCandidate = false)
    @ReplicatedGroup(GROUP)
    CoordinationMachine consensoCoordinationMachine() {
        return new CoordinationMachine();
    }

    @Bean
    @Lazy
    Session consensoCoordinationSession(
            @Qualifier(GROUP) GroupCalls calls, GroupBeans beans, ConsensoProperties properties) {
        CoordinationOptions options = new CoordinationOptions(
                owner(calls, properties), properties.coordination().lease());
        return new Session(
                calls instanceof Replica replica
                        ? Coordination.on(replica, (CoordinationMachine) beans.machine(GROUP), options)
                        : Coordination.on((Client) calls, options));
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

    /** Releases the locks before the group closes, so that other processes need not wait for the lease. */
    record Session(Coordination coordination) implements AutoCloseable {
        private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(3);

        @Override
        public void close() {
            Host.system().awaitUninterruptibly(coordination.closeAsync(), RELEASE_TIMEOUT.toNanos());
        }
    }
}
