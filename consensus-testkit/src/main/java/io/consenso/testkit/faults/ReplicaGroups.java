// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.faults;

import io.consenso.PeerId;
import io.consenso.runtime.Replica;
import io.consenso.testkit.simulation.CountedStorages;
import io.consenso.testkit.simulation.MemberSetup;
import io.consenso.testkit.simulation.MembershipOperator;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Groups of replicas on the same nodes as the target of faults. The first group defines the leader, and only its members
 * leave or get another setup. A lost disk affects all groups.
 */
final class ReplicaGroups implements FaultTarget {
    private final List<SimulatedCluster<?>> groups;
    private final SimulatedCluster<?> first;
    private final Procedures procedures;
    private final RandomGenerator random;
    private final ReplacedDisks replaced;

    /** One for each group; none if the members never change. */
    private final List<MembershipOperator> operators;

    /** For each damaged disk, whether its node leaves the groups before it gets a new one. */
    private final Map<PeerId, Boolean> leavesFirst = new HashMap<>();

    private final Set<PeerId> joined = new HashSet<>();

    /** What the operator does. */
    enum Procedures {
        /** Keeps all nodes in the group, and replaces disks with {@code replaceStorage}. For one group only. */
        FIXED_MEMBERS,
        /** Removes a node that leaves or has a damaged disk, and adds it again. */
        REMOVAL,
        /** Also keeps some nodes that leave as learners, and replaces some disks with {@code replaceStorage}. */
        ALL
    }

    ReplicaGroups(List<? extends SimulatedCluster<?>> groups, Procedures procedures) {
        this.groups = List.copyOf(groups);
        this.procedures = procedures;
        first = groups.getFirst();
        random = first.simulation().random("operator");
        replaced = new ReplacedDisks(first);
        operators = procedures == Procedures.FIXED_MEMBERS
                ? List.of()
                : groups.stream().map(MembershipOperator::new).toList();
    }

    @Override
    public Simulation simulation() {
        return first.simulation();
    }

    @Override
    public List<SimulatedNode> nodes() {
        return first.nodes();
    }

    @Override
    public Optional<PeerId> leader() {
        return first.leader();
    }

    @Override
    public boolean hasOperator() {
        return true;
    }

    @Override
    public boolean hasJoined(PeerId peer) {
        if (!joined.contains(peer) && groups.stream().allMatch(group -> hasJoined(group, peer))) {
            joined.add(peer);
        }
        return joined.contains(peer);
    }

    /** A founder that was left out gets entries before the log names its storage. */
    private static boolean hasJoined(SimulatedCluster<?> group, PeerId peer) {
        return group.node(peer).disk().durable(group.name()).lastIndex() > 0
                && (CountedStorages.isFounder(group, peer) || CountedStorages.isCountedBy(group, peer, peer));
    }

    private boolean isFormed() {
        return first.peers().stream().anyMatch(this::hasJoined);
    }

    @Override
    public boolean mayLoseDisk(PeerId peer) {
        return operators.isEmpty()
                ? replaced.mayLoseDisk(peer)
                : operators.stream().allMatch(operator -> operator.mayLoseDisk(peer));
    }

    @Override
    public void diskDamaged(PeerId peer) {
        replaced.diskDamaged(peer);
        operators.forEach(operator -> operator.diskDamaged(peer));
        // Only a group that exists can remove a node.
        leavesFirst.put(peer, (procedures != Procedures.ALL || random.nextBoolean()) && hasJoined(peer));
    }

    @Override
    public void diskRepaired(PeerId peer) {
        replaced.diskRepaired(peer);
        operators.forEach(operator -> operator.diskRepaired(peer));
    }

    @Override
    public boolean canRepair(PeerId peer) {
        return groups.stream().allMatch(group -> group.canRepair(peer));
    }

    @Override
    public boolean isRepairing(PeerId peer) {
        return groups.stream()
                .anyMatch(group -> group.replica(peer).flatMap(Replica::damage).isPresent());
    }

    @Override
    public boolean isReplaceable(PeerId peer) {
        if (operators.isEmpty() || !leavesFirst(peer)) {
            return true;
        }
        operators.forEach(operator -> operator.discardDisk(peer));
        return operators.stream().allMatch(operator -> operator.isRemoved(peer));
    }

    private boolean leavesFirst(PeerId peer) {
        return leavesFirst.getOrDefault(peer, true);
    }

    @Override
    public void replaceDisk(PeerId peer) {
        if (operators.isEmpty()) {
            first.replaceDisk(peer);
        } else if (leavesFirst(peer)) {
            endFormation();
            joinWithEmptyDisk(peer);
        } else {
            loseDisk(peer);
        }
        operators.forEach(operator -> operator.diskReplaced(peer));
    }

    @Override
    public void loseDisk(PeerId peer) {
        if (!operators.isEmpty()) {
            endFormation();
        }
        boolean wasFormed = isFormed();
        first.loseDisk(peer);
        if (wasFormed) {
            operators.forEach(operator -> operator.joinIfCutOff(peer));
        }
    }

    private void joinWithEmptyDisk(PeerId peer) {
        (operators.getFirst().areAllFounders() ? List.of(first) : groups)
                .forEach(group -> group.joinWithEmptyDisk(peer));
    }

    /** The operator removes {@code formWithout} from the settings when the group is formed. */
    private void endFormation() {
        if (isFormed()) {
            groups.forEach(SimulatedCluster::formWithout);
        }
    }

    @Override
    public boolean hasRecovered(PeerId peer) {
        return operators.isEmpty()
                ? replaced.hasRecovered(peer)
                : operators.stream().noneMatch(operator -> operator.isInRepair(peer));
    }

    @Override
    public boolean isHalted(PeerId peer) {
        return first.isHalted(peer);
    }

    @Override
    public boolean removeMember(PeerId peer) {
        if (operators.isEmpty()) {
            return false;
        }
        return (procedures == Procedures.ALL && random.nextInt(4) == 0)
                ? operators.getFirst().demote(peer)
                : operators.getFirst().remove(peer);
    }

    @Override
    public void addMember(PeerId peer) {
        operators.forEach(operator -> operator.add(peer));
    }

    @Override
    public boolean areAllMembers() {
        return operators.isEmpty() ? replaced.isDone() : operators.stream().allMatch(MembershipOperator::areAllMembers);
    }

    @Override
    public boolean isChangingMembers() {
        return !operators.stream().allMatch(MembershipOperator::isDone);
    }

    @Override
    public Map<String, Long> effects() {
        Map<String, Long> effects = new TreeMap<>();
        operators.forEach(
                operator -> operator.effects().forEach((what, count) -> effects.merge(what, count, Long::sum)));
        return effects;
    }

    @Override
    public boolean setUp(PeerId peer, MemberSetup setup) {
        return first.setUp(peer, setup);
    }

    @Override
    public void transferLeadership(PeerId to) {
        groups.forEach(group -> transferLeadership(group, to));
    }

    static void transferLeadership(SimulatedCluster<?> group, PeerId to) {
        List<PeerId> peers = group.peers();
        PeerId next = peers.get((peers.indexOf(to) + 1) % peers.size());
        group.leader().ifPresent(leader -> {
            var _ = group.transferLeadership(leader, leader.equals(to) ? next : to);
        });
    }

    @Override
    public CompletableFuture<?> close(PeerId peer) {
        return CompletableFuture.allOf(groups.stream()
                .map(group -> group.call(peer, replica -> {
                    replica.close();
                    return CompletableFuture.completedFuture(true);
                }))
                .toArray(CompletableFuture<?>[]::new));
    }
}
