// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.base;

import io.consenso.partitions.proto.NodeState;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * What the source of the wanted members has said.
 *
 * @param members the addresses in the last list that could be read, by id
 * @param digest equal on nodes with equal lists; 0 after a failure
 * @param failure why the list may be outdated
 * @param isSettled whether the source has returned this list for some time
 */
public record WantedList(SortedMap<String, String> members, long digest, Optional<String> failure, boolean isSettled) {
    /** Returns why this node cannot follow its list, judged by the states of the other nodes. */
    public Optional<String> disagreement(String self, Settings own, Map<String, NodeState> others) {
        return failure.map(why -> self + " cannot read the wanted members: " + why)
                .or(() -> others.entrySet().stream()
                        .flatMap(other -> difference(self, own, other.getKey(), other.getValue()).stream())
                        .findFirst())
                .or(() -> isSettled
                        ? Optional.empty()
                        : Optional.of("waits a moment, in case the wanted members change again"));
    }

    private Optional<String> difference(String self, Settings own, String node, NodeState state) {
        if (state.getList() == 0) {
            return Optional.of("waits until " + node + " can read the wanted members; see its log");
        } else if (state.getList() != digest) {
            return Optional.of(self + " and " + node + " have different wanted members; give them the same list");
        } else if (state.getCopies() != own.copies()) {
            return Optional.of(self + " wants " + own.copies() + " copies, but " + node + " wants " + state.getCopies()
                    + "; start all processes with the same number");
        }
        return Layouts.conflict(self, own.layout(), node, state.getLayout());
    }
}
