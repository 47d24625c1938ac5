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
            var tickets = autopilot.replica().typed(Tickets.SCHEMA);
            long left = tickets.propose(new Tickets.Order(2)).get().left();
            long stillLeft = tickets.query().get().left();
            assertThat(List.of(left, stillLeft)).containsExactly(498L, 498L);
            var ticketsElsewhere = tickets;
            tickets.propose(new Tickets.Order(2)).get();
            String cookie = tickets.position().toString();

            ticketsElsewhere.query(ReadMode.atLeast(GroupPosition.parse(cookie)));
            for (var order : List.of(new Tickets.Order(6), new Tickets.Order(499))) {
                try {
                    tell(tickets.propose(order).get().left() + " tickets are left");
                } catch (ExecutionException e) {
                    if (!(e.getCause() instanceof ConsensusException failure)) throw e;
                    if (failure instanceof ConsensusException.Rejected) tell("refused: " + failure.getMessage());
                    else if (failure.mayBeApplied()) tell("check your orders before you order again");
                    else tell("nothing was ordered, try again later");
                }
            }
            assertThat(told.take()).isEqualTo("490 tickets are left");
            assertThat(told.take()).startsWith("refused: ").contains("490 are left");
            assertThat(counted.commands.sum()).isEqualTo(4);
        }
    }

    @Test
    void readModes() throws Exception {
        Replica replica = start("tickets", new Tickets());
        var tickets = replica.typed(Tickets.SCHEMA);
        var fresh = tickets.query();
        var recent = tickets.query(ReadMode.notOlderThan(Duration.ofMillis(200)));
        var quick = tickets.query(ReadMode.LOCAL);
        assertThat(List.of(fresh.get(), recent.get(), quick.get())).containsOnly(new Tickets.Receipt(500));
    }

    @Test
    void aRemoteClient() throws Exception {
        var options = ReplicaOptions.builder().servesClients(true).build();
        var autopilot = Autopilot.start(node.replica("tickets").engine(Raft.engine()).stateMachine(new Tickets()).options(options), members);
        try (autopilot) {
            autopilot.replica().awaitReady(LIMIT);
            try (Transport transport = NettyTransport.client(address);
                    Client client = Client.open(transport, "tickets")) {
                var tickets = client.typed(Tickets.SCHEMA);
                System.out.println(tickets.propose(new Tickets.Order(2)).get().left());
            }
            assertThat(autopilot.replica().typed(Tickets.SCHEMA).query().get().left()).isEqualTo(498);
        }
    }

    @Test
    void partitions() throws Exception {
        Partitions tickets = Partitions.builder("tickets")
                .partitions(4).copies(1).options(ReplicaOptions.builder().requestTimeout(LIMIT).build())
                .engine(Raft.engine())
                .stateMachine(partition -> new Tickets())
                .start(node, members);
        tickets.of("concert-7").typed(Tickets.SCHEMA).propose(new Tickets.Order(2)).get();
        try (tickets) {
            assertThat(tickets.of("concert-7").typed(Tickets.SCHEMA).query().get().left()).isEqualTo(498);
        }
    }

    @Test
    void aStateOnDisk() throws Exception {
        var autopilot = Autopilot.start(node.replica("stock").engine(Raft.engine()).stateMachine(new Inventory()), members);
        autopilot.replica().awaitReady(LIMIT); var stock = autopilot.replica().typed(Inventory.SCHEMA);
        stock.propose(new Inventory.Receive("hammer", 5)).get();
        long pieces = stock.query(new Inventory.Count("hammer")).get();
        try (autopilot) {
            assertThat(pieces).isEqualTo(5);
            assertThat(Reports.emptyShelves(autopilot.replica()).get()).isZero();
        }
    }

    @Test
    void aNamedConsumer() throws Exception {
        Replica replica = start("seat", new Seat());
        replica.typed(Seat.SCHEMA).consume("outbox", event -> tell(event.value()));
        replica.typed(Seat.SCHEMA).propose("reserve").get();
        replica.typed(Seat.SCHEMA).propose("pay").get();
        assertThat(List.of(told.take(), told.take())).containsExactly("reserved", "sold");
    }

    @Test
    void locksAlsoForSpringIntegration() throws Exception {
        var machine = new CoordinationMachine();
        var autopilot = Autopilot.start(node.replica("locks").engine(Raft.engine()).stateMachine(machine), members);
        var coordination = Coordination.on(autopilot.replica(), machine, CoordinationOptions.of(self));
        FencedLock lock = coordination.lock("file");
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
        ConsensoLock lock = registry.obtain("report");
        if (lock.tryLock(30, TimeUnit.SECONDS)) {
            try {
                store.write(lock.token());
            } finally {
                lock.unlock();
            }
        }
    }

    @Test
    void shedLock() throws Exception {
        var runs = new AtomicInteger();
        Runnable report = runs::incrementAndGet;
        Replica replica = node.replica("shedlock")
                .engine(Raft.engine())
                .stateMachine(new ShedLockMachine())
                .start();
        replica.awaitReady(LIMIT); LockingTaskExecutor executor = new DefaultLockingTaskExecutor(new ConsensoLockProvider(replica));

        Duration atMost = Duration.ofMinutes(10);
        Duration atLeast = Duration.ofMinutes(1);
        executor.executeWithLock(report, new LockConfiguration(Instant.now(), "report", atMost, atLeast));
        executor.executeWithLock(report, new LockConfiguration(Instant.now(), "report", atMost, atLeast));
        assertThat(runs).hasValue(1);
    }

    private void tell(String text) {
        told.add(text);
    }
}
