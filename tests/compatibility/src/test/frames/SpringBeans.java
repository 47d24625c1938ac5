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

    // block build/spring-integration.md OnGrantedEvent

    // block reference/locks.md withKeepAlive

    // block reference/locks.md new ConsensoLeaderInitiator

    // block reference/spring-boot-reference.md StateMachineFactory
    // with new Tally() => new Counter()

    // block reference/spring-boot-reference.md ordersSchema

    // block reference/spring-boot-reference.md ReplicaCustomizer

    // block reference/spring-boot-reference.md tallySchema
}
