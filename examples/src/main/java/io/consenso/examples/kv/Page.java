// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.gson.Gson;
import com.sun.net.httpserver.HttpExchange;
import io.consenso.ForeignText;
import io.consenso.examples.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Serves the web page of {@code kv up}. While a browser shows it, two streams of server-sent events run: the state of
 * the nodes, and the duration of writes that change no data.
 */
final class Page {
    private static final Gson JSON = new Gson();
    private static final int PERIOD_MILLIS = 200;
    private static final int WRITE_MILLIS = 1_000;
    private static final int EVENTS_MAX = 8;

    private final LocalNodes local;
    private final UpCluster cluster;

    // Guarded by this.
    private final ArrayDeque<Event> events = new ArrayDeque<>();
    private String leadership = "";

    record Event(long millis, String text, boolean election) {}

    record NodeView(String id, int port, LocalNode.Fault fault, Map<String, String> info) {
        long epoch() {
            return Long.parseLong(info.getOrDefault("epoch", "0"));
        }
    }

    record View(
            String leader,
            List<NodeView> nodes,
            List<Event> events,
            @Nullable PlacementView placement) {}

    record Write(double millis, boolean done) {}

    private Page(LocalNodes local, UpCluster cluster) {
        this.local = local;
        this.cluster = cluster;
    }

    /** Serves the page until the process ends. Returns its URL. */
    static String serve(LocalNodes local, UpCluster cluster) throws IOException {
        var _ = new WebServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), local.pagePort()),
                new Page(local, cluster)::handle);
        return "http://" + LocalNodes.HOST + ":" + local.pagePort();
    }

    private void handle(HttpExchange exchange) throws IOException {
        if (!isFromThisPage(exchange)) {
            WebServer.answer(exchange, 403, "only the page itself may send requests");
            return;
        }
        try {
            switch (exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath()) {
                case "GET /" -> WebServer.answer(exchange, 200, "text/html", html());
                case "GET /nodes" -> stream(exchange, this::view);
                case "GET /writes" -> stream(exchange, this::write);
                case "POST /action" ->
                    act(exchange, new String(exchange.getRequestBody().readNBytes(100), UTF_8));
                default -> WebServer.answer(exchange, 404, "not found");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Other sites that are open in the browser can also send requests to the loopback interface. */
    private static boolean isFromThisPage(HttpExchange exchange) {
        String host = String.valueOf(exchange.getRequestHeaders().getFirst("Host"));
        String origin = exchange.getRequestHeaders().getFirst("Origin");
        return host.matches("(127\\.0\\.0\\.1|localhost):\\d+") && (origin == null || origin.equals("http://" + host));
    }

    private static byte[] html() throws IOException {
        try (InputStream in = requireNonNull(Page.class.getResourceAsStream("page.html"))) {
            return in.readAllBytes();
        }
    }

    /** Sends events until the browser closes the connection. */
    private static void stream(HttpExchange exchange, Supplier<Object> next) throws IOException, InterruptedException {
        exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
        exchange.sendResponseHeaders(200, 0);
        try (OutputStream out = exchange.getResponseBody()) {
            while (true) {
                out.write(("data: " + JSON.toJson(next.get()) + "\n\n").getBytes(UTF_8));
                out.flush();
                Thread.sleep(PERIOD_MILLIS);
            }
        }
    }

    private synchronized View view() {
        List<NodeView> nodes = local.all().stream()
                .map(node -> new NodeView(node.id(), node.port(), node.fault(), node.info()))
                .toList();
        Optional<NodeView> leader = nodes.stream()
                .filter(node -> "leader".equals(node.info().get("role")) && node.fault() != LocalNode.Fault.CUT)
                .max(Comparator.comparingLong(NodeView::epoch));
        leader.filter(node -> !leadership.equals(node.id() + node.epoch())).ifPresent(node -> {
            add("Node " + node.id() + (leadership.isEmpty() ? " is the leader" : " won the election"), true);
            leadership = node.id() + node.epoch();
        });
        return new View(leader.map(NodeView::id).orElse(""), nodes, List.copyOf(events), cluster.placement());
    }

    private synchronized void add(String text, boolean isElection) {
        events.addFirst(new Event(System.currentTimeMillis(), text, isElection));
        if (events.size() > EVENTS_MAX) {
            events.removeLast();
        }
    }

    /** Sends a command through the log, on the first node that has no fault. */
    private Write write() {
        for (LocalNode node : local.all()) {
            if (node.fault() == LocalNode.Fault.NONE && !node.info().isEmpty()) {
                return write(node);
            }
        }
        return new Write(0, false);
    }

    private Write write(LocalNode node) {
        try (Jedis jedis = node.connect(WRITE_MILLIS)) {
            jedis.ping();
            long start = System.nanoTime();
            cluster.write(jedis);
            return new Write((System.nanoTime() - start) / 1e6, true);
        } catch (JedisException _) {
            return new Write(WRITE_MILLIS, false);
        }
    }

    /** Executes "add", or else "remove" or a fault with the id of a node. */
    private void act(HttpExchange exchange, String action) throws IOException, InterruptedException {
        try {
            if (action.equals("add")) {
                add(cluster.add(), false);
            } else {
                String[] words = action.split(" ", 2);
                LocalNode node = new LocalCluster<>(local.all()).process(words[words.length - 1]);
                if (words[0].equals("remove")) {
                    add(cluster.remove(node), false);
                } else {
                    set(node, LocalNode.Fault.valueOf(words[0]));
                }
            }
            WebServer.answer(exchange, 200, "done");
        } catch (IOException | IllegalArgumentException e) {
            add("Failed: " + ForeignText.reason(e), false);
            WebServer.answer(exchange, 409, ForeignText.reason(e));
        }
    }

    private void set(LocalNode node, LocalNode.Fault fault) throws IOException, InterruptedException {
        String verb = switch (fault) {
            case KILLED -> "killed";
            case PAUSED -> "paused";
            case CUT -> "cut off";
            case NONE -> "healed";
        };
        add("You " + verb + " node " + node.id(), false);
        node.set(fault);
    }
}
