// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.Addresses;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.MigrationStatus;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Schema;
import io.consenso.cli.internal.PartitionName;
import io.consenso.forwarding.ForwardingState;
import io.consenso.partitions.Partitions;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.TlsOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.PlainTableConfig;

/** Runs {@code get} and {@code scan} on real nodes, and on their backups. */
@Tag("process")
final class StateCommandsTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String FREE = "  {\"sold\":false}";
    private static final String SOLD = "  {\"sold\":true}";

    @TempDir
    Path work;

    private final Map<PeerId, InetSocketAddress> peers = new TreeMap<>();
    private final List<Node> nodes = new ArrayList<>();
    private final List<Replica> replicas = new ArrayList<>();
    private final Map<String, String> environment =
            new HashMap<>(Map.of("CONSENSO_GROUP", "hall", "CONSENSO_TIMEOUT", "60"));
    private final ReplicaOptions.Builder options =
            ReplicaOptions.builder().servesClients(true).requestTimeout(LONG);
    private Runnable atFirstLine = () -> {};

    private void startNodes(int count) throws IOException {
        while (peers.size() < count) {
            peers.put(PeerId.of(Character.toString('a' + peers.size())), FreePorts.nextAddress());
        }
        for (PeerId id : peers.keySet()) {
            NettyOptions.Builder network = NettyOptions.builder(id, peers).frameBytesMax(8 << 20);
            if (environment.containsKey("CONSENSO_TLS")) {
                network.tls(TlsOptions.in(work.resolve("tls/" + id)));
            }
            RocksOptions small = RocksOptions.builder().journalBytesMax(1 << 20).build();
            nodes.add(
                    Node.start(NettyTransport.bind(network.build()), RocksStorage.at(work.resolve(id.value()), small)));
            environment.put("CONSENSO_AT", Addresses.format(peers.get(id)));
        }
        Files.createDirectory(work.resolve("temp"));
    }

    private void start(int count, Consumer<Replica.Builder> settings) throws IOException {
        startNodes(count);
        for (Node node : nodes) {
            Replica.Builder replica = node.replica("hall")
                    .engine(Raft.engine())
                    .stateMachine(new SeatTables())
                    .options(options.build());
            settings.accept(replica);
            replicas.add(replica.start());
        }
    }

    @AfterEach
    void stop() throws IOException {
        for (Node node : nodes) {
            node.close();
        }
    }

    private void write(String... commands) {
        Stream.of(commands)
                .forEach(command ->
                        replicas.getFirst().propose(Bytes.ofUtf8(command)).join());
    }

    private String run(int exitCode, String line) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true) {
            @Override
            public void println(String text) {
                atFirstLine.run();
                atFirstLine = () -> {};
                super.println(text);
            }
        };
        String[] words = Stream.of(line.split(" ", -1))
                .map(word -> word.replace("DIR", work.toString()))
                .toArray(String[]::new);
        int found =
                Consenso.commandLine(environment).setOut(writer).setErr(writer).execute(words);
        assertThat(found).as("%s: %.1000s", line, output).isEqualTo(exitCode);
        return output.toString();
    }

    private String onBackup(int exitCode, String line) {
        String output = run(exitCode, line + " --backup=DIR/backup --temp-dir=DIR/temp");
        assertThat(work.resolve("temp")).isEmptyDirectory();
        return output;
    }

    /** Returns the output, which must be the same for the group and for its backup. */
    private String both(int exitCode, String line) {
        String output = run(exitCode, line);
        assertThat(onBackup(exitCode, line)).isEqualTo(output);
        return output;
    }

    private List<String> rows(String line) {
        return both(0, line).lines().toList();
    }

    private static List<String> freeSeats(String show, int count) {
        return IntStream.range(0, count).mapToObj(i -> show + "," + i + FREE).toList();
    }

    @Test
    void showsRowsByKeyRangeAndIndex() throws IOException {
        options.version(2);
        start(1, replica -> replica.stateMachine(new ForwardingState(new SeatTables()) {}));
        write("open aida 2500", "open aida2 1", "sell aida2 -3", "every a,b 4", "blob \1 2");
        run(0, "backup DIR/backup");

        assertThat(rows("scan"))
                .map(line -> line.replaceAll(" +", " "))
                .contains(
                        "seats String show, Integer number custom",
                        "seats later FREE|SOLD key custom",
                        "prices long utf8");
        assertThat(rows("scan seats --prefix aida,")).isEqualTo(freeSeats("aida", 2500));
        assertThat(rows("scan seats --prefix aida --descending --limit 1003"))
                .hasSize(1003)
                .startsWith("aida2,0" + FREE, "aida2,-3" + SOLD)
                .endsWith("aida,1499" + FREE);
        assertThat(rows("scan seats --from aida,2499 --until aida2,0"))
                .containsExactly("aida,2499" + FREE, "aida2,-3" + SOLD);
        assertThat(rows("get seats --index by-sale SOLD --json"))
                .containsExactly(
                        "{\"indexKey\":\"SOLD\",\"key\":\"aida2,-3\",\"value\":{\"sold\":true},\"encoding\":\"json\"}");
        assertThat(rows("scan blobs --json"))
                .containsExactly("{\"key\":\"0x01\",\"value\":\"77\",\"encoding\":\"text\"}");
        String key = "true,-1,2,-9223372036854775808,-0.5,\"a,b\",4,0x00ff,00000000-0000-0001-0000-000000000002,"
                + "1970-01-01T00:00:01.000000005Z,1970-01-01,SOLD";
        assertThat(rows("get every " + key)).containsExactly(key + "  -7");

        assertThat(both(Consenso.NOT_FOUND, "get seats aida,-1 aida,1").lines())
                .containsExactly("aida,1" + FREE, "consenso: no row has the key 'aida,-1'");
        assertThat(both(Consenso.NOT_FOUND, "get prices -1")).contains("no row has the key '-1'");
        assertThat(both(Consenso.NOT_FOUND, "get blobs 1")).contains("as 'scan' prints them");
        assertThat(both(Consenso.USAGE, "get seats aida 1")).contains("separate them with commas");
        assertThat(both(Consenso.USAGE, "scan seat")).contains("no table 'seat'", "blobs, every, prices, seats");
        assertThat(both(Consenso.USAGE, "scan seats --index sale")).contains("no index 'sale'", "by-sale, later");
    }

    @Test
    void hidesStaleEntriesAndPassesLongValues() throws IOException {
        start(1, _ -> {});
        write("blob a 3000000", "blob b 3000000", "blob c 3000000", "blob d 9000000", "blob e 1");
        write("open aida 12000", "open carmen 1", "cancel aida 0", "sell aida 11999");
        run(0, "backup DIR/backup");

        assertThat(rows("scan seats --index by-sale"))
                .containsExactly("FREE  carmen,0" + FREE, "SOLD  aida,11999" + SOLD);
        List<String> blobs = run(0, "scan blobs").lines().toList();
        assertThat(blobs.subList(0, 3)).map(String::length).containsOnly(3_000_003);
        assertThat(blobs.subList(3, blobs.size()))
                .containsExactly("d  (9000000 bytes are too many to send; read a backup)", "e  7");
        assertThat(onBackup(0, "get blobs d").strip().length()).isEqualTo(9_000_003);
    }

    @Test
    void showsTimers() throws IOException {
        start(1, _ -> {});

        write("timers hold/ 600", "lease other 3600000");
        run(0, "backup DIR/backup");

        assertThat(rows("scan --timers"))
                .hasSize(601)
                .doesNotHaveDuplicates()
                .last()
                .asString()
                .contains("other  lease of 3600000 ms  end");
        assertThat(rows("scan --timers --prefix hold/59 --limit 5"))
                .hasSize(5)
                .allMatch(line -> line.startsWith("hold/59"));
        assertThat(rows("get --timers hold/5")).containsExactly("hold/5  2200-01-01T00:00:00Z  {\"due\":5}");
        assertThat(both(Consenso.NOT_FOUND, "get --timers hold/")).contains("no timer has the name 'hold/'");
    }

    @Test
    void showsTheFormerRowsUntilAMigrationEnds() throws IOException {
        start(1, _ -> {});
        write("prices 5EUR 3000", "sell aida 1", "blob a 13");
        replicas.removeFirst().close();
        Replica upgraded = nodes.getFirst()
                .replica("hall")
                .engine(Raft.engine())
                .stateMachine(new SeatTables())
                .options(options.version(2).build())
                .start();
        replicas.add(upgraded);
        PartitionedNodes.until(
                () -> upgraded.migration().flatMap(MigrationStatus::problem).isPresent());
        run(0, "backup DIR/backup");
        assertThat(rows("get prices 7")).containsExactly("7  5");
        assertThat(both(0, "scan")).contains("by-sale").doesNotContain("later", "@");

        atFirstLine = () -> {
            write("blob a 1");
            PartitionedNodes.until(() -> upgraded.status().version().application() == 2);
        };
        assertThat(run(Consenso.FAILED, "scan prices"))
                .contains("has just changed to version 2")
                .doesNotContain("EUR");
        run(0, "backup DIR/backup");
        assertThat(rows("get prices 7")).containsExactly("7  5EUR");
        assertThat(rows("scan seats --index later")).containsExactly("SOLD  aida,1" + SOLD);
    }

    @Test
    void onlyTheAdministratorReadsAndAScanSurvivesAFailOver() throws IOException, InterruptedException {
        Process certificates = new ProcessBuilder(
                        "../examples/certificates", work.resolve("tls").toString(), "a", "b", "c", "admin", "client")
                .start();
        assumeTrue(certificates.waitFor() == 0, "needs openssl");
        environment.put("CONSENSO_TLS", work.resolve("tls/admin").toString());
        start(3, replica -> replica.engine(Paxos.engine()));
        write("open aida 2500", "timers hold/ 1");
        for (String line : List.of("get seats aida,1", "scan --timers")) {
            assertThat(run(Consenso.FAILED, line + " --tls=DIR/tls/client"))
                    .hasLineCount(1)
                    .contains("admin");
        }

        atFirstLine = () -> replicas.stream()
                .filter(replica -> replica.status().role() == Role.LEADER)
                .findAny()
                .orElseThrow()
                .close();
        assertThat(run(0, "scan seats").lines()).isEqualTo(freeSeats("aida", 2500));
    }

    @Test
    void aWitnessRefersToTheOthersAndAMinorityGivesNoAnswer() throws IOException {
        start(3, replica -> replica.witnesses(List.of(PeerId.of("c"))));
        write("sell aida 1");
        assertThat(run(0, "scan seats").lines()).containsExactly("aida,1" + SOLD);

        assertThat(run(0, "log")).hasLineCount(1).contains("sell aida 1");

        Replica.closeAll(replicas.subList(1, 3));
        nodes.remove(2).close();
        assertThat(run(Consenso.FAILED, "log --data=DIR/c")).contains("a witness stores no commands");
        String survivor = Addresses.format(peers.get(PeerId.of("a")));
        assertThat(run(Consenso.FAILED, "scan seats --timeout=1 --at=" + survivor))
                .doesNotContain("aida");
    }

    @Test
    void namesThePartitionOfEachRow() throws IOException {
        startNodes(1);
        Map<PeerId, String> wanted = Map.of(PeerId.of("a"), environment.get("CONSENSO_AT"));
        try (Partitions partitions = Partitions.builder("hall")
                .partitions(2)
                .copies(1)
                .engine(Raft.engine())
                .stateMachine(_ -> new SeatTables())
                .options(options.build())
                .drainTimeout(Duration.ZERO)
                .start(nodes.getFirst(), () -> wanted)) {
            partitions.partition(0).propose(Bytes.ofUtf8("open tosca 1")).join();
            partitions.partition(1).propose(Bytes.ofUtf8("open aida 2")).join();
            run(0, "backup DIR/backup");
            String first = new PartitionName("hall", 0, 2).group();
            String second = new PartitionName("hall", 1, 2).group();

            assertThat(rows("scan seats --limit 2"))
                    .containsExactly(first + "  tosca,0" + FREE, second + "  aida,0" + FREE);
            assertThat(rows("get seats aida,1")).containsExactly(second + "  aida,1" + FREE);
            assertThat(rows("scan seats --group " + second)).isEqualTo(freeSeats("aida", 2));
            assertThat(rows("scan")).hasSize(6);
            assertThat(onBackup(Consenso.USAGE, "scan --group other"))
                    .contains("no group 'other'", first + ", " + second);
        }
    }

    @Test
    void explainsAStateInTheHeapAndAWrongBackup() throws IOException {
        start(1, replica -> replica.stateMachine(new NoState()));
        write("anything");
        run(0, "backup DIR/backup");
        assertThat(run(Consenso.FAILED, "scan")).contains("the state has no tables");
        assertThat(onBackup(Consenso.FAILED, "scan")).contains("the backup has no tables");
        assertThat(rows("scan --timers")).isEmpty();
        assertThat(onBackup(Consenso.USAGE, "scan --group other")).contains("of group 'hall', not 'other'");

        Files.write(work.resolve("backup"), new byte[1], StandardOpenOption.APPEND);
        assertThat(onBackup(Consenso.FAILED, "scan")).contains("damaged");
    }

    @Test
    void showsTheLogAroundASnapshotAndFailsIfTheOutputIsLost() throws IOException {
        start(1, _ -> {});
        write("sell aida 1");
        replicas.getFirst().checkpoint().join();
        write("sell aida 2");
        for (String line : List.of("scan seats", "get seats aida,1", "log")) {
            PrintWriter full = new PrintWriter(new StringWriter());
            full.close();
            assertThat(Consenso.commandLine(environment).setOut(full).execute(line.split(" ", -1)))
                    .as(line)
                    .isEqualTo(Consenso.FAILED);
        }
        environment.remove("CONSENSO_GROUP");
        assertThat(run(0, "scan seats")).hasLineCount(2);
        List<String> all = run(0, "log").lines().toList();
        assertThat(all).hasSize(2);
        String since = " --since=" + all.get(1).split(" ", -1)[0];
        assertThat(run(0, "log" + since).lines()).containsExactly(all.get(1));
        nodes.removeFirst().close();
        assertThat(run(0, "log --data=DIR/a" + since)).hasLineCount(1).contains("sell aida 2");
    }

    /** Has a plain table, and a timer that cannot decode its row. */
    private static final class Unusual extends RocksStateMachine<String, Bytes, String, Bytes> {
        private static final Table<String, String> PLAIN = Table.of("plain", Codec.UTF8, Codec.UTF8);

        Unusual() {
            super(Schema.of(Codec.UTF8, Codec.UTF8), PLAIN);
        }

        @Override
        protected void tuneTable(Table<?, ?> table, ColumnFamilyOptions options) {
            options.useCappedPrefixExtractor(1).setTableFormatConfig(new PlainTableConfig());
        }

        @Override
        protected String apply(String command, Tables tables, CommandContext<String, Bytes> context) {
            if (command.equals("fire")) {
                return tables.get(Table.of("plain", Codec.UTF8, Codec.LONG), "key")
                        .toString();
            }
            tables.put(PLAIN, "key", command);
            context.schedule("timer", 1, "fire");
            return "";
        }
    }

    @Test
    void showsAParkedTimerAndNeverTakesAPlainTableForEmpty() throws IOException {
        start(1, replica -> replica.stateMachine(new Unusual()));
        write("value");
        PartitionedNodes.until(() -> !run(0, "scan --timers").contains("Z "));
        assertThat(run(0, "scan --timers").lines()).containsExactly("timer  parked  fire");
        run(0, "backup DIR/backup");
        assertThat(run(0, "get plain key").lines()).containsExactly("key  value");
        assertThat(run(Consenso.FAILED, "scan plain")).contains("with a plain table");
        assertThat(onBackup(Consenso.FAILED, "get plain key"))
                .contains("tuneTable")
                .doesNotContain("--temp-dir");
    }

    @Test
    void saysHowToReadTheRowsOfAnArchive() throws IOException {
        Files.createDirectory(work.resolve("histories"));
        assertThat(run(Consenso.USAGE, "scan --backup DIR")).contains("is an archive", "LogReplay");
    }

    @Test
    void refusesContradictoryArguments() {
        assertThat(run(Consenso.USAGE, "scan")).contains("either a running group");
        assertThat(run(Consenso.USAGE, "scan seats --backup DIR --prefix " + (char) 0xFFFD))
                .contains("LC_ALL");
        assertThat(run(Consenso.USAGE, "get seats")).contains("at least one key");
        assertThat(run(Consenso.USAGE, "scan seats --timers")).contains("either a table or --timers");
        assertThat(run(Consenso.USAGE, "scan --timers --from a")).contains("need a table");
        assertThat(run(Consenso.USAGE, "scan seats --limit 0")).contains("at least 1");
        assertThat(run(Consenso.USAGE, "scan --backup DIR")).contains("is not a file");
    }
}
