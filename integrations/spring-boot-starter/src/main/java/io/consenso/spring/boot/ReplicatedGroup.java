// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.GroupCalls;
import io.consenso.ReplicatedState;
import io.consenso.Schema;
import io.consenso.TypedGroup;
import io.consenso.TypedStateMachine;
import io.consenso.client.Client;
import io.consenso.partitions.PartitionCalls;
import io.consenso.partitions.PartitionClient;
import io.consenso.partitions.Partitions;
import io.consenso.partitions.TypedPartitions;
import io.consenso.runtime.Replica;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the group of a {@link ReplicatedState} bean. Put it on the class or on the {@code @Bean} method; the method
 * wins. Without it, the group has the name of the bean.
 *
 * <p>Each group has a {@link GroupCalls} bean with its name as the qualifier: the {@link Replica} on a member, and the
 * {@link Client} on a remote client. A {@link TypedStateMachine} also has a {@link TypedGroup} bean. On a {@code @Bean}
 * method that returns a {@link Schema}, this annotation gives the same beans to a client that has no state machine.
 *
 * <p>On a {@link Partitions.StateMachineFactory} bean, it names the partitions. They have a {@link PartitionCalls} bean with
 * that name as the qualifier: the {@link Partitions} on a member, and the {@link PartitionClient} on a remote client. If
 * this annotation gives their name to a {@link Schema} bean, they also have a {@link TypedPartitions} bean.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface ReplicatedGroup {
    /**
     * Returns the name, of 1 to 128 characters; for partitions see {@link Partitions#builder}. The data is stored under it, so
     * it must never change.
     */
    String value();
}
