// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Backup;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Changes the wanted members, starts and closes nodes, loses disks, and restores the directory. Acts between events. */
final class Operator {
    private static final int RESTORES_MAX = 2;

    private final Simulation simulation;
    private final Shape shape;
    private final SimulatedPartitions cluster;
    private final SafetyRules rules;
    private final Lists lists;
    private final RandomGenerator random;
    private final String directory;
    private final List<String> actions = new ArrayList<>();
    private final Map<String, Long> effects = new TreeMap<>();

    // The mean number of intervals between two actions of a kind; 0 for never.
    private final int listPeriod;
    private final int lossPeriod;
    private final int outagePeriod;
    private final int restorePeriod;
    private final boolean mayLoseMajority;

    private final Set<PeerId> started = new TreeSet<>();
    private final Map<PeerId, CompletableFuture<Boolean>> closing = new TreeMap<>();
    private final Set<PeerId> wantedWhileClosing = new TreeSet<>();

    /** The nodes that would prevent a second founding. */
    private final Set<PeerId> knowing = new TreeSet<>();

    private final List<Bytes> backups = new ArrayList<>(List.of(Bytes.EMPTY));
    private Optional<PeerId> restoredOn = Optional.empty();
    private boolean hasServed;
    private boolean isDirectoryCut;
    private int restores;

    Operator(
            Simulation simulation,
            Shape shape,
            SimulatedPartitions cluster,
            SafetyRules rules,
            Lists lists,
            Set<FaultKind> kinds) {
        this.simulation = simulation;
        this.shape = shape;
        this.cluster = cluster;
        this.rules = rules;
        this.lists = lists;
        random = simulation.random("operator");
        directory = cluster.group(-1, shape.count());
        boolean losesDisks = kinds.contains(FaultKind.LOST_DISK);
        listPeriod = period(kinds.contains(FaultKind.LEAVE), 10, 25, 25, 60);
        lossPeriod = period(losesDisks, 0, 30, 100);
        outagePeriod = period(kinds.contains(FaultKind.PARTITION), 0, 100);
        restorePeriod = period(losesDisks, 0, 0, 80);
        mayLoseMajority = random.nextInt(8) == 0;
        knowing.addAll(lists.newest());
        simulation
                .network()
                .filter((_, _, group, _) -> isDirectoryCut && group.equals(directory)
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);
    }

    private int period(boolean isAllowed, Integer... periods) {
        return isAllowed ? Shape.oneOf(random, List.of(periods)) : 0;
    }

    private boolean isDue(int period) {
        return period > 0 && random.nextInt(period) == 0;
    }

    List<String> actions() {
        return actions;
    }

    Map<String, Long> effects() {
        return effects;
    }

    void count(String effect) {
        effects.merge(effect, 1L, Long::sum);
    }

    void note(String action) {
        simulation.note(action);
        actions.add(simulation.now() / 1_000_000 + " ms: " + action);
    }

    /** Starts the wanted nodes, and some others. */
    void begin() {
        note("wants " + lists.newest());
        shape.nodes().stream()
                .filter(node -> lists.newest().contains(node) || isDue(4))
                .forEachOrdered(this::start);
    }

    /** Takes backups, and notes which nodes know of the founding. Also runs after the faults. */
    void watch() {
        if (rules.hasServed() && !hasServed) {
            hasServed = true;
            knowing.clear();
        }
        for (PeerId node : cluster.running()) {
            Partitions partitions = cluster.on(node).orElseThrow();
            if (hasServed
                    && !knowing.contains(node)
                    && (!partitions.replicas().isEmpty() || partitions.health().isReady())) {
                knowing.add(node);
            }
        }
        if (restorePeriod > 0 && rules.directory().committed().isPresent() && isDue(hasServed ? 50 : 5)) {
            var _ = cluster.backup(directory).thenAccept(backups::add);
        }
        restoredOn = restoredOn.filter(_ -> rules.directory().committed().isEmpty());
        List.copyOf(closing.keySet()).forEach(this::followClosing);
    }

