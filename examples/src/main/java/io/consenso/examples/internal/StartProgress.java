// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.internal;

import io.consenso.examples.LocalProcess;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tells nodes that start slowly from nodes that are stuck. They cannot answer yet, so it measures their processor time
 * and their data. Their output does not count, because a node that is stuck repeats its warning.
 */
final class StartProgress {
    private final Path data;
    private final List<? extends LocalProcess> nodes;
    private final Duration interval;
    private final Map<String, Usage> last = new HashMap<>();

    /** What a node has used since its start. */
    record Usage(long cpuMillis, long bytes) {
        /**
         * Returns whether the node has worked. On a busy machine, it may get as little processor time as an idle node
         * uses elsewhere. So a small share counts too, as long as it adds a tenth to the total. A steady trickle stops
         * doing that after at most ten intervals.
         */
        boolean isAheadOf(Usage before, Duration interval) {
            return bytes > before.bytes
                    || cpuMillis - before.cpuMillis > Math.min(before.cpuMillis / 10, interval.toMillis() / 4);
        }
    }

    /** Begins to measure. The data of each node is in the subdirectory with its id. */
    StartProgress(Path data, List<? extends LocalProcess> nodes, Duration interval) {
        this.data = data;
        this.nodes = nodes;
        this.interval = interval;
        nodes.forEach(node -> last.put(node.id(), measure(node)));
    }

    /** Ends an interval, and returns whether any node has made progress in it. */
    boolean endInterval() {
        boolean hasMoved = false;
        for (LocalProcess node : nodes) {
            Usage now = measure(node);
            Usage before = last.put(node.id(), now);
            hasMoved |= before == null || now.isAheadOf(before, interval);
        }
        return hasMoved;
    }

    private Usage measure(LocalProcess node) {
        Duration cpu = node.process().info().totalCpuDuration().orElse(Duration.ZERO);
        return new Usage(cpu.toMillis(), bytes(data.resolve(node.id()).toFile()));
    }

    /** Unlike a walk, this does not fail if a file is deleted meanwhile. */
    private static long bytes(File file) {
        File[] children = Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(StartProgress::bytes).sum();
    }
}
