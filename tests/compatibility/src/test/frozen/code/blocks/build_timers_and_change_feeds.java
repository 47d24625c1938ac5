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

class build_timers_and_change_feeds {
Node node; Replica replica; Client client; Coordination coordination; Member member; Path directory;
PeerId self, peer, a, b, c, d, commander; Map<PeerId, InetSocketAddress> peers;
Bytes value, reading, attack, retreat; void use(Object result) {}

class Block2 { CommandContext<String, String> context; String holder;; void run() throws Exception {
context.scheduleLease("lease/" + holder, 10_000, "expire " + holder);
}}

class Block3 { Replica replica; void send(String event) {}; void run() throws Exception {
replica.typed(Seat.SCHEMA).consume("outbox", event -> send(event.value()));
}}
}
