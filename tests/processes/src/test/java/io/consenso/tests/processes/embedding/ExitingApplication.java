// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.embedding;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/** Calls {@link System#exit} in a listener, in a state machine and in a snapshot. A shutdown hook closes the node. */
final class ExitingApplication {
    static final int STATUS = 3;
    static final String CLOSED = "the node is closed";

    private static final CountDownLatch EXITS = new CountDownLatch(3);

    private ExitingApplication() {}

    /** Takes a directory. */
    public static void main(String[] args) throws Exception {
        PeerId self = PeerId.of("a");
        Node node = Node.start(
                NettyTransport.bind(self, Map.of(self, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))),
                RocksStorage.at(Path.of(args[0])));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> close(node)));
        Replica halting = start(node, "listener", () -> {
            throw new AssertionError("expected by the test");
        });
        Replica applying = start(node, "machine", ExitingApplication::exit);
        Replica writing = start(node, "snapshot", () -> {});
        writing.propose(Bytes.EMPTY).get();
        var _ = writing.checkpoint();
        var _ = halting.propose(Bytes.EMPTY);
        var _ = applying.propose(Bytes.EMPTY);
        new CountDownLatch(1).await();
    }

    private static Replica start(Node node, String group, Runnable onApply) throws IOException {
        return node.replica(group)
                .engine(Raft.engine())
                .stateMachine(new Machine(onApply))
                .listener(new ReplicaListener() {
                    @Override
                    public void onHalted(Throwable cause) {
                        exit();
                    }
                })
                .start();
    }

    private static void exit() {
        EXITS.countDown();
        System.exit(STATUS);
    }

    private static void close(Node node) {
        try {
            EXITS.await();
            node.close();
            System.out.println(CLOSED);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private record Machine(Runnable onApply) implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            onApply.run();
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> exit();
        }

        @Override
        public void restore(InputStream in) {}
    }
}
