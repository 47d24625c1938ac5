// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.MembershipCodec;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code repair} and {@code recover} do to a damaged directory that has the last copy of a group. */
final class OnlyCopyTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final Membership TWO = Membership.of(List.of(A, B));
    private static final RocksOptions SMALL =
            RocksOptions.builder().journalBytesMax(256 << 10).build();
    private static final String VICTIM = "the command that is damaged";

    @TempDir
    Path data;

    private static void write(Storage storage, Entry... entries) throws IOException {
        Log.Batch batch = new Log.Batch(
                Optional.empty(), OptionalLong.empty(), List.of(entries), Optional.of(new LogPosition(5, 1)));
        storage.write(List.of(new Storage.GroupBatch("orders", batch)));
    }

    private RocksStorage openWithSnapshot() throws IOException {
        RocksStorage storage = RocksStorage.open(data, A, SMALL);
        try (SnapshotStore.Writing writing = storage.snapshots("orders").create(new SnapshotMeta(5, 1, TWO))) {
            writing.commit();
        }
        return storage;
    }

    private static Entry command(long index, String text) {
        return new Entry(index, 1, Entry.Kind.COMMANDS, Bytes.ofUtf8(text));
    }

    private static Entry removalOfB(long index) {
        return new Entry(index, 1, Entry.Kind.MEMBERSHIP, MembershipCodec.encode(TWO, Membership.of(List.of(A))));
    }

    private void damageVictim(String part) throws IOException {
        int flipped = 0;
        try (Stream<Path> files = Files.list(data.resolve("log").resolve(part))) {
            for (Path file : files.toList()) {
                byte[] content = Files.readAllBytes(file);
                String text = new String(content, StandardCharsets.ISO_8859_1);
                for (int at = text.indexOf(VICTIM); at >= 0; at = text.indexOf(VICTIM, at + 1)) {
                    content[at] ^= 1;
                    Files.write(file, content);
                    flipped++;
                }
            }
        }
        assertThat(flipped).isPositive();
    }

    private String run(int exitCode, String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.add("--data=" + data);
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int found =
                Consenso.commandLine(Map.of()).setOut(writer).setErr(writer).execute(arguments.toArray(String[]::new));
        assertThat(found).as("%s", output).isEqualTo(exitCode);
        return output.toString();
    }

    @Test
    void repairSeesAnIntactRemovalAfterADamagedBlockOfRocksDb() throws IOException {
        try (RocksStorage storage = openWithSnapshot()) {
            for (long index = 6; index < 60; index++) {
                String text = (index == 9 ? VICTIM : "") + "x".repeat(14_000);
                write(storage, index == 20 ? removalOfB(index) : command(index, text));
            }
        }
        damageVictim("rocksdb");

        assertThat(run(Consenso.FAILED, "repair", "--yes")).contains("orders: ", "this is the only copy");
    }

    @Test
    void repairSeesAnIntactRemovalThatWasWrittenTogetherWithADamagedEntry() throws IOException {
        try (RocksStorage storage = openWithSnapshot()) {
            write(storage, command(6, VICTIM), removalOfB(7));
            write(storage, command(8, "later"));
        }
        damageVictim("journal");

        assertThat(run(Consenso.FAILED, "repair", "--yes")).contains("orders: ", "this is the only copy");
    }

    /** Overwrites the beginning of each file of the journal, or removes the files. */
    private void loseJournal(String how) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("log").resolve("journal"))) {
            for (Path file : files.toList()) {
                switch (how) {
                    case "zeroed" -> Files.write(file, new byte[64 << 10], StandardOpenOption.WRITE);
                    case "emptied" -> Files.write(file, new byte[0]);
                    default -> Files.delete(file);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zeroed", "emptied", "deleted"})
    void repairMovesNothingIfItCannotReadAnyGroup(String how) throws IOException {
        try (RocksStorage storage = RocksStorage.open(data, A)) {
            write(storage, command(6, "the only copy"));
        }
        loseJournal(how);

        assertThat(run(Consenso.FAILED, "repair", "--yes")).contains("Nothing has changed", "--has-peers");
        assertThat(run(0, "repair", "--yes", "--has-peers")).contains("Moved the data");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void repairMovesNothingIfLostRecordsMayHaveHeldAnotherGroup(boolean isLast) throws IOException {
        try (RocksStorage storage = openWithSnapshot()) {
            write(storage, command(6, "has a copy on b"));
            Log.Batch first =
                    new Log.Batch(Optional.of(Bytes.ofUtf8(VICTIM)), OptionalLong.empty(), List.of(), Optional.empty());
            storage.write(List.of(new Storage.GroupBatch(VICTIM, first)));
            if (!isLast) {
                write(storage, command(7, "later"));
            }
        }
        damageVictim("journal");

        assertThat(run(Consenso.FAILED, "repair", "--yes")).contains("orders: copies on [b]", "may be missing");
    }

    @Tag("process")
    @Test
    void recoverContinuesAnIntactGroupBesideADamagedOne(@TempDir Path lost) throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        Map<PeerId, InetSocketAddress> addresses = Map.of(A, FreePorts.nextAddress(), B, FreePorts.nextAddress());
        try (Node a = start(A, addresses, data);
                Node b = start(B, addresses, lost)) {
            Replica first = replica(a);
            replica(b);
            first.propose(Bytes.EMPTY).get();
        }
        try (RocksStorage storage = openWithSnapshot()) {
            write(storage, command(6, VICTIM));
            write(storage, command(7, "later"));
        }
        damageVictim("journal");
        String peers = "--peers=a=" + loopback.getHostAddress() + ":"
                + addresses.get(A).getPort() + ",b=" + loopback.getHostAddress() + ":"
                + addresses.get(B).getPort();

        String dryRun = run(0, "recover", "--group=intact", peers);
        assertThat(dryRun).contains("repeat the command with --yes");
        run(0, "recover", "--group=intact", peers, "--yes");
    }

    private static Node start(PeerId id, Map<PeerId, InetSocketAddress> addresses, Path directory) throws IOException {
        return Node.start(
                NettyTransport.bind(NettyOptions.builder(id, addresses).build()), RocksStorage.at(directory, SMALL));
    }

    private static Replica replica(Node node) throws IOException {
        return node.replica("intact")
                .engine(Raft.engine())
                .stateMachine(new NoState())
                .start();
    }
}
