// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.examples.Protocol;
import io.consenso.lab.explore.fault.Nodes;
import java.util.List;
import java.util.stream.Stream;

/**
 * What an operator does with a group. Unless the script forms the group, n1 leads when it begins.
 *
 * @param nodes all nodes; those that are not founders wait until they are added
 * @param alike the sets of nodes that the script does not tell apart
 */
record Script(
        String name, Nodes nodes, Nodes founders, Nodes witnesses, List<Nodes> alike, Start start, List<Step> steps) {
    private static final Nodes THREE = Nodes.first(3);

    static final List<Script> ALL = List.of(
            of("form", 3, 3, new Step.Form()).alike(THREE),
            of("grow-1-3", 3, 1, new Step.Compact(), change(Nodes.of(2, 3), Nodes.NONE))
                    .alike(Nodes.of(2, 3)),
            of("grow-3-5", 5, 3, change(Nodes.of(4, 5), Nodes.NONE)).alike(Nodes.of(2, 3), Nodes.of(4, 5)),
            of("shrink-5-3", 5, 5, change(Nodes.NONE, Nodes.of(1, 2))).alike(Nodes.of(3, 4, 5)),
            of("shrink-3-1", 3, 3, change(Nodes.NONE, Nodes.of(2, 3))).alike(Nodes.of(2, 3)),
            of("replace-follower", 4, 3, change(Nodes.of(4), Nodes.of(3))),
            of("replace-leader", 4, 3, change(Nodes.of(4), Nodes.of(1))).alike(Nodes.of(2, 3)),
            of("replace-all", 6, 3, change(Nodes.of(4, 5, 6), THREE)).alike(Nodes.of(2, 3), Nodes.of(4, 5, 6)),
            of("replace-disk", 3, 3, new Step.LoseDisk(Nodes.peer(3)), new Step.ReplaceDisk(Nodes.peer(3))),
            of("hand-over", 3, 3, new Step.HandOver(Nodes.peer(2))),
            of("add-witness", 3, 2, change(Nodes.of(3), Nodes.NONE)).witness(3),
            of("remove-witness", 4, 3, change(Nodes.of(4), Nodes.of(3))).witness(3),
            of("replace-witness", 4, 3, change(Nodes.of(4), Nodes.of(3))).witness(3, 4),
            of("sleep", 3, 3, new Step.Idle()).alike(Nodes.of(2, 3)),
            of("raise-version", 3, 3, upgrade(2), upgrade(3), upgrade(1), new Step.AwaitVersion(), new Step.Compact()),
            of("restore", 4, 3, new Step.BackUp(), new Step.Restore(Nodes.peer(3)), change(Nodes.of(4), Nodes.NONE)),
            of("auto-found", 3, 3, new Step.Form(), new Step.Reach(THREE)).alike(THREE),
            piloted("auto-grow-3-5", 5, 3, Nodes.first(5)).alike(Nodes.of(2, 3)),
            piloted("auto-shrink-3-1", 3, 3, Nodes.of(3)),
            piloted("auto-replace-all", 6, 3, Nodes.of(4, 5, 6)),
            of("auto-replace-disk", 3, 3, new Step.LoseDisk(Nodes.peer(3)), new Step.Reach(THREE)),
            of(
                    "auto-lists-differ",
                    4,
                    3,
                    new Step.Want(Nodes.of(1, 2, 4), Nodes.of(1, 4)),
                    new Step.Want(Nodes.of(3), Nodes.of(3)),
                    new Step.Linger(),
                    new Step.Want(Nodes.of(1, 2, 4), Nodes.first(4)),
                    new Step.Reach(Nodes.of(1, 2, 4))));

    /** Each way to start with each first change. */
    static final List<Script> STARTS = Starts.all();

    /** As {@link #named}, but "starts" selects all {@link #STARTS}, and a name that ends with + those that begin so. */
    static List<Script> allNamed(String name) {
        List<Script> crossed = STARTS.stream()
                .filter(script -> name.equals("starts") || (name.endsWith("+") && script.name.startsWith(name)))
                .toList();
        return crossed.isEmpty() ? List.of(named(name)) : crossed;
    }

    /** Throws {@link IllegalArgumentException}, which lists the valid names. */
    static Script named(String name) {
        return Stream.concat(ALL.stream(), STARTS.stream())
                .filter(script -> script.name.equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("'" + name + "' is not one of the scripts "
                        + ALL.stream().map(Script::name).toList()
                        + ", and no start such as late-join+replace+witness"));
    }

    private static Script of(String name, int nodes, int founders, Step... steps) {
        return new Script(
                name, Nodes.first(nodes), Nodes.first(founders), Nodes.NONE, List.of(), Start.USUAL, List.of(steps));
    }

    /** Returns a script in which all autopilots get this list. They take its nodes in the order of their names. */
    private static Script piloted(String name, int nodes, int founders, Nodes list) {
        return of(name, nodes, founders, new Step.Want(list, Nodes.first(nodes)), new Step.Reach(list));
    }

    private static Step change(Nodes added, Nodes removed) {
        return new Step.Change(added, removed);
    }

    private static Step upgrade(int number) {
        return new Step.Upgrade(Nodes.peer(number));
    }

    private Script alike(Nodes... sets) {
        return new Script(name, nodes, founders, witnesses, List.of(sets), start, steps);
    }

    private Script witness(int... numbers) {
        return new Script(name, nodes, founders, Nodes.of(numbers), alike, start, steps);
    }

    boolean has(Class<? extends Step> kind) {
        return Stream.concat(start.preparation().stream(), steps.stream()).anyMatch(kind::isInstance);
    }

    boolean runsOn(Protocol protocol) {
        return protocol == Protocol.PAXOS || !start.hasFixedQuorums();
    }

    boolean beginsWithAutopilot() {
        return hasAutopilot() && !has(Step.Pilot.class);
    }

    boolean hasAutopilot() {
        return has(Step.Reach.class);
    }

    /** Returns the voters that the autopilots must reach in the end. */
    Nodes goal() {
        return ((Step.Reach) steps.getLast()).voters();
    }
}
