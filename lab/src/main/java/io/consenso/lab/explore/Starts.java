// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.PeerId;
import io.consenso.lab.explore.fault.Nodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds a script for each way to start, each first change of the members and each kind of voters. Each start ends with
 * the voters n1 to n3, or n1 to n4 with fixed quorums, and with n1 as the leader.
 *
 * <p>A name such as {@code late-join+replace+witness} begins with the way:
 *
 * <ul>
 *   <li>{@code voters}, {@code auto}: all founders start with {@code voters}, or with an autopilot.
 *   <li>{@code late}, {@code late-join}, {@code late-auto}: n1 and n2 have {@code formWithout(n3)}. Later, n3 starts
 *       with {@code voters}, with {@code join} or with an autopilot.
 *   <li>{@code late-removed}: the same, but n3 starts after its removal.
 *   <li>{@code join}: n1 founds the group alone and adds the others.
 *   <li>{@code restore}, {@code recover}: n1 continues a group with n5 from a backup or from its disk, and adds the
 *       others. Meanwhile n5 keeps running.
 *   <li>{@code migrate}, {@code upgrade}: all replicas restart with the hard state of storage format 1, or with that of
 *       0.3.
 * </ul>
 *
 * <p>The first change is {@code stay} (none), {@code grow}, {@code shrink} or {@code replace}. With {@code +witness},
 * n2 is a witness. With {@code +flexible}, Multi-Paxos has four voters, an election quorum of 3 and a write quorum of
 * 2. Combinations that the library refuses do not exist.
 */
final class Starts {
    private static final PeerId FIRST = Nodes.peer(1);

    private enum Way {
        VOTERS,
        /** The last founder is left out, and starts later as a founder. */
        LATE,
        LATE_JOIN,
        LATE_AUTO,
        /** The last founder is left out, and starts after its removal. */
        LATE_REMOVED,
        /** One founder adds the others. */
        JOIN,
        AUTO,
        RESTORE,
        RECOVER,
        /** The disks have storage format 1. */
        MIGRATE,
        /** The disks have the hard state of 0.3. */
        UPGRADE
    }

    private enum Change {
        STAY,
        GROW,
        SHRINK,
        REPLACE
    }

    private enum Voters {
        PLAIN,
        WITNESS,
        FLEXIBLE
    }

    private final Way way;
    private final Change change;
    private final Voters kind;
    private final Nodes voters;
    private final Nodes last;
    private final Nodes spare;

    private Starts(Way way, Change change, Voters kind) {
        this.way = way;
        this.change = change;
        this.kind = kind;
        int count = kind == Voters.FLEXIBLE ? 4 : 3;
        voters = Nodes.first(count);
        last = Nodes.of(count);
        spare = Nodes.of(count + 1);
    }

    static List<Script> all() {
        return Stream.of(Way.values())
                .flatMap(way -> Stream.of(Change.values())
                        .flatMap(change -> Stream.of(Voters.values()).map(kind -> new Starts(way, change, kind))))
                .filter(Starts::isPossible)
                .map(Starts::script)
                .toList();
    }

    /** Fixed quorums fit neither one voter nor five, and format 1 has no witnesses. */
    private boolean isPossible() {
        boolean hasFive = change == Change.GROW || (change == Change.REPLACE && isPiloted());
        return !(kind == Voters.FLEXIBLE && (beginsAlone() || hasFive))
                && !(kind == Voters.WITNESS && way == Way.MIGRATE)
                && !(way == Way.LATE_REMOVED && removed().isEmpty());
    }

    private boolean isPiloted() {
        return way == Way.AUTO || way == Way.LATE_AUTO;
    }

    private boolean beginsAlone() {
        return way == Way.JOIN || way == Way.RESTORE || way == Way.RECOVER;
    }

    private Nodes added() {
        return change == Change.GROW || change == Change.REPLACE ? spare : Nodes.NONE;
    }

    private Nodes removed() {
        return change == Change.SHRINK || change == Change.REPLACE ? last : Nodes.NONE;
    }

    private Script script() {
        String name = Stream.of(way, change, kind)
                .filter(part -> part != Voters.PLAIN)
                .map(part -> part.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .collect(Collectors.joining("+"));
        Nodes founders = founders();
        Nodes nodes = Nodes.first(
                founders.contains(Nodes.peer(5)) ? 5 : voters.with(added()).size());
        Nodes late = List.of(Way.LATE, Way.LATE_JOIN, Way.LATE_AUTO, Way.LATE_REMOVED)
                        .contains(way)
                ? last
                : Nodes.NONE;
        List<Step> steps = new ArrayList<>(beginning());
        steps.addAll(firstChange(nodes));
        if (way == Way.LATE_REMOVED) {
            steps.addAll(List.of(new Step.StartLate(false), new Step.Linger()));
        }
        return new Script(
                name,
                nodes,
                founders,
                kind == Voters.WITNESS ? Nodes.of(2) : Nodes.NONE,
                List.of(),
                new Start(late, kind == Voters.FLEXIBLE, preparation()),
                steps);
    }

    /** Before a restore or a recovery, n5 is the other member. It keeps running. */
    private Nodes founders() {
        return way == Way.JOIN ? Nodes.of(1) : beginsAlone() ? Nodes.of(1, 5) : voters;
    }

    private List<Step> preparation() {
        return switch (way) {
            case RESTORE -> List.of(new Step.BackUp(), new Step.Restore(FIRST));
            case RECOVER -> List.of(new Step.Recover(FIRST));
            case MIGRATE -> List.of(new Step.Rewrite(OlderBuild.FORMAT_1));
            case UPGRADE -> List.of(new Step.Rewrite(OlderBuild.RELEASE_0_3));
            default -> List.of();
        };
    }

    private List<Step> beginning() {
        Step lead = new Step.Lead(FIRST);
        Step serve = new Step.Serve(last.peers().getFirst());
        return switch (way) {
            case VOTERS -> List.of(new Step.Form(), lead);
            case LATE -> List.of(new Step.Form(), lead, new Step.StartLate(false), serve);
            case LATE_JOIN -> List.of(new Step.StartLate(true), serve);
            case LATE_AUTO ->
                List.of(
                        new Step.Pilot(),
                        new Step.StartLate(false),
                        new Step.Linger(),
                        new Step.Restart(voters.without(last).with(added())));
            case LATE_REMOVED -> List.of();
            case JOIN, RESTORE, RECOVER -> List.of(new Step.Change(voters.without(Nodes.of(1)), Nodes.NONE));
            case AUTO -> List.of(new Step.Form());
            case MIGRATE, UPGRADE -> List.of(lead);
        };
    }

    private List<Step> firstChange(Nodes nodes) {
        Nodes goal = voters.with(added()).without(removed());
        if (isPiloted()) {
            return List.of(new Step.Want(goal, nodes), new Step.Reach(goal));
        }
        return change == Change.STAY ? List.of() : List.of(new Step.Change(added(), removed()));
    }
}
