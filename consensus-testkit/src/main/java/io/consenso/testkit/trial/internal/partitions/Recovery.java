// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.PeerId;
import io.consenso.partitions.Partitions;
import io.consenso.partitions.Placement;
import io.consenso.testkit.simulation.Simulation;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What the partitions must do after the faults. */
final class Recovery {
    static final int INTERVALS_TO_REST = 600;
    static final int INTERVALS_TO_SERVE = 300;

    /** More than the directory and the autopilots wait for anything. */
    private static final int INTERVALS_OF_PATIENCE = 50;

    private final Simulation simulation;
    private final Shape shape;
    private final SimulatedPartitions cluster;
    private final SafetyRules rules;
    private final Lists lists;
    private final Operator operator;
    private final Callers callers;
    private final Runnable passInterval;
    private final RandomGenerator random;

    Recovery(
            Simulation simulation,
            Shape shape,
            SimulatedPartitions cluster,
            SafetyRules rules,
            Lists lists,
            Operator operator,
            Callers callers,
            Runnable passInterval) {
        this.simulation = simulation;
        this.shape = shape;
        this.cluster = cluster;
        this.rules = rules;
        this.lists = lists;
        this.operator = operator;
        this.callers = callers;
        this.passInterval = passInterval;
        random = simulation.random("recovery");
    }

    /**
     * Returns whether all partitions have come to rest. Otherwise some have lost their majority, and wait.
     *
     * @param atFirstRest runs before the further faults, and must leave the partitions at rest
     */
    boolean run(Runnable atFirstRest) {
        if (rules.isFoundedEverywhere() && random.nextInt(3) == 0) {
            servesWithoutDirectory();
        }
        if (!comesToRest()) {
            return false;
        }
        atFirstRest.run();
        if (random.nextInt(3) == 0) {
            outlastsSilence();
        }
        Set<PeerId> before = lists.newest();
        if (shape.survivesZone(before) && operator.beginMoves()) {
            outlastsZone(before);
        }
        serves("at rest", callers.remote());
        serves("at rest", callers.member(Shape.oneOf(random, lists.newest())).orElseThrow());
        return true;
    }

    /** Lets at most this many intervals pass, and returns whether the condition holds. */
    boolean within(int intervals, BooleanSupplier condition) {
        for (int passed = 0; !condition.getAsBoolean(); passed++) {
            if (passed == intervals) {
                return false;
            }
            passInterval.run();
        }
        return true;
    }

