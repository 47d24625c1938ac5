// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.DecidingStateMachine;
import io.consenso.PeerId;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.raft.Raft;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.testkit.simulation.ForwardingHost;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Goes through every kind of call into the application, with real threads, sockets and files. */
@Tag("process")
class ApplicationCallsTest {
    private static final PeerId SELF = PeerId.of("a");
    private static final Bytes COMMAND = Bytes.ofUtf8("command");
    private static final RocksOptions STORAGE =
            RocksOptions.builder().fsync(false).build();

    private final Path directory;
    private volatile long skippedMillis;

    private final Host host = new ForwardingHost(Host.system()) {
        @Override
        public long wallMillis() {
            return super.wallMillis() + skippedMillis;
        }
    };

    ApplicationCallsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    static Stream<Arguments> stylesAndExceptions() {
        return Stream.of(StateMachine.class, DecidingStateMachine.class, PrimaryStateMachine.class)
                .flatMap(style -> Stream.of(
                        Arguments.of(style, new IllegalStateException("expected by the test")),
                        Arguments.of(style, new Exception("expected by the test"))));
    }

    @ParameterizedTest
    @MethodSource("stylesAndExceptions")
    @SuppressWarnings("ThreadPriorityCheck") // no thread may inherit it
    void everyCallFindsTheSameSurroundingsAndMayThrowAnyException(Class<?> style, Exception thrown) throws Exception {
        FutureTask<RudeApplication> run = new FutureTask<>(() -> {
            RudeApplication.OF_CALLER.set("a request");
            return new Run(style, thrown).all();
        });
        Thread caller = new Thread(new ThreadGroup("callers"), run);
        caller.setPriority(Thread.MIN_PRIORITY);
        caller.start();

        RudeApplication application = run.get(3, TimeUnit.MINUTES);

        assertThat(application.faults).isEmpty();
        assertThat(application.calls)
                .containsAll(Stream.of(style, ReplicatedState.Snapshot.class)
                        .flatMap(type -> Stream.of(type.getMethods()))
                        .map(Method::getName)
                        .toList())
                .contains("attach", "onRole", "onLeader", "onSnapshot", "onHalted", "onClosed")
                .contains("after a reply", "after an answer", "after a failure", "in a client", "resolve", "backup");
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.get(1, TimeUnit.MINUTES);
    }

    /** The thread has the class loader of the application only while it starts something. */
    private final class Run {
        private final Class<?> style;
        private final Exception thrown;
        private final RudeApplication application;
        private final Surroundings starting;

        Run(Class<?> style, Exception thrown) {
            this.style = style;
            this.thrown = thrown;
            application = new RudeApplication(thrown);
            Thread.currentThread().setContextClassLoader(application.loader);
            starting = Surroundings.capture();
            Thread.currentThread().setContextClassLoader(new ClassLoader() {});
        }

        RudeApplication all() throws Exception {
            byte[] backup;
            NettyTransport transport = bind();
            try (Node node = Node.start(transport, RocksStorage.at(directory.resolve("first"), STORAGE), host)) {
                Replica replica = start(node);
                commandsAndQueries(replica);
                callbacks(replica);
                replica = snapshots(node, replica);
                backup = client(transport.localAddress());
                sessions(replica);
                replica.close();
                assertThatThrownBy(() -> start(node)).isSameAs(thrown);
                get(start(node).propose(COMMAND));
            }
            historyAndHalt(backup);
            return application;
        }

