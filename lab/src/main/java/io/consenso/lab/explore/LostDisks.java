// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.lab.explore.check.History;
import io.consenso.lab.explore.fault.Condition;
import io.consenso.lab.explore.fault.Nodes;
import io.consenso.testkit.simulation.CountedStorages;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedDisk;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/** Takes disks from the replicas and gives them back, and knows which replicas have the disk that counts. */
final class LostDisks {
    private final Group group;
    private final Consumer<String> events;
    private final Map<PeerId, SimulatedDisk.Image> former = new HashMap<>();
    private final Map<PeerId, Operator> replacements = new HashMap<>();
    private final Map<PeerId, Set<Long>> inOldGroup = new HashMap<>();
    private Nodes emptied = Nodes.NONE;
    private Nodes rejoined = Nodes.NONE;
    private Nodes confirmed = Nodes.NONE;

    LostDisks(Group group, Consumer<String> events) {
        this.group = group;
        this.events = events;
    }

    /** Starts a replica with an empty disk, in the way that the kind of the fault names. */
    void lose(PeerId peer, Condition.Kind how) {
        SimulatedCluster<?> cluster = group.cluster();
        former.put(peer, takeOut(peer));
        boolean mustJoin = isLastOfItsGroup(peer) && !mayBeginAgain(group.history(peer));

        if (mustJoin || how == Condition.Kind.REJOIN) {
            rejoined = rejoined.with(Nodes.of(peer));
            cluster.joinWithEmptyDisk(peer);
        } else {
            cluster.loseDisk(peer);
        }
        group.restart(peer);
        if (how == Condition.Kind.REPLACE
                && group.history().events().committed().isVoter(peer)) {
            confirmed = confirmed.with(Nodes.of(peer));
            replacements
                    .computeIfAbsent(peer, name -> new Operator(group, List.of(new Step.ReplaceDisk(name)), events))
                    .start();
        }
    }

    /** Starts a replica with the disk that it had before its last one, if it has had one. */
    void bringBack(PeerId peer) {
        SimulatedDisk.Image earlier = former.get(peer);
        if (earlier != null) {
            former.put(peer, takeOut(peer));
            group.cluster().node(peer).disk().rollBack(earlier);
            if (hasData(peer) && !CountedStorages.isInGroup(group.cluster(), peer)) {
                // A directory of format 1 refuses to start with join.
                rejoined = rejoined.without(Nodes.of(peer));
                group.updateJoining();
            }
            group.restart(peer);
        }
    }

    private SimulatedDisk.Image takeOut(PeerId peer) {
        group.cluster().crash(peer);
        emptied = emptied.with(Nodes.of(peer));
        confirmed = confirmed.without(Nodes.of(peer));
        replacements.remove(peer);
        return group.cluster().node(peer).disk().image();
    }

    /** Lets a replica begin another history. Its earlier disks never return. */
    void forget(PeerId peer) {
        former.remove(peer);
        emptied = emptied.without(Nodes.of(peer));
        rejoined = rejoined.without(Nodes.of(peer));
        confirmed = confirmed.without(Nodes.of(peer));
    }

    /** Founders that are all empty cannot know of the earlier group. The operator must start the last one with join. */
    private boolean isLastOfItsGroup(PeerId peer) {
        Nodes founders = group.history(peer).founders();
        return founders.contains(peer)
                && founders.without(Nodes.of(peer)).peers().stream()
                        .noneMatch(other -> group.history(other).equals(group.history(peer))
                                && (hasData(other) || CountedStorages.isInGroup(group.cluster(), other)));
    }

    private boolean hasData(PeerId peer) {
        return group.cluster().node(peer).disk().safeLastIndex() > 0;
    }

    /** A group that has committed nothing may be formed again. The disks of the first attempt never return. */
    private boolean mayBeginAgain(History history) {
        if (history.isRecovered() || history.events().hasCommitted()) {
            return false;
        }
        if (history.counted().isFormed() || history.founders().size() == 1) {
            history.counted().forget();
            history.events().forgetReplicas();
            history.founders().peers().forEach(former::remove);
        }
        return true;
    }

    /** Returns whether a member has the disk that counts in this membership. */
    boolean isKept(PeerId peer, Membership members) {
        CountedStorages counted = group.history().counted();
        OptionalLong storage = counted.of(peer, members);
        return storage.isPresent()
                ? storage.getAsLong() == CountedStorages.presentStorage(group.cluster(), peer)
                : !counted.isFormed() && !emptied.contains(peer);
    }

    /** Records whether the present disk of a restored replica has entered the group from before the restore. */
    void setInOldGroup(PeerId peer, boolean isIn) {
        Set<Long> storages = inOldGroup.computeIfAbsent(peer, _ -> new HashSet<>());
        long present = CountedStorages.presentStorage(group.cluster(), peer);
        if (isIn) {
            storages.add(present);
        } else {
            storages.remove(present);
        }
    }

    boolean isInOldGroup(PeerId peer) {
        Set<Long> storages = inOldGroup.get(peer);
        return storages != null && storages.contains(CountedStorages.presentStorage(group.cluster(), peer));
    }

    /** Returns the replicas that have lost a disk. */
    Nodes emptied() {
        return emptied;
    }

    /** Returns the replicas that were started with {@code join} after a loss. */
    Nodes rejoined() {
        return rejoined;
    }

    /** Returns the replicas whose present disk the operator has asked the group to accept. */
    Nodes confirmed() {
        return confirmed;
    }
}
