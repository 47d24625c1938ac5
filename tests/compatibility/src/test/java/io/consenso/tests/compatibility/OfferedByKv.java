// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;

/** Starts {@code kv up} with one node and lists its Redis commands, fields of INFO, HTTP routes and metrics. */
final class OfferedByKv {
    private static final int TIMEOUT_MILLIS = 60_000;

    // The distances of these ports from the port for clients.
    private static final int PAGE = 1_000;
    private static final int MONITORING = 2_000;
    private static final int PEERS = 10_000;

    // A server cannot list its routes, so these are tried.
    private static final List<String> PAGE_ROUTES = List.of("GET /", "GET /view", "POST /action");
    private static final List<String> MONITORING_ROUTES = List.of("GET /metrics", "GET /live", "GET /ready");

    /** Success, the refusal of an empty action, and a node that is not ready. */
    private static final List<Integer> ANSWERS = List.of(200, 409, 503);

    private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)\\{(.*)} ");
    private static final Pattern TAG = Pattern.compile("(\\w+)=\"");

    private final SortedSet<String> lines = new TreeSet<>();

    private OfferedByKv() {}

    static SortedSet<String> list(Path data) throws IOException {
        int port = freePort();
        Process up = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "io.consenso.examples.kv.Kv",
                        "up",
                        "--nodes=1",
                        "--port=" + port,
                        "--data=" + data)
                .redirectErrorStream(true)
                .start();
        try {
            awaitStart(up.inputReader(UTF_8));
            OfferedByKv offered = new OfferedByKv();
            offered.addRedis(port);
            offered.addRoutes("page", port + PAGE, PAGE_ROUTES);
            offered.addRoutes("node", port + MONITORING, MONITORING_ROUTES);
            offered.addMetrics(port + MONITORING);
            return offered.lines;
        } finally {
            up.destroy();
            up.onExit().join();
        }
    }

    /** Returns a port whose companions are free, too. All are below those that the system gives to connections. */
    private static int freePort() {
        return ThreadLocalRandom.current()
                .ints(100, 11_000, 20_000)
                .filter(port -> IntStream.of(0, PAGE, MONITORING, PEERS).allMatch(offset -> isFree(port + offset)))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException _) {
            return false;
        }
    }

    /** Reads until the last line of the greeting. Without a leader, the process ends by itself. */
    private static void awaitStart(BufferedReader output) throws IOException {
        List<String> printed = new ArrayList<>();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.contains("Ctrl-C")) {
                return;
            }
            printed.add(line);
        }
        throw new IOException("kv up has ended: " + printed);
    }

    private void addRedis(int port) {
        try (Jedis jedis = new Jedis("127.0.0.1", port, TIMEOUT_MILLIS)) {
            for (Object command : (List<?>) jedis.sendCommand(Protocol.Command.COMMAND)) {
                lines.add("redis " + new String((byte[]) ((List<?>) command).getFirst(), UTF_8));
            }
            // An empty store has no keyspace.
            jedis.set("key", "value");
            String section = "";
            for (String line : jedis.info().lines().toList()) {
                if (line.startsWith("# ")) {
                    section = line.substring(2);
                } else if (!line.isEmpty()) {
                    lines.add("info " + section + " " + line.substring(0, line.indexOf(':')));
                }
            }
        }
    }

    private void addRoutes(String server, int port, List<String> routes) throws IOException {
        for (String route : routes) {
            request(port, route).ifPresent(answered -> {
                lines.add("route " + server + " " + route);
                answered.disconnect();
            });
        }
    }

    private void addMetrics(int port) throws IOException {
        Optional<HttpURLConnection> answered = request(port, "GET /metrics");
        if (answered.isPresent()) {
            Matcher sample =
                    SAMPLE.matcher(new String(answered.get().getInputStream().readAllBytes(), UTF_8));
            while (sample.find()) {
                TAG.matcher(sample.group(2))
                        .results()
                        .forEach(tag -> lines.add("metric " + sample.group(1) + " " + tag.group(1)));
            }
            answered.get().disconnect();
        }
    }

    /** Returns the answered request, or empty if the server does not exist or has not let it reach the route. */
    private static Optional<HttpURLConnection> request(int port, String route) throws IOException {
        int space = route.indexOf(' ');
        HttpURLConnection http = (HttpURLConnection) URI.create("http://127.0.0.1:" + port + route.substring(space + 1))
                .toURL()
                .openConnection(Proxy.NO_PROXY);
        http.setRequestMethod(route.substring(0, space));
        http.setReadTimeout(TIMEOUT_MILLIS);
        try {
            return ANSWERS.contains(http.getResponseCode()) ? Optional.of(http) : Optional.empty();
        } catch (ConnectException _) {
            return Optional.empty();
        }
    }
}
