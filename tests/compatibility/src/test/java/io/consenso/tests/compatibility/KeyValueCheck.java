// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.cli.Arguments;
import io.consenso.examples.LocalCluster;
import java.io.Closeable;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Starts the nodes of {@code examples/kv} on a sample, in this process, and reads all keys from each of them. The nodes
 * use new ports, because a group whose members never changed stores no addresses, and partitions follow the list.
 */
final class KeyValueCheck {
    /** The writer read its clock when a reply had arrived, which can be this much later than the time of the log. */
    private static final long REPLY_MILLIS_MAX = 10_000;

    private final Path sample;
    private final Expected expected;
    private final List<String> ids;
    private final Map<String, String> values;
    private final Optional<String> partitions;
    private long keys;

    KeyValueCheck(Path sample, Expected expected) {
        this.sample = sample;
        this.expected = expected;
        ids = expected.words("founders");
        values = expected.below("value/");
        partitions = expected.find("partitions");
        keys = expected.number("keys");
    }

    void check() throws Exception {
        checkAndWrite("first");
        checkAndWrite("second");
    }

    private void checkAndWrite(String start) throws Exception {
        List<Integer> ports = LocalCluster.freePorts(2 * ids.size());
        String peers = ids.stream()
                .map(id -> id + "=127.0.0.1:" + ports.get(ids.size() + ids.indexOf(id)))
                .collect(Collectors.joining(","));
        Deque<Closeable> nodes = new ArrayDeque<>();
        try {
            for (String id : ids) {
                List<String> flags = new ArrayList<>(List.of(
                        "--id=" + id,
                        "--peers=" + peers,
                        "--resp=127.0.0.1:" + ports.get(ids.indexOf(id)),
                        "--data=" + sample.resolve(id),
                        "--engine=" + expected.protocol().word()));
                partitions.ifPresent(count -> flags.add("--partitions=" + count));
                nodes.push(start(flags.toArray(String[]::new)));
            }
            for (String id : ids) {
                try (Jedis node = connect(ports.get(ids.indexOf(id)))) {
                    if (partitions.isPresent()) {
                        // Each node counts the partitions that it leads, and leaders move after a start.
                        Waiting.until("the nodes have " + keys + " keys", () -> countKeys(ports) == keys);
                    } else {
                        Waiting.until(id + " answers", () -> answers(node));
                        assertThat(node.dbSize())
                                .as("the number of keys on %s", id)
                                .isEqualTo(keys);
                    }
                    checkKeys(node, id);
                    forAnyKey(node).set(start + ":" + id, "today");
                    values.put(start + ":" + id, "'today'");
                    keys++;
                    Waiting.until(
                            id + " has the newest library version",
                            () -> node.info().contains("library_version:" + SampleNodes.LIBRARY));
                }
            }
        } finally {
            while (!nodes.isEmpty()) {
                nodes.pop().close();
            }
        }
    }

    /** Does what {@code kv node} does with these flags, but returns the node instead of waiting for a signal. */
    private static Closeable start(String... flags) throws ReflectiveOperationException {
        CommandLine line = Arguments.configure(
                new CommandLine(Class.forName("io.consenso.examples.kv.NodeCommand")), TimeUnit.MILLISECONDS);
        line.parseArgs(flags);
        Object command = line.getCommand();
        Method settings = command.getClass().getDeclaredMethod("settings");
        Method start =
                settings.getReturnType().getEnclosingClass().getDeclaredMethod("start", settings.getReturnType());
        settings.setAccessible(true);
        start.setAccessible(true);
        return (Closeable) start.invoke(null, settings.invoke(command));
    }

    private static Jedis connect(int port) {
        return new Jedis("127.0.0.1", port, (int) Waiting.LIMIT.toMillis());
    }

    /** Lets the node serve the next command even if another one leads the partition. */
    private Jedis forAnyKey(Jedis node) {
        if (partitions.isPresent()) {
            node.asking();
        }
        return node;
    }

    /** Returns the sum over all nodes, or -1 while a partition has no leader. */
    private long countKeys(List<Integer> ports) {
        long count = 0;
        for (int port : ports.subList(0, ids.size())) {
            try (Jedis node = connect(port)) {
                count += node.dbSize();
            } catch (JedisDataException _) {
                return -1;
            }
        }
        return count;
    }

    private static boolean answers(Jedis node) {
        try {
            return node.dbSize() >= 0;
        } catch (JedisDataException _) {
            return false;
        }
    }

    private void checkKeys(Jedis node, String id) {
        values.forEach((key, value) -> {
            assertThat(Optional.ofNullable(forAnyKey(node).get(key))
                            .map(found -> "'" + found + "'")
                            .orElse("none"))
                    .as("the value of %s on %s", key, id)
                    .isEqualTo(value);
            if (!value.equals("none")) {
                checkExpiry(node, id, key);
            }
        });
    }

    private void checkExpiry(Jedis node, String id, String key) {
        // The time of the log does not go back if the clock of this machine is behind that of the writer.
        long written = expected.number("time millis");
        long before = Math.max(written, System.currentTimeMillis());
        long left = forAnyKey(node).pttl(key);
        long after = Math.max(written, System.currentTimeMillis());
        Optional<Long> expiry = expected.find("expiry/" + key).map(Long::parseLong);
        assertThat(left)
                .as("the milliseconds until %s expires on %s", key, id)
                .isBetween(
                        expiry.map(end -> end - after - REPLY_MILLIS_MAX).orElse(-1L),
                        expiry.map(end -> end - before + REPLY_MILLIS_MAX).orElse(-1L));
    }
}
