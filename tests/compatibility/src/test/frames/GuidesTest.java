// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0

import static org.assertj.core.api.Assertions.*;

import io.consenso.*;
import io.consenso.autopilot.*;
import io.consenso.client.*;
import io.consenso.coordination.service.*;
import io.consenso.partitions.*;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.consenso.shedlock.*;
import io.consenso.spi.Transport;
import io.consenso.spring.integration.*;
import io.consenso.transport.netty.NettyTransport;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.*;
import org.junit.jupiter.api.Test;

/** Runs blocks of the guides on a real node. */
class GuidesTest extends Local {
    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

    @Test
    void typedCommands() throws Exception {
        var counted = new Counted(new Tickets());
        try (var autopilot = Autopilot.start(node.replica("tickets").engine(Raft.engine()).stateMachine(counted), members)) {
            autopilot.replica().awaitReady(LIMIT);
            // block build/typed-commands.md long stillLeft
            assertThat(List.of(left, stillLeft)).containsExactly(498L, 498L);
            var ticketsElsewhere = tickets;
            // block build/reads.md String cookie
            for (var order : List.of(new Tickets.Order(6), new Tickets.Order(499))) {
                // block build/typed-commands.md mayBeApplied
            }
            assertThat(told.take()).isEqualTo("490 tickets are left");
            assertThat(told.take()).startsWith("refused: ").contains("490 are left");
            assertThat(counted.commands.sum()).isEqualTo(4);
        }
    }

    @Test
    void readModes() throws Exception {
        Replica replica = start("tickets", new Tickets());
        // block build/reads.md ReadMode.LOCAL
        assertThat(List.of(fresh.get(), recent.get(), quick.get())).containsOnly(new Tickets.Receipt(500));
    }

    @Test
    void aRemoteClient() throws Exception {
        // block build/remote-client.md servesClients
        // with Autopilot.start => var autopilot = Autopilot.start
        try (autopilot) {
            autopilot.replica().awaitReady(LIMIT);
            // block build/remote-client.md Client.open
            // with "one:7000", "two:7000" => address
            assertThat(autopilot.replica().typed(Tickets.SCHEMA).query().get().left()).isEqualTo(498);
        }
    }

    @Test
    void partitions() throws Exception {
        // block build/partitions.md Partitions.builder
        // with .partitions(64) => .partitions(4).copies(1).options(ReplicaOptions.builder().requestTimeout(LIMIT).build())
        try (tickets) {
            assertThat(tickets.of("concert-7").typed(Tickets.SCHEMA).query().get().left()).isEqualTo(498);
        }
    }

    @Test
    void aStateOnDisk() throws Exception {
        // block build/state-on-disk.md var autopilot
        // with var stock => autopilot.replica().awaitReady(LIMIT); var stock
        try (autopilot) {
            assertThat(pieces).isEqualTo(5);
            assertThat(Reports.emptyShelves(autopilot.replica()).get()).isZero();
        }
    }

    @Test
    void aNamedConsumer() throws Exception {
        Replica replica = start("seat", new Seat());
        // block build/timers-and-change-feeds.md consume("outbox"
        // with send( => tell(
        replica.typed(Seat.SCHEMA).propose("reserve").get();
        replica.typed(Seat.SCHEMA).propose("pay").get();
        assertThat(List.of(told.take(), told.take())).containsExactly("reserved", "sold");
    }

    @Test
    void locksAlsoForSpringIntegration() throws Exception {
        // block build/locks-and-leases.md new CoordinationMachine
        try (autopilot) {
            autopilot.replica().awaitReady(LIMIT);
            Grant grant = lock.acquire(LIMIT).get();
            grant.release().get();
            List<Long> tokens = new ArrayList<>();
            writeUnderLock(new ConsensoLockRegistry(coordination), tokens::add);
            assertThat(tokens).singleElement().matches(token -> token > grant.token());
        }
    }

    interface Store {
        void write(long token);
    }

    private static void writeUnderLock(ConsensoLockRegistry registry, Store store) throws InterruptedException {
        // block build/spring-integration.md lock.token()
    }

    @Test
    void shedLock() throws Exception {
        var runs = new AtomicInteger();
        Runnable report = runs::incrementAndGet;
        // block build/shedlock.md new ShedLockMachine
        // with LockingTaskExecutor executor => replica.awaitReady(LIMIT); LockingTaskExecutor executor
        executor.executeWithLock(report, new LockConfiguration(Instant.now(), "report", atMost, atLeast));
        assertThat(runs).hasValue(1);
    }

    private void tell(String text) {
        told.add(text);
    }
}
