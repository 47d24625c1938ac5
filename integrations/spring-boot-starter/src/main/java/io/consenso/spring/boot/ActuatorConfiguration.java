// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.GroupCalls;
import io.consenso.micrometer.CallObservations;
import io.consenso.micrometer.NodeMetrics;
import io.consenso.micrometer.PartitionMetrics;
import io.consenso.micrometer.ReplicaMetrics;
import io.consenso.partitions.PartitionCalls;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Node;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

/** Adds the health component {@code consenso} and the metrics, if the application has Actuator or Micrometer. */
@Configuration(proxyBeanMethods = false)
final class ActuatorConfiguration {
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    @Conditional(Switches.OnHealth.class)
    static final class HealthComponent {
        @Bean
        @ConditionalOnMissingBean(name = "consensoHealthIndicator")
        HealthIndicator consensoHealthIndicator(Groups groups) {
            return () -> {
                HealthReport report = groups.report();
                return Health.status(report.status())
                        .withDetails(report.details())
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.core.instrument.binder.MeterBinder")
    static final class Metrics {
        /** Boot binds the meters when all beans exist, so the node has all its groups. A remote client has no node. */
        @Bean
        MeterBinder consensoMetrics(ObjectProvider<Node> nodes, ObjectProvider<Partitions> sets, GroupBeans beans) {
            return registry -> nodes.ifAvailable(node -> {
                new NodeMetrics(node).bindTo(registry);
                sets.forEach(partitions -> new PartitionMetrics(partitions, node.self()).bindTo(registry));
                node.groups().values().stream()
                        .filter(replica -> !beans.isOfPartitions(replica.group()))
                        .forEach(replica -> new ReplicaMetrics(replica, replica.group(), node.self()).bindTo(registry));
            });
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(
            name = {"io.micrometer.observation.ObservationRegistry", "io.consenso.micrometer.CallObservations"})
    @Conditional(Switches.OnObservations.class)
    static final class Observations {
        /** Runs after all beans exist, because the handlers of the registry may depend on the groups. */
        @Bean
        SmartInitializingSingleton consensoCallObservations(
                ObjectProvider<ObservationRegistry> registries, GroupBeans beans) {
            return () -> registries.ifUnique(registry -> beans.forEachHandle(handle -> {
                if (handle instanceof PartitionCalls partitions) {
                    CallObservations.observePartitions(partitions, registry);
                } else {
                    CallObservations.observe((GroupCalls) handle, registry);
                }
            }));
        }
    }
}
