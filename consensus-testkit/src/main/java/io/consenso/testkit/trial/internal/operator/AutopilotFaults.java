// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.operator;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Standing.Phase;
import io.consenso.testkit.faults.ListOperator;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * What happens to a group with an autopilot beside the schedule of faults: its list changes, its sources fail, and it
 * loses volumes. The seed draws all of it, so that it stays the same when the schedule is simplified.
 */
public final class AutopilotFaults implements ListOperator {
    private final SimulatedCluster<?> cluster;
    private final Simulation simulation;
    private final WantedLists lists;
    private final Survival survival;
    private final Consumer<String> effects;
    private final RandomGenerator random;
    private final Set<PeerId> damaged = new TreeSet<>();

    /** Whether more disks may be lost than the group survives. */
    private final boolean isReckless;

    private boolean isOver;

    public AutopilotFaults(
            SimulatedCluster<?> cluster, WantedLists lists, Survival survival, Consumer<String> effects) {
        this.cluster = cluster;
        this.lists = lists;
        this.survival = survival;
        this.effects = effects;
        simulation = cluster.simulation();
        random = simulation.random("autopilot faults");
        isReckless = random.nextInt(4) == 0;
    }

    /** Schedules the faults within this time. */
    public void start(Duration within, boolean losesVolumes) {
        repeat(random.nextInt(5), within, () -> lists.change(lists.draw()));
        repeat(random.nextInt(16), within, () -> lists.disturb(anyPeer()));
        if (!losesVolumes) {
            return;
        }
        repeat(random.nextInt(7), within, () -> lose(anyPeer()));
        if (isReckless && random.nextBoolean()) {
            repeat(1, within, this::loseAll);
        }
        if (random.nextInt(3) == 0) {
            interruptFounding(1 + random.nextInt(3));
        }
    }

    private void repeat(int times, Duration within, Runnable fault) {
        for (int i = 0; i < times; i++) {
            later(Duration.ofNanos(random.nextLong(Math.max(1, within.toNanos()))), fault);
        }
    }

    private void later(Duration delay, Runnable fault) {
        simulation.after(delay, () -> {
            if (!isOver) {
                fault.run();
            }
        });
    }

    /** The founding takes a few round trips, which random times would rarely hit. */
    private void interruptFounding(int faults) {
        long skipped = random.nextInt(3);
        int[] left = {faults};
        simulation.afterEachEvent(() -> {
            long founding = left[0] == 0
                    ? 0
                    : cluster.peers().stream()
                            .filter(peer -> survival.storages().phase(peer) == Phase.FOUNDING)
                            .count();
            for (; left[0] > 0 && founding > skipped; left[0]--) {
                later(Duration.ofNanos(1_000L << random.nextInt(7, 17)), this::interruptFounder);
            }
        });
    }

    private void interruptFounder() {
        effects.accept("faults during the founding");
        PeerId peer = anyPeer();
        if (random.nextBoolean()) {
            lose(peer);
        } else if (cluster.node(peer).isUp()) {
            cluster.crash(peer);
            cluster.restart(peer);
        }
    }

    private void lose(PeerId peer) {
        if (mayLoseDisk(peer)) {
            effects.accept("volumes lost");
            simulation.note(peer + " loses its volume");
            cluster.loseDisk(peer);
        }
    }

    /** Those that are not wanted may keep their data. */
    private void loseAll() {
        effects.accept("all volumes lost at once");
        (random.nextBoolean() ? cluster.peers() : lists.wanted()).forEach(this::lose);
    }

    private PeerId anyPeer() {
        return cluster.peers().get(random.nextInt(cluster.peers().size()));
    }

    public void stop() {
        isOver = true;
    }

    /** Returns whether the group has a majority of undamaged disks with its data. */
    public boolean isSurvived() {
        return survival.isCertainWithout(damaged::contains);
    }

    @Override
    public boolean remove(PeerId peer) {
        Set<PeerId> rest = new TreeSet<>(lists.wanted());
        boolean isPossible = rest.remove(peer) && lists.isGroup(rest);
        if (isPossible) {
            lists.change(rest);
        }
        return isPossible;
    }

    @Override
    public void add(PeerId peer) {
        Set<PeerId> more = new TreeSet<>(lists.wanted());
        if (more.add(peer) && lists.isGroup(more)) {
            lists.change(more);
        }
    }

    @Override
    public boolean mayLoseDisk(PeerId peer) {
        return isReckless || survival.isCertainWithout(other -> other.equals(peer) || damaged.contains(other));
    }

    @Override
    public void diskDamaged(PeerId peer) {
        damaged.add(peer);
    }

    @Override
    public void diskRepaired(PeerId peer) {
        damaged.remove(peer);
    }

    @Override
    public boolean hasWantedVoters() {
        return survival.members()
                .committed()
                .filter(members -> members.change().isEmpty())
                .map(Membership::voters)
                .filter(lists.wanted()::equals)
                .isPresent();
    }
}
