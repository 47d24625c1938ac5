// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.counter;

import io.consenso.examples.internal.LaunchedNode;
import io.consenso.examples.internal.Launcher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Runs three counters for the script {@code examples/counter}, and prints their counts. */
final class UpCommand {
    /** Longer than the timeout of a counter's request, so that the counter reports the reason. */
    private static final Duration COUNT_TIMEOUT = Duration.ofMinutes(6);

    private static final int LAST_LINES = 3;

    private UpCommand() {}

    /** The argument is the name of the engine. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Path logs = Files.createTempDirectory("consenso-counter");
        logs.toFile().deleteOnExit();
        Launcher<LaunchedNode> launcher = Launcher.in(logs);
        for (String id : List.of("a", "b", "c")) {
            var node = new LaunchedNode("counter", CounterNode.class, id, List.of(id, args[0]), logs);
            node.log().toFile().deleteOnExit();
            launcher.start(node);
        }
        for (LaunchedNode node : launcher.nodes()) {
            try {
                System.out.println(launcher.await("count", COUNT_TIMEOUT, () -> count(node)));
            } catch (IOException _) {
                printFailure(launcher.nodes().stream()
                        .filter(each -> !each.isRunning())
                        .findFirst()
                        .orElse(node));
                System.exit(1);
            }
        }
        // Each process stays until its input ends, so that the others keep their quorum.
        for (LaunchedNode node : launcher.nodes()) {
            node.process().getOutputStream().close();
        }
        for (LaunchedNode node : launcher.nodes()) {
            node.process().waitFor(1, TimeUnit.MINUTES);
        }
    }

    private static Optional<String> count(LaunchedNode node) {
        try {
            return node.logLines().stream()
                    .filter(line -> line.startsWith(node.id() + " counts "))
                    .findFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Prints the end of the log, because the file is deleted. */
    private static void printFailure(LaunchedNode node) throws IOException {
        System.err.println("counter: a process ended without counting:");
        List<String> lines = node.logLines();
        lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()).forEach(System.err::println);
    }
}
