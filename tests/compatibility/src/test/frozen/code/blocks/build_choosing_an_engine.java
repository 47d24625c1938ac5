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

class build_choosing_an_engine {
Node node; Replica replica; Client client; Coordination coordination; Member member; Path directory;
PeerId self, peer, a, b, c, d, commander; Map<PeerId, InetSocketAddress> peers;
Bytes value, reading, attack, retreat; void use(Object result) {}

class Block1 { WantedMembers members;; void run() throws Exception {
Autopilot.start(node.replica("tickets").engine(Paxos.engine()).stateMachine(new Tickets()), members);
}}

class Block2 { ; void run() throws Exception {
var engine = Paxos.engine(PaxosOptions.builder().quorums(4, 2).build());
}}

class Block3 { ; void run() throws Exception {
var engine = Paxos.engine(PaxosOptions.builder().quorumReads(true).build());
}}
}
