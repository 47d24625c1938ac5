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

class build_partitions {
Node node; Replica replica; Client client; Coordination coordination; Member member; Path directory;
PeerId self, peer, a, b, c, d, commander; Map<PeerId, InetSocketAddress> peers;
Bytes value, reading, attack, retreat; void use(Object result) {}

class Block1 { WantedMembers members;; void run() throws Exception {
Partitions tickets = Partitions.builder("tickets")
        .partitions(64)
        .engine(Raft.engine())
        .stateMachine(partition -> new Tickets())
        .start(node, members);
tickets.of("concert-7").typed(Tickets.SCHEMA).propose(new Tickets.Order(2)).get();
}}

class Block2 { Partitions partitions; Schema<Long, Bytes, Long, String> schema;; void run() throws Exception {
TypedPartitions<Long, Bytes, Long, String> accounts = partitions.typed(schema);
long reply = accounts.of("ann").propose(20L).get();
List<Long> totals = accounts.queryAll().get();
accounts.consumeAll("audit", event -> System.out.println(event.value()));
}}

class Block3 { ; void run() throws Exception {
try (Transport transport = NettyTransport.client("one:7000");
        PartitionClient tickets = PartitionClient.open(transport, "tickets")) {
    tickets.of("concert-7").typed(Tickets.SCHEMA).propose(new Tickets.Order(2)).get();
}
}}
}
