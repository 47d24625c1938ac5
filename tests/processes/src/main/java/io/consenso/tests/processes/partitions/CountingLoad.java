// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.partitions;

import io.consenso.Bytes;
import io.consenso.examples.kv.internal.cluster.Slots;
import io.consenso.testkit.history.History;
import io.consenso.testkit.history.Linearizability;
import io.consenso.testkit.history.Model;
import io.consenso.testkit.history.Operation;
import io.consenso.tests.processes.cluster.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.exceptions.JedisMovedDataException;
import redis.clients.jedis.util.JedisClusterCRC16;

/**
 * Clients that increment and read shared counters in all partitions. Each follows MOVED and repeats nothing else, so every error
 * and every lost connection counts as a failure.
 */
final class CountingLoad implements AutoCloseable {
    private static final int CLIENTS = 8;
    private static final int PAUSE_MILLIS = 10;
    private static final int REDIRECTIONS_MAX = 5;
    private static final int TIMEOUT_MILLIS = 15_000;
    private static final long SLOW_NANOS = Duration.ofMillis(700).toNanos();
    private static final Bytes INCR = Bytes.ofUtf8("INCR");
    private static final Bytes GET = Bytes.ofUtf8("GET");

    /** One key of each partition. */
    private static final List<String> KEYS = IntStream.range(0, ZonedNodes.PARTITIONS)
            .mapToObj(CountingLoad::keyOf)
            .toList();

    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final List<Future<?>> running = new ArrayList<>();
    private volatile boolean isStopping;

    // Guarded by this.
    private final History history = new History(System::nanoTime);
    private final List<String> failures = new ArrayList<>();
    private final Set<String> written = new HashSet<>();
    private long firstOfStep;
    private long answered;
    private long longestNanos;

    /**
     * What the clients have seen during one step.
     *
     * @param longest the longest time from the first sending of a request to its answer
     */
    record Tally(long answered, List<String> failures, Duration longest) {}

    private static String keyOf(int partition) {
        Slots slots = new Slots(ZonedNodes.PARTITIONS);
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "counter" + number)
                .filter(key -> slots.partitionOf(JedisClusterCRC16.getSlot(key)) == partition)
                .findFirst()
                .orElseThrow();
    }

    /** Starts the clients at a node that stays. */
    void start(int port) {
        for (int client = 0; client < CLIENTS; client++) {
            running.add(threads.submit(new Client(client, port)));
        }
    }

    /** Returns whether each partition has acknowledged a write that was sent in this step. */
    synchronized boolean hasWrittenAll() {
        return written.size() == KEYS.size();
    }

    /** Ends a step and begins the next one. */
    synchronized Tally nextStep() {
        Tally tally = new Tally(answered, List.copyOf(failures), Duration.ofNanos(longestNanos));
        answered = 0;
        longestNanos = 0;
        failures.clear();
        written.clear();
        firstOfStep = history.size();
        return tally;
    }

    /** Stops the clients, and checks all their requests. */
    String requireLinearizable() throws InterruptedException, ExecutionException {
        isStopping = true;
        for (Future<?> client : running) {
            client.get();
        }
        Linearizability.Result result = Linearizability.check(history, new Counter());
        result.requireLinearizable();
        return result.report();
    }

    private synchronized long begin(int client, String key, boolean isWrite) {
        return isWrite ? history.command(client, key, INCR) : history.query(client, key, GET);
    }

    private synchronized void answer(long id, String key, boolean isWrite, long value, long nanos, int port) {
        history.ok(id, Bytes.ofLong(value));
        answered++;
        longestNanos = Math.max(longestNanos, nanos);
        if (nanos > SLOW_NANOS) {
            // For a look into the logs.
            System.out.printf(
                    Locale.ROOT,
                    "  %tT.%<tL: %s in partition %d took %d ms at port %d%n",
                    System.currentTimeMillis(),
                    isWrite ? "INCR" : "GET",
                    KEYS.indexOf(key),
                    nanos / 1_000_000,
                    port);
        }
        if (isWrite && id >= firstOfStep) {
            written.add(key);
        }
    }

    private synchronized void fail(long id, JedisException failure, boolean wasSent) {
        if (wasSent) {
            history.unknown(id);
        } else {
            history.failed(id);
        }
        failures.add(failure.toString());
    }

    @Override
    public void close() {
        isStopping = true;
        threads.shutdown();
    }

    private final class Client implements Callable<Boolean> {
        private final int number;
        private final int firstPort;
        private final Random random;
        private final Map<String, Integer> masters = new HashMap<>();
        private final Map<Integer, Jedis> connections = new HashMap<>();

        Client(int number, int firstPort) {
            this.number = number;
            this.firstPort = firstPort;
            random = new Random(number);
        }

        @Override
        public Boolean call() throws InterruptedException {
            List<String> keys = new ArrayList<>(KEYS);
            while (!isStopping) {
                // A round uses each key, so no client remembers a master for long.
                Collections.shuffle(keys, random);
                for (String key : keys) {
                    send(key, random.nextBoolean());
                    Thread.sleep(PAUSE_MILLIS);
                }
            }
            connections.values().forEach(Jedis::close);
            return true;
        }

        private void send(String key, boolean isWrite) {
            long id = begin(number, key, isWrite);
            long began = System.nanoTime();
            for (int redirections = 0; ; redirections++) {
                int port = masters.getOrDefault(key, firstPort);
                try {
                    Jedis node = connections.computeIfAbsent(
                            port, any -> new Jedis(ProcessCluster.LOOPBACK, port, TIMEOUT_MILLIS));
                    long value =
                            isWrite ? node.incr(key) : Long.parseLong(Objects.requireNonNullElse(node.get(key), "0"));
                    answer(id, key, isWrite, value, System.nanoTime() - began, port);
                    return;
                } catch (JedisMovedDataException moved) {
                    masters.put(key, moved.getTargetNode().getPort());
                    if (redirections == REDIRECTIONS_MAX) {
                        fail(id, moved, false);
                        return;
                    }
                } catch (JedisException e) {
                    Jedis broken = connections.remove(port);
                    fail(id, e, broken != null);
                    masters.values().removeIf(master -> master == port);
                    if (broken != null) {
                        closeBroken(broken);
                    }
                    return;
                }
            }
        }

        private void closeBroken(Jedis broken) {
            try {
                broken.close();
            } catch (JedisException e) {
                // It could not send the rest of the request.
            }
        }
    }

    private static final class Counter implements Model<Long> {
        @Override
        public Long initial() {
            return 0L;
        }

        @Override
        public Step<Long> step(Long state, Operation operation) {
            long next = operation.kind() == Operation.Kind.COMMAND ? state + 1 : state;
            return Step.of(next, Bytes.ofLong(next));
        }
    }
}