    void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new AssertionError(otherwise + "\n" + cluster.describe());
        }
    }

    /** Rule 5. Moves may be in progress. */
    private void servesWithoutDirectory() {
        operator.count("runs that serve without the directory");
        boolean isDeleted = operator.mayDeleteDirectory() && random.nextBoolean();
        if (isDeleted) {
            operator.deleteDirectory();
        } else {
            operator.cutDirectory(true);
        }
        operator.note("restarts all nodes");
        shape.nodes().forEach(operator::restart);
        serves("rule 5: without the directory", callers.remote());
        operator.cutDirectory(false);
        if (isDeleted) {
            operator.restoreDirectory();
        }
    }

    void rests(String when) {
        require(within(INTERVALS_TO_REST, this::isAtRest), "the partitions do not come to rest " + when);
    }

    /** Requires that all partitions except these answer a new remote client. */
    void servesExcept(String when, Set<Integer> excused) {
        Callers.Caller caller = callers.remote();
        serves(when, caller, excused);
        caller.process().kill();
    }

    private void serves(String when, Callers.Caller caller) {
        serves(when, caller, Set.of());
    }

    private void serves(String when, Callers.Caller caller, Set<Integer> excused) {
        Map<Integer, CompletableFuture<Boolean>> open = new TreeMap<>();
        IntStream.range(0, shape.count())
                .filter(partition -> !excused.contains(partition))
                .forEach(partition -> open.put(partition, callers.probe(caller, partition)));
        boolean isServed = within(INTERVALS_TO_SERVE, () -> {
            open.values().removeIf(answer -> answer.getNow(false));
            open.keySet().removeAll(rules.lost());
            open.replaceAll((partition, answer) -> answer.isDone() ? callers.probe(caller, partition) : answer);
            return open.isEmpty();
        });
        require(
                isServed,
                when + ", the partitions " + open.keySet() + " do not answer "
                        + caller.process().peer());
    }

    private boolean comesToRest() {
        for (int waited = 0; waited < INTERVALS_TO_REST; waited += INTERVALS_OF_PATIENCE) {
            if (within(INTERVALS_OF_PATIENCE, this::isAtRest)) {
                return true;
            } else if (waited == 0 && advises("has a restored backup, but")) {
                operator.count("restored directories that have heard the deleted one");
                operator.restartRestored();
            } else if (!rules.directory().survivesWithout(Set.of()) && operator.mayDeleteDirectory()) {
                operator.count("directories that have lost their majority");
                operator.deleteDirectory();
                operator.restoreDirectory();
            } else if (waited > 0
                    && !rules.lost().isEmpty()
                    && (rules.hasServed() || waited > 3 * INTERVALS_OF_PATIENCE)) {
                waitsForLostPartitions();
                return false;
            } else if (waited > 3 * INTERVALS_OF_PATIENCE && !rules.hasServed() && advises("delete their data")) {
                operator.count("runs whose founding must begin again");
                return false;
            }
        }
        require(false, "the partitions do not come to rest");
        return false;
    }

    private void waitsForLostPartitions() {
        operator.count("runs in which a partition waits for a restore");
        if (rules.isFoundedEverywhere()) {
            require(
                    within(INTERVALS_TO_REST, () -> advises("the partitions [")),
                    "no advice names the lost partitions");
            serves("beside a lost partition", callers.remote());
        }
    }

    boolean advises(String part) {
        return cluster.running().stream()
                .flatMap(node -> cluster.on(node).flatMap(Partitions::advice).stream())
                .anyMatch(advice -> advice.contains(part));
    }

    /** Throws if the partitions say that they are at rest, but are not balanced. */
    private boolean isAtRest() {
        Set<PeerId> wanted = lists.newest();
        boolean isQuiet = !operator.isClosing()
                && rules.groups()
                        .allMatch(group -> !group.voters().isEmpty()
                                && group.copies().keySet().equals(group.voters())
                                && wanted.containsAll(group.voters()))
                && wanted.stream()
                        .allMatch(node -> cluster.on(node)
                                .filter(own -> own.health().isReady())
                                .isPresent());
        Optional<Placement> settled = Optional.of(Shape.oneOf(random, wanted))
                .filter(_ -> isQuiet)
                .flatMap(node -> cluster.placement(node, shape.interval()))
                .filter(placement -> placement.isSettled() && isTrue(placement));
        settled.ifPresent(this::requireBalanced);
        return settled.isPresent();
    }

    /** A placement may be a moment old, and still show a disk as full. */
    private boolean isTrue(Placement placement) {
        return placement.nodes().stream().map(Placement.Member::id).toList().equals(List.copyOf(lists.newest()))
                && placement.nodes().stream().allMatch(node -> node.freeBytes().orElse(1) > 0)
                && placement
                        .directory()
                        .holders()
                        .equals(List.copyOf(rules.directory().voters()))
                && placement.partitions().stream()
                        .allMatch(each -> each.holders()
                                .equals(List.copyOf(
                                        rules.partition(each.number()).voters())));
    }

    private void requireBalanced(Placement placement) {
        Map<String, List<Placement.Member>> zones = placement.nodes().stream()
                .collect(Collectors.groupingBy(node -> shape.zone(node.id()), TreeMap::new, Collectors.toList()));
        for (Placement.Partition partition : placement.partitions()) {
            require(partition.holders().size() == shape.copies(), "the wrong number of copies at rest: " + partition);
            require(shape.fits(Set.copyOf(partition.holders())), "too few zones at rest: " + partition);
        }
        for (List<Placement.Member> alike : zones.values()) {
            require(spread(alike, Placement.Member::copies) <= 1, "the copies are not balanced: " + alike);
            require(spread(alike, Placement.Member::leaders) <= 1, "the leaders are not balanced: " + alike);
        }
    }

    private static int spread(List<Placement.Member> nodes, ToIntFunction<Placement.Member> load) {
        IntSummaryStatistics loads = nodes.stream().mapToInt(load).summaryStatistics();
        return loads.getMax() - loads.getMin();
    }

    /** Loses a zone at some stage of a move, mostly the zone of the new copy. */
    private void outlastsZone(Set<PeerId> before) {
        boolean isDecided = random.nextBoolean();
        List<String> groups = IntStream.range(random.nextInt(-1, 1), shape.count())
                .mapToObj(partition -> cluster.group(partition, shape.count()))
                .toList();
        // A stage can be shorter than an interval.
        simulation.runUntil(() -> joining(groups, isDecided).isPresent(), shape.intervals(INTERVALS_OF_PATIENCE));
        Optional<PeerId> joining = joining(groups, isDecided);
        if (random.nextInt(3) == 0) {
            within(random.nextInt(8), () -> false);
        }
        String zone =
                shape.zone(joining.filter(_ -> random.nextInt(4) > 0).orElseGet(() -> Shape.oneOf(random, before)));
        List<PeerId> lost = shape.nodes().stream()
                .filter(node -> shape.zone(node).equals(zone))
                .toList();
        operator.note("the zone " + zone + " is lost");
        operator.count(joining.isPresent() ? "zones lost during a move" : "zones lost at another time");
        boolean crashes = random.nextBoolean();
        if (crashes) {
            lost.forEach(node -> simulation.node(node).crash());
        } else {
            simulation.network().partition(lost);
        }
        PeerId asked = Shape.oneOf(
                random, before.stream().filter(node -> !lost.contains(node)).toList());
        serves("without the zone " + zone, callers.member(asked).orElseThrow());
        within(random.nextInt(INTERVALS_OF_PATIENCE), () -> false);
        serves("some time without the zone " + zone, callers.member(asked).orElseThrow());
        require(
                within(
                        INTERVALS_TO_SERVE,
                        () -> cluster.placement(asked, shape.interval()).isPresent()),
                "without the zone " + zone + ", the directory does not answer");
        simulation.network().heal();
        lost.stream().filter(_ -> crashes).forEach(node -> simulation.node(node).restart());
        rests("after the loss of a zone");
    }

    /** Returns a node that a change at this stage adds to one of the groups. */
    private Optional<PeerId> joining(List<String> groups, boolean isDecided) {
        return groups.stream()
                .flatMap(cluster::replicasOf)
                .map(replica -> replica.status().membership())
                .flatMap(members -> members.change().filter(change -> change.isDecided() == isDecided).stream()
                        .flatMap(change -> change.voters().stream())
                        .filter(node -> !members.isVoter(node)))
                .findFirst();
    }

    /** Rule 6. */
    private void outlastsSilence() {
        PeerId silent = Shape.oneOf(random, rules.partition(0).voters());
        operator.note(silent + " falls silent");
        operator.count(shape.silence().isPresent() ? "silent nodes with a time" : "silent nodes without a time");
        List<Long> before = rules.groups().map(GroupLedger::votersIndex).toList();
        simulation.network().isolate(silent);
        // Its last report may be an interval old.
        int quiet = shape.silence()
                .map(time -> (int) time.dividedBy(shape.interval()) - 1)
                .orElse(INTERVALS_OF_PATIENCE);
        require(
                !within(
                        quiet,
                        () -> !rules.groups()
                                .map(GroupLedger::votersIndex)
                                .toList()
                                .equals(before)),
                "rule 6: the silence of " + silent + " moves a copy");
        Set<PeerId> others = new TreeSet<>(lists.newest());
        others.remove(silent);
        if (shape.silence().isPresent() && shape.copies() >= 3 && shape.fits(others)) {
            require(
                    within(
                            INTERVALS_TO_REST,
                            () -> rules.groups()
                                    .noneMatch(group -> group.voters().contains(silent))),
                    "the copies do not leave " + silent + " after the time for its silence");
        }
        simulation.network().heal();
        rests("after a silence");
    }
}
