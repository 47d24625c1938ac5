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

class learn_getting_started {
Node node; Replica replica; Client client; Coordination coordination; Member member; Path directory;
PeerId self, peer, a, b, c, d, commander; Map<PeerId, InetSocketAddress> peers;
Bytes value, reading, attack, retreat; void use(Object result) {}

class Block1 { ; void run() throws Exception {
final class Counter extends SimpleStateMachine<Long, Long> {
    private long value;

    Counter() { super(Codec.LONG, Codec.LONG); }

    @Override protected Long apply(Long amount) { return value += amount; }
    @Override protected Long answer() { return value; }
    @Override public Snapshot snapshot() { return Bytes.ofLong(value)::writeTo; }
    @Override public void restore(InputStream in) throws IOException { value = Bytes.readFrom(in).toLong(); }
}
}}

class Block3 { Long amount;; void run() throws Exception {
if (System.currentTimeMillis() % 2 == 0) amount *= 2;
}}

class Block4 { TypedGroup<Long,?,Long,?> counter; Autopilot autopilot;; void run() throws Exception {
var input = new java.util.Scanner(System.in);
while (input.hasNextLong()) {
    long sum = counter.propose(input.nextLong()).get();
    System.out.println(sum + ", led by " + autopilot.replica().status().leader().orElse(null));
}
}}
}
