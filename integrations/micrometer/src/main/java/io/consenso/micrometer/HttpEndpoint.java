// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.consenso.Addresses;
import io.consenso.UserData;
import io.consenso.internal.memory.DirectMemory;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Serves the health and the metrics of a node with the HTTP server of the JDK. It covers all groups, also those that start
 * later; for partitions, call {@link #follow}. Needs the dependency {@code io.micrometer:micrometer-registry-prometheus}.
 *
 * <pre>{@code
 * HttpEndpoint http = HttpEndpoint.start(node, new InetSocketAddress(8080));
 * }</pre>
 *
 * <ul>
 *   <li>{@code /live} has the status 200, or 503 if a replica has halted.
 *   <li>{@code /ready} has the status 200 if there is a replica and all are ready, otherwise 503. Beside other groups,
 *       one that {@linkplain io.consenso.runtime.Replica#awaitsFounding awaits its founding} does not count.
 *   <li>{@code /livez} and {@code /readyz} are the same two routes, under the names that Kubernetes and etcd use.
 *   <li>{@code /metrics} has those of {@link NodeMetrics} and {@link ReplicaMetrics}, in the text format of Prometheus.
 * </ul>
 *
 * <p>There is no TLS and no authentication. No request changes anything. Thread-safe.
 *
 * <p>A request may take 10 s, but only 250 ms while others wait. An answer lists at most 100 replicas. A connection
 * that sends nothing holds no thread, and the JDK closes it after about 30 s. {@code -Djdk.httpserver.maxConnections}
 * limits the number of connections for the whole JVM.
 */
public final class HttpEndpoint implements AutoCloseable {
    private static final Duration EXCHANGE_TIMEOUT = Duration.ofSeconds(10);

    private final Node node;
    private final Scrapes scrapes;
    private final HttpServer server;
    private final ExchangeThreads threads;
    private final Map<String, HttpHandler> routes = new ConcurrentHashMap<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private HttpEndpoint(Node node, Scrapes scrapes, HttpServer server, Duration timeout) {
        this.node = node;
        this.scrapes = scrapes;
        this.server = server;
        threads = new ExchangeThreads(timeout);
        route(exchange -> answer(exchange, 200, scrapes.text()), "/metrics");
        route(exchange -> answer(exchange, Probe.live(subjects())), "/live", "/livez");
        route(exchange -> answer(exchange, Probe.ready(subjects())), "/ready", "/readyz");
    }

    /**
     * Starts the server. Closing the node does not close it.
     *
     * @param address with port 0, the system chooses a free port
     * @throws IOException if the server cannot listen on the address
     * @throws IllegalStateException if the registry for Prometheus is not on the class path
     */
    public static HttpEndpoint start(Node node, InetSocketAddress address) throws IOException {
        return start(node, address, EXCHANGE_TIMEOUT);
    }

    static HttpEndpoint start(Node node, InetSocketAddress address, Duration timeout) throws IOException {
        HttpEndpoint endpoint = new HttpEndpoint(node, scrapesOf(node), bind(address), timeout);
        endpoint.server.createContext("/", endpoint::handle);
        endpoint.server.setExecutor(endpoint.threads);
        endpoint.server.start();
        return endpoint;
    }

    private static Scrapes scrapesOf(Node node) {
        try {
            return new Scrapes(node);
        } catch (NoClassDefFoundError e) {
            throw new IllegalStateException(
                    "HttpEndpoint needs the dependency io.micrometer:micrometer-registry-prometheus", e);
        }
    }

    private static HttpServer bind(InetSocketAddress address) throws IOException {
        try {
            return HttpServer.create(address, 0);
        } catch (IOException e) {
            throw new IOException("cannot listen on " + Addresses.format(address) + ": " + e.getMessage(), e);
        }
    }

    /** Returns the address on which the server listens. */
    public InetSocketAddress address() {
        return server.getAddress();
    }

    /** Returns the registry behind {@code /metrics}, for meters of the application. */
    public MeterRegistry registry() {
        return scrapes.registry();
    }

    /**
     * Treats these partitions as one group, and returns this endpoint. {@code /live} and {@code /ready} then use {@code
     * Partitions.health}, so a copy that only moves does not make the node unready. {@code /metrics} has these meters in place of
     * those of each copy. Replaces earlier partitions of the same name.
     */
    public HttpEndpoint follow(PartitionMetrics partitions) {
        scrapes.follow(partitions);
        return this;
    }

    /**
     * Adds a route for a probe that expects another path or text, and returns this endpoint.
     *
     * @param path such as {@code /health}, without a query or escapes
     * @param passes gets the query of the URL, or an empty string. It must be thread-safe, and must not block. If it throws,
     *     the answer has the status 500 and the reason
     * @param passed the answer with the status 200
     * @param failed the answer with the status 503
     * @throws IllegalArgumentException if the path has another form, is built in, or was added before
     */
    public HttpEndpoint probe(String path, Predicate<String> passes, String passed, String failed) {
        Objects.requireNonNull(passes, "passes");
        Objects.requireNonNull(passed, "passed");
        Objects.requireNonNull(failed, "failed");
        if (!isPath(path)) {
            throw new IllegalArgumentException("\"" + path + "\" is no path such as /health");
        }
        route(exchange -> answer(exchange, passes, passed, failed), path);
        return this;
    }

    private static boolean isPath(String text) {
        try {
            return text.startsWith("/") && text.equals(new URI(text).getPath());
        } catch (URISyntaxException _) {
            return false;
        }
    }

    private void route(HttpHandler handler, String... paths) {
        for (String path : paths) {
            if (routes.putIfAbsent(path, handler) != null) {
                throw new IllegalArgumentException("the route " + path + " exists already");
            }
        }
    }

    private List<Probe.Subject> subjects() {
        List<PartitionMetrics> followed = List.copyOf(scrapes.followed());
        Stream<Replica> others = node.groups().values().stream()
                .filter(replica -> followed.stream()
                        .noneMatch(each -> each.isPartition(replica.group()) || each.isDirectory(replica.group())));
        return Stream.concat(followed.stream().map(PartitionMetrics::probed), others.map(Probe.Subject::of))
                .toList();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            HttpHandler route = routes.get(exchange.getRequestURI().getPath());
            if (route == null) {
                answer(exchange, 404, "use /metrics, /live or /ready\n");
            } else {
                route.handle(exchange);
            }
        }
    }

    private static void answer(HttpExchange exchange, Predicate<String> passes, String passed, String failed)
            throws IOException {
        boolean isPassed;
        try {
            isPassed = passes.test(
                    Objects.requireNonNullElse(exchange.getRequestURI().getQuery(), ""));
        } catch (Throwable e) {
            // The server would close the connection without an answer or a log line.
            UserData.log("a probe has thrown", e);
            answer(exchange, 500, "the probe has thrown: " + UserData.reason(e) + "\n");
            return;
        }
        answer(exchange, new Probe(isPassed, isPassed ? passed : failed));
    }

    private static void answer(HttpExchange exchange, Probe probe) throws IOException {
        answer(exchange, probe.isPassed() ? 200 : 503, probe.text());
    }

    private static void answer(HttpExchange exchange, int status, String text) throws IOException {
        Headers headers = exchange.getResponseHeaders();
        headers.set("Content-Type", "text/plain; charset=utf-8");
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Connection", "close");
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(status, -1);
        } else {
            byte[] body = text.getBytes(UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            int piece = DirectMemory.pieceBytes(body.length);
            for (int at = 0; at < body.length; at += piece) {
                exchange.getResponseBody().write(body, at, Math.min(piece, body.length - at));
            }
        }
    }

    /** Closes the port and all connections, and ends the threads. Calling it again has no effect. */
    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            server.stop(0);
            threads.close();
            scrapes.registry().close();
        }
    }
}
