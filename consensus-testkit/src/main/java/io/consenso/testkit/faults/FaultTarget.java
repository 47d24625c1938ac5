// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.faults;

import io.consenso.PeerId;
import io.consenso.testkit.simulation.MemberSetup;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The nodes that faults affect, and the actions of their operator. */
interface FaultTarget {
    Simulation simulation();

    List<SimulatedNode> nodes();

    Optional<PeerId> leader();

    /** Returns whether lost disks can be replaced. */
    boolean hasOperator();

    /** Returns whether the group can do without the disk of this node, which is down. Call it until it returns true. */
    boolean isReplaceable(PeerId peer);

    /** Returns whether the replica of this node has halted or did not start. */
    boolean isHalted(PeerId peer);

    /** Returns whether this node has its data again after its disk was replaced. */
    boolean hasRecovered(PeerId peer);

    /** Starts this node with an empty disk, as the documentation describes it for a lost disk. */
    void replaceDisk(PeerId peer);

    /** Begins to remove this node from the group. Returns false if that is not possible. */
    boolean removeMember(PeerId peer);

    /** Begins to add this node to the group again. */
    void addMember(PeerId peer);

    /** Returns whether all nodes are voters of the group and no change of the members is in progress. */
    boolean areAllMembers();

    /** Returns whether this node has had a vote and entries in each of its groups. */
    boolean hasJoined(PeerId peer);

    /** Returns whether the groups survive the loss of this disk in addition to those that are not repaired yet. */
    boolean mayLoseDisk(PeerId peer);

    /** Tells the operator that this disk is damaged. */
    void diskDamaged(PeerId peer);

    /** Tells the operator that the replicas of this node have repaired their damage. */
    void diskRepaired(PeerId peer);

    /** Returns whether the engines of this node can repair damage. */
    boolean canRepair(PeerId peer);

    /** Returns whether a replica of this node knows of damage that it has not repaired yet. */
    boolean isRepairing(PeerId peer);

    /** Returns whether the operator is changing the members. */
    boolean isChangingMembers();

    /** Returns how often each effect of the operator occurred. */
    Map<String, Long> effects();

    /** Sets the setup of this node from its next start on. Returns false if it is not supported. */
    boolean setUp(PeerId peer, MemberSetup setup);

    /** Restarts this node with an empty disk without telling it. */
    void loseDisk(PeerId peer);

    /** Hands leadership over to this node, or to the next one if it leads already. */
    void transferLeadership(PeerId to);

    /** Closes the replica of this node. The future also completes if the process ends before. */
    CompletableFuture<?> close(PeerId peer);

    /** Nodes that run other processes than replicas. */
    record OfNodes(Simulation simulation, List<SimulatedNode> nodes, Supplier<Optional<PeerId>> who)
            implements FaultTarget {
        public OfNodes {
            nodes = List.copyOf(nodes);
        }

        @Override
        public Optional<PeerId> leader() {
            return who.get();
        }

        @Override
        public boolean hasOperator() {
            return false;
        }

        @Override
        public boolean isReplaceable(PeerId peer) {
            return false;
        }

        @Override
        public boolean isHalted(PeerId peer) {
            return false;
        }

        @Override
        public boolean hasRecovered(PeerId peer) {
            return false;
        }

        @Override
        public void replaceDisk(PeerId peer) {
            throw new UnsupportedOperationException("no operator can replace the disk of " + peer);
        }

        @Override
        public boolean removeMember(PeerId peer) {
            return false;
        }

        @Override
        public void addMember(PeerId peer) {}

        @Override
        public boolean areAllMembers() {
            return true;
        }

        @Override
        public boolean hasJoined(PeerId peer) {
            return false;
        }

        @Override
        public void diskDamaged(PeerId peer) {}

        @Override
        public void diskRepaired(PeerId peer) {}

        @Override
        public boolean canRepair(PeerId peer) {
            return false;
        }

        @Override
        public boolean isRepairing(PeerId peer) {
            return false;
        }

        @Override
        public boolean mayLoseDisk(PeerId peer) {
            return false;
        }

        @Override
        public boolean isChangingMembers() {
            return false;
        }

        @Override
        public Map<String, Long> effects() {
            return Map.of();
        }

        @Override
        public boolean setUp(PeerId peer, MemberSetup setup) {
            return false;
        }

        @Override
        public void loseDisk(PeerId peer) {
            throw new UnsupportedOperationException("no operator can replace the disk of " + peer);
        }

        @Override
        public void transferLeadership(PeerId to) {}

        @Override
        public CompletableFuture<?> close(PeerId peer) {
            return CompletableFuture.completedFuture(true);
        }
    }
}
