// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.GroupCalls;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tests that ShedLock publishes for its providers against three real replicas. */
@Tag("process")
class PublishedContractTest {
    private static ShedLockGroup raft;
    private static ShedLockGroup paxos;
    private static List<GroupCalls> clients;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        raft = new ShedLockGroup(Raft.engine(), directory.resolve("raft"));
        paxos = new ShedLockGroup(Paxos.engine(), directory.resolve("paxos"));
        clients = List.of(paxos.client(), paxos.client());
    }

    @AfterAll
    static void stop() throws Exception {
        raft.close();
        paxos.close();
    }

    /** Each provider uses the next replica or client. */
    abstract static class Contract extends AbstractExtensibleLockProviderIntegrationTest {
        private final AtomicInteger turn = new AtomicInteger();
        private final ShedLockGroup group;
        private final List<? extends GroupCalls> callers;

        Contract(ShedLockGroup group, List<? extends GroupCalls> callers) {
            this.group = group;
            this.callers = callers;
        }

        @Override
        protected ExtensibleLockProvider getLockProvider() {
            return new ConsensoLockProvider(callers.get(turn.getAndIncrement() % callers.size()));
        }

        @Override
        protected void assertLocked(String name) {
            assertThat(group.isLocked(turn.get() % 3, name)).isTrue();
        }

        @Override
        protected void assertUnlocked(String name) {
            assertThat(group.isLocked(turn.get() % 3, name)).isFalse();
        }
    }

    @Nested
    class OnMembersWithRaft extends Contract {
        OnMembersWithRaft() {
            super(raft, raft.replicas());
        }
    }

    @Nested
    class OnRemoteClientsWithPaxos extends Contract {
        OnRemoteClientsWithPaxos() {
            super(paxos, clients);
        }
    }
}
