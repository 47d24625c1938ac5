// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Collects what the {@link Page} shows: the state of the nodes, recent events, and the duration of writes that change no
 * data. It asks the nodes only while a browser asks it, and all tabs share the answers. Thread-safe.
 */
final class PageModel {
    private static final long PERIOD_NANOS = Duration.ofMillis(200).toNanos();
    private static final int WRITE_MILLIS = 1_000;
    private static final int EVENTS_MAX = 8;
    private static final int WRITES_MAX = 100;

    private final LocalNodes local;
    private final UpCluster cluster;
    private final long startMillis = System.currentTimeMillis();

    // Guarded by this, which is never held while a node is asked.
    private final ArrayDeque<Event> events = new ArrayDeque<>();
    private final ArrayDeque<Write> writes = new ArrayDeque<>();
    private final Set<String> pending = new HashSet<>();
    private long lastNumber;
    private String leadership = "";
    private CompletableFuture<List<NodeView>> probe = CompletableFuture.completedFuture(List.of());
    private long probedAtNanos = System.nanoTime() - PERIOD_NANOS;
    private CompletableFuture<?> write = CompletableFuture.completedFuture(true);

    /** Events and writes have rising numbers, by which the page finds the new ones. */
    record Event(long number, long millis, String text, boolean election) {}

    record Write(long number, double millis, boolean done) {}

    /** @param info the fields of INFO; empty if the node does not answer */
    record NodeView(String id, int port, LocalNode.Fault fault, boolean isStarting, Map<String, String> info) {
        /** Asks the node first, because it may be killed meanwhile. */
        static NodeView of(LocalNode node) {
            Map<String, String> info = node.info();
            return new NodeView(node.id(), node.port(), node.fault(), node.isStarting(), info);
        }

        long epoch() {
            return Long.parseLong(info.getOrDefault("epoch", "0"));
        }
    }

    /**
     * Everything that the page shows.
     *
     * @param startMillis tells one run of {@code kv up} from the next
     * @param pending the long actions that have not ended
     */
    record View(
            long startMillis,
            String leader,
            List<NodeView> nodes,
            List<Event> events,
            List<Write> writes,
            Set<String> pending,
            @Nullable PlacementView placement) {}

    PageModel(LocalNodes local, UpCluster cluster) {
        this.local = local;
        this.cluster = cluster;
    }

    View view() {
        List<NodeView> nodes = probe().join();
        PlacementView placement = cluster.placement();
        synchronized (this) {
            String leader = leader(nodes).map(NodeView::id).orElse("");
            return new View(
                    startMillis,
                    leader,
                    nodes,
                    List.copyOf(events),
                    List.copyOf(writes),
                    Set.copyOf(pending),
                    placement);
        }
    }

    /** Returns the answers of the nodes, and asks them again unless it has just done so. */
    private synchronized CompletableFuture<List<NodeView>> probe() {
        if (probe.isDone() && System.nanoTime() - probedAtNanos >= PERIOD_NANOS) {
            probedAtNanos = System.nanoTime();
            probe = CompletableFuture.supplyAsync(this::askNodes, Thread::startVirtualThread);
        }
        return probe;
    }

    private List<NodeView> askNodes() {
        List<NodeView> nodes = local.all().stream()
                .gather(Gatherers.mapConcurrent(LocalNodes.NODES_MAX, NodeView::of))
                .toList();
        leader(nodes).ifPresent(this::noteLeader);
        startWrite(nodes);
        return nodes;
    }

    private static Optional<NodeView> leader(List<NodeView> nodes) {
        return nodes.stream()
                .filter(node -> "leader".equals(node.info().get("role")) && node.fault() != LocalNode.Fault.CUT)
                .max(Comparator.comparingLong(NodeView::epoch));
    }

    private synchronized void noteLeader(NodeView node) {
        if (!leadership.equals(node.id() + node.epoch())) {
            add("Node " + node.id() + (leadership.isEmpty() ? " is the leader" : " won the election"), true);
            leadership = node.id() + node.epoch();
        }
    }

    /** Sends a command through the log, on the first node that answers and is not cut off. */
    private synchronized void startWrite(List<NodeView> nodes) {
        if (write.isDone()) {
            Optional<NodeView> target = nodes.stream()
                    .filter(node -> !node.info().isEmpty() && node.fault() != LocalNode.Fault.CUT)
                    .findFirst();
            write = CompletableFuture.runAsync(
                    () -> target.ifPresentOrElse(this::write, () -> addWrite(0, false)), Thread::startVirtualThread);
        }
    }

    private void write(NodeView node) {
        try (Jedis jedis = new Jedis(LocalNodes.HOST, node.port(), WRITE_MILLIS)) {
            jedis.ping();
            long start = System.nanoTime();
            cluster.write(jedis);
            addWrite((System.nanoTime() - start) / 1e6, true);
        } catch (JedisException _) {
            addWrite(WRITE_MILLIS, false);
        }
    }

    private synchronized void addWrite(double millis, boolean isDone) {
        writes.addLast(new Write(++lastNumber, millis, isDone));
        if (writes.size() > WRITES_MAX) {
            writes.removeFirst();
        }
    }

    /** Adds a line to the list of events. */
    void report(String text) {
        add(text, false);
    }

    private synchronized void add(String text, boolean isElection) {
        events.addLast(new Event(++lastNumber, System.currentTimeMillis(), text, isElection));
        if (events.size() > EVENTS_MAX) {
            events.removeFirst();
        }
    }

    /** Notes that a long action begins. Returns false if it already runs. */
    synchronized boolean begin(String action) {
        return pending.add(action);
    }

    synchronized void end(String action) {
        pending.remove(action);
    }
}