        private NettyTransport bind() throws IOException {
            return NettyTransport.bind(SELF, Map.of(SELF, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
        }

        private Replica start(Node node) throws IOException {
            return starting.call(() -> node.replica("group")
                    .engine(Raft.engine())
                    .stateMachine(application.state(style))
                    .options(ReplicaOptions.builder()
                            .version(2)
                            .servesClients(true)
                            .snapshotOnClose(false)
                            // Each method throws only once, so a replay has other outcomes.
                            .haltOnDivergence(false)
                            .build())
                    .listener(application)
                    .start());
        }

        private void commandsAndQueries(Replica replica) throws Exception {
            // A primary would execute a command again if the version rose meanwhile.
            while (replica.status().version().application() < 2) {
                assertThat(replica.status().fault()).isEmpty();
                LockSupport.parkNanos(1_000_000);
            }
            for (int methods = style == StateMachine.class ? 1 : 2; methods > 0; methods--) {
                assertThatThrownBy(() -> get(replica.propose(COMMAND)))
                        .cause()
                        .isInstanceOf(ConsensusException.Rejected.class)
                        .hasMessageContaining(thrown.toString());
            }
            get(replica.propose(COMMAND));
            assertFails(replica.query(COMMAND));
            get(replica.query(COMMAND));
        }

        /** The futures of a batch complete in one task. */
        private void callbacks(Replica replica) throws Exception {
            List<CompletableFuture<?>> futures = new ArrayList<>();
            replica.batch(() -> {
                for (int i = 0; i < 20; i++) {
                    futures.add(replica.propose(COMMAND).thenRun(() -> application.callback("after a reply")));
                    futures.add(replica.query(COMMAND).thenRun(() -> application.callback("after an answer")));
                }
            });
            get(CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                    .exceptionally(_ -> null));
            assertThat(futures)
                    .filteredOn(CompletableFuture::isCompletedExceptionally)
                    .hasSize(2);
            callBack("after a failure", () -> replica.admin().transferLeadership(PeerId.of("unknown")));
        }

        /** Repeats the request until the library has run its callback. */
        private void callBack(String name, Supplier<CompletableFuture<?>> request) throws Exception {
            for (int i = 0; i < 1_000 && (i < 5 || !application.calls.contains(name)); i++) {
                // A thread that waits for a future may run its callbacks.
                CompletableFuture<Void> done = new CompletableFuture<>();
                var _ = request.get()
                        .whenComplete((_, _) -> application.callback(name))
                        .whenComplete((_, _) -> done.complete(null));
                get(done);
            }
        }

        /** After a failure, a replica would pause before its next snapshot. So this returns a new one. */
        private Replica snapshots(Node node, Replica first) throws Exception {
            Replica replica = first;
            for (int failures = 0; failures < 2; failures++) {
                assertFails(replica.checkpoint());
                replica.close();
                replica = start(node);
                get(replica.propose(COMMAND));
            }
            get(replica.checkpoint());
            return replica;
        }

        private byte[] client(InetSocketAddress member) throws Exception {
            NettyOptions options = NettyOptions.client(List.of("localhost:" + member.getPort()))
                    .resolver(_ -> {
                        application.call("resolve");
                        return List.of(member);
                    })
                    .build();
            try (NettyTransport transport = starting.call(() -> NettyTransport.bind(options));
                    Client client = starting.call(() -> Client.open(transport, "group"))) {
                callBack("in a client", () -> client.propose(COMMAND));
                ByteArrayOutputStream backup = new ByteArrayOutputStream();
                get(client.admin().backup(backup));
                assertFails(client.admin().backup(new RudeStream()));
                return backup.toByteArray();
            }
        }

        /** The next command expires all sessions. */
        private void sessions(Replica replica) throws Exception {
            skippedMillis = TimeUnit.DAYS.toMillis(1);
            get(replica.propose(COMMAND).exceptionally(_ -> Bytes.EMPTY));
            get(replica.propose(COMMAND));
        }

        private void historyAndHalt(byte[] backup) throws Exception {
            Path second = directory.resolve("second");
            try (RocksStorage storage = RocksStorage.open(second, SELF, STORAGE)) {
                Backup.restore(new ByteArrayInputStream(backup), storage, "group", SELF);
            }
            try (Node node = Node.start(bind(), RocksStorage.at(second, STORAGE), host)) {
                Replica replica = start(node);
                get(replica.propose(COMMAND));
                assertThatThrownBy(() -> get(replica.propose(RudeApplication.FATAL)))
                        .hasCauseInstanceOf(ConsensusException.OutcomeUnknown.class);
            }
        }

        private void assertFails(Future<?> future) {
            assertThatThrownBy(() -> get(future)).cause().isSameAs(thrown);
        }

        private final class RudeStream extends ByteArrayOutputStream {
            @Override
            public synchronized void write(byte[] bytes, int from, int length) {
                application.call("backup");
            }
        }
    }
}
