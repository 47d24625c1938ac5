// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.testkit.history.Operation;
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.tests.processes.load.Audit;
import io.consenso.tests.processes.load.Load;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * A client that appends to and increments its own keys, one request at a time, and has the answers checked by an {@link
 * Audit}. After an error it uses the next node.
 */
final class Writer implements Load.Actor {
    private static final int READ_EVERY = 5;
    private static final int STEPS_PER_KEY = 200;

    /** A token has seven digits and a semicolon. */
    private static final int TOKEN_BYTES = 8;

    private final int number;
    private final List<Supplier<Jedis>> nodes;
    private final Audit audit;
    private int steps;
    private int at;
    private @Nullable Jedis jedis;

    /** Sends the request with this id, and records its answer. */
    private interface Request {
        void send(Jedis node, long id);
    }

    /** @param nodes each creates a connection to one node */
    Writer(int number, List<Supplier<Jedis>> nodes, Audit audit) {
        this.number = number;
        this.nodes = nodes;
        this.audit = audit;
        at = number % nodes.size();
    }

    @Override
    public void step(RandomGenerator random) throws InterruptedException {
        String list = key("log", steps);
        String counter = key("count", steps);
        attempt(list, Kind.COMMAND, (node, id) -> audit.answered(id, tokensIn(node.append(list, token(id)))));
        attempt(counter, Kind.COMMAND, (node, id) -> audit.answered(id, node.incr(counter)));
        if (steps++ % READ_EVERY == 0) {
            attempt(list, Kind.QUERY, (node, id) -> audit.answered(id, tokens(node.get(list))));
        }
    }

    private String key(String kind, int step) {
        return "w" + number + ":" + kind + ":" + step / STEPS_PER_KEY;
    }

    private static String token(long id) {
        return String.format(Locale.ROOT, "%07d;", id);
    }

    private static long tokensIn(long bytes) {
        require(bytes % TOKEN_BYTES == 0, "a length of " + bytes + " is no number of whole tokens");
        return bytes / TOKEN_BYTES;
    }

    private static List<Long> tokens(@Nullable String value) {
        String content = value == null ? "" : value;
        return IntStream.range(0, (int) tokensIn(content.length()))
                .mapToObj(i -> Long.valueOf(content.substring(i * TOKEN_BYTES, (i + 1) * TOKEN_BYTES - 1)))
                .toList();
    }

    private void attempt(String key, Kind kind, Request request) throws InterruptedException {
        Jedis node = connection();
        if (node == null) {
            return;
        }
        long id = audit.begin(number, key, kind);
        try {
            request.send(node, id);
        } catch (JedisConnectionException | JedisDataException e) {
            String error = String.valueOf(e.getMessage());
            boolean isUnknown =
                    e instanceof JedisConnectionException || (kind == Kind.COMMAND && error.startsWith("UNKNOWN"));
            if (!isUnknown) {
                require(
                        error.startsWith("CLUSTERDOWN") || error.startsWith("TRYAGAIN"),
                        "a " + kind + " fails with " + error);
                audit.refused(id);
            }
            useNextNode();
        }
    }

    private @Nullable Jedis connection() throws InterruptedException {
        if (jedis == null) {
            try {
                jedis = nodes.get(at).get();
                jedis.connect();
            } catch (JedisConnectionException _) {
                useNextNode();
            }
        }
        return jedis;
    }

    private void useNextNode() throws InterruptedException {
        disconnect();
        at = (at + 1) % nodes.size();
        TimeUnit.MILLISECONDS.sleep(20);
    }

    @Override
    public void disconnect() {
        if (jedis != null) {
            jedis.close();
            jedis = null;
        }
    }

    /** Reads the keys of all writers after their last steps, and checks all answers. */
    static void check(Jedis node, Audit audit) {
        Map<String, List<Long>> lists = new HashMap<>();
        for (String key :
                audit.requests(0).stream().map(Operation::key).distinct().toList()) {
            long id = audit.begin(0, key, Kind.QUERY);
            if (key.contains(":log:")) {
                List<Long> tokens = tokens(node.get(key));
                lists.put(key, tokens);
                audit.answered(id, tokens);
            } else {
                audit.answered(id, Long.parseLong(Objects.requireNonNullElse(node.get(key), "0")));
            }
        }
        audit.requireLinearizable();
        audit.requireLists(lists, audit.acknowledged());
    }
}
