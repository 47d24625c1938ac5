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

class build_remote_client {
Node node; Replica replica; Client client; Coordination coordination; Member member; Path directory;
PeerId self, peer, a, b, c, d, commander; Map<PeerId, InetSocketAddress> peers;
Bytes value, reading, attack, retreat; void use(Object result) {}

class Block1 { WantedMembers members;; void run() throws Exception {
var options = ReplicaOptions.builder().servesClients(true).build();
Autopilot.start(node.replica("tickets").engine(Raft.engine()).stateMachine(new Tickets()).options(options), members);
}}

class Block2 { ; void run() throws Exception {
try (Transport transport = NettyTransport.client("one:7000", "two:7000");
        Client client = Client.open(transport, "tickets")) {
    var tickets = client.typed(Tickets.SCHEMA);
    System.out.println(tickets.propose(new Tickets.Order(2)).get().left());
}
}}

class Block3 { ; void run() throws Exception {
Coordination coordination = Coordination.on(client, CoordinationOptions.of(PeerId.of("worker-7")));
Grant grant = coordination.lock("file").acquire(Duration.ofSeconds(30)).get();
}}
}
