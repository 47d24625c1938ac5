// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.lab.explore.check.History;
import io.consenso.lab.explore.fault.Condition;
import io.consenso.lab.explore.fault.Nodes;
import io.consenso.testkit.simulation.CountedStorages;
import java.util.List;
import java.util.Set;

/** Decides whether the README promises that the group serves. */
final class Availability {
    private final Group group;
    private final Case explored;

    Availability(Group group, Case explored) {
        this.group = group;
        this.explored = explored;
    }

    /**
     * Returns whether some replicas that run, can write and reach each other without loss contain a majority of every
     * set of voters that may decide. Only voters that have kept their disks count, and damaged ones after their repair.
     */
    boolean isPromised(List<Condition> holding) {
        Nodes running = explored.subject()
                .script()
                .nodes()
                .without(Injector.hit(holding, Condition.Kind.DOWN))
                .without(group.unmigrated());
        Nodes writing = running.without(Injector.hit(holding, Condition.Kind.HANG));
        return writing.subsets().stream().anyMatch(nodes -> isConnected(nodes, holding) && decides(nodes));
    }

    private boolean decides(Nodes nodes) {
        return group.history().events().inPlay().stream().allMatch(members -> decides(nodes, members));
    }

    /** Returns the replicas that must serve when everything is repaired. */
    List<PeerId> servers() {
        Membership members = group.history().events().committed();
        return members.voters().stream()
                .filter(peer -> !members.isWitness(peer) && group.disks().isKept(peer, members))
                .filter(peer -> !group.unmigrated().contains(peer))
                .toList();
    }

    private static boolean isConnected(Nodes nodes, List<Condition> holding) {
        return holding.stream()
                .filter(condition -> condition.kind().isOfLinks())
                .noneMatch(condition -> (condition.nodes().bits() & nodes.bits()) != 0
                        && (condition.others().bits() & nodes.bits()) != 0);
    }

    private boolean decides(Nodes nodes, Membership members) {
        return isQuorum(nodes, members.voters(), members)
                && members.change()
                        .filter(Membership.Change::isDecided)
                        .map(change -> isQuorum(nodes, change.voters(), members))
                        .orElse(true);
    }

    private boolean isQuorum(Nodes nodes, Set<PeerId> voters, Membership members) {
        List<PeerId> missing = voters.stream()
                .filter(peer -> !nodes.contains(peer)
                        || !group.disks().isKept(peer, members)
                        || (group.isDamaged(peer) && !isRepairDue(nodes))
                        || !hasJoined(peer, nodes)
                        || !isNamed(peer, nodes))
                .toList();
        // With a witness, one disk may hold the only copy of a command, but only after an earlier fault.
        boolean mayLackData = voters.stream().anyMatch(members::isWitness)
                && explored.faults().size() > 1
                && !missing.stream().allMatch(members::isWitness);
        int quorum = explored.subject().script().start().hasFixedQuorums()
                ? Math.max(Start.ELECTION_QUORUM, Start.WRITE_QUORUM)
                : voters.size() / 2 + 1;
        return voters.size() - missing.size() >= quorum && !mayLackData;
    }

    /** Returns whether all voters run with their disks, only one was damaged, and each of its commands has a second copy. */
    private boolean isRepairDue(Nodes nodes) {
        long damages = explored.faults().stream()
                .filter(fault -> fault.condition().kind() == Condition.Kind.DAMAGE)
                .count();
        return damages == 1
                && group.history().events().inPlay().stream()
                        .allMatch(members -> allRun(nodes, members.voters(), members)
                                && members.change()
                                        .filter(Membership.Change::isDecided)
                                        .map(change -> allRun(nodes, change.voters(), members))
                                        .orElse(true));
    }

    private boolean allRun(Nodes nodes, Set<PeerId> voters, Membership members) {
        return voters.size() > 1
                && voters.stream()
                        .allMatch(peer -> nodes.contains(peer)
                                && group.disks().isKept(peer, members)
                                && !members.isWitness(peer));
    }

    /** A founder that was left out has a vote only for the replicas that know the entry with its storage. */
    private boolean isNamed(PeerId peer, Nodes reachable) {
        History history = group.history();
        return !explored.subject().script().start().late().contains(peer)
                || !isFormed(history)
                || history.counted()
                        .of(peer, Membership.of(history.founders().peers()))
                        .isPresent()
                || reachable.peers().stream()
                        .filter(other -> !group.cluster().isWitness(other))
                        .flatMap(other -> group.cluster().replica(other).stream()
                                .map(replica -> replica.status().membership())
                                .filter(members ->
                                        members.contains(other) && group.disks().isKept(other, members)))
                        .anyMatch(members ->
                                members.contains(peer) && members.member(peer).storageId() != 0);
    }

    /** A witness may be the only replica that has entered the group. Its engine then has counted nothing. */
    private boolean isFormed(History history) {
        return history.counted().isFormed()
                || history.founders().peers().stream()
                        .anyMatch(peer -> CountedStorages.isInGroup(group.cluster(), peer));
    }

    /** A founder takes part only after it has reached all other founders. */
    private boolean hasJoined(PeerId peer, Nodes reachable) {
        History history = group.history();
        return !history.founders().contains(peer)
                || history.events().progress(peer).isPresent()
                || history.founders()
                        .without(reachable.without(group.disks().rejoined()))
                        .isEmpty();
    }
}
