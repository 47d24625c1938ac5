// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sends each command that is stored to processes of {@code examples/kv node}, and kills them. */
final class KeyValueProgram {
    /** An x stands for the prefix of a round. */
    private static final String COMMANDS = """
            SET x:plain first
            SET x:plain second
            SET x:empty ""
            SET x:absent set NX
            SET x:absent ignored NX
            SET x:present old
            SET x:present new XX
            SET x:never ignored XX
            SET x:equal old
            SET x:equal new IFEQ old
            SET x:equal ignored IFEQ old
            SET x:returned new GET
            GETSET x:returned newer
            SETNX x:once first
            SETNX x:once ignored
            MSET x:one 1 x:two 2 x:three 3 x:four 4
            GETDEL x:three
            DEL x:four x:never
            INCR x:one
            DECR x:two
            INCRBY x:number 5000000000
            DECRBY x:number 7
            INCR x:plain
            APPEND x:appended left
            APPEND x:appended -right
            SET x:expiring value EX 3000000000
            SET x:expiring-absent value NX PX 3100000000000
            SET x:extended value
            EXPIRE x:extended 3200000000
            TTL x:extended
            SET x:persisted value EX 1000
            PERSIST x:persisted
            SET x:replaced old EX 1000
            SET x:replaced new
            SET x:ended value
            EXPIRE x:ended 0
            SET x:expired value PX 100
            SETEX x:seconds 3300000000 value
            PSETEX x:millis 3400000000000 value
            SET x:at-second value EXAT 5000000000
            SET x:at-milli value PXAT 5100000000000
            SET x:at-milli kept KEEPTTL
            SET x:unlinked value
            UNLINK x:unlinked
            MULTI
            SET x:together 1
            INCR x:together
            EXPIRE x:together 3500000000
            TYPE x:together
            EXEC
            SET x:released holder
            DELEX x:released IFEQ holder
            SET x:held holder
            DELIFEQ x:held other
            CONFIG SET maxmemory 64mb
            """;

    /** One hash tag for each of four partitions. */
    private static final List<String> TAGS = List.of("{a}", "{b}", "{c}", "{d}");

    private static final List<String> PARTITION_GROUPS =
            List.of("kv.directory", "kv.0-of-4", "kv.1-of-4", "kv.2-of-4", "kv.3-of-4");

    private final Draft draft;
    private final boolean hasPartitions;
    private final Map<String, Process> nodes = new TreeMap<>();
    private final Set<String> keys = new TreeSet<>();
    private final Socket socket;
    private final BufferedReader replies;
    private boolean isInTransaction;

    private KeyValueProgram(Draft draft, List<String> ids, boolean hasPartitions) throws IOException {
        this.draft = draft;
        this.hasPartitions = hasPartitions;
        draft.expectSetup("kv", ids, hasPartitions ? PARTITION_GROUPS : List.of("kv"));
        String peers = ids.stream()
                .map(id -> id + "=127.0.0.1:" + WriteSamples.freePort())
                .collect(Collectors.joining(","));
        int port = 0;
        for (String id : ids) {
            int resp = WriteSamples.freePort();
            port = port == 0 ? resp : port;
            List<String> arguments = new ArrayList<>(List.of(
                    "node",
                    "--id=" + id,
                    "--peers=" + peers,
                    "--resp=127.0.0.1:" + resp,
                    "--data=" + draft.directory().resolve(id),
                    "--engine=" + draft.protocol().word(),
                    "--snapshot-entries=" + (ids.size() == 1 ? 1_000 : 100),
                    "--trailing-entries=10"));
            if (hasPartitions) {
                arguments.add("--partitions=" + TAGS.size());
            }
            nodes.put(id, WriteSamples.java("io.consenso.examples.kv.Kv", arguments));
            WriteSamples.awaitLine(nodes.get(id), "node " + id + " serves clients");
        }
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        replies = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    }

