import io.consenso.*; import io.consenso.client.*; import io.consenso.runtime.*; import io.consenso.spi.*;
import io.consenso.raft.*; import io.consenso.paxos.*; import io.consenso.micrometer.*; import io.consenso.autopilot.*;
import io.consenso.storage.rocksdb.*; import io.consenso.transport.netty.*; import io.consenso.kubernetes.*;
import io.consenso.coordination.*; import io.consenso.coordination.agreement.*;
import io.consenso.coordination.detector.*; import io.consenso.coordination.election.*;
import io.consenso.coordination.mutex.*; import io.consenso.coordination.service.*;
import io.consenso.testkit.faults.*; import io.consenso.testkit.trial.*; import io.consenso.partitions.*;
import io.consenso.testkit.replay.*;
import java.io.*; import java.net.*; import java.nio.file.*; import java.time.*; import java.util.*;
import java.util.concurrent.*;

class build_test_under_every_fault {
Node node; Replica replica; Client client; Coordination coordination; Member member; Path directory;
PeerId self, peer, a, b, c, d, commander; Map<PeerId, InetSocketAddress> peers;
Bytes value, reading, attack, retreat; void use(Object result) {}

class Block1 { void assertEquals(long expected, long actual) {} void assertThrows(Class<?> type, Runnable code) {}; void run() throws Exception {
try (var stock = StateMachineDriver.start(Raft.engine(), Inventory.SCHEMA, Inventory::new)) {
    stock.propose(new Inventory.Receive("hammer", 5));
    assertThrows(ConsensusException.Rejected.class, () -> stock.propose(new Inventory.Ship("hammer", 6)));
    stock.advance(Duration.ofMinutes(10)); // moves the log time
    stock.restart();                       // a new state machine restores a snapshot
    assertEquals(5, stock.query(new Inventory.Count("hammer")));
}
}}

class Block2 { ; void run() throws Exception {
Trial.of(Raft.engine(), Inventory::new)
        .workload((random, clientNumber) -> {
            String article = "article" + random.nextInt(5);
            return switch (random.nextInt(3)) {
                case 0 -> Workload.Request.command(article, Inventory.SCHEMA, new Inventory.Receive(article, 3));
                case 1 -> Workload.Request.command(article, Inventory.SCHEMA, new Inventory.Ship(article, 2));
                default -> Workload.Request.query(article, Inventory.SCHEMA, new Inventory.Count(article));
            };
        })
        .run(20);
}}

class Block3 { ; void run() throws Exception {
Trial.of(Raft.engine(), Payments::new)
        .workload(Workload.perClient(number -> new Workload.SimulatedClient() {
            long left;

            @Override public Workload.Request next(java.util.random.RandomGenerator random) {
                String key = Long.toHexString(random.nextLong());
                Payments.Change change = left == 0 || random.nextBoolean()
                        ? new Payments.Deposit(key, "shared", 100)
                        : new Payments.Pay(key, "shared", left);
                return Workload.Request.command("", Payments.SCHEMA, change);
            }

            @Override public void replied(Workload.Request request, Bytes reply) {
                left = Payments.SCHEMA.replies().decode(reply);
            }
        }))
        .retrying(request -> true)
        .run(20);
}}
}
