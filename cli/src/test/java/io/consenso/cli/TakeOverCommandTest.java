// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static io.consenso.cli.PartitionedNodes.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.autopilot.Autopilot;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.autopilot.WantedMembers;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.Raft;
import io.consenso.raft.RaftOptions;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.spi.ArchiveStore;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.TlsOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs two sites with real sockets and disks. Each letter of a text such as "def" is the id of a node. */
@Tag("process")
@Tag("long")
class TakeOverCommandTest {
    private final Path directory;
    private final ExecutorService terminals = Executors.newCachedThreadPool();
    private final Map<String, String> addresses = new TreeMap<>();
    private final Map<String, Running> running = new TreeMap<>();
    private final ReplicaOptions.Builder options =
            ReplicaOptions.builder().servesClients(true).requestTimeout(Duration.ofMinutes(1));
    private EngineFactory<?> engine = Raft.engine();
    private List<String> groups = List.of("orders");
    private Optional<Path> tls = Optional.empty();

    private record Running(Node node, List<Autopilot> autopilots) {}

    TakeOverCommandTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        for (String id : each("abcdef")) {
            addresses.put(id, "127.0.0.1:" + FreePorts.next());
        }
    }

    @AfterEach
    void close() throws IOException {
        terminals.shutdownNow();
        stop("abcdef");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theMostRecentCopiesContinueAndTheOldSiteStops(boolean isPaxos) throws IOException {
        engine = isPaxos ? Paxos.engine() : Raft.engine();
        groups = List.of("orders", "users");
        found("abc", "def");
        write("1", "def");
        stop("f");
        write("2", "de");
        stop("d");
        write("3", "e");
        stop("e");
        write("lost", "abc");
        stop("abc");

        Map<Path, Bytes> before = files();
        assertThat(takeOver(0, "def", ""))
                .allSatisfy(output -> assertThat(output)
                        .contains("orders continues on e, and loses any commands after entry", "users continues on e")
                        .contains("copies on [d, f] are moved aside", "has the commands up to", "Nothing has changed")
                        .contains("[a, b, c] count as lost"));
        assertThat(files()).isEqualTo(before);
        assertThat(takeOver(0, "def", " --yes")).allMatch(output -> output.contains("Done."));
        found("def", "");
        assertState("def", "1\n2\n3\n");

        start("abc", list("abc", "def"));
        awaitEnd("abc");
        stop("abc");
        assertThatThrownBy(() -> start("a", list("abc", "def"))).hasMessageContaining("a take-over has ended");
        stop("a");
        assertThat(takeOver(1, "abc", " --yes --force"))
                .allSatisfy(output -> assertThat(output)
                        .contains("an earlier take-over has ended the history on a")
                        .doesNotContain("Done"));
        write("4", "def");
        assertState("def", "1\n2\n3\n4\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSiteThatAnswersIsOnlyEndedByForce(boolean isPaxos) throws IOException {
        engine = isPaxos ? Paxos.engine() : Raft.engine();
        found("abc", "de");
        write("1", "de");
        stop("de");

        assertThat(takeOver(1, "de", " --yes")).allMatch(output -> output.contains("something answers at {a="));
        takeOver(0, "de", " --yes --force");
        found("de", "");
        awaitEnd("abc");
        assertState("de", "1\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRepetitionCompletesWhatOnlySomeNodesHaveDone(boolean isPaxos) throws IOException {
        engine = isPaxos ? Paxos.engine() : Raft.engine();
        found("a", "de");
        stop("d");
        write("1", "e");
        stop("ea");
        copy("d", "d-before");
        copy("e", "e-before");

        takeOver(0, "de", " --yes");
        copy("e-before", "e");
        assertThat(takeOver(0, "de", " --yes")).allMatch(output -> output.contains("orders continues on e"));
        copy("d-before", "d");
        assertThat(takeOver(0, "de", " --yes"))
                .allMatch(output -> output.contains("orders already has a new history; its copies on [d] are moved"));
        assertThat(takeOver(0, "de", ""))
                .allMatch(output -> output.contains("orders needs no take-over") && !output.contains("--yes"));
        found("de", "");
        assertState("de", "1\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedCopyMustBeGivenUpAndAnEmptyNodeJoins(boolean isPaxos) throws IOException {
        engine = isPaxos ? Paxos.engine() : Raft.engine();
        groups = List.of("orders", "users");
        found("a", "def");
        write("1", "def");
        run(0, "snapshot e --group orders --at " + addresses.get("e"));
        stop("defa");
        damageSnapshots("e");
        DurableFiles.deleteTree(directory.resolve("f"));
        Files.createDirectory(directory.resolve("f"));

        assertThat(run(1, command("f", "def"))).contains("leave it out of --peers");
        Map<Path, Bytes> before = files();
        assertThat(takeOver(1, "de", " --yes"))
                .allSatisfy(output -> assertThat(output)
                        .contains("orders cannot be taken over: the copy on e", "remove-group", "Nothing has changed")
                        .doesNotContain("start the nodes"));
        assertThat(files()).isEqualTo(before);
        run(0, "remove-group orders --yes --data " + directory.resolve("e"));
        assertThat(takeOver(0, "de", " --yes"))
                .allSatisfy(output -> assertThat(output)
                        .contains("orders continues on d", "users continues on e")
                        .contains("[f] have no vote and are not among --peers"));
        found("def", "");
        assertState("def", "1\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anArchiveThatIsAheadIsNotGivenUpSilently(boolean isPaxos) throws IOException {
        engine = isPaxos ? Paxos.engine() : Raft.engine();
        Path archive = directory.resolve("archive");
        try (ArchiveStore store = ArchiveStore.open(archive.toString())) {
            options.archive(store);
            found("a", "de");
            stop("d");
            write("1", "e");
            until(() -> archivedIndex(store) >= appliedIndex("e"));
            stop("ae");
        }

        assertThat(takeOver(1, "d", " --yes --archive " + archive).getFirst())
                .contains("the archive reaches", "restore --take-over", "Nothing has changed");
        Path misspelt = directory.resolve("archiv");
        assertThat(takeOver(1, "d", " --yes --archive " + misspelt).getFirst()).contains("the archive has nothing");
        assertThat(misspelt).doesNotExist();
        assertThat(takeOver(0, "de", " --yes --archive " + archive).getFirst()).contains("continues on e", "Done.");
    }

    static Stream<EngineFactory<?>> unusualEngines() {
        return Stream.of(
                Raft.engine(RaftOptions.builder().leaseReads(0.01).build()),
                Paxos.engine(
                        PaxosOptions.builder().leaseReads(0.01).slotsMax(4_096).build()),
                Paxos.engine(PaxosOptions.builder().quorums(3, 1).build()));
    }

    @ParameterizedTest
    @MethodSource("unusualEngines")
    void aGroupWithOtherOptionsOfItsEngineTakesOver(EngineFactory<?> unusual) throws IOException {
        engine = unusual;
        found("abc", "def");
        write("1", "def");
        stop("defabc");

        assertThat(run(0, "recover --data " + directory.resolve("a") + " --peers " + list("abc", "")))
                .contains("members afterwards: [a]");
        assertThat(takeOver(0, "def", " --yes")).anyMatch(output -> output.contains("outdated-"));
        found("def", "");
        assertState("def", "1\n");
    }

    @Test
    void aLaterHistoryInTheArchiveIsNotGivenUpSilently() throws IOException {
        Path archive = directory.resolve("archive");
        try (ArchiveStore store = ArchiveStore.open(archive.toString())) {
            options.archive(store);
            found("a", "d");
            write("1", "d");
            until(() -> archivedIndex(store) >= appliedIndex("d"));
            stop("ad");
            run(0, "remove-group orders --yes --data " + directory.resolve("a"));
            run(0, "restore " + archive + " --id a --data " + directory.resolve("a"));
            found("a", "");
            write("after the restore", "a");
            until(() -> archivedIndex(store) >= appliedIndex("a"));
            stop("a");
        }

        assertThat(takeOver(1, "d", " --yes --archive " + archive).getFirst())
                .contains("the archive has the newer histories", "Nothing has changed");
    }

    @Test
    void anOldSiteThatHasDroppedItsStandbysStops() throws IOException {
        found("a", "d");
        write("1", "d");
        stop("da");
        found("a", "");
        stop("a");

        takeOver(0, "d", " --yes");
        found("d", "");
        start("a", list("a", ""));
        awaitEnd("a");
    }

    /** The new site has the lower ids, which usually dial, and its list does not name the old one. */
    @Test
    void theOldSiteStopsWithTlsToo() throws IOException, InterruptedException {
        Path keys = directory.resolve("tls");
        Process certificates =
                new ProcessBuilder("../examples/certificates", keys.toString(), "a", "b", "e", "f").start();
        assumeTrue(certificates.waitFor() == 0, "needs openssl");
        tls = Optional.of(keys);
        found("ef", "ab");
        write("1", "ab");
        stop("abef");

        takeOver(0, "ab", " --yes");
        found("ab", "");
        start("ef", list("ef", "ab"));
        CompletableFuture<Bytes> early = replicas("e").getFirst().propose(Bytes.ofUtf8("spent twice"));
        awaitEnd("ef");
        assertThatThrownBy(early::join).hasCauseInstanceOf(ConsensusException.class);
        assertState("ab", "1\n");
    }

    @Test
    void wrongOptionsAreExplained() throws IOException {
        found("a", "de");
        stop("dea");

        String data = "take-over --data " + directory.resolve("d");
        assertThat(run(2, data + " --peers " + list("a", "de"))).contains("only the surviving nodes, without /standby");
        assertThat(run(2, command("d", "e"))).contains("--peers must name this node, d");
        assertThat(run(1, command("d", "de") + " --wait 0")).contains("[e] have not taken part");
        assertThat(run(1, command("d", "d") + " --group other")).contains("Check --data and --group");
    }

    @Test
    void membersWithoutAStoredAddressDoNotCountAsSilent() throws IOException {
        for (String id : each("ad")) {
            Node node = Node.start(
                    NettyTransport.bind(PeerId.of(id), list("ad", "")), RocksStorage.at(directory.resolve(id)));
            running.put(id, new Running(node, List.of()));
            node.replica("orders")
                    .engine(engine)
                    .voters(List.of(PeerId.of("a"), PeerId.of("d")))
                    .stateMachine(new PartitionedNodes.Lines())
                    .start();
        }
        until(() -> running.values().stream()
                .flatMap(process -> process.node().groups().values().stream())
                .allMatch(replica -> replica.health().isReady()));
        stop("d");

        assertThat(run(1, command("d", "d") + " --yes")).contains("has not stored the addresses", "--force");
    }

    @Test
    void partitionsAreRefused() throws IOException {
        try (PartitionedNodes nodes = new PartitionedNodes(directory)) {
            nodes.copies = 1;
            nodes.found("a");
        }

        assertThat(run(2, command("a", "a") + " --yes"))
                .contains("partitions have no stand-bys", "restore --take-over");
    }

    private static List<String> each(String ids) {
        return ids.chars().mapToObj(Character::toString).toList();
    }

    private String list(String voters, String standbys) {
        return each(voters + standbys).stream()
                .map(id -> id + "=" + addresses.get(id) + (standbys.contains(id) ? "/standby" : ""))
                .collect(Collectors.joining(","));
    }

    /** Starts these nodes, and waits until each has its role. */
    private void found(String voters, String standbys) throws IOException {
        start(voters + standbys, list(voters, standbys));
        until(() -> replicas(voters + standbys).stream()
                .allMatch(replica -> replica.health().isReady()
                        && replica.status().membership().change().isEmpty()
                        && replica.status().membership().voters().size() == voters.length()
                        && replica.status().membership().learners().size() == standbys.length()));
    }

    private void start(String ids, String list) throws IOException {
        for (String id : each(ids)) {
            NettyOptions.Builder network = NettyOptions.builder(PeerId.of(id), list);
            tls.ifPresent(keys -> network.tls(TlsOptions.in(keys.resolve(id))));
            Node node = Node.start(NettyTransport.bind(network.build()), RocksStorage.at(directory.resolve(id)));
            List<Autopilot> autopilots = new ArrayList<>();
            running.put(id, new Running(node, autopilots));
            for (String group : groups) {
                autopilots.add(Autopilot.start(
                        node.replica(group)
                                .engine(engine)
                                .options(options.build())
                                .stateMachine(new PartitionedNodes.Lines()),
                        WantedMembers.of(list),
                        AutopilotOptions.defaults().withInterval(Duration.ofMillis(100))));
            }
        }
    }

    private void stop(String ids) throws IOException {
        for (String id : each(ids)) {
            Running process = running.remove(id);
            if (process != null) {
                Autopilot.closeAll(process.autopilots());
                process.node().close();
            }
        }
    }

    private List<Replica> replicas(String ids) {
        return each(ids).stream()
                .flatMap(id -> Objects.requireNonNull(running.get(id)).autopilots().stream())
                .map(Autopilot::replica)
                .toList();
    }

    /** Adds a line to each group, and waits until these nodes have it. */
    private void write(String line, String ids) {
        replicas(ids.substring(0, 1))
                .forEach(replica -> replica.propose(Bytes.ofUtf8(line)).join());
        assertThat(states(ids)).allMatch(state -> state.endsWith(line + "\n"));
    }

    private List<String> states(String ids) {
        return replicas(ids).stream()
                .map(replica -> replica.query(Bytes.EMPTY).join().toUtf8())
                .toList();
    }

    private void assertState(String ids, String lines) {
        assertThat(states(ids)).containsOnly(lines);
    }

    private void awaitEnd(String ids) {
        until(() -> replicas(ids).stream()
                .allMatch(replica -> replica.health().toString().contains("a take-over has ended")));
    }

    private long appliedIndex(String id) {
        return replicas(id).getFirst().status().appliedIndex();
    }

    private static long archivedIndex(ArchiveStore store) {
        try {
            long index = 0;
            for (var history : new Archive(store).histories("orders")) {
                index = Math.max(index, history.end().index());
            }
            return index;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Map<Path, Bytes> files() throws IOException {
        Map<Path, Bytes> contents = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                contents.put(file, Bytes.wrap(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    private void damageSnapshots(String id) throws IOException {
        List<Path> snapshots = files().keySet().stream()
                .filter(file -> file.startsWith(directory.resolve(id).resolve("snapshots")))
                .filter(file -> directory.relativize(file).toString().contains("orders"))
                .toList();
        assertThat(snapshots).isNotEmpty();
        for (Path file : snapshots) {
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length / 2] ^= 1;
            Files.write(file, bytes);
        }
    }

    private void copy(String from, String to) throws IOException {
        Path source = directory.resolve(from);
        Path target = directory.resolve(to);
        if (Files.exists(target)) {
            DurableFiles.deleteTree(target);
        }
        try (Stream<Path> all = Files.walk(source)) {
            for (Path file : all.toList()) {
                Files.copy(file, target.resolve(source.relativize(file)));
            }
        }
    }

    private String command(String id, String peers) {
        return "take-over --data " + directory.resolve(id) + " --peers " + list(peers, "")
                + tls.map(keys -> " --tls " + keys.resolve(id)).orElse("");
    }

    /** Runs the command on all these nodes at the same time. */
    private List<String> takeOver(int expectedCode, String ids, String flags) {
        List<CompletableFuture<String>> runs = each(ids).stream()
                .map(id -> command(id, ids) + " --wait 30" + flags)
                .map(line -> CompletableFuture.supplyAsync(() -> run(expectedCode, line), terminals))
                .toList();
        List<String> outputs = runs.stream().map(CompletableFuture::join).toList();
        assertThat(outputs).allSatisfy(output -> assertThat(output).doesNotContain("recovered", "partition"));
        return outputs;
    }

    private static String run(int expectedCode, String line) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int code = Consenso.commandLine(Map.of()).setOut(writer).setErr(writer).execute(line.split(" ", -1));
        assertThat(code).as("%s: %s", line, output).isEqualTo(expectedCode);
        return output.toString();
    }
}
