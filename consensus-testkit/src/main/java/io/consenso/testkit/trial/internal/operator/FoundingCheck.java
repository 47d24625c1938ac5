// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.operator;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Standing;
import io.consenso.Standing.Phase;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.Replica;
import io.consenso.testkit.engine.ForwardingEngine;
import io.consenso.testkit.simulation.SimulatedCluster;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Follows each storage from its first start on. Checks that a process begins to found a group, and that a second group is
 * formed, only under the conditions of "One group, never two" in docs/operate/autopilot.md.
 */
public final class FoundingCheck {
    private static final long NEVER = Long.MAX_VALUE;

    /** A process waits for four intervals, on a clock that may be fast. */
    private static final double WAITED_INTERVALS = 3.7;

    private final SimulatedCluster<?> cluster;
    private final WantedLists lists;
    private final Consumer<AssertionError> finding;
    private final Map<PeerId, Seen> nodes = new HashMap<>();
    private Optional<Membership> founders = Optional.empty();

    /** The storages that existed before the first group. Its founding record can name no others. */
    private final Set<Long> earlyStorages = new HashSet<>();

    private boolean hasSecondGroup;

    /** What was last seen of a node. */
    private static final class Seen {
        // Of the process.
        AutopilotOptions options = AutopilotOptions.defaults();
        long startedAt;
        boolean isNew;
        boolean hasHeardOfGroup;

        // Of the storage.
        Phase phase = Phase.EMPTY;
        Optional<Membership> founders = Optional.empty();
        long storageId;
        long storageSince;
        long dataSince = NEVER;

        // Of all storages.
        long dataLostAt = -1;
        long foundingUntil = -1;
        boolean hadPermission;
        long firstBound;
        long founderStorage;

        /** The storage that has confirmed the first group. */
        long confirmer;

        boolean hasGroup() {
            return phase == Phase.MEMBER || phase == Phase.OUTSIDE;
        }
    }

    public FoundingCheck(SimulatedCluster<?> cluster, WantedLists lists, Consumer<AssertionError> finding) {
        this.cluster = cluster;
        this.lists = lists;
        this.finding = finding;
        cluster.peers().forEach(peer -> nodes.put(peer, new Seen()));
    }

    public void starts(PeerId peer, AutopilotOptions options) {
        Seen node = seen(peer);
        node.options = options;
        node.startedAt = now();
        node.isNew = true;
        node.hasHeardOfGroup = false;
    }

    /** Notices the group of a sole founder, also if its process ends in the event that has formed it. */
    public <M> EngineFactory<M> watch(EngineFactory<M> factory) {
        return ForwardingEngine.around(factory, (boot, engine) -> {
            if (founders.isEmpty() && boot.initial().voters().size() == 1) {
                cluster.replica(boot.self())
                        .ifPresent(
                                replica -> earlyStorages.add(replica.standing().storageId()));
                founders = Optional.of(boot.initial());
            }
            return engine;
        });
    }

    public void diskLost(PeerId peer) {
        record(seen(peer), new Standing(Phase.EMPTY, Optional.empty(), 0));
    }

    /** Call it after each event. */
    public void observe() {
        for (PeerId peer : cluster.peers()) {
            Seen node = seen(peer);
            if (node.isNew || !node.hasGroup()) {
                cluster.replica(peer).ifPresent(replica -> observe(peer, node, replica));
            }
        }
    }

    private void observe(PeerId peer, Seen node, Replica replica) {
        Standing standing = replica.standing();
        Phase phase = standing.phase();
        if (founders.isEmpty()) {
            earlyStorages.add(standing.storageId());
        }
        if (!node.isNew && node.phase == Phase.EMPTY && (phase == Phase.FOUNDING || phase == Phase.MEMBER)) {
            binds(peer, node, standing);
        }
        if (!node.isNew && phase == Phase.MEMBER) {
            forms(peer, node, standing);
        }
        node.isNew = false;
        node.hasHeardOfGroup |=
                replica.advice().filter(FoundingCheck::tellsOfGroup).isPresent();
        record(node, standing);
    }

    private static boolean tellsOfGroup(String advice) {
        return advice.startsWith("waits until the group adds") || advice.startsWith("a group exists");
    }

    private void record(Seen node, Standing standing) {
        node.foundingUntil = node.phase == Phase.FOUNDING ? now() : node.foundingUntil;
        node.dataLostAt = node.hasGroup() ? now() : node.dataLostAt;
        node.phase = standing.phase();
        node.founders = standing.founders();
        node.storageSince = node.storageId == standing.storageId() ? node.storageSince : now();
        node.storageId = standing.storageId();
        node.dataSince = node.hasGroup() ? Math.min(node.dataSince, now()) : NEVER;
    }

