// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import io.consenso.partitions.proto.Row;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the moves to a new disk that began before this leader first heard its node. Such a move may have made the old disk a
 * voter, or may still do so. No report can exclude that, because each may be outdated.
 */
final class EarlierMoves {
    /** The partitions, by the run of the node. */
    private Map<Long, Set<Integer>> moves = Map.of();

    /** Call it in each round, before its steps are logged. */
    void follow(Round round) {
        Map<Long, Set<Integer>> next = new HashMap<>();
        for (String node : round.survey().nodesWhere(state -> !state.getFilled())) {
            long run = round.survey().run(node);
            Set<Integer> lasting = moves.getOrDefault(run, round.table().rows().keySet()).stream()
                    .filter(partition ->
                            Table.joining(round.table().row(partition)).contains(node))
                    .collect(Collectors.toSet());
            next.put(run, lasting);
        }
        moves = next;
    }

    boolean contains(long run, Row row) {
        return moves.getOrDefault(run, Set.of()).contains(row.getPartition());
    }
}
