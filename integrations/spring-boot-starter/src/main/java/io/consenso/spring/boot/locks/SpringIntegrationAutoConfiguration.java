// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot.locks;

import io.consenso.coordination.service.Coordination;
import io.consenso.spring.boot.ConsensoAutoConfiguration;
import io.consenso.spring.integration.ConsensoLockRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Adds a {@link LockRegistry}, unless the application has one, and a leader initiator for each role in {@code
 * consenso.leader.roles}. A bean with the name of the role followed by {@code LeaderInitiator} replaces that initiator.
 */
@AutoConfiguration(after = ConsensoAutoConfiguration.class)
@ConditionalOnBean(ConsensoAutoConfiguration.class)
@Import(LeaderRoles.class)
public final class SpringIntegrationAutoConfiguration {
    SpringIntegrationAutoConfiguration() {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockRegistry.class)
    @ConditionalOnBean(Coordination.class)
    @ConditionalOnMissingBean(LockRegistry.class)
    static final class Registry {
        /** Lazy, because the members of a remote client need not have the group if nothing uses it. */
        @Bean
        @Lazy
        ConsensoLockRegistry consensoLockRegistry(Coordination coordination) {
            return new ConsensoLockRegistry(coordination);
        }
    }
}
