package locks;

import java.io.*;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.*;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import io.consenso.*;
import io.consenso.coordination.service.*;
import io.consenso.engine.EngineFactory;
import io.consenso.raft.Raft;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.*;
import io.consenso.transport.netty.*;

public class Run {
    static final String CLUSTER = "lock";

    record Settings(Map<PeerId, InetSocketAddress> peers, Path data, EngineFactory<?> engine, Duration lease) {}

    final PeerId self = PeerId.of("a");
    final Settings settings = new Settings(
            Map.of(self, new InetSocketAddress("127.0.0.1", 0)), Path.of("lock"), Raft.engine(), Duration.ofMinutes(1));
    final NettyOptions network = NettyOptions.of(self, settings.peers()).withCluster(CLUSTER);
    final Path lines = Path.of("lines");
    final List<Long> tokens = new ArrayList<>();

    public static void main(String[] args) throws Exception {
        Run run = new Run();
        try {
            run.turns();
        } catch (InterruptedException e) {
            System.out.println("an old token is accepted: " + run.append(run.tokens.get(0), "a"));
        }
        run.once();
    }

    void turns() throws IOException, InterruptedException {
        // block locks-and-leases-1
    }

    // block locks-and-leases-2

    // block locks-and-leases-3

    void work(Hold hold) throws IOException, InterruptedException {
        say("held: " + hold.isHeld() + ", appended: " + append(hold.token(), "a"));
        tokens.add(hold.token());
        if (tokens.size() == 2) {
            throw new InterruptedException();
        }
    }

    void once() throws Exception {
        CoordinationMachine machine = new CoordinationMachine();
        try (var transport = NettyTransport.bind(network);
                var storage = RocksStorage.open(Path.of("once"), self);
                var replica = Replica.builder().self(self).voters(List.of(self)).engine(Raft.engine())
                        .transport(transport).storage(storage).stateMachine(machine).start()) {
            var coordination = Coordination.on(replica, machine, CoordinationOptions.of(self).withLease(settings.lease()));
            // block README-2
            say("holds " + hold.name());
            coordination.giveUp().get();
            say("held after giving up: " + hold.isHeld());
        }
    }

    FileChannel open() throws IOException {
        return FileChannel.open(Path.of("guard"), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    long highest(FileChannel channel) throws IOException {
        ByteBuffer token = ByteBuffer.allocate(Long.BYTES);
        return channel.read(token, 0) == Long.BYTES ? token.getLong(0) : 0;
    }

    void say(String what) {
        System.out.println(what);
    }
}
