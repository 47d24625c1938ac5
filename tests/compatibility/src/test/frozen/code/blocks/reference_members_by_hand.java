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

class reference_members_by_hand {
Node node; Replica replica; Client client; Coordination coordination; Member member; Path directory;
PeerId self, peer, a, b, c, d, commander; Map<PeerId, InetSocketAddress> peers;
Bytes value, reading, attack, retreat; void use(Object result) {}

class Block1 { ; void run() throws Exception {
NettyTransport transport = NettyTransport.bind(d, "d=10.0.0.4:7000");
Node node = Node.start(transport, RocksStorage.at(directory));
Replica replica = node.replica("counter").join().engine(Raft.engine()).stateMachine(new Counter()).start();
}}

class Block2 { ; void run() throws Exception {
GroupAdmin admin = replica.admin();
admin.changeMembership(admin.members().get().without(c).withVoter(d, "10.0.0.4:7000")).get();
}}

class Block3 { ; void run() throws Exception {
replica.close();
node.removeGroup("orders");
}}
}
