// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0

import io.consenso.*;
import io.consenso.coordination.service.Coordination;
import io.consenso.partitions.Partitions;
import io.consenso.shedlock.*;
import io.consenso.spring.boot.*;
import io.consenso.spring.integration.*;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.*;

/** Compiles the beans and listeners that the docs show. */
class SpringBeans {
    private boolean isImporting;

    @EventListener(condition = "event.role == 'import'")
    void start(OnGrantedEvent event) {
        isImporting = true;
    }

    @EventListener(condition = "event.role == 'import'")
    void stop(OnRevokedEvent event) {
        isImporting = false;
    }

    @Bean(defaultCandidate = false)
    @ReplicatedGroup("shedlock")
    ShedLockMachine shedLockMachine() {
        return new ShedLockMachine();
    }

    @Bean
    LockProvider lockProvider(@Qualifier("shedlock") GroupCalls group) {
        return new ConsensoLockProvider(group).withKeepAlive();
    }

    @Bean
    ConsensoLockRegistry lockRegistry(Coordination coordination) {
        return new ConsensoLockRegistry(coordination);
    }

    @Bean
    ConsensoLeaderInitiator importLeaderInitiator(Coordination coordination) {
        return new ConsensoLeaderInitiator(coordination, "import");
    }

    @Bean
    Partitions.StateMachineFactory orders() {
        return partition -> new Counter();
    }

    @Bean
    @ReplicatedGroup("orders")
    Schema<Long, Bytes, Long, Bytes> ordersSchema() {
        return Schema.of(Codec.LONG, Codec.LONG);
    }

    @Bean
    ReplicaCustomizer version2() {
        return (group, replica, options) -> {
            if (group.equals("tally")) {
                options.version(2);
            }
        };
    }

    @Bean
    @ReplicatedGroup("tally")
    Schema<Long, Bytes, Long, Bytes> tallySchema() {
        return Schema.of(Codec.LONG, Codec.LONG);
    }
}
