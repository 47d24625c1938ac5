// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static io.consenso.cli.PartitionedNodes.until;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.StateMachine;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows docs/operate/incidents/replicas-that-differ.md with real nodes. */
@Tag("process")
class CheckCommandTest {
    private static final List<String> IDS = List.of("a", "b", "c");

    private final Path directory;
    private final Map<PeerId, InetSocketAddress> addresses = new HashMap<>();
    private final Map<String, Member> members = new HashMap<>();
    private EngineFactory<?> engine = Raft.engine();
    private int exitCode;

    private record Member(Node node, Replica replica, Sum sum, CompletableFuture<Throwable> halted) {}

    CheckCommandTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        for (String id : IDS) {
            addresses.put(PeerId.of(id), InetSocketAddress.createUnresolved("127.0.0.1", FreePorts.next()));
        }
    }

    @AfterEach
    void close() throws IOException {
        for (Member member : members.values()) {
            member.node().close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOddReplicaIsNamedHaltsAndIsRebuilt(boolean isPaxos) throws Exception {
        engine = isPaxos ? Paxos.engine() : Raft.engine();
        startAll();
        assertThat(run("check --timeout 1m")).contains("All members have the same state at entry");
        assertThat(exitCode).isZero();

        member("c").sum().value.incrementAndGet();
        assertThat(run("check")).containsPattern("c +\\w+ +differs").contains("The state of c differs from the");
        assertThat(exitCode).isEqualTo(Consenso.DIFFERENT);
        member("c").halted().get(60, TimeUnit.SECONDS);
        awaitLeader();
        until(() -> run("status").contains("The state of c differs from the majority"));

        rebuild("c");
    }

    @Test
    void aWrongReplyIsFoundWithoutACheck() throws Exception {
        startAll();
        member("c").sum().value.incrementAndGet();
        long entry = member("a")
                .replica()
                .propose(Bytes.ofLong(1))
                .thenApply(_ -> member("a").sum().index)
                .get();

        member("c").halted().get(60, TimeUnit.SECONDS);
        awaitLeader();
        String sentence = "The results of c differ from the majority from entry " + entry + " on.";
        until(() -> run("status").contains(sentence));
        assertThat(run("status --json")).contains("\"divergences\":[{\"replica\":\"c\",\"index\":" + entry);
        assertThat(run("check")).contains(sentence);
        assertThat(exitCode).isEqualTo(Consenso.DIFFERENT);

        rebuild("c");
    }

    @Test
    void aMemberThatIsDownIsNotChecked() throws Exception {
        startAll();
        requireNonNull(members.remove("c")).node().close();

        awaitLeader();
        // The other members may need more than a second, too.
        until(() -> run("check --wait 1s --json")
                        .contains("{\"id\":\"c\",\"result\":\"unchecked\",\"digest\":null,\"problem\":\"no ")
                && exitCode != Consenso.FAILED);
        assertThat(exitCode).isEqualTo(Consenso.DEGRADED);
    }

    @Test
    void aMemberThatWaitsWithAnEmptyDirectoryIsNotWaitedFor() throws Exception {
        startAll();
        member("c").node().close();
        Files.move(directory.resolve("c"), directory.resolve("c-odd"));
        start("c");

        awaitLeader();
        until(() -> {
            String output = run("check --timeout 3s");
            assertThat(output).doesNotContain("--wait");
            return output.contains("Not checked: c.");
        });
    }

    @Test
    void theCheckIsRepeatedIfAMemberIsWritingASnapshot() throws Exception {
        startAll();
        Sum busy = member("c").sum();
        busy.mayWrite = new CompletableFuture<>();
        var checkpoint = member("c").replica().checkpoint();
        busy.captures.acquire();

        CompletableFuture<String> output = CompletableFuture.supplyAsync(() -> run("check --timeout 1m"));
        member("a").sum().captures.acquire(2);
        busy.mayWrite.complete(true);

        checkpoint.get();
        assertThat(output.get()).contains("All members have the same state at entry");
    }

    private void awaitLeader() {
        member("a").replica().query(Bytes.EMPTY, ReadMode.LINEARIZABLE).join();
    }

    private void rebuild(String id) throws IOException {
        member(id).node().close();
        Files.move(directory.resolve(id), directory.resolve(id + "-odd"));
        start(id);
        assertThat(run("replace-disk --timeout 1m " + id)).containsPattern(id + " +voter");
        assertThat(run("check --timeout 1m")).contains("All members have the same state at entry");
        assertThat(exitCode).isZero();
        until(() -> !run("status").contains("differ") && exitCode == 0);
    }

    private Member member(String id) {
        return requireNonNull(members.get(id));
    }

    private void startAll() throws Exception {
        for (String id : IDS) {
            start(id);
        }
        member("a").replica().propose(Bytes.ofLong(5)).get();
        for (Member member : members.values()) {
            assertThat(member.replica().query(Bytes.EMPTY).get().toLong()).isEqualTo(5);
        }
    }

    private void start(String id) throws IOException {
        Node node = Node.start(NettyTransport.bind(PeerId.of(id), addresses), RocksStorage.at(directory.resolve(id)));
        Sum sum = new Sum();
        CompletableFuture<Throwable> halted = new CompletableFuture<>();
        Replica replica = node.replica("sum")
                .engine(engine)
                .stateMachine(sum)
                .options(ReplicaOptions.builder()
                        .servesClients(true)
                        .requestTimeout(Duration.ofMinutes(1))
                        .haltOnDivergence(true)
                        .build())
                .listener(new ReplicaListener() {
                    @Override
                    public void onHalted(Throwable cause) {
                        halted.complete(cause);
                    }
                })
                .start();
        members.put(id, new Member(node, replica, sum, halted));
    }

    private String run(String line) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        String at = "127.0.0.1:" + requireNonNull(addresses.get(PeerId.of("a"))).getPort();
        exitCode = Consenso.commandLine(Map.of("CONSENSO_AT", at, "CONSENSO_GROUP", "sum"))
                .setOut(writer)
                .setErr(writer)
                .execute(line.split(" "));
        return output.toString();
    }

    private static final class Sum implements StateMachine {
        private final AtomicLong value = new AtomicLong();
        private final Semaphore captures = new Semaphore(0);
        private volatile CompletableFuture<Boolean> mayWrite = CompletableFuture.completedFuture(true);
        private volatile long index;

        @Override
        public Bytes apply(Command command) {
            index = command.index();
            return Bytes.ofLong(value.addAndGet(command.payload().toLong()));
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.ofLong(value.get());
        }

        @Override
        public Snapshot snapshot() {
            Bytes captured = Bytes.ofLong(value.get());
            captures.release();
            return out -> {
                mayWrite.join();
                captured.writeTo(out);
            };
        }

        @Override
        public void restore(InputStream in) throws IOException {
            value.set(Bytes.readFrom(in).toLong());
        }
    }
}
