// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.partitions.Partitions;
import java.util.List;
import java.util.Set;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * Runs each {@link ReplicatedState} bean as a group; see {@link ReplicatedGroup}. Another auto-configuration adds a group
 * with {@code @Bean(defaultCandidate = false)}, so that only a qualifier selects its handles.
 */
@AutoConfiguration(
        beforeName = "org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration")
@EnableConfigurationProperties(ConsensoProperties.class)
@Import({CoordinationConfiguration.class, ActuatorConfiguration.class})
public final class ConsensoAutoConfiguration {
    ConsensoAutoConfiguration() {}

    @Bean
    static GroupBeans consensoGroupBeans(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        List<Setting> settings = Setting.allOf(environment);
        Mode mode = Mode.of(environment, context.getBeanFactory());
        DoubtfulSettings doubts = new DoubtfulSettings(environment, mode);
        PropertyNames.check(settings, doubts);
        StrayMembers.check(environment, doubts);
        YamlScalars.check(settings, doubts);
        IgnoredSettings.check(environment, settings, mode, hasPartitions(context), doubts);
        mode.requireNoneMisplaced(environment, settings);
        return new GroupBeans((DefaultListableBeanFactory) context.getBeanFactory(), environment, mode);
    }

    private static boolean hasPartitions(ConfigurableApplicationContext context) {
        return context.getBeanFactory().getBeanNamesForType(Partitions.StateMachineFactory.class, true, false).length
                > 0;
    }

    @Bean
    static CloseOrder consensoCloseOrder(ConfigurableApplicationContext context) {
        return new CloseOrder((DefaultListableBeanFactory) context.getBeanFactory());
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ConfigurationPropertiesBindHandlerAdvisor consensoBinding(ConfigurableApplicationContext context) {
        Environment environment = context.getEnvironment();
        Mode mode = Mode.of(environment, context.getBeanFactory());
        boolean isInMemory = mode.isInMemoryByChoice(environment);
        DoubtfulSettings doubts = new DoubtfulSettings(environment, mode);
        Set<String> foreign = hasPartitions(context) ? Set.of() : IgnoredSettings.sharedOfPartitions(environment);
        return parent -> new PropertyValues(new EmptySections(parent), isInMemory, foreign, doubts);
    }

    @Bean(GroupBeans.GROUPS)
    Groups consensoGroups(
            ConsensoProperties properties,
            ConfigurableEnvironment environment,
            GroupBeans beans,
            ObjectProvider<InMemoryCluster> test,
            ObjectProvider<ReplicaCustomizer> replicas,
            ObjectProvider<PartitionsCustomizer> partitions,
            ObjectProvider<NettyOptionsCustomizer> transports,
            ObjectProvider<RocksOptionsCustomizer> storage) {
        beans.mode().requireAllowed(environment, properties.local());
        // The Coordination bean is lazy, so it would report this too late.
        StartFailure.checking(
                "consenso.coordination.lease",
                () -> new CoordinationOptions(
                        PeerId.of("any"), properties.coordination().lease()));
        ReplicaSettings settings = new ReplicaSettings(properties, beans, replicas, partitions);
        NetworkSettings network = new NetworkSettings(properties, environment, transports);
        return switch (beans.mode()) {
            case MEMBER ->
                new MemberGroups(
                        settings,
                        Peers.of(properties, new DoubtfulSettings(environment, Mode.MEMBER)),
                        network,
                        storage);
            case CLIENT -> new RemoteGroups(properties, network);
            case LOCAL -> MemoryGroups.local(settings);
            case TEST -> test.getObject().open(settings);
        };
    }

    @Bean
    SmartInitializingSingleton consensoStarted(Groups groups) {
        return groups::started;
    }

    @Bean
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    ApplicationAvailabilityBean applicationAvailability(Groups groups, ConsensoProperties properties) {
        return new ReplicaAvailability(groups, properties.affectsReadiness());
    }
}
