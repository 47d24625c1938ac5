// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.internal.base.Identities;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.internal.base.WantedList;
import io.consenso.partitions.proto.Identity;
import io.consenso.partitions.proto.NodeEntry;
import io.consenso.partitions.proto.NodeState;
import io.consenso.partitions.proto.Row;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All that the leader of the directory knows when it decides.
 *
 * @param identity that of the directory
 * @param survivors the nodes that have reported since the last new disk has started
 * @param overdue the nodes that have been silent for longer than the operator allows
 * @param unavailable the wanted nodes that have been silent or full for the grace period
 * @param isInGracePeriod whether the leader or the list is so new that more nodes may soon report
 */
record ClusterView(
        String self,
        Settings settings,
        Identity identity,
        Table table,
        WantedList list,
        ReportIndex reportIndex,
        Set<String> survivors,
        Set<String> overdue,
        Set<String> unavailable,
        boolean isInGracePeriod) {

    /** Rule 2: a directory that is older than the founding learns its end from the nodes. */
    boolean isFounded() {
        return table.header().getFounded() || reportIndex.showsFounded();
    }

    /** A restored or recovered directory may be old, so it trusts no row until the partition has confirmed it. */
    boolean isConfirmed(Row row) {
        return row.hasConfirmedIn() && row.getConfirmedIn() == identity.getHistoryId();
    }

    /** Returns why the list of this node does not count yet. Nodes that it takes away must agree, too. */
    Optional<String> disagreement() {
        Map<String, NodeState> states = new TreeMap<>();
        Set<String> concerned = new HashSet<>(list.members().keySet());
        table.header().getNodesList().stream()
                .filter(NodeEntry::getWanted)
                .forEach(node -> concerned.add(node.getId()));
        reportIndex.nodes().forEach((node, reported) -> states.put(node, reported.state()));
        states.keySet().retainAll(concerned);
        return list.disagreement(self, settings, states);
    }

    /** Returns whether every wanted node has reported, and follows this directory. */
    boolean hasHeardAll() {
        return disagreement().isEmpty()
                && list.members().keySet().stream().allMatch(node -> {
                    Reports.NodeReport reported = reportIndex.nodes().get(node);
                    return reported != null
                            && reported.state().hasDirectory()
                            && !Identities.differ(reported.state().getDirectory(), identity);
                });
    }

    /** Returns the stored nodes, with what the list and the reports say about them. */
    SortedMap<String, NodeEntry> nodes() {
        SortedMap<String, NodeEntry> nodes = new TreeMap<>();
        reportIndex.nodes().forEach((id, reported) -> {
            reported.holdings()
                    .getNodesList()
                    .forEach(named ->
                            nodes.putIfAbsent(named.getId(), Channel.entry(named.getId(), named.getAddress())));
            nodes.putIfAbsent(id, Channel.entry(id, reported.state().getAddress()));
        });
        table.header().getNodesList().forEach(node -> nodes.put(node.getId(), node));
        if (disagreement().isEmpty()) {
            list.members().forEach((id, address) -> nodes.putIfAbsent(id, Channel.entry(id, address)));
            nodes.replaceAll((id, node) -> node.toBuilder()
                    .setWanted(list.members().containsKey(id))
                    .setAddress(list.members().getOrDefault(id, node.getAddress()))
                    .build());
        }
        reportIndex
                .nodes()
                .forEach((id, reported) -> nodes.computeIfPresent(
                        id,
                        (_, node) -> node.toBuilder()
                                .setZone(reported.state().getZone())
                                .setJoined(true)
                                .build()));
        return nodes;
    }
}
