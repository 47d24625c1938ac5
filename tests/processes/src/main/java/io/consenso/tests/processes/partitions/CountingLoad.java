// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.partitions;

import static io.consenso.tests.processes.cluster.Checks.print;

import io.consenso.examples.kv.internal.cluster.Slots;
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.tests.processes.cluster.ProcessCluster;
import io.consenso.tests.processes.load.Load;
import io.consenso.tests.processes.load.Timings.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.exceptions.JedisMovedDataException;
import redis.clients.jedis.util.JedisClusterCRC16;

/**
 * Clients that increment and read shared counters in all partitions. Each follows MOVED and repeats nothing else, so every error
 * and every lost connection counts as a failure.
 */
final class CountingLoad extends Load {
    private static final int CLIENTS = 8;
    private static final int PAUSE_MILLIS = 10;
    private static final int REDIRECTIONS_MAX = 5;
    private static final int TIMEOUT_MILLIS = 15_000;
    private static final long SLOW_NANOS = Duration.ofMillis(700).toNanos();

    /** One key of each partition. */
    private static final List<String> KEYS = IntStream.range(0, ZonedNodes.PARTITIONS)
            .mapToObj(CountingLoad::keyOf)
            .toList();

    private final BlockingQueue<String> errors = new LinkedBlockingQueue<>();
    private final List<Client> clients = new ArrayList<>();

    /** The port that takes the requests for another one. */
    private volatile Map<Integer, Integer> diversions = Map.of();

    private int firstOfStep;
    private long stepNanos = System.nanoTime();

    /**
     * What the clients have seen during one step.
     *
     * @param longest the longest time from the first sending of a request to its answer
     */
    record Tally(long answered, List<String> failures, Duration longest) {}

    CountingLoad(ZonedNodes nodes) {
        super(nodes::await);
    }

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
        start(CLIENTS, Duration.ZERO, number -> {
            Client client = new Client(number, port);
            clients.add(client);
            return client;
        });
    }

    /** Sends the requests for one node to another one, with ASKING. Returns when no client is connected to the first. */
    void divert(int fromPort, int toPort) {
        diversions = Map.of(fromPort, toPort);
        clients.forEach(client -> client.disconnectFrom(fromPort));
    }

    void endDiversion() {
        diversions = Map.of();
    }

    /** Returns the failures that no step has reported yet. */
    List<String> takeFailures() {
        List<String> failed = new ArrayList<>();
        errors.drainTo(failed);
        return failed;
    }

    /** Waits until each partition has acknowledged a write that was sent in this step, and begins the next step. */
    Tally endStep() throws InterruptedException {
        await("a write to each partition", () -> writtenKeys().containsAll(KEYS));
        long fromNanos = stepNanos;
        stepNanos = System.nanoTime();
        firstOfStep = audit().nextId();
        List<String> failed = takeFailures();
        LongSummaryStatistics waits =
                audit().timings().between(fromNanos, stepNanos).waitsNanos();
        return new Tally(waits.getCount(), failed, Duration.ofNanos(waits.getMax()));
    }

    private Set<String> writtenKeys() {
        return audit().timings(firstOfStep).writes().all().stream()
                .map(Timing::key)
                .collect(Collectors.toSet());
    }

    private final class Client implements Actor {
        private final int number;
        private final int firstPort;
        private final Map<String, Integer> masters = new HashMap<>();
        private final Map<Integer, Jedis> connections = new HashMap<>();

        Client(int number, int firstPort) {
            this.number = number;
            this.firstPort = firstPort;
        }

        /** Uses each key, so no client remembers a master for long. */
        @Override
        public void step(RandomGenerator random) throws InterruptedException {
            List<String> keys = new ArrayList<>(KEYS);
            while (!keys.isEmpty()) {
                send(keys.remove(random.nextInt(keys.size())), random.nextBoolean());
                Thread.sleep(PAUSE_MILLIS);
            }
        }

        @Override
        public synchronized void disconnect() {
            connections.values().forEach(Jedis::close);
        }

        /** Waits for the request in progress. */
        synchronized void disconnectFrom(int port) {
            Jedis connection = connections.remove(port);
            if (connection != null) {
                connection.close();
            }
        }

        private synchronized void send(String key, boolean isWrite) {
            long id = audit().begin(number, key, isWrite ? Kind.COMMAND : Kind.QUERY);
            long began = System.nanoTime();
            for (int redirections = 0; ; redirections++) {
                int preferred = masters.getOrDefault(key, firstPort);
                int port = diversions.getOrDefault(preferred, preferred);
                try {
                    Jedis node = connections.computeIfAbsent(
                            port, _ -> new Jedis(ProcessCluster.LOOPBACK, port, TIMEOUT_MILLIS));
                    if (port != preferred) {
                        node.asking();
                    }
                    long value =
                            isWrite ? node.incr(key) : Long.parseLong(Objects.requireNonNullElse(node.get(key), "0"));
                    audit().answered(id, value);
                    printIfSlow(isWrite ? "INCR" : "GET", key, System.nanoTime() - began, port);
                    return;
                } catch (JedisMovedDataException moved) {
                    masters.put(key, moved.getTargetNode().getPort());
                    if (redirections == REDIRECTIONS_MAX) {
                        noteError(id, moved, false);
                        return;
                    }
                } catch (JedisException e) {
                    Jedis broken = connections.remove(port);
                    noteError(id, e, broken != null);
                    masters.values().removeIf(master -> master == port);
                    if (broken != null) {
                        closeBroken(broken);
                    }
                    return;
                }
            }
        }

        /** Prints the time of day, for a look into the logs. */
        private void printIfSlow(String command, String key, long nanos, int port) {
            if (nanos > SLOW_NANOS) {
                print(
                        "  %tT.%<tL: %s in partition %d took %d ms at port %d",
                        System.currentTimeMillis(), command, KEYS.indexOf(key), nanos / 1_000_000, port);
            }
        }

        private void noteError(long id, JedisException error, boolean wasSent) {
            if (!wasSent) {
                audit().refused(id);
            }
            errors.add(error.toString());
        }

        private void closeBroken(Jedis broken) {
            try {
                broken.close();
            } catch (JedisException _) {
                // It could not send the rest of the request.
            }
        }
    }
}
