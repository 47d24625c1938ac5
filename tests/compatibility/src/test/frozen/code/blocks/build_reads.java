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

class build_reads {
Node node; Replica replica; Client client; Coordination coordination; Member member; Path directory;
PeerId self, peer, a, b, c, d, commander; Map<PeerId, InetSocketAddress> peers;
Bytes value, reading, attack, retreat; void use(Object result) {}

class Block1 { ; void run() throws Exception {
var tickets = replica.typed(Tickets.SCHEMA);
var fresh = tickets.query();
var recent = tickets.query(ReadMode.notOlderThan(Duration.ofMillis(200)));
var quick = tickets.query(ReadMode.LOCAL);
}}

class Block2 { TypedGroup<Tickets.Order, ?, Tickets.Receipt, ?> tickets, ticketsElsewhere;; void run() throws Exception {
tickets.propose(new Tickets.Order(2)).get();
String cookie = tickets.position().toString();

ticketsElsewhere.query(ReadMode.atLeast(GroupPosition.parse(cookie)));
}}
}
