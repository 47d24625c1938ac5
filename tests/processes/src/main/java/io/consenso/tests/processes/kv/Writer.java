// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.testkit.history.Operation.Kind;
import io.consenso.tests.processes.availability.Acknowledgements;
import io.consenso.tests.processes.availability.Audit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * A client that appends to and increments its own keys, one request at a time, and has the answers checked by an {@link
 * Audit}. After an error it uses the next node.
 */
final class Writer implements Runnable {
    private static final int READ_EVERY = 5;
    private static final int STEPS_PER_KEY = 200;

    /** A token has seven digits and a semicolon. */
    private static final int TOKEN_BYTES = 8;

    private static final int REQUESTS_MAX = 2_000_000;

    private final int number;
    private final List<Supplier<Jedis>> nodes;
    private final Acknowledgements acknowledgements;
    private final Audit lists = new Audit(REQUESTS_MAX);
    private final Audit counters = new Audit(REQUESTS_MAX);
    private int steps;
    private int unknown;
    private int at;
    private @Nullable Jedis jedis;
    private volatile boolean stopped;
    private volatile @Nullable RuntimeException failure;

    /** Sends the request with this id, and records its answer. */
    private interface Request {
        void send(Jedis node, long id);
    }

    /** @param nodes each creates a connection to one node */
    Writer(int number, List<Supplier<Jedis>> nodes, Acknowledgements acknowledgements) {
        this.number = number;
        this.nodes = nodes;
        this.acknowledgements = acknowledgements;
        at = number % nodes.size();
    }

    void stop() {
        stopped = true;
    }

    @Override
    public void run() {
        try {
            while (!stopped) {
                step();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            failure = e;
        } finally {
            disconnect();
        }
    }

    void step() throws InterruptedException {
        String list = key("log", steps);
        String counter = key("count", steps);
        attempt(lists, list, Kind.COMMAND, (node, id) -> lists.answered(id, tokensIn(node.append(list, token(id)))));
        attempt(counters, counter, Kind.COMMAND, (node, id) -> counters.answered(id, node.incr(counter)));
        if (steps++ % READ_EVERY == 0) {
            attempt(lists, list, Kind.QUERY, (node, id) -> lists.answered(id, tokens(node.get(list))));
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

    private void attempt(Audit audit, String key, Kind kind, Request request) throws InterruptedException {
        Jedis node = connection();
        if (node == null) {
            return;
        }
        long began = System.nanoTime();
        long id = audit.begin(number, key, kind);
        try {
            request.send(node, id);
            if (kind == Kind.COMMAND) {
                acknowledgements.add(number, began, System.nanoTime());
            }
        } catch (JedisConnectionException | JedisDataException e) {
            String error = String.valueOf(e.getMessage());
            if (e instanceof JedisConnectionException || (kind == Kind.COMMAND && error.startsWith("UNKNOWN"))) {
                unknown += kind == Kind.COMMAND ? 1 : 0;
            } else {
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
            } catch (JedisConnectionException e) {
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

    private void disconnect() {
        if (jedis != null) {
            jedis.close();
            jedis = null;
        }
    }

    /** Throws if an answer was wrong in itself. That ends the writer. */
    void requireNoFailure() {
        if (failure != null) {
            throw new IllegalStateException("writer " + number + ": " + failure, failure);
        }
    }

    /** Reads all keys after the last step, and checks all answers. Returns the number of writes of unknown outcome. */
    int check(Jedis node) {
        requireNoFailure();
        Map<String, List<Long>> content = new HashMap<>();
        for (int step = 0; step < steps; step += STEPS_PER_KEY) {
            String list = key("log", step);
            String counter = key("count", step);
            List<Long> tokens = tokens(node.get(list));
            content.put(list, tokens);
            lists.answered(lists.begin(number, list, Kind.QUERY), tokens);
            long count = Long.parseLong(Objects.requireNonNullElse(node.get(counter), "0"));
            counters.answered(counters.begin(number, counter, Kind.QUERY), count);
        }
        lists.check(content, lists.acknowledged());
        counters.requireLinearizable();
        return unknown;
    }
}
