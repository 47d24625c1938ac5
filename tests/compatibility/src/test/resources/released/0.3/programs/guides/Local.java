package guides;

import io.consenso.*;
import io.consenso.examples.LocalCluster;
import io.consenso.runtime.*;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.*;

/** Starts nodes on the loopback interface. */
public class Local {
    static final PeerId a = PeerId.of("a"), b = PeerId.of("b"), c = PeerId.of("c"), d = PeerId.of("d");

    public static int freePort() {
        return LocalCluster.freePorts(1).get(0);
    }

    static Map<PeerId, InetSocketAddress> peers(PeerId... ids) {
        Iterator<Integer> ports = LocalCluster.freePorts(ids.length).iterator();
        Map<PeerId, InetSocketAddress> peers = new HashMap<>();
        for (PeerId id : ids) {
            peers.put(id, new InetSocketAddress("127.0.0.1", ports.next()));
        }
        return peers;
    }

    static Node node(String program, PeerId self, Map<PeerId, InetSocketAddress> peers) throws IOException {
        return Node.start(NettyTransport.bind(self, peers), RocksStorage.at(Path.of(program, self.value())));
    }

    public static void await(String what, Callable<Boolean> condition) throws Exception {
        long start = System.nanoTime();
        while (!condition.call()) {
            if (System.nanoTime() - start > TimeUnit.MINUTES.toNanos(2)) {
                throw new TimeoutException(what);
            }
            Thread.sleep(20);
        }
    }
}
