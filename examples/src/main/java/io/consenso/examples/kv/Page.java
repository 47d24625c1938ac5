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
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * Serves the web page of {@code kv up}. A browser opens only six connections to a server for all of its tabs, so no
 * request stays open: the page polls the {@link PageModel}, and a long action reports its end as an event.
 */
final class Page {
    private static final Gson JSON = new Gson();

    private final LocalNodes local;
    private final UpCluster cluster;
    private final PageModel model;

    /** An action that can take minutes. It returns what has happened. */
    private interface LongAction {
        String run() throws IOException, InterruptedException;
    }

    private Page(LocalNodes local, UpCluster cluster) {
        this.local = local;
        this.cluster = cluster;
        model = new PageModel(local, cluster);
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
                case "GET /view" ->
                    WebServer.answer(
                            exchange,
                            200,
                            "application/json",
                            JSON.toJson(model.view()).getBytes(UTF_8));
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

    /** Starts "add", or "remove" with the id of a node; or sets a fault, given with the id of a node. */
    private void act(HttpExchange exchange, String action) throws IOException, InterruptedException {
        try {
            if (action.equals("add")) {
                start(action, cluster::add);
            } else {
                String[] words = action.split(" ", 2);
                LocalNode node = new LocalCluster<>(local.all()).process(words[words.length - 1]);
                if (words[0].equals("remove")) {
                    start("remove " + node.id(), () -> cluster.remove(node));
                } else {
                    set(node, LocalNode.Fault.valueOf(words[0]));
                }
            }
            WebServer.answer(exchange, 200, "done");
        } catch (IOException | IllegalArgumentException e) {
            reportFailure(e);
            WebServer.answer(exchange, 409, ForeignText.reason(e));
        }
    }

    private void start(String name, LongAction action) {
        if (model.begin(name)) {
            Thread.ofPlatform().daemon().name(name).start(() -> {
                try {
                    model.report(action.run());
                } catch (IOException | InterruptedException | IllegalArgumentException e) {
                    reportFailure(e);
                } finally {
                    model.end(name);
                }
            });
        }
    }

    private void reportFailure(Exception cause) {
        model.report("Failed: " + ForeignText.reason(cause));
    }

    private void set(LocalNode node, LocalNode.Fault fault) throws IOException, InterruptedException {
        String verb = switch (fault) {
            case KILLED -> "killed";
            case PAUSED -> "paused";
            case CUT -> "cut off";
            case NONE -> "healed";
        };
        model.report("You " + verb + " node " + node.id());
        node.set(fault);
    }
}
