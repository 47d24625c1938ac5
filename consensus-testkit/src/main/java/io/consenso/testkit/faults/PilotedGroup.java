// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.faults;

import io.consenso.PeerId;
import io.consenso.runtime.Replica;
import io.consenso.testkit.simulation.MemberSetup;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A group with an autopilot as the target of faults. A broken disk is replaced by an empty one, without any call. */
record PilotedGroup(SimulatedCluster<?> cluster, ListOperator operator) implements FaultTarget {
    @Override
    public Simulation simulation() {
        return cluster.simulation();
    }

    @Override
    public List<SimulatedNode> nodes() {
        return cluster.nodes();
    }

    @Override
    public Optional<PeerId> leader() {
        return cluster.leader();
    }

    @Override
    public boolean hasOperator() {
        return true;
    }

    @Override
    public boolean isReplaceable(PeerId peer) {
        return true;
    }

    @Override
    public boolean isHalted(PeerId peer) {
        return cluster.isHalted(peer);
    }

    @Override
    public boolean hasRecovered(PeerId peer) {
        return true;
    }

    @Override
    public void replaceDisk(PeerId peer) {
        loseDisk(peer);
        operator.diskRepaired(peer);
    }

    @Override
    public boolean removeMember(PeerId peer) {
        return operator.remove(peer);
    }

    @Override
    public void addMember(PeerId peer) {
        operator.add(peer);
    }

    @Override
    public boolean areAllMembers() {
        return operator.hasWantedVoters();
    }

    /** Disks fail from the first start on. */
    @Override
    public boolean hasJoined(PeerId peer) {
        return true;
    }

    @Override
    public boolean mayLoseDisk(PeerId peer) {
        return operator.mayLoseDisk(peer);
    }

    @Override
    public void diskDamaged(PeerId peer) {
        operator.diskDamaged(peer);
    }

    @Override
    public void diskRepaired(PeerId peer) {
        operator.diskRepaired(peer);
    }

    @Override
    public boolean canRepair(PeerId peer) {
        return cluster.canRepair(peer);
    }

    @Override
    public boolean isRepairing(PeerId peer) {
        return cluster.replica(peer).flatMap(Replica::damage).isPresent();
    }

    @Override
    public boolean isChangingMembers() {
        return !operator.hasWantedVoters();
    }

    @Override
    public Map<String, Long> effects() {
        return Map.of();
    }

    @Override
    public boolean setUp(PeerId peer, MemberSetup setup) {
        return cluster.setUp(peer, setup);
    }

    @Override
    public void loseDisk(PeerId peer) {
        cluster.loseDisk(peer);
    }

    @Override
    public void transferLeadership(PeerId to) {
        ReplicaGroups.transferLeadership(cluster, to);
    }

    @Override
    public CompletableFuture<?> close(PeerId peer) {
        return cluster.closeAutopilot(peer);
    }
}
