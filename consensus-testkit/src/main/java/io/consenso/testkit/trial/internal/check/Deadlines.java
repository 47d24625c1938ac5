// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.PeerId;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Checks that every request completes before its deadline, during faults too. */
public final class Deadlines {
    /** The clocks of nodes are slow by up to five percent. */
    private static final double DRIFT = 1.06;

    private static final Duration GRACE = Duration.ofMillis(300);

    private final SimulatedCluster<?> cluster;
    private final long allowedNanos;
    private final List<Request> open = new ArrayList<>();
    private final Map<PeerId, Long> pausedAt = new HashMap<>();

    private record Request(PeerId peer, long operation, CompletableFuture<?> answer, long sentAt) {}

    /** Creates the check. A deadline starts again after a pause of the process. */
    public Deadlines(SimulatedCluster<?> cluster, Duration requestTimeout) {
        this.cluster = cluster;
        allowedNanos = (long) (requestTimeout.toNanos() * DRIFT);
    }

    public void sent(PeerId peer, long operation, CompletableFuture<?> answer) {
        open.add(new Request(peer, operation, answer, cluster.simulation().now()));
    }

    public Optional<String> overdue() {
        long now = cluster.simulation().now();
        open.removeIf(request -> request.answer().isDone());
        for (SimulatedNode node : cluster.simulation().nodes()) {
            if (node.isPaused()) {
                pausedAt.put(node.peer(), now);
            }
        }
        for (Request request : open) {
            long due = Math.max(request.sentAt(), pausedAt.getOrDefault(request.peer(), 0L)) + allowedNanos;
            if (now > due + GRACE.toNanos()) {
                return Optional.of("operation " + request.operation() + " on " + request.peer() + " is still open "
                        + Duration.ofNanos(now - request.sentAt()).toMillis() + " ms after it was sent");
            }
        }
        return Optional.empty();
    }
}
