// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Standing;
import io.consenso.Status;
import io.consenso.runtime.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What is true of one partition, or of the directory: its committed members, and the copies on the disks. */
final class GroupLedger {
    private final SortedMap<PeerId, Copy> copies = new TreeMap<>();
    private final Set<PeerId> haveLostData = new TreeSet<>();

    /** The last entry of each backup that was restored. A history that ends there has committed nothing, and may not be stored. */
    private final Map<PeerId, Long> backups = new TreeMap<>();

    /** The index of the newest members that each node has had, also if it has lost them since. */
    private final Map<PeerId, Long> reached = new TreeMap<>();

    private final List<GroupIdentity> identities = new ArrayList<>();
    private Optional<Membership> committed = Optional.empty();
    private long votersIndex = -1;

    /** A replica as it was last seen. It outlasts its process. */
    record Copy(Standing standing, Membership members, Optional<GroupIdentity> identity) {}

    void see(PeerId peer, Replica replica) {
        Status status = replica.status();
        Copy copy = new Copy(replica.standing(), status.membership(), replica.identity());
        copies.put(peer, copy);
        if (copy.standing().phase() != Standing.Phase.EMPTY) {
            reached.merge(peer, copy.members().index(), Math::max);
        }
        if (copy.standing().phase() == Standing.Phase.MEMBER && copy.members().isVoter(peer)) {
            haveLostData.remove(peer);
        }
        if (copy.standing().phase() == Standing.Phase.RESTORED) {
            backups.put(peer, status.snapshotIndex());
        }
        boolean isCommitted = copy.standing().phase() == Standing.Phase.MEMBER
                && status.commitIndex() > backups.getOrDefault(peer, 0L)
                && status.commitIndex() >= copy.members().index();
        copy.identity().filter(known -> isCommitted && known.groupId() != 0).ifPresent(known -> commit(known, copy));
    }

    private void commit(GroupIdentity identity, Copy copy) {
        if (!identities.contains(identity)) {
            identities.add(identity);
            committed = Optional.empty();
        }
        if (isCurrent(copy) && copy.members().index() > index()) {
            Set<PeerId> before = voters();
            committed = Optional.of(copy.members());
            boolean changesVoters = !voters().equals(before)
                    || copy.members()
                            .change()
                            .filter(change -> !change.voters().equals(before))
                            .isPresent();
            votersIndex = changesVoters ? index() : votersIndex;
        }
    }

    /** The copy was deleted, or lost with its disk. */
    void forget(PeerId peer) {
        backups.remove(peer);
        Copy gone = copies.remove(peer);
        if (gone != null && gone.standing().phase() != Standing.Phase.EMPTY) {
            haveLostData.add(peer);
        }
    }

    /** An operator has deleted all copies. */
    void clear() {
        copies.clear();
        backups.clear();
        reached.clear();
        haveLostData.clear();
        committed = Optional.empty();
    }

    SortedMap<PeerId, Copy> copies() {
        return copies;
    }

    /** Returns each group or history that has committed an entry under this name, the newest last. */
    List<GroupIdentity> identities() {
        return identities;
    }

    /** Returns whether the group has an id, or was formed and has lost its majority before it got one. */
    boolean hasBegun() {
        boolean isFormed =
                copies.values().stream().anyMatch(copy -> copy.standing().phase() == Standing.Phase.MEMBER);
        return !identities.isEmpty() || (isFormed && !survivesWithout(Set.of()));
    }

    Optional<Membership> committed() {
        return committed;
    }

    long index() {
        return committed.map(Membership::index).orElse(-1L);
    }

    /** Returns the index of the last members that have begun or ended a change of the voters. New addresses are none. */
    long votersIndex() {
        return votersIndex;
    }

    Set<PeerId> voters() {
        return committed.<Set<PeerId>>map(Membership::voters).orElse(Set.of());
    }

    private boolean isCurrent(Copy copy) {
        return identities.isEmpty()
                || copy.identity().filter(identities.getLast()::differsFrom).isEmpty();
    }

    /** Returns whether the node has had the log up to the members with this index. */
    boolean hasReached(PeerId peer, long index) {
        return reached.getOrDefault(peer, -1L) >= index;
    }

    /** Returns whether the node lacks the copy that these members mean. */
    boolean hasLost(PeerId peer, Membership members) {
        long meant = members.member(peer).storageId();
        Copy copy = copies.get(peer);
        return meant == 0
                ? haveLostData.contains(peer)
                : copy == null || copy.standing().storageId() != meant;
    }

    /** Returns how many nodes have lost a copy, and are no voters of these members. */
    int lostOutside(Membership members) {
        return (int)
                haveLostData.stream().filter(peer -> !members.isVoter(peer)).count();
    }

    /** Returns whether all voters that decide, or may soon, have a majority with data even without these nodes. */
    boolean survivesWithout(Set<PeerId> gone) {
        return inPlay().allMatch(members -> Stream.concat(
                        Stream.of(members.voters()),
                        members
                                .change()
                                .filter(change -> change.isDecided() || !gone.isEmpty())
                                .map(Membership.Change::voters)
                                .stream())
                .allMatch(voters -> {
                    long left = voters.stream()
                            .filter(peer -> !gone.contains(peer) && !hasLost(peer, members))
                            .count();
                    return 2 * left > voters.size();
                }));
    }

    private Stream<Membership> inPlay() {
        return Stream.concat(committed.stream(), copies.values().stream().flatMap(copy -> switch (copy.standing()
                .phase()) {
            case FOUNDING -> copy.standing().founders().filter(_ -> committed.isEmpty()).stream();
            case MEMBER -> Stream.of(copy.members()).filter(members -> members.index() > index());
            case EMPTY, RESTORED, OUTSIDE -> Stream.<Membership>empty();
        }));
    }

    @Override
    public String toString() {
        return identities + " "
                + committed.map(members -> members + " at " + members.index()).orElse("not formed");
    }
}
