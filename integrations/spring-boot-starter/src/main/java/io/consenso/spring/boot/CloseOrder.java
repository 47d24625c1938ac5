// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.GroupCalls;
import io.consenso.ReplicatedState;
import io.consenso.coordination.service.Coordination;
import io.consenso.partitions.PartitionCalls;
import io.consenso.partitions.Partitions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.TaskScheduler;

/**
 * Closes the groups after their callers, and before Spring destroys a state machine. The dependencies of the beans give
 * that order only if they have no cycle. A state machine that injects a handle makes one, and would be destroyed while it
 * applies commands.
 */
final class CloseOrder implements ApplicationListener<ContextClosedEvent>, DestructionAwareBeanPostProcessor {
    private final DefaultListableBeanFactory beans;

    /** The beans that use a group and that no state machine needs, the newest first. */
    private volatile List<String> callers = List.of();

    CloseOrder(DefaultListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Reads the dependencies now, because Spring forgets them while it destroys beans. */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        Set<String> needed = dependencies(GroupBeans.GROUPS, new HashSet<>());
        // An executor that awaits its tasks does so only when its bean is destroyed.
        namesOf(Executor.class, TaskScheduler.class)
                .filter(executor -> !needed.contains(executor))
                .forEach(executor -> namesOf(GroupCalls.class, PartitionCalls.class, Coordination.class)
                        .forEach(handle -> beans.registerDependentBean(handle, executor)));
        List<String> found = new ArrayList<>();
        for (String bean : beans.getSingletonNames()) {
            if (!needed.contains(bean) && dependencies(bean, new HashSet<>()).contains(GroupBeans.GROUPS)) {
                found.add(0, bean);
            }
        }
        callers = found;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    private Stream<String> namesOf(Class<?>... types) {
        return Arrays.stream(types).flatMap(type -> Arrays.stream(beans.getBeanNamesForType(type, false, false)));
    }

    /** Adds the bean and all that it depends on. */
    private Set<String> dependencies(String bean, Set<String> found) {
        if (found.add(bean)) {
            for (String dependency : beans.getDependenciesForBean(bean)) {
                dependencies(dependency, found);
            }
        }
        return found;
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return bean instanceof ReplicatedState || bean instanceof Partitions.StateMachineFactory;
    }

    @Override
    public void postProcessBeforeDestruction(Object machine, String name) {
        if (beans.containsBeanDefinition(name) && beans.getSingleton(GroupBeans.GROUPS) instanceof Groups groups) {
            callers.forEach(beans::destroySingleton);
            groups.close();
        }
    }
}
