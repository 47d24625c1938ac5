// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package guides;

import io.consenso.*;
import io.consenso.autopilot.WantedMembers;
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
    static final PeerId a = PeerId.of("a");

    static int PORT;
    static WantedMembers members;

    public static int freePort() {
        return LocalCluster.freePorts(1).get(0);
    }

    /** Starts the node a, which is the only wanted member. */
    public static Node node(String program) throws IOException {
        return node(program, freePort());
    }

    static Node node(String program, int port) throws IOException {
        PORT = port;
        members = WantedMembers.parse("a=127.0.0.1:" + PORT);
        return Node.start(
                NettyTransport.bind(a, Map.of(a, new InetSocketAddress("127.0.0.1", PORT))),
                RocksStorage.at(Path.of(program)));
    }

    public static Replica ready(Replica replica) throws Exception {
        await(replica.group() + " is ready", () -> replica.health().isReady());
        return replica;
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
