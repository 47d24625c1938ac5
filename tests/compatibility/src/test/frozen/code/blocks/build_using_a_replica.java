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

class build_using_a_replica {
Node node; Replica replica; Client client; Coordination coordination; Member member; Path directory;
PeerId self, peer, a, b, c, d, commander; Map<PeerId, InetSocketAddress> peers;
Bytes value, reading, attack, retreat; void use(Object result) {}

class Block1 { ; void run() throws Exception {
String members = "a=one:7000, b=two:7000, c=three:7000";
Node node = Node.start(NettyTransport.bind(self, members), RocksStorage.at(directory));
Autopilot autopilot = Autopilot.start(
        node.replica("tickets").engine(Raft.engine()).stateMachine(new Tickets()), WantedMembers.of(members));
Replica replica = autopilot.replica();
replica.awaitReady(Duration.ofMinutes(5));
}}

class Block2 { TypedGroup<Tickets.Order, ?, Tickets.Receipt, ?> tickets; Tickets.Order order; Executor executor; void print(Tickets.Receipt receipt) {}; void run() throws Exception {
tickets.propose(order).thenAcceptAsync(receipt -> print(receipt), executor);
}}

class Block3 { TypedGroup<Tickets.Order, ?, Tickets.Receipt, ?> tickets; record Request(Tickets.Order order) { void answer(Tickets.Receipt reply, Throwable failure) {} } List<Request> requests;; void run() throws Exception {
replica.batch(() -> requests.forEach(request -> tickets.propose(request.order()).whenComplete(request::answer)));
}}

class Block4 { ; void run() throws Exception {
GroupAdmin admin = replica.admin();
admin.transferLeadership(b).get();
}}

class Block5 { Autopilot autopilot;; void run() throws Exception {
autopilot.close();
node.close();
}}
}
