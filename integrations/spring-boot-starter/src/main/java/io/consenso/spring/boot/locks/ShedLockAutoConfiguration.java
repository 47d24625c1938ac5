// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot.locks;

import io.consenso.GroupCalls;
import io.consenso.shedlock.ConsensoLockProvider;
import io.consenso.shedlock.ShedLockMachine;
import io.consenso.spring.boot.ConsensoAutoConfiguration;
import io.consenso.spring.boot.ReplicatedGroup;
import io.consenso.spring.boot.Switches;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;
import org.springframework.core.env.Environment;

/** Adds the group {@code shedlock} and a {@link LockProvider} on it, unless the application has another provider. */
@AutoConfiguration(after = ConsensoAutoConfiguration.class)
@ConditionalOnClass(LockProvider.class)
@ConditionalOnBean(ConsensoAutoConfiguration.class)
@ConditionalOnMissingBean(LockProvider.class)
public final class ShedLockAutoConfiguration {
    /** The handle of the group, which a property may rename. */
    private static final String CALLS = "consensoShedLockMachine.calls";

    ShedLockAutoConfiguration() {}

    @Bean(defaultCandidate = false)
    @ReplicatedGroup("shedlock")
    ShedLockMachine consensoShedLockMachine() {
        return new ShedLockMachine();
    }

    @Bean
    @DependsOn(CALLS)
    ConsensoLockProvider consensoLockProvider(BeanFactory beans, Environment environment) {
        ConsensoLockProvider provider = new ConsensoLockProvider(beans.getBean(CALLS, GroupCalls.class));
        boolean keepsAlive =
                Switches.find(environment, "consenso.shedlock.keep-alive").orElse(false);
        return keepsAlive ? provider.withKeepAlive() : provider;
    }
}