    /** Acts at random, once in each interval of the faults. */
    void disturb() {
        if (isDue(listPeriod)) {
            changeList();
        }
        lists.step(listPeriod > 0);
        boolean isMoving = !hasServed
                || rules.groups()
                        .anyMatch(
                                group -> group.copies().size() != group.voters().size());
        if (isDue(isMoving ? lossPeriod : 3 * lossPeriod)) {
            loseDisk(Shape.oneOf(random, shape.nodes()), isMoving);
        }
        if (isDue(isDirectoryCut ? 20 : outagePeriod)) {
            cutDirectory(!isDirectoryCut);
        }
        if (isDue(restorePeriod) && restores < RESTORES_MAX && mayDeleteDirectory()) {
            deleteDirectory();
            restoreDirectory();
        }
        for (PeerId node : shape.nodes()) {
            if (lists.newest().contains(node)) {
                if (!started.contains(node) && isDue(3)) {
                    start(node);
                }
            } else if (isDue(30) && !lists.isWantedBySource(node)) {
                close(node);
            }
        }
    }

    private void changeList() {
        Stream.generate(lists::draw)
                .limit(5)
                .flatMap(Optional::stream)
                .filter(this::isSafe)
                .findFirst()
                .ifPresent(this::want);
    }

    /** Gives all nodes another list that survives the loss of a zone. Returns whether it has found one. */
    boolean beginMoves() {
        Optional<Set<PeerId>> list = Stream.generate(lists::draw)
                .limit(20)
                .flatMap(Optional::stream)
                .filter(next -> isSafe(next) && shape.survivesZone(next))
                .findFirst();
        list.ifPresent(this::wantEverywhere);
        return list.isPresent();
    }

    /** Gives all nodes this list at once, and starts the added ones. */
    void wantEverywhere(Set<PeerId> list) {
        want(list);
        lists.agree();
        list.stream().filter(node -> !started.contains(node)).forEachOrdered(this::start);
    }

    private boolean isSafe(Set<PeerId> list) {
        return !Collections.disjoint(list, knowing) && restoredOn.stream().allMatch(list::contains);
    }

    private void want(Set<PeerId> list) {
        note("wants " + list);
        count(hasServed ? "changed lists" : "lists changed during the founding");
        lists.want(list);
        if (!hasServed) {
            knowing.retainAll(list);
        }
    }

    private boolean isKnownWithout(Set<PeerId> gone) {
        return lists.inEffect()
                .allMatch(list -> list.stream().anyMatch(node -> knowing.contains(node) && !gone.contains(node)));
    }

    private void loseDisk(PeerId node, boolean isMoving) {
        Set<PeerId> gone = Set.of(node);
        if (!started.contains(node)
                || !isKnownWithout(gone)
                || restoredOn.equals(Optional.of(node))
                || !(mayLoseMajority || rules.groups().allMatch(group -> group.survivesWithout(gone)))) {
            return;
        }
        note(node + " loses its disk");
        count(
                !hasServed
                        ? "disks lost during the founding"
                        : isMoving ? "disks lost during a move" : "disks lost at rest");
        SimulatedNode machine = simulation.node(node);
        boolean wasUp = machine.isUp();
        machine.crash();
        cluster.wipe(node);
        knowing.remove(node);
        closing.remove(node);
        uninstall(node);
        if (wasUp) {
            machine.restart();
        }
        if (random.nextBoolean()) {
            start(node);
        }
    }

    /** The schedule restarts only the nodes that it has stopped, so a node that the operator stops runs an idle process. */
    private void uninstall(PeerId node) {
        started.remove(node);
        simulation.node(node).program(_ -> {});
    }

    private void start(PeerId node) {
        started.add(node);
        cluster.install(node);
        restart(node);
    }

