// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Transport;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the commands of docs/operate/administration.md and backups.md against real nodes and compares their output.
 * Comments in a guide start and stop the nodes. In the output, a number matches any number, and three dots match any
 * text.
 */
class GuideTest {
    private static final Pattern STEP =
            Pattern.compile("^<!-- (.*?) -->$|^\\$ (.*?)\\n(.*?)(?=^\\$ |^```)", Pattern.MULTILINE | Pattern.DOTALL);
    private static final List<String> IDS = List.of("a", "b", "c", "d", "e");
    private static final int FIRST_PORT = 16_379;
    private static final Bytes VALUE = Bytes.ofUtf8("hello");

    private final Path directory;
    private final List<Integer> ports = new ArrayList<>();
    private final Map<String, Node> nodes = new HashMap<>();
    private final Map<String, Replica> replicas = new HashMap<>();
    private EngineFactory<?> engine = Raft.engine();
    private String group = "kv";
    private int exitCode;

    GuideTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        while (ports.size() < IDS.size()) {
            ports.add(FreePorts.next());
        }
    }

    @AfterEach
    void close() throws IOException {
        for (Node node : nodes.values()) {
            node.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"administration, 20, raft", "administration, 20, paxos", "backups, 6, raft", "backups, 6, paxos"})
    @Tag("process")
    void theGuideShowsWhatTheCommandsDo(String page, int stepsAbove, String name) throws Exception {
        engine = name.equals("raft") ? Raft.engine() : Paxos.engine();
        Path file = Path.of("../docs/operate", page + ".md");
        String guide = local(Files.readString(file)).replace("(raft)", "(" + name + ")");
        List<MatchResult> steps = STEP.matcher(guide).results().toList();
        assertThat(steps).hasSizeGreaterThan(stepsAbove);
        for (MatchResult step : steps) {
            if (step.group(1) != null) {
                act(List.of(step.group(1).split(" ")));
            } else {
                assertThat(run(step.group(2))).as(step.group(2)).matches(pattern(step.group(3)));
            }
        }
    }

    @Test
    @Tag("process")
    void statusShowsAllGroupsAlsoOneWithoutMembers() throws Exception {
        Replica first = replica("a", List.of("a")).start();
        assertThat(first.query(Bytes.EMPTY).get()).isEqualTo(Bytes.EMPTY);
        first.node()
                .replica("new")
                .join()
                .engine(engine)
                .stateMachine(new LastValue())
                .options(ReplicaOptions.builder()
                        .servesClients(true)
                        .requestTimeout(Duration.ofMinutes(1))
                        .build())
                .start()
                .advise(Optional.of("start b"));
        group = "";

        assertThat(run("consenso status"))
                .containsSubsequence("Group kv\n", "leader", "tolerates: 0\n", "\nGroup new\n")
                .endsWith("not a member of the group; start b\n");
        assertThat(run("echo $?")).isEqualTo(Consenso.FAILED + "\n");
        assertThat(run("consenso watch --count 1 --json"))
                .startsWith("[{\"group\":\"kv\",\"members\":[{\"id\":\"a\",")
                .contains("\"advice\":\"start b\"", "\"toleratedFailures\":0")
                .contains("\"findings\":[\"not a member of the group\",\"start b\"],\"outside\":true");
    }

    @Test
    void theCompletionKnowsTheCommandsAndWrongOptionsGetOneLine() {
        assertThat(run("consenso generate-completion")).contains("replace-disk", "--json");
        assertThat(run("consenso transfer")).isEqualTo("consenso: Missing required parameter: 'ID'\n");
        assertThat(exitCode).isEqualTo(Consenso.USAGE);
    }

    /** Replaces the ports and the directory of the guide. */
    private String local(String text) {
        String replaced = text;
        for (int i = 0; i < IDS.size(); i++) {
            replaced = replaced.replace(":" + (FIRST_PORT + i), ":" + ports.get(i));
        }
        return replaced.replace("data/", directory + "/");
    }

    private static Pattern pattern(String expected) {
        String quoted = Pattern.quote(expected);
        return Pattern.compile(
                expected.strip().length() == 1
                        ? quoted
                        : quoted.replace("...", "\\E.*\\Q")
                                .replaceAll("\\d+", "\\\\E\\\\d+\\\\Q")
                                .replaceAll(" +", "\\\\E +\\\\Q"),
                Pattern.DOTALL);
    }

    private String run(String line) {
        if (line.equals("echo $?")) {
            String code = exitCode + "\n";
            exitCode = 0;
            return code;
        }
        assertThat(exitCode).as("exit code before " + line).isZero();
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        exitCode = Consenso.commandLine(Map.of("CONSENSO_AT", address("a"), "CONSENSO_GROUP", group))
                .setOut(writer)
                .setErr(writer)
                .execute(line.substring("consenso ".length()).split(" "));
        return output.toString();
    }

    private String address(String id) {
        return "127.0.0.1:" + ports.get(IDS.indexOf(id));
    }

    private void act(List<String> words) throws Exception {
        List<String> ids = words.subList(1, words.size());
        for (String id : ids) {
            switch (words.getFirst()) {
                case "start" -> replicas.put(id, replica(id, ids).start());
                case "restart" ->
                    replicas.put(id, replica(id, IDS.subList(0, 3)).start());
                case "join" -> replicas.put(id, replica(id, ids).join().start());
                case "stop" -> requireNonNull(nodes.remove(id)).close();
                case "damage" -> Files.delete(directory.resolve("kv/" + id + "/log/rocksdb/CURRENT"));
                case "has-data" ->
                    assertThat(requireNonNull(replicas.get(id))
                                    .query(Bytes.EMPTY)
                                    .get())
                            .isEqualTo(VALUE);
                default -> throw new IllegalArgumentException("unknown step " + words);
            }
        }
        if (words.equals(List.of("start", "a", "b", "c"))) {
            write(address("c"));
            for (Replica replica : replicas.values()) {
                assertThat(replica.query(Bytes.EMPTY).get()).isEqualTo(VALUE);
            }
        }
    }

    private static void write(String address) throws Exception {
        try (Transport transport = NettyTransport.client(address);
                Client client = Client.open(transport, "kv")) {
            Bytes reply = client.propose(Bytes.ofUtf8("hello")).get();
            Bytes state = client.query(Bytes.EMPTY).get();
            System.out.println(reply.toUtf8() + " " + state.toUtf8());
        }
    }

    private Replica.Builder replica(String id, List<String> peers) throws IOException {
        Map<PeerId, InetSocketAddress> addresses = peers.stream()
                .collect(Collectors.toMap(
                        PeerId::of,
                        peer -> InetSocketAddress.createUnresolved("127.0.0.1", ports.get(IDS.indexOf(peer)))));
        Node node = Node.start(
                NettyTransport.bind(PeerId.of(id), addresses), RocksStorage.at(directory.resolve("kv/" + id)));
        nodes.put(id, node);
        return node.replica("kv")
                .engine(engine)
                .stateMachine(new LastValue())
                .options(ReplicaOptions.builder()
                        .servesClients(true)
                        .requestTimeout(Duration.ofMinutes(1))
                        .build());
    }

    private static final class LastValue implements StateMachine {
        private Bytes value = Bytes.EMPTY;

        @Override
        public Bytes apply(Command command) {
            value = command.payload();
            return value;
        }

        @Override
        public Bytes query(Bytes query) {
            return value;
        }

        @Override
        public Snapshot snapshot() {
            return value::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            value = Bytes.readFrom(in);
        }
    }
}
