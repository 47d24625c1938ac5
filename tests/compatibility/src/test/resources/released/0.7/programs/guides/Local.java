// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package guides;

import io.consenso.*;
import io.consenso.cli.Consenso;
import io.consenso.examples.LocalCluster;
import io.consenso.runtime.*;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.*;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;

/** Starts nodes on the loopback interface. */
public class Local {
    static final PeerId a = PeerId.of("a");
    static final ReplicaOptions PATIENT =
            ReplicaOptions.builder().requestTimeout(Duration.ofMinutes(2)).servesClients(true).build();

    static int PORT;

    public static int freePort() {
        return LocalCluster.freePorts(1).get(0);
    }

    /** Starts the node a, which is the only member. */
    public static Node node(String program) throws IOException {
        return node(program, freePort());
    }

    static Node node(String program, int port) throws IOException {
        PORT = port;
        return Node.start(
                NettyTransport.bind(a, Map.of(a, new InetSocketAddress("127.0.0.1", PORT))),
                RocksStorage.at(Path.of(program)));
    }

    public static Replica ready(Replica replica) throws Exception {
        await(replica.group() + " is ready", () -> replica.health().isReady());
        return replica;
    }

    /** Runs a line that begins with consenso, and returns its exit code. */
    static int run(String line) {
        List<String> words = List.of(line.split(" "));
        return Consenso.execute(words.get(0), words.subList(1, words.size()));
    }

    /** Sends what the action prints to the errors, because it contains times and numbers of entries. */
    static <T> T quietly(Callable<T> action) throws Exception {
        PrintStream out = System.out;
        System.setOut(System.err);
        try {
            return action.call();
        } finally {
            System.setOut(out);
        }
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
