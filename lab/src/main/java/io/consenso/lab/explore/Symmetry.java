// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.PeerId;
import io.consenso.lab.explore.fault.Fault;
import io.consenso.lab.explore.fault.Nodes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The ways to rename the nodes of a script that do not change the script. */
final class Symmetry {
    private final List<List<Nodes>> renamings = new ArrayList<>();

    Symmetry(Script script) {
        extend(script, new ArrayList<>());
    }

    private void extend(Script script, List<Nodes> names) {
        if (names.size() == script.nodes().size()) {
            renamings.add(List.copyOf(names));
            return;
        }
        PeerId next = Nodes.peer(names.size() + 1);
        Nodes alike = script.alike().stream()
                .filter(set -> set.contains(next))
                .findFirst()
                .orElse(Nodes.of(next));
        for (Nodes name : alike.each()) {
            if (!names.contains(name)) {
                names.add(name);
                extend(script, names);
                names.removeLast();
            }
        }
    }

    /** Returns each renaming as the new names of n1, n2 and so on. */
    List<List<Nodes>> renamings() {
        return renamings;
    }

    /** Returns whether no renaming changes these nodes. */
    boolean isUnique(Nodes nodes) {
        return renamings.stream().allMatch(names -> nodes.renamed(names).equals(nodes));
    }

    /** Returns how many symmetric cases these faults stand for: all if they are the first of them, and otherwise 0. */
    int weight(List<Fault> faults) {
        Fault[] own = faults.stream().sorted().toArray(Fault[]::new);
        int unchanged = 0;
        for (List<Nodes> names : renamings) {
            Fault[] renamed =
                    faults.stream().map(fault -> fault.renamed(names)).sorted().toArray(Fault[]::new);
            int order = Arrays.compare(renamed, own);
            if (order < 0) {
                return 0;
            }
            unchanged += order == 0 ? 1 : 0;
        }
        return renamings.size() / unchanged;
    }
}
