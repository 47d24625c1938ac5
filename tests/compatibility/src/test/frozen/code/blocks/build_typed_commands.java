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

class build_typed_commands {
Node node; Replica replica; Client client; Coordination coordination; Member member; Path directory;
PeerId self, peer, a, b, c, d, commander; Map<PeerId, InetSocketAddress> peers;
Bytes value, reading, attack, retreat; void use(Object result) {}

class Block2 { Autopilot autopilot;; void run() throws Exception {
var tickets = autopilot.replica().typed(Tickets.SCHEMA);
long left = tickets.propose(new Tickets.Order(2)).get().left();
long stillLeft = tickets.query().get().left();
}}

class Block3 { TypedGroup<Tickets.Order, ?, Tickets.Receipt, ?> tickets; Tickets.Order order; void tell(String text) {}; void run() throws Exception {
try {
    tell(tickets.propose(order).get().left() + " tickets are left");
} catch (ExecutionException e) {
    if (!(e.getCause() instanceof ConsensusException failure)) throw e;
    if (failure instanceof ConsensusException.Rejected) tell("refused: " + failure.getMessage());
    else if (failure.mayBeApplied()) tell("check your orders before you order again");
    else tell("nothing was ordered, try again later");
}
}}

class Block5 { ; void run() throws Exception {
CompletableFuture<Jobs.JobId> id = replica.typed(Jobs.SCHEMA).submit(new Jobs.Submit("report"));
}}
}