    /** Follows the advice of a restored directory that has got a late frame of the deleted one. */
    void restartRestored() {
        restoredOn.ifPresent(node -> {
            note("restarts " + node);
            restart(node);
        });
    }

    /** Kills the process of the node, if it has one, and starts the next. */
    void restart(PeerId node) {
        SimulatedNode machine = simulation.node(node);
        if (machine.isUp()) {
            machine.kill();
            machine.restart();
        }
    }

    private void close(PeerId node) {
        if (cluster.on(node).isPresent() && !closing.containsKey(node)) {
            note("closes " + node);
            wantedWhileClosing.remove(node);
            closing.put(node, cluster.close(node));
        }
    }

    private void followClosing(PeerId node) {
        CompletableFuture<Boolean> closed = Objects.requireNonNull(closing.get(node));
        if (lists.inEffect().anyMatch(list -> list.contains(node))) {
            wantedWhileClosing.add(node);
        }
        if (!closed.isDone()) {
            return;
        }
        closing.remove(node);
        if (!closed.isCompletedExceptionally() && !wantedWhileClosing.contains(node)) {
            note(node + " has stopped");
            count("drained nodes");
            uninstall(node);
            if (rules.groups().anyMatch(group -> group.copies().containsKey(node))) {
                throw new AssertionError(node + " stops before its copies have moved");
            }
        }
        restart(node);
    }

    boolean isClosing() {
        return !closing.isEmpty();
    }

    void cutDirectory(boolean isCut) {
        if (isCut != isDirectoryCut) {
            isDirectoryCut = isCut;
            note(isCut ? "the directory is cut" : "the directory is mended");
            effects.merge("cuts of the directory", isCut ? 1L : 0L, Long::sum);
        }
    }

    boolean mayDeleteDirectory() {
        return rules.directory().hasBegun() && isKnownWithout(Set.of());
    }

    void deleteDirectory() {
        note("deletes the directory");
        cluster.abortBackups();
        for (PeerId node : shape.nodes()) {
            if (rules.directory().copies().containsKey(node)
                    || !cluster.running().contains(node)
                    || restoredOn.isPresent()) {
                offline(node, storage -> {
                    if (storage.groups().contains(directory)) {
                        storage.removeGroup(directory);
                    }
                });
            }
        }
        rules.directoryDeleted();
    }

    /** Restores any of the backups on a wanted node. The directory must be deleted. */
    void restoreDirectory() {
        PeerId node = Shape.oneOf(random, lists.newest());
        int chosen = random.nextInt(backups.size());
        InputStream backup = new ByteArrayInputStream(backups.get(chosen).toArray());
        note("restores " + (chosen == 0 ? "an empty directory" : "backup " + chosen + " of the directory") + " on "
                + node);
        count("restored directories");
        restores++;
        restoredOn = Optional.of(node);
        simulation.node(node).disk().mend();
        offline(node, storage -> {
            if (chosen == 0) {
                Backup.importState(backup, storage, directory, node);
            } else {
                Backup.restore(backup, storage, directory, node);
            }
        });
    }

    private void offline(PeerId node, SimulatedPartitions.StorageTool tool) {
        SimulatedNode machine = simulation.node(node);
        boolean wasUp = machine.isUp();
        cluster.offline(node, tool);
        if (wasUp) {
            machine.restart();
        }
    }

    /** Gives all nodes one list that fits, and starts those that are wanted or have halted. The schedule must have ended. */
    void mend() {
        note("the faults end");
        if (!shape.fits(lists.newest())) {
            want(new TreeSet<>(shape.nodes()));
        }
        lists.agree();
        cutDirectory(false);
        for (PeerId node : shape.nodes()) {
            boolean hasHalted = cluster.refusedStarts().containsKey(node)
                    || cluster.on(node)
                            .filter(own -> !own.health().isLive() && !closing.containsKey(node))
                            .isPresent();
            if (started.contains(node) ? hasHalted : lists.newest().contains(node)) {
                start(node);
            }
        }
    }
}
