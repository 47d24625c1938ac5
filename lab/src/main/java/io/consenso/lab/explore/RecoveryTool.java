// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.Node;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Does what {@code consenso recover} does, in a process of a simulated node. */
final class RecoveryTool {
    private RecoveryTool() {}

    /** The node is down before and afterwards. Its next process is a replica again. */
    static CompletableFuture<SurvivingReplica.Report> run(
            SimulatedCluster<?> cluster, PeerId peer, EngineFactory<?> engine) {
        SimulatedNode node = cluster.node(peer);
        node.program(_ -> {});
        node.restart();
        CompletableFuture<SurvivingReplica.Report> ended = new CompletableFuture<>();
        var _ = node.call(() -> CompletableFuture.completedFuture(continueAlone(node, engine)))
                .thenAccept(report -> cluster.simulation().after(Duration.ZERO, () -> {
                    node.kill();
                    cluster.programReplica(peer);
                    ended.complete(report);
                }));
        return ended;
    }

    private static SurvivingReplica.Report continueAlone(SimulatedNode node, EngineFactory<?> engine) {
        try (Node opened = Node.start(node.transport(), _ -> node.storage(), node.host())) {
            return new SurvivingReplica(opened, Group.NAME, engine).continueAlone("operator");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
