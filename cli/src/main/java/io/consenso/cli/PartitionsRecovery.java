// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.PeerId;
import io.consenso.cli.internal.CopyExchange;
import io.consenso.cli.internal.RecoveryPlan;
import io.consenso.cli.internal.StoredPartitions;
import io.consenso.cli.internal.SurvivingCopy;
import io.consenso.runtime.Node;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.ReadOnlyStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Plans the recovery of all partitions of a name, together with the other nodes.
 *
 * @param peers all nodes, with this one and the lost ones
 * @param timeout how long to wait for the other surviving nodes
 * @param isConfirmed whether the plans will be carried out
 */
record PartitionsRecovery(
        Path data,
        RecoverySteps.Network network,
        Set<PeerId> peers,
        Set<PeerId> lost,
        Duration timeout,
        boolean isConfirmed,
        Progress progress) {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);

    /** Agrees on the plans with the other surviving nodes. Changes nothing, and closes the storage. */
    List<RecoveryPlan> plan(ReadOnlyStorage storage, String set) throws IOException, InterruptedException {
        if (!peers.containsAll(lost) || lost.contains(storage.self())) {
            throw new IllegalArgumentException(
                    "--lost must name only nodes of --peers, and not " + storage.self() + ", which has " + data);
        }
        Set<PeerId> others = new TreeSet<>(peers);
        others.removeAll(lost);
        others.remove(storage.self());
        String options =
                "--peers " + new TreeSet<>(peers) + " --lost " + new TreeSet<>(lost) + (isConfirmed ? " --yes" : "");
        try (Node node = Node.start(network.bind(storage.self(), storage.cluster()), _ -> storage)) {
            List<SurvivingCopy> own = new ArrayList<>();
            for (String group : new StoredPartitions(storage).groupsOf(set)) {
                progress.step("verifying group " + group);
                SurvivingCopy.read(node, storage, group).ifPresent(own::add);
            }
            // A node that reaches a lost one takes no part, and so stops the others, too.
            requireSilence(node.transport(), own);
            List<SurvivingCopy> all =
                    new CopyExchange(node.transport(), set, others, options).exchange(own, timeout, progress::step);
            // One may have returned during the wait.
            requireSilence(node.transport(), all);
            return RecoveryPlan.ofAll(
                    set, all, peers.stream().map(PeerId::value).collect(Collectors.toSet()));
        }
    }

    /** Also tries the addresses in the logs, unless another node has them now, because the given ones may be wrong. */
    private void requireSilence(Transport transport, List<SurvivingCopy> copies) throws IOException {
        List<String> given = peers.stream()
                .flatMap(peer -> transport.addressOf(peer).stream())
                .toList();
        for (PeerId peer : lost) {
            List<String> stored = copies.stream()
                    .map(copy -> copy.members().getOrDefault(peer.value(), ""))
                    .filter(address -> !address.isEmpty() && !given.contains(address))
                    .distinct()
                    .toList();
            transport.setAlternatives(peer, stored);
        }
        progress.step("trying to reach " + lost);
        Map<PeerId, String> answering = transport.probe(lost, PROBE_TIMEOUT);
        if (!answering.isEmpty()) {
            throw new IllegalStateException(
                    "something answers at " + answering + ", which --lost names. Nothing has changed here."
                            + " Stop all nodes, and whatever else listens there. If such a node has its data, run the command on it, too");
        }
    }
}
