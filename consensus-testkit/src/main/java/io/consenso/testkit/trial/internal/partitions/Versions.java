// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.PeerId;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.trial.internal.environment.Rollout;
import io.consenso.testkit.trial.internal.environment.RolloutSteps;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Rolls out a new build, and checks that no version rises before all wanted nodes support it. Without two builds of the
 * application, the new one differs only in the version that it declares.
 */
final class Versions {

    /** How long the directory may act on a list after the last node has dropped it, because frames are late. */
    private static final int INTERVALS_OF_OLD_LIST = 25;

    /** Reading the status of all copies after each event would be slow. */
    private static final int EVENTS_PER_LOOK = 16;

    private static final int DOWN_INTERVALS_MAX = 10;

    private final RunContext run;
    private final RandomGenerator random;
    private final List<? extends CheckedPartition<?>> partitions;
    private final int old;
    private final int next;
    private final RolloutSteps steps;
    private final boolean rollsOut;
    private final boolean awaitsCommands;
    private final Set<PeerId> haveRunNext = new TreeSet<>();
    private final Set<PeerId> runOld = new TreeSet<>();

    /** When a node has last followed each list. */
    private final Map<Set<PeerId>, Long> followedAt = new HashMap<>();

    private boolean mayRise;
    private boolean isCalm;
    private boolean awaitsRise;

    Versions(
            RunContext run,
            List<? extends CheckedPartition<?>> partitions,
            Optional<Rollout> upgrade,
            boolean isDrawn) {
        this.run = run;
        this.partitions = partitions;
        random = run.simulation().random("versions");
        // The workload and the checks of a state machine with versions may fit only the first one.
        rollsOut = upgrade.isPresent()
                || (isDrawn && partitions.stream().noneMatch(each -> each.kind().noticesVersions()));
        old = upgrade.map(builds -> builds.old().version()).orElse(1);
        next = upgrade.map(builds -> builds.next().version()).orElse(rollsOut ? 2 : 1);
        // A rollout that waits often ends after the faults, where only the rule keeps the version from rising.
        awaitsCommands = upgrade.isPresent() || random.nextInt(4) == 0;
        steps = upgrade.map(Rollout::steps).orElseGet(() -> new RolloutSteps(run.simulation(), true));
    }

    void start(List<SimulatedNode> nodes, Duration within) {
        if (rollsOut) {
            run.operator().note("rolls out version " + next + " over version " + old);
            if (awaitsCommands) {
                steps.start(nodes, within, this::applied, () -> mayRise);
            } else {
                // The version should rise while the faults last.
                steps.start(nodes, within.multipliedBy(2).dividedBy(3), () -> Integer.MAX_VALUE, () -> mayRise);
            }
        }
    }

    private int applied() {
        return partitions.stream().mapToInt(CheckedPartition::applied).sum();
    }

    /** Chooses the build of a process that starts now, and returns its options. */
    ReplicaOptions starts(PeerId node) {
        boolean isNew = steps.startsNew(node);
        if (rollsOut && (isNew ? runOld.remove(node) : runOld.add(node))) {
            run.operator().note(node + " runs the " + (isNew ? "new" : "old") + " build");
        }
        int declared = isNew && !steps.isHeldBack() ? next : old;
        if (declared > old) {
            haveRunNext.add(node);
            followLists();
        }
        return run.shape().options().toBuilder().version(declared).build();
    }

    boolean runsOld(PeerId node) {
        return runOld.contains(node);
    }

    /** Returns whether a copy had to halt, because the version has risen while its node was not wanted. */
    boolean explainsHalt(PeerId node, Throwable cause) {
        followLists();
        return mayRise && runsOld(node) && String.valueOf(cause.getMessage()).contains("only supports");
    }

    private void followLists() {
        long now = run.simulation().now();
        Stream.concat(
                        run.lists().inEffect(),
                        run.cluster().nodes().map(node -> run.lists().lastReadBy(node.self())))
                .forEach(list -> followedAt.put(list, now));
        followedAt
                .values()
                .removeIf(at ->
                        now - at > run.shape().intervals(INTERVALS_OF_OLD_LIST).toNanos());
        mayRise |= followedAt.keySet().stream().anyMatch(haveRunNext::containsAll);
    }

    /** Checks the versions of all copies. Call it in each interval. */
    void watch() {
        if (rollsOut && !mayRise) {
            followLists();
            replicas().forEach(this::requireSupported);
        } else if (mayRise && isCalm) {
            runOld.stream()
                    .filter(node -> run.cluster().node(node).isPresent())
                    .toList()
                    .forEach(run.operator()::restart);
        }
    }

    private Stream<Replica> replicas() {
        return run.cluster().nodes().flatMap(node -> node.groups().values().stream());
    }

    private static int reachedBy(Replica replica) {
        return replica.status().version().application();
    }

    private void requireSupported(Replica replica) {
        int reached = reachedBy(replica);
        if (!mayRise && reached > old) {
            throw new AssertionError(replica.group() + " has risen to version " + reached + ", but "
                    + run.lists().newest() + " are wanted, and only " + haveRunNext + " have supported that");
        }
    }

    void calm() {
        isCalm = true;
        if (rollsOut) {
            steps.pause();
            awaitsRise = !hasAnyRisen();
            if (!awaitsRise) {
                run.operator().count("versions that rise during the faults");
            }
        }
    }

    private boolean hasAnyRisen() {
        return replicas().anyMatch(replica -> reachedBy(replica) > old);
    }

    /** Returns whether the first copy has just risen, after the faults have ended. */
    boolean beginsToRise() {
        return awaitsRise && mayRise && run.simulation().eventsFired() % EVENTS_PER_LOOK == 0 && hasAnyRisen();
    }

    /** Crashes some wanted nodes. A rise needs all copies to be ready, so the scheduled faults seldom meet one. */
    void interruptRise() {
        awaitsRise = false;
        run.operator().count("rises that a crash interrupts");
        PeerId certain = Shape.oneOf(random, run.lists().newest());
        for (PeerId peer : run.lists().newest()) {
            if (peer.equals(certain) || random.nextBoolean()) {
                run.operator().note(peer + " crashes while the version rises");
                SimulatedNode node = run.simulation().node(peer);
                node.crash();
                run.simulation().after(run.shape().intervals(random.nextInt(DOWN_INTERVALS_MAX)), node::restart);
            }
        }
    }

    /** Takes the remaining steps, beginning at rest. All partitions must serve meanwhile, and rise in the end. */
    void finish() {
        if (!rollsOut) {
            return;
        }
        Recovery recovery = run.recovery();
        steps.returnIfHeldBack();
        recovery.within(Recovery.INTERVALS_TO_SERVE, () -> steps.missingCommands() == 0);
        while (steps.step()) {
            if (!mayRise) {
                recovery.servesExcept("during the rollout", Set.of());
            }
        }
        recovery.require(
                recovery.within(
                        Recovery.INTERVALS_TO_REST,
                        () -> IntStream.range(0, partitions.size()).allMatch(this::hasRisen)),
                "not all partitions reach version " + next);
        awaitsRise = false;
        recovery.servesExcept("after the rollout", Set.of());
        if (awaitsCommands) {
            steps.restartAll();
        }
        recovery.rests("after the rollout");
    }

    private boolean hasRisen(int partition) {
        return partitions.get(partition).version() >= next
                && run.cluster()
                        .replicasOf(run.cluster().group(partition, partitions.size()))
                        .anyMatch(replica -> reachedBy(replica) >= next);
    }

    Map<String, Long> effects() {
        return steps.effects();
    }
}
