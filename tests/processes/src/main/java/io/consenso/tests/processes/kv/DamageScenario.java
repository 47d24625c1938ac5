// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.examples.Protocol;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.ReadOnlyStorage;
import io.consenso.tests.processes.cluster.Scenario;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;

/**
 * A node is killed, and a bit is flipped in its snapshot and in its log. Another node stays down, so there is no leader.
 * The damaged node must repair itself from the third one, and then form a majority with it.
 */
public final class DamageScenario implements Scenario {
    private static final int SNAPSHOT_ENTRIES = 100;
    private static final String IN_SNAPSHOT = "a value that is in the snapshot";
    private static final String IN_LOG = "a value that is only in the log";

    @Override
    public String name() {
        return "a flipped bit in the snapshot and in the log";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        List<String> flags = List.of("--snapshot-entries", "" + SNAPSHOT_ENTRIES, "--trailing-entries", "0");
        try (KvCluster cluster = new KvCluster(launcher, protocol, data, flags)) {
            cluster.start();
            NodeProcess damaged = cluster.nodes().get(0);
            NodeProcess absent = cluster.nodes().get(1);
            Path directory = data.resolve(damaged.id());
            fill(damaged);
            cluster.awaitSameDigest();
            damaged.kill();
            absent.kill();
            flipBit(directory.resolve("snapshots"), IN_SNAPSHOT);
            flipBit(directory.resolve("log"), IN_LOG);
            Storage.Damage found = damageIn(directory).orElseThrow();
            require(found.isInSnapshot() && found.lastEntry() > 0, "only a part of the damage was found: " + found);

            damaged.start();
            cluster.awaitLeader();
            cluster.await(damaged.id() + " to repair its data", () -> damaged.timesLogged("has repaired its data") > 0);
            try (Jedis jedis = damaged.connect()) {
                jedis.set("after", "the repair");
                List<String> values = jedis.mget("old", "new");
                require(values.equals(List.of(IN_SNAPSHOT, IN_LOG)), "the repaired node has " + values);
            }
            absent.start();
            String digest = cluster.awaitSameDigest();
            cluster.stop();
            Optional<Storage.Damage> left = damageIn(directory);
            require(left.isEmpty(), "the directory is still damaged: " + left);
            print("  %s repaired itself without a leader; all nodes at %s", damaged.id(), digest);
        }
    }

    /** Writes until the node has a snapshot, and then too little for another one. */
    private static void fill(NodeProcess node) {
        try (Jedis jedis = node.connect()) {
            jedis.set("old", IN_SNAPSHOT);
            for (int i = 0; node.number("snapshot_index") <= 0; i++) {
                require(i < 100 * SNAPSHOT_ENTRIES, node.id() + " takes no snapshot");
                jedis.set("key" + i, "value");
            }
            jedis.set("new", IN_LOG);
            for (int i = 0; i < 5; i++) {
                jedis.incr("count");
            }
        }
    }

    private static void flipBit(Path directory, String text) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(directory)) {
            files = all.filter(Files::isRegularFile).toList();
        }
        for (Path file : files) {
            int at = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text);
            if (at >= 0) {
                try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                    open.seek(at);
                    open.write(text.charAt(0) ^ 1);
                }
                return;
            }
        }
        throw new IllegalStateException("no file in " + directory + " contains '" + text + "'");
    }

    private static Optional<Storage.Damage> damageIn(Path directory) throws IOException {
        try (ReadOnlyStorage storage = ReadOnlyStorage.open(directory)) {
            return storage.verify(storage.groups().getFirst());
        }
    }
}
