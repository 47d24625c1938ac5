// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.Replica;
import io.consenso.testkit.trial.internal.environment.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares each committed membership and identity with those before, for rules 1, 2 and 4. */
final class SafetyRules {
    private final Shape shape;
    private final SimulatedPartitions cluster;
    private final Verdict verdict;
    private final List<Watched> partitions;
    private final Watched directory;
    private boolean hasServed;
    private boolean isFoundedEverywhere;
    private boolean mayReplaceDirectory = true;
    private long moves;

    SafetyRules(Shape shape, SimulatedPartitions cluster, Verdict verdict) {
        this.shape = shape;
        this.cluster = cluster;
        this.verdict = verdict;
        partitions = IntStream.range(0, shape.count()).mapToObj(Watched::new).toList();
        directory = new Watched(-1);
    }

    GroupLedger directory() {
        return directory.ledger;
    }

    GroupLedger partition(int number) {
        return partitions.get(number).ledger;
    }

    /** Returns the directory and the partitions. */
    Stream<GroupLedger> groups() {
        return Stream.concat(Stream.of(directory), partitions.stream()).map(watched -> watched.ledger);
    }

    /** Returns the partitions that may have lost their majority. */
    List<Integer> lost() {
        return IntStream.range(0, shape.count())
                .filter(number -> !partition(number).survivesWithout(Set.of()))
                .boxed()
                .toList();
    }

    /** Returns how many partitions have a copy on the disk of this node. */
    long copiesOn(PeerId node) {
        return partitions.stream()
                .filter(each -> each.ledger.copies().containsKey(node))
                .count();
    }

    boolean hasServed() {
        return hasServed;
    }

    /** Returns whether all copies have served at one moment. From then on, the partitions need no directory. */
    boolean isFoundedEverywhere() {
        return isFoundedEverywhere;
    }

    /** Returns how many voters the partitions have added. */
    long moves() {
        return moves;
    }

    void directoryDeleted() {
        directory.ledger.clear();
        mayReplaceDirectory = true;
    }

    void check() {
        cluster.see();
        if (directory.isNew()) {
            require(mayReplaceDirectory, "rule 2: there is a second directory", directory);
            mayReplaceDirectory = false;
        }
        // Until the founding has ended, empty nodes may begin again.
        mayReplaceDirectory |= !hasServed && !directory.ledger.survivesWithout(Set.of());
        directory.checkMembers();
        for (Watched partition : partitions) {
            require(!partition.isNew() || !hasServed, "rule 2: a partition is founded after one has served", partition);
            partition.checkMembers();
        }
        checkServing();
    }

    private void checkServing() {
        int serving = 0;
        for (PeerId node : cluster.running()) {
            for (Map.Entry<Integer, Replica> each :
                    cluster.on(node).orElseThrow().replicas().entrySet()) {
                Watched partition = partitions.get(each.getKey());
                GroupIdentity identity = each.getValue().identity().orElseThrow();
                require(
                        !partition.served.orElse(identity).differsFrom(identity),
                        "rule 2: a second group serves",
                        partition);
                partition.served = Optional.of(identity);
                serving++;
            }
        }
        if (serving > 0 && !hasServed) {
            hasServed = true;
            partitions.forEach(partition ->
                    require(partition.founded > 0, "rule 2: a partition serves before all are founded", partition));
        }
        int copies = partitions.stream()
                .mapToInt(each -> each.ledger.copies().size())
                .sum();
        isFoundedEverywhere |= serving > 0 && serving == copies;
    }

    private void require(boolean condition, String otherwise, Watched group) {
        if (!condition) {
            verdict.found(new AssertionError(otherwise + ": " + group.name + " is " + group.ledger));
        }
    }

    private final class Watched {
        private final String name;
        private final boolean isDirectory;
        private final GroupLedger ledger;

        /** The copy that each node had when it was removed. */
        private final Map<PeerId, Long> removed = new TreeMap<>();

        private Optional<Membership> checked = Optional.empty();
        private Optional<GroupIdentity> served = Optional.empty();
        private int founded;

        /** How many lost copies were removed, and have no successor yet. */
        private int unreplaced;

        /** The indexes of the last two changes of the voters. A copy that has caught up may still lack the last one. */
        private long lastChange;

        private long changeBefore;

        Watched(int partition) {
            name = cluster.group(partition, shape.count());
            isDirectory = partition < 0;
            ledger = cluster.ledger(name);
        }

        /** Returns whether another group or history has committed since the last call. */
        boolean isNew() {
            if (founded == ledger.identities().size()) {
                return false;
            }
            founded = ledger.identities().size();
            checked = Optional.empty();
            removed.clear();
            unreplaced = 0;
            lastChange = 0;
            changeBefore = 0;
            return true;
        }

        void checkMembers() {
            ledger.committed().ifPresent(now -> {
                if (checked.isEmpty()) {
                    // A lost founder can be removed before the group has an id, and so before the ledger knows members.
                    unreplaced = Math.min(
                            ledger.lostOutside(now),
                            Math.max(0, shape.copies() - now.voters().size()));
                }
                checked.filter(before -> before.index() < now.index()).ifPresent(before -> compare(before, now));
                checked = Optional.of(now);
            });
        }

        private void compare(Membership before, Membership now) {
            for (PeerId node : before.voters()) {
                if (!now.isVoter(node)) {
                    removes(node, before);
                }
            }
            for (PeerId node : now.voters()) {
                if (!before.isVoter(node)) {
                    moves += isDirectory ? 0 : 1;
                    unreplaced = Math.max(0, unreplaced - 1);
                    require(
                            ledger.hasReached(node, changeBefore),
                            "rule 1: a copy votes before it has caught up, on " + node,
                            this);
                    require(
                            !Objects.equals(
                                    removed.remove(node), now.member(node).storageId()),
                            "rule 4: a copy returns that was not deleted, on " + node,
                            this);
                }
            }
            if (!now.voters().equals(before.voters())) {
                changeBefore = lastChange;
                lastChange = now.index();
            }
            now.change()
                    .map(Membership.Change::voters)
                    .ifPresent(next -> require(
                            lacking(now.voters(), next) <= 1 && lacking(next, now.voters()) <= 1,
                            "rule 1: several copies come or leave at a time",
                            this));
            if (!isDirectory) {
                int voters = now.voters().size();
                require(
                        voters + unreplaced >= shape.copies(),
                        "rule 1: a copy leaves before its successor has come, from " + before,
                        this);
                // An only copy hands over to its successor, which must vote for that.
                require(
                        voters <= Math.max(2, shape.copies()),
                        "rule 1: a copy is added beside the one that it replaces",
                        this);
            }
        }

        private static long lacking(Set<PeerId> nodes, Set<PeerId> others) {
            return others.stream().filter(node -> !nodes.contains(node)).count();
        }

        private void removes(PeerId node, Membership before) {
            GroupLedger.Copy copy = ledger.copies().get(node);
            // A founder that has missed the founding counts as lost.
            boolean isUnknown = before.member(node).storageId() == 0;
            if (copy == null || isUnknown || ledger.hasLost(node, before)) {
                unreplaced += ledger.hasLost(node, before) || isLateFounder(copy) ? 1 : 0;
            } else {
                removed.put(node, copy.standing().storageId());
            }
        }

        private static boolean isLateFounder(GroupLedger.@Nullable Copy copy) {
            return copy == null
                    || copy.identity().filter(known -> known.groupId() != 0).isEmpty();
        }
    }
}
