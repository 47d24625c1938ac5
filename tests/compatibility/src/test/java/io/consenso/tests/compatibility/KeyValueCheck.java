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
 * use new ports, because a group whose members never changed stores no addresses.
 */
final class KeyValueCheck {
    /** The writer read its clock when a reply had arrived, which can be this much later than the time of the log. */
    private static final long REPLY_MILLIS_MAX = 10_000;

    private final Path sample;
    private final Expected expected;
    private final List<String> ids;
    private final Map<String, String> values;
    private long keys;

    KeyValueCheck(Path sample, Expected expected) {
        this.sample = sample;
        this.expected = expected;
        ids = expected.words("founders");
        values = expected.below("value/");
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
                nodes.push(start(
                        "--id=" + id,
                        "--peers=" + peers,
                        "--resp=127.0.0.1:" + ports.get(ids.indexOf(id)),
                        "--data=" + sample.resolve(id),
                        "--engine=" + expected.protocol().word()));
            }
            for (String id : ids) {
                try (Jedis node = new Jedis("127.0.0.1", ports.get(ids.indexOf(id)), (int) Waiting.LIMIT.toMillis())) {
                    Waiting.until(id + " answers", () -> answers(node));
                    checkKeys(node, id);
                    node.set(start + ":" + id, "today");
                    values.put(start + ":" + id, "'today'");
                    keys++;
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

    private static boolean answers(Jedis node) {
        try {
            return node.dbSize() >= 0;
        } catch (JedisDataException noLeaderYet) {
            return false;
        }
    }

    private void checkKeys(Jedis node, String id) {
        assertThat(node.dbSize()).as("the number of keys on %s", id).isEqualTo(keys);
        values.forEach((key, value) -> {
            assertThat(Optional.ofNullable(node.get(key))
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
        long left = node.pttl(key);
        long after = Math.max(written, System.currentTimeMillis());
        Optional<Long> expiry = expected.find("expiry/" + key).map(Long::parseLong);
        assertThat(left)
                .as("the milliseconds until %s expires on %s", key, id)
                .isBetween(
                        expiry.map(end -> end - after - REPLY_MILLIS_MAX).orElse(-1L),
                        expiry.map(end -> end - before + REPLY_MILLIS_MAX).orElse(-1L));
    }
}
