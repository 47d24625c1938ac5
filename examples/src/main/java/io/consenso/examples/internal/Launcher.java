// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.internal;

import io.consenso.ForeignText;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;

/**
 * Starts the nodes of an example, reports those that end, and stops the others when this JVM ends. Thread-safe.
 *
 * @param <N> the class of the nodes
 */
public final class Launcher<N extends LaunchedNode> {
    private static final int POLL_MILLIS = 50;
    private static final int POLL_MILLIS_MAX = 2_000;

    /** A node that spins looks like one that works, so progress extends a wait only to this many timeouts. */
    private static final int TIMEOUTS_MAX = 60;

    /** How much later than a node this JVM may react to Ctrl-C. */
    private static final int SIGNAL_DELAY_MILLIS = 200;

    private final Path data;
    private final List<N> nodes = new CopyOnWriteArrayList<>();
    private volatile boolean isStopping;

    private Launcher(Path data) {
        this.data = data;
    }

    /** Returns a launcher for nodes that keep their files in this directory. Fails if they cannot write to it. */
    public static <N extends LaunchedNode> Launcher<N> in(Path data) throws IOException {
        requireWritable(data);
        // The consenso command may run in the same shell, and a parent marks its children.
        System.getenv().keySet().stream()
                .filter(name -> name.matches("CONSENSO_(?!(AT|GROUP|CLUSTER|TLS|TIMEOUT|PARENT)$).*"))
                .sorted()
                .forEach(name ->
                        System.err.println("This command reads only flags, and ignores " + ForeignText.line(name)));
        Launcher<N> launcher = new Launcher<>(data);
        Runtime.getRuntime().addShutdownHook(new Thread(launcher::stop, "stop"));
        LocalProcess.exitWithParent();
        return launcher;
    }

    /** Checks the nearest directory that exists, so that a refused start creates nothing. */
    private static void requireWritable(Path data) throws IOException {
        Path existing = data.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isWritable(existing)) {
            throw new IOException("cannot write to " + existing + "; choose another directory with --data");
        }
    }

    /** Fails if a node cannot listen on this port of the loopback interface. */
    public static void requireFree(int port) throws IOException {
        if (!LocalCluster.isFree(port)) {
            throw new IOException("port " + port + " is in use; choose another with --port (and --data)");
        }
    }

    /** Starts a further node. */
    public void start(N node) throws IOException {
        node.start();
        nodes.add(node);
    }

    /** Stops a node without a report, and forgets it. Returns false if that has happened before. */
    public boolean remove(N node) throws InterruptedException {
        boolean wasKnown = nodes.remove(node);
        node.killOnPurpose();
        return wasKnown;
    }

    /** Returns the nodes in the order of their first start. */
    public List<N> nodes() {
        return List.copyOf(nodes);
    }

    /**
     * Returns the first value of the probe. Fails if a node ends before, if no node makes progress for a whole timeout,
     * or after {@value #TIMEOUTS_MAX} timeouts.
     *
     * @param goal what the probe looks for, as a noun
     */
    public <T> T await(String goal, Duration timeout, Supplier<Optional<T>> probe)
            throws IOException, InterruptedException {
        StartProgress progress = new StartProgress(data, nodes, timeout);
        long start = System.nanoTime();
        Duration nextCheck = timeout;
        int timeouts = 0;
        while (true) {
            for (N node : nodes) {
                if (!node.isRunning()) {
                    blockIfStopping();
                    throw new IOException("the cluster did not start: " + node.ending());
                }
            }
            Optional<T> value = probe.get();
            if (value.isPresent()) {
                return value.get();
            }
            Duration waited = Duration.ofNanos(System.nanoTime() - start);
            if (waited.compareTo(nextCheck) >= 0) {
                String missing = "no " + goal + " after " + waited.toSeconds() + " s";
                if (!progress.endInterval()) {
                    throw new IOException(missing + ", and the nodes make no progress; see the logs in " + data);
                } else if (++timeouts == TIMEOUTS_MAX) {
                    throw new IOException(missing + ", although the nodes are still busy; see the logs in " + data);
                }
                System.err.println(
                        "Still waiting: " + missing + ", but the nodes are working. Their logs are in " + data + ".");
                nextCheck = waited.plus(timeout);
            }
            // Frequent probes would slow the nodes down, and their answers would look like progress.
            Thread.sleep(Math.min(POLL_MILLIS + waited.toMillis() / 50, POLL_MILLIS_MAX));
        }
    }

    /** Reports the nodes that end, until this JVM ends. */
    public void watch() throws InterruptedException {
        while (true) {
            reportEnds();
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Prints why a node has ended and how to start it again, for each that has ended since the last call. */
    public void reportEnds() throws InterruptedException {
        for (N node : nodes) {
            if (node.needsReport()) {
                blockIfStopping();
                node.takeReport().ifPresent(System.err::println);
            }
        }
    }

    /** Ctrl-C reaches the nodes, too. Their end is no failure then, and the caller has nothing more to do. */
    private void blockIfStopping() throws InterruptedException {
        Thread.sleep(SIGNAL_DELAY_MILLIS);
        if (isStopping) {
            new CountDownLatch(1).await();
        }
    }

    private void stop() {
        isStopping = true;
        try {
            resumePausedNodes();
            new LocalCluster<>(nodes).stop();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** A paused process does not react to a request to end. The user may have paused any node. */
    private void resumePausedNodes() throws InterruptedException {
        List<String> pids = nodes.stream()
                .filter(LocalProcess::isRunning)
                .map(node -> Long.toString(node.process().pid()))
                .toList();
        if (pids.isEmpty()) {
            return;
        }
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", "kill -CONT \"$@\"", "sh"));
        command.addAll(pids);
        try {
            // It prints nothing and may fail, because a node can end meanwhile.
            new ProcessBuilder(command).start().waitFor();
        } catch (IOException _) {
            // Without a shell, a paused node is killed after the timeout.
        }
    }
}