    /** Writes three nodes with one round in the snapshot and one in the log. The node c lacks the second. */
    static void cluster(Draft draft) throws Exception {
        KeyValueProgram program = new KeyValueProgram(draft, List.of("a", "b", "c"), false);
        program.round("early");
        while (program.countSnapshots() < 3) {
            program.send("INCR filler:count");
        }
        WriteSamples.kill(program.nodes.get("c"));
        program.round("late");
        program.send("APPEND early:appended -late");
        program.send("DEL early:once");
        program.end();
    }

    /** Writes a single node without a snapshot, whose log has a FLUSHALL between two rounds. */
    static void alone(Draft draft) throws Exception {
        KeyValueProgram program = new KeyValueProgram(draft, List.of("a"), false);
        program.round("early");
        program.send("FLUSHALL");
        program.round("late");
        program.end();
    }

    /** Writes three nodes whose copies of a partition take their snapshots at different entries. */
    static void partitions(Draft draft) throws Exception {
        KeyValueProgram program = new KeyValueProgram(draft, List.of("a", "b", "c"), true);
        draft.expect("partitions", TAGS.size());
        for (String tag : TAGS) {
            // A key can expire only after the version of its partition has risen.
            WriteSamples.await(() ->
                    program.send("SET " + tag + ":first value EX 3000000000").equals("+OK"));
            program.round(tag + "early");
            for (int i = 0; i < 70; i++) {
                program.send("INCR " + tag + "filler:count");
            }
            program.round(tag + "late");
        }
        program.end();
    }

    private void round(String prefix) throws Exception {
        WriteSamples.await(() -> send("DBSIZE").startsWith(":"));
        for (String command : COMMANDS.lines().toList()) {
            String reply = send(command.replace("x:", prefix + ":"));
            if (reply.startsWith("-") && !command.equals("INCR x:plain")) {
                throw new IOException(command + ": " + reply);
            }
        }
        // Until the key with a short life, if the build has one, has expired.
        WriteSamples.await(() -> send("GET " + prefix + ":expired").equals("none"));
    }

    private long countSnapshots() throws IOException {
        long count = 0;
        for (String id : nodes.keySet()) {
            String[] files =
                    draft.directory().resolve(id + "/snapshots/1-kv").toFile().list();
            count += files != null && Stream.of(files).anyMatch(file -> file.endsWith(".snapshot")) ? 1 : 0;
        }
        return count;
    }

    private void end() throws Exception {
        draft.expect("time millis", System.currentTimeMillis());
        int present = 0;
        for (String key : List.copyOf(keys)) {
            String value = send("GET " + key);
            draft.expect("value/" + key, value);
            present += value.equals("none") ? 0 : 1;
            String left = send("PTTL " + key);
            if (left.matches(":\\d+")) {
                draft.expect("expiry/" + key, System.currentTimeMillis() + Long.parseLong(left.substring(1)));
            }
        }
        // With partitions, DBSIZE counts only the keys of one node.
        draft.expect("keys", hasPartitions ? present : send("DBSIZE").substring(1));
        for (Process node : nodes.values()) {
            WriteSamples.kill(node);
        }
    }

    /** Returns a value in quotes, "none", or the line of another reply. */
    private String send(String command) throws IOException {
        Stream.of(command.split(" ")).filter(word -> word.contains(":")).forEach(keys::add);
        if (hasPartitions && !isInTransaction) {
            // The node then serves a key of any partition.
            exchange("ASKING");
        }
        isInTransaction = command.equals("MULTI") || (isInTransaction && !command.equals("EXEC"));
        return exchange(command);
    }

    private String exchange(String command) throws IOException {
        socket.getOutputStream().write((command + "\r\n").getBytes(UTF_8));
        return readReply();
    }

    /** Returns only the first line of an array, or an error in it. */
    private String readReply() throws IOException {
        String line = replies.readLine();
        if (line.startsWith("*")) {
            for (int left = Integer.parseInt(line.substring(1)); left > 0; left--) {
                String element = readReply();
                line = element.startsWith("-") ? element : line;
            }
            return line;
        }
        if (line.equals("$-1")) {
            return "none";
        }
        return line.startsWith("$") ? "'" + replies.readLine() + "'" : line;
    }
}
