// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.PeerId;
import io.consenso.partitions.Placement;
import java.util.List;
import java.util.Optional;

/**
 * What the page shows of the plan. It learns from each node which partitions that holds and leads.
 *
 * @param wanted the ids of the wanted nodes
 * @param isKnown whether the directory answers; otherwise the further fields are empty
 * @param directory the nodes of the directory
 */
record PlacementView(
        int partitions,
        int copies,
        List<String> wanted,
        boolean isKnown,
        boolean isSettled,
        List<String> directory,
        List<Move> moves,
        List<String> advice) {

    /** A partition that is not where it should be. */
    record Move(int partition, List<String> target, List<String> joining, List<String> leaving) {}

    static PlacementView of(int partitions, int copies, List<String> wanted, Optional<Placement> placement) {
        return placement
                .map(known -> new PlacementView(
                        partitions,
                        copies,
                        wanted,
                        true,
                        known.isSettled(),
                        ids(known.directory().holders()),
                        moves(known),
                        known.advice()))
                .orElseGet(() ->
                        new PlacementView(partitions, copies, wanted, false, false, List.of(), List.of(), List.of()));
    }

    private static List<Move> moves(Placement placement) {
        return placement.partitions().stream()
                .filter(each -> !each.target().equals(each.holders()))
                .map(each -> new Move(each.number(), ids(each.target()), ids(each.joining()), ids(each.leaving())))
                .toList();
    }

    private static List<String> ids(List<PeerId> nodes) {
        return nodes.stream().map(PeerId::value).toList();
    }
}
