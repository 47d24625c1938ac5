// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.PeerId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Fills the disks of all wanted nodes, adds the spare nodes, and checks that copies move to them. A simulated disk
 * has no size, so it has space again when its node has deleted the copy of a partition.
 */
final class FullDisks {
    private final RunContext run;

    /** The number of copies with which each disk is full. */
    private final Map<PeerId, Long> full = new TreeMap<>();

    FullDisks(RunContext run) {
        this.run = run;
    }

    /** Does nothing without a spare node. The partitions must be at rest. */
    void check() {
        Set<PeerId> before = run.lists().newest();
        List<PeerId> added = run.shape().nodes().stream()
                .filter(node -> !before.contains(node))
                .toList();
        if (added.isEmpty()) {
            return;
        }
        Recovery recovery = run.recovery();
        run.operator().note("the disks of " + before + " are full");
        before.forEach(node -> full.put(node, run.rules().copiesOn(node)));
        updateDisks();
        // The storages are asked for their space only from time to time.
        recovery.within(10, () -> false);
        run.operator().wantEverywhere(new TreeSet<>(run.shape().nodes()));
        boolean isRelieved = recovery.within(Recovery.INTERVALS_TO_SERVE, () -> {
            updateDisks();
            return added.stream()
                    .allMatch(node -> isReady(node) && before.stream().noneMatch(old -> couldRelieve(node, old)));
        });
        recovery.require(isRelieved, "the added nodes " + added + " do not join, or do not relieve the full disks");
        before.stream()
                .filter(node -> !isFull(node))
                .forEach(_ -> run.operator().count("full disks that added nodes have relieved"));
        run.operator().note("all disks have space");
        before.forEach(node -> run.simulation().node(node).disk().lowOnSpace(false));
        recovery.rests("after full disks");
    }

    private void updateDisks() {
        full.keySet().forEach(node -> run.simulation().node(node).disk().lowOnSpace(isFull(node)));
    }

    private boolean isReady(PeerId node) {
        return run.cluster().on(node).filter(own -> own.health().isReady()).isPresent();
    }

    /** Returns whether a move between these nodes would free a full disk, improve the balance, and keep the zones. */
    private boolean couldRelieve(PeerId added, PeerId old) {
        return isFull(old)
                && run.rules().copiesOn(old) > votesOf(added) + 1
                && run.shape().zone(added).equals(run.shape().zone(old));
    }

    private boolean isFull(PeerId node) {
        return run.rules().copiesOn(node) >= Objects.requireNonNull(full.get(node));
    }

    private long votesOf(PeerId node) {
        return IntStream.range(0, run.shape().count())
                .filter(partition -> run.rules().partition(partition).voters().contains(node))
                .count();
    }
}