    private void binds(PeerId peer, Seen node, Standing standing) {
        Set<PeerId> voters = standing.founders().orElseThrow().voters();
        Optional<String> objection = objection(peer, node);
        // With a founder that is a member, it completes the first group. It cannot begin another one.
        boolean helps = founders.equals(standing.founders())
                && voters.stream()
                        .map(this::seen)
                        .anyMatch(other -> other.hasGroup() || other.dataLostAt >= node.startedAt);
        if (objection.isPresent() && !helps) {
            finding.accept(new AssertionError(peer + " founds the group " + voters + ", but " + objection.get()));
        }
        node.hadPermission = objection.isEmpty();
        node.firstBound = node.firstBound == 0 ? standing.storageId() : node.firstBound;
    }

    private Optional<String> objection(PeerId peer, Seen node) {
        if (!node.options.mayFound()) {
            return Optional.of("founding is not allowed");
        } else if (now() - node.startedAt
                < WAITED_INTERVALS * node.options.interval().toNanos()) {
            return Optional.of("has only just started");
        } else if (node.hasHeardOfGroup) {
            return Optional.of("has heard of a group");
        }
        return cluster.peers().stream()
                .filter(other -> seen(other).dataSince <= node.startedAt)
                .filter(other -> lists.lastReads(peer, 3).stream().allMatch(list -> list.contains(other)))
                .findFirst()
                .map(other -> "its list names " + other + ", which has data");
    }

    private void forms(PeerId peer, Seen node, Standing standing) {
        if (founders.isEmpty()) {
            founders = standing.founders();
            // A sole founder may have lost its write, so it has promised nothing.
            Set<PeerId> first = standing.founders().orElseThrow().voters();
            first.stream()
                    .filter(_ -> first.size() > 1)
                    .map(this::seen)
                    .forEach(voter -> voter.confirmer = voter.firstBound);
        }
        if (founders.equals(standing.founders())
                && earlyStorages.contains(standing.storageId())
                && (node.founderStorage == 0 || node.founderStorage == standing.storageId())) {
            node.founderStorage = standing.storageId();
            return;
        } else if (founders.equals(standing.founders()) && isAdmitted(peer, standing.storageId())) {
            return;
        }
        Set<PeerId> voters = standing.founders().orElseThrow().voters();
        if (voters.stream().anyMatch(voter -> seen(voter).hadPermission)
                && voters.stream()
                        .map(this::seen)
                        .noneMatch(voter -> voter.storageId != 0 && voter.storageId == voter.confirmer)) {
            cluster.simulation().note(peer + " has formed a second group");
            hasSecondGroup = true;
        } else {
            finding.accept(new AssertionError("two groups: " + peer + " has formed another one of " + voters));
        }
    }

    /**
     * Returns whether the log of the first group names this storage. That happens without an invitation if its leader has
     * never met the earlier storage of the founder.
     */
    private boolean isAdmitted(PeerId peer, long storageId) {
        return cluster.peers().stream()
                .filter(other -> !other.equals(peer) && seen(other).hasGroup())
                .flatMap(other -> cluster.replica(other).stream())
                .map(replica -> replica.status().membership())
                .anyMatch(
                        members -> members.isVoter(peer) && members.member(peer).storageId() == storageId);
    }

    /** Returns whether a second group was formed in the one way that the manual names. */
    public boolean hasSecondGroup() {
        return hasSecondGroup;
    }

    /** Returns the founders of the first group, once one of them has been a member. */
    public Optional<Membership> founders() {
        return founders;
    }

    public Phase phase(PeerId peer) {
        return seen(peer).phase;
    }

    /** Returns whether the node was founding a group at this time or later. */
    boolean wasFoundingSince(PeerId peer, long nanos) {
        return seen(peer).foundingUntil >= nanos;
    }

    /** Returns whether the node has had another storage after this time. */
    boolean hadOtherStorageAfter(PeerId peer, long nanos) {
        return seen(peer).storageSince > nanos;
    }

    /** Returns whether the node certainly has the storage with which it is among these members. */
    public boolean hasStorage(PeerId peer, Membership members) {
        Seen node = seen(peer);
        long listed = members.member(peer).storageId();
        if (listed != 0) {
            return listed == node.storageId;
        }
        return node.storageId != 0
                && node.founders.equals(founders)
                && node.storageId == (node.founderStorage == 0 ? node.firstBound : node.founderStorage);
    }

    private Seen seen(PeerId peer) {
        return Objects.requireNonNull(nodes.get(peer));
    }

    private long now() {
        return cluster.simulation().now();
    }
}
