// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.Addresses;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.partitions.Placement;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.raft.RaftOptions;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.RocksStorage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows "Recover partitions" of the incident page. */
@Tag("process")
@Tag("long")
class RecoverPartitionsTest {
    private final Path directory;
    private final PartitionedNodes nodes;
    private final ExecutorService terminals = Executors.newCachedThreadPool();

    RecoverPartitionsTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        nodes = new PartitionedNodes(directory);
    }

    @AfterEach
    void close() throws IOException {
        terminals.shutdownNow();
        nodes.close();
    }

    private String commandOfThePage() throws IOException {
        return Files.readAllLines(Path.of("../docs/operate/incidents/lost-majority.md")).stream()
                .filter(line -> line.contains("consenso recover") && line.contains("--lost"))
                .findFirst()
                .orElseThrow()
                .strip()
                .replace("consenso ", "")
                .replace("one:7000", nodes.address("a"))
                .replace("two:7000", nodes.address("b"))
                .replace("three:7000", nodes.address("c"))
                .replace("four:7000", nodes.address("d"));
    }

    private static String on(String id, String command) {
        return command.replace("/var/lib/orders", "DIR/" + id);
    }

    private List<String> together(String onA, String onB) {
        CompletableFuture<String> other = CompletableFuture.supplyAsync(() -> nodes.run(on("b", onB)), terminals);
        return List.of(nodes.run(on("a", onA)), other.join());
    }

    private static List<Placement.Partition> groups(Placement placement) {
        return Stream.concat(Stream.of(placement.directory()), placement.partitions().stream())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyTheGroupsWithoutAMajorityBeginANewHistory(boolean isPaxos) throws IOException {
        nodes.engine = isPaxos ? Paxos.engine() : Raft.engine();
        List<String> lost = groups(nodes.found("a", "b", "c", "d")).stream()
                .filter(group -> group.holders().containsAll(List.of(PeerId.of("c"), PeerId.of("d"))))
                .map(Placement.Partition::group)
                .toList();
        nodes.writeValues("a");
        catchUp("a", "b");
        String command = commandOfThePage();
        nodes.stop("a", "b", "c");
        assertThat(nodes.run(1, on("a", command + " --yes"))).contains("something answers at {d=");
        nodes.wipe("c", "d");

        assertThat(nodes.run(2, on("a", command + ",a"))).contains("--lost must name");
        assertThat(nodes.run(1, on("a", command + " --yes --wait 0"))).contains("[b] have not taken part");
        assertThat(together(command + " --wait 2", command + " --wait 2 --yes"))
                .allMatch(output -> output.contains("have not taken part"));
        List<String> plans = together(command, command);
        assertThat(plans.get(0))
                .isEqualTo(plans.get(1))
                .contains(lost)
                .contains("continues on a", "continues on b", "Nothing has changed");
        assertThat(together(command + " --yes", command + " --yes"))
                .allMatch(output -> output.contains("continues on") && output.contains("Done."));
        assertThat(together(command + " --yes", command + " --yes"))
                .allMatch(output -> output.startsWith("5 of 5 groups"));

        assertThat(groups(nodes.found("a", "b", "c", "d")))
                .filteredOn(group -> group.identity().orElseThrow().historyId() != 0)
                .extracting(Placement.Partition::group)
                .isEqualTo(lost);
        nodes.await(0, "status @a", "4 of 4");
        nodes.assertValues("c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theMoreRecentOfTwoSurvivorsContinues(boolean isPaxos) throws IOException {
        nodes.engine = isPaxos ? Paxos.engine() : Raft.engine();
        nodes.copies = 5;
        nodes.interval = AutopilotOptions.defaults().interval();
        nodes.found("a", "b", "c", "d", "e");
        nodes.stop("b");
        nodes.writeValues("a");
        catchUp("a");
        nodes.wipe("c", "d", "e");
        nodes.stop("a");

        String command = commandOfThePage() + " --yes";
        assertThat(together(command, command)).allMatch(output -> output.contains("[e] hold copies, too"));
        command += " --lost e --peers e=" + nodes.address("e");
        assertThat(together(command, command).get(1))
                .contains(
                        "orders.directory continues on",
                        "orders.3-of-4 continues on a",
                        "copies on [b] are moved aside",
                        "are in DIR/b");

        nodes.copies = 3;
        nodes.want("a", "b", "c");
        nodes.start("a", "b");
        nodes.assertValues("b");
        nodes.await(4, "status @a", "Partitions 0-3: missing copies: 1");
        nodes.found("a", "b", "c");
        nodes.assertValues("c");
    }

    /** Returns a command for which only a has survived, with the address of a node in place of that of b. */
    private String aloneWithAddressOf(String id) {
        return "recover --yes --data DIR/a --lost b --peers a=" + nodes.address("a") + ",b=" + nodes.address(id);
    }

    private void foundPair() throws IOException {
        nodes.copies = 2;
        nodes.found("a", "b");
    }

    @Test
    void aWrongAddressDoesNotHideANodeThatRuns() throws IOException {
        foundPair();
        nodes.stop("a", "b");

        int port = Addresses.parse(nodes.address("b")).getPort();
        try (ServerSocket running = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
            assertThat(nodes.run(1, aloneWithAddressOf("e")))
                    .contains("something answers", ":" + running.getLocalPort());
        }
    }

    @Test
    void otherSettingsAreNoReasonToGiveUpACopy() throws IOException {
        nodes.engine = Raft.engine(RaftOptions.builder().leaseReads(0.01).build());
        foundPair();
        nodes.stop("a", "b");

        assertThat(nodes.run(aloneWithAddressOf("b")))
                .contains("orders.directory continues on a", "orders.3-of-4 continues on a", "Done")
                .doesNotContain("remove-group", "the group uses");
        assertThat(nodes.exitCode).isZero();
    }

    @Test
    void anOutvotedCopyDoesNotContinueAndARestoredOneStays(@TempDir Path backups) throws IOException {
        foundPair();
        Path backup = backups.resolve("all");
        nodes.run(0, "backup " + backup + " @a");
        nodes.stop("a", "b");
        nodes.run(0, "remove-group orders.1-of-4 --data DIR/a --yes");
        nodes.run(0, "restore " + backup + " --only 1 --data DIR/a --id a");
        markOutvoted("a", "orders.0-of-4");

        assertThat(nodes.run(aloneWithAddressOf("b")))
                .contains("orders.0-of-4 is not recovered", "differs", "orders.2-of-4 continues on a")
                .doesNotContain("orders.1-of-4");
        assertThat(nodes.exitCode).isOne();
    }

    private void markOutvoted(String id, String group) throws IOException {
        try (Storage storage = RocksStorage.at(directory.resolve(id)).open(PeerId.of(id))) {
            ByteArrayOutputStream state = new ByteArrayOutputStream();
            storage.log(group).hardState().orElseThrow().writeTo(state);
            // An empty field 20, which is RuntimeState.verdict.
            state.writeBytes(HexFormat.of().parseHex("a20100"));
            Log.Batch batch = new Log.Batch(
                    Optional.of(Bytes.wrap(state.toByteArray())), OptionalLong.empty(), List.of(), Optional.empty());
            storage.write(List.of(new Storage.GroupBatch(group, batch)));
        }
    }

    @Test
    void theCommandsCompareTheirCopiesOverTls() throws IOException, InterruptedException {
        Process certificates = new ProcessBuilder(
                        "../examples/certificates", directory.resolve("tls").toString(), "a", "b")
                .start();
        assumeTrue(certificates.waitFor() == 0, "needs openssl");
        foundPair();
        nodes.stop("a", "b");

        String command = commandOfThePage() + " --wait 60 --tls DIR/tls/";
        assertThat(together(command + "a", command + "b")).allMatch(output -> output.startsWith("5 of 5 groups"));
    }

    /** A command that only the lost nodes have would be lost. */
    private void catchUp(String... ids) {
        for (String id : ids) {
            nodes.on(id)
                    .replicas()
                    .values()
                    .forEach(copy -> copy.query(Bytes.EMPTY).join());
        }
    }
}
