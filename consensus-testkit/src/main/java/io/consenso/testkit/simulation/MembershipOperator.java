// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.ConsensusException;
import io.consenso.Internal;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Status;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.LeaderCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Removes members of a group, adds them again and replaces their disks, like an operator: it asks the current leader, and
 * repeats the request until the change is in force. One request can change any number of voters. It also corrects every
 * other change: a request whose outcome is unknown can take effect much later.
 *
 * <p>It never requests voters that could not decide without the damaged disks.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class MembershipOperator {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** After this time, the operator cancels a change whose new members have not caught up, and begins again. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(45);

    /** Shorter than the time for which an empty founder asks the other processes. */
    private static final Duration INQUIRY_TIMEOUT = Duration.ofSeconds(1);

    private final SimulatedCluster<?> cluster;
    private final PossibleVoters possible;
    private final Set<PeerId> removed = new TreeSet<>();

    /** The nodes in {@code removed} that stay members without a vote. */
    private final Set<PeerId> demoted = new TreeSet<>();

    private final Map<PeerId, Disk> repairs = new TreeMap<>();
    private final Map<String, Long> effects = new TreeMap<>();
    private Optional<Request> request = Optional.empty();

    /** Requests without an answer, including those to earlier leaders. */
    private int openRequests;

    private long changeIndex;
    private long changeSeenAt;
    private boolean isWatching;

    /** The steps from the damage of a disk until its node is a voter again. */
    private enum Disk {
        /** It has lost data, or will be replaced. */
        DAMAGED,
        /** Its node must leave the group before it gets a new one. */
        DISCARDED,
        /** It is new. The group may still know the lost one. */
        NEW
    }

    private record Request(PeerId leader, Set<PeerId> voters, boolean replacesStorage, CompletableFuture<?> future) {}

    /** Creates an operator of a group in which all nodes become voters. It adds those that are no founders. */
    public MembershipOperator(SimulatedCluster<?> cluster) {
        this.cluster = cluster;
        possible = new PossibleVoters(cluster.founders());
        if (!areAllFounders()) {
            watch();
        }
    }

    /** Returns whether the group is founded by all nodes. */
    public boolean areAllFounders() {
        return cluster.founders().containsAll(cluster.peers());
    }

    /** Returns whether these nodes form both quorums of all nodes, and whether the settings of the engine fit them alone. */
    public static boolean mayContinueAlone(SimulatedCluster<?> cluster, List<PeerId> nodes) {
        Membership all = Membership.of(cluster.peers());
        EngineFactory<?> engine = cluster.engineOf(cluster.peer(1));
        if (nodes.size() < Math.max(engine.writeQuorum(all), engine.electionQuorum(all))) {
            return false;
        }
        try {
            engine.describe(Membership.of(nodes));
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /** Begins to remove a member. Returns false if the other voters cannot be a group. */
    public boolean remove(PeerId peer) {
        Set<PeerId> rest = new TreeSet<>(cluster.peers());
        rest.removeAll(removed);
        rest.remove(peer);
        if (!isGroup(rest)) {
            return false;
        }
        removed.add(peer);
        watch();
        return true;
    }

    /** As {@link #remove}, but the member stays as a learner, unless it is a witness. */
    public boolean demote(PeerId peer) {
        boolean isPossible = remove(peer);
        if (isPossible && !cluster.isWitness(peer)) {
            demoted.add(peer);
        }
        return isPossible;
    }

    /** Begins to add a removed member again, as soon as it runs. Cancels its removal if that is still in progress. */
    public void add(PeerId peer) {
        demoted.remove(peer);
        if (removed.remove(peer)) {
            watch();
        }
    }

    /** Returns whether the group survives the loss of this disk, whichever of the earlier requests takes effect. */
    public boolean mayLoseDisk(PeerId peer) {
        return possible.allMatch(voters -> survives(voters, voter -> voter.equals(peer) || repairs.containsKey(voter)));
    }

    /** Records that the disk of this node is damaged. */
    public void diskDamaged(PeerId peer) {
        repairs.put(peer, Disk.DAMAGED);
        watch();
    }

    /** Records that the replica has repaired the damage by itself. */
    public void diskRepaired(PeerId peer) {
        repairs.remove(peer, Disk.DAMAGED);
    }

    /** Begins to remove a node with a damaged disk from the group. */
    public void discardDisk(PeerId peer) {
        repairs.put(peer, Disk.DISCARDED);
    }

    /** Begins to make a node with a new disk a voter. Calls {@code replaceStorage} if the group knows the lost one. */
    public void diskReplaced(PeerId peer) {
        repairs.put(peer, Disk.NEW);
    }

    /**
     * Watches a founder of a grown group that has restarted with an empty disk and unchanged settings. If it has not heard
     * of the group after a second, it gets {@code join}, as its warning has advised. It would otherwise found a second
     * group, because the library cannot tell members that are cut off from processes that have never run.
     */
    public void joinIfCutOff(PeerId peer) {
        if (areAllFounders() || !cluster.founders().contains(peer)) {
            return;
        }
        cluster.simulation().after(INQUIRY_TIMEOUT, () -> {
            SimulatedNode node = cluster.node(peer);
            StoredRecord record = StoredRecord.read(peer, node.disk().safeLog(cluster.name()));
            if (record.isInGroup() || record.namesOtherStorageOf(peer)) {
                count("empty founders that have found their group");
            } else if (cluster.addJoining(peer) && node.isUp()) {
                count("empty founders that were cut off");
                node.kill();
                node.restart();
            }
        });
    }

    /** Returns whether this node has not been a voter with a new disk since its disk was damaged. */
    public boolean isInRepair(PeerId peer) {
        return repairs.containsKey(peer);
    }

    /** Returns whether the group has committed the removal of this node. */
    public boolean isRemoved(PeerId peer) {
        return committed().filter(members -> !members.contains(peer)).isPresent();
    }

    /** Returns whether this node is a voter and no change is in progress. */
    public boolean isVoter(PeerId peer) {
        return committed().filter(members -> members.isVoter(peer)).isPresent();
    }

    /** Returns whether all nodes are voters with an intact disk, and no change is in progress. */
    public boolean areAllMembers() {
        return removed.isEmpty() && repairs.isEmpty() && isDone();
    }

    /**
     * Returns whether no earlier request can take effect any more. A request with an unknown outcome can do so until
     * the voters have changed in another way.
     */
    public boolean isClear() {
        return openRequests == 0 && possible.isSettled();
    }

    /** Returns how often requests were made and how they ended. */
    public Map<String, Long> effects() {
        return Collections.unmodifiableMap(effects);
    }

    /** Returns whether the group has the members that it should have. */
    public boolean isDone() {
        return !isWaiting()
                && committed()
                        .filter(members -> members.voters().equals(wanted()))
                        .filter(members -> members.learners().equals(learners(members)))
                        .filter(members -> members.voters().stream().noneMatch(peer -> hasLostStorage(members, peer)))
                        .isPresent();
    }

    private Set<PeerId> wanted() {
        Set<PeerId> wanted = new TreeSet<>(cluster.peers());
        wanted.removeIf(peer -> removed.contains(peer) || repairs.get(peer) == Disk.DISCARDED);
        return wanted;
    }

    private Set<PeerId> learners(Membership current) {
        Set<PeerId> learners = new TreeSet<>(demoted);
        learners.removeIf(peer -> !current.contains(peer) || repairs.containsKey(peer));
        return learners;
    }

    /** Returns whether these members contain the node, but not its new storage. */
    private boolean hasLostStorage(Membership members, PeerId peer) {
        return repairs.get(peer) == Disk.NEW
                && members.contains(peer)
                && cluster.leader()
                        .filter(leader -> StoredRecord.of(cluster, leader).counted(peer, members)
                                == CountedStorages.presentStorage(cluster, peer))
                        .isEmpty();
    }

    /** At most half of the voters can be witnesses. */
    private boolean isGroup(Set<PeerId> voters) {
        return !voters.isEmpty()
                && 2 * voters.stream().filter(cluster::isWitness).count() <= voters.size();
    }

    /** Returns whether a majority of the voters is intact, and every majority has an intact replica with data. */
    private boolean survives(Set<PeerId> voters, Predicate<PeerId> isLost) {
        int majority = voters.size() / 2 + 1;
        return voters.stream().filter(isLost.negate()).count() >= majority
                && voters.stream().filter(isLost.or(cluster::isWitness)).count() < majority;
    }

    /** Returns the current members if no change is in progress and a leader knows them. */
    private Optional<Membership> committed() {
        return cluster.leader()
                .map(cluster::status)
                .filter(status -> status.membership().index() <= status.commitIndex())
                .map(Status::membership)
                .filter(members -> members.change().isEmpty() && isNewest(members));
    }

    /** Returns false for the members that an old leader knows, if another replica knows that they have changed. */
    private boolean isNewest(Membership members) {
        return cluster.peers().stream()
                .filter(peer -> cluster.replica(peer).isPresent())
                .map(cluster::status)
                .filter(status -> status.membership().index() <= status.commitIndex())
                .allMatch(status -> status.membership().index() <= members.index());
    }

    private boolean isWaiting() {
        return request.filter(last -> !last.future.isDone()).isPresent();
    }

    private void watch() {
        if (!isWatching) {
            isWatching = true;
            cluster.simulation().after(INTERVAL, this::next);
        }
    }

    private void next() {
        isWatching = false;
        committed().ifPresent(this::observe);
        boolean isDone = isDone();
        if (!isDone) {
            cluster.leader().ifPresent(this::change);
        }
        if (!isDone || !isClear() || !repairs.isEmpty()) {
            watch();
        }
    }

    private void observe(Membership members) {
        if (possible.settle(members)) {
            count("changes of the voters");
        }
        members.voters().stream()
                .filter(peer -> !hasLostStorage(members, peer))
                .forEach(peer -> repairs.remove(peer, Disk.NEW));
    }

    private void change(PeerId leader) {
        Membership current = cluster.status(leader).membership();
        Optional<Request> open = request.filter(last -> !last.future.isDone() && last.leader.equals(leader));
        boolean isStuck = isStuck(current);
        if (!isStuck && open.filter(Request::replacesStorage).isPresent()) {
            return;
        }
        Set<PeerId> voters = isStuck ? current.voters() : possibleVoters(current);
        if (!isGroup(voters) || open.filter(last -> last.voters.equals(voters)).isPresent()) {
            return;
        }
        Membership next = withMembers(current, voters);
        if (current.change().isPresent()
                || !current.voters().equals(voters)
                || !current.learners().equals(next.learners())) {
            request(leader, current, next);
        } else {
            voters.stream()
                    .filter(peer -> hasLostStorage(current, peer) && isRunning(peer))
                    .findFirst()
                    .ifPresent(peer -> replaceStorage(leader, current, peer));
        }
    }

    private void request(PeerId leader, Membership current, Membership next) {
        cluster.simulation().note("the operator requests the voters " + next.voters() + where(leader));
        Set<PeerId> added = new TreeSet<>(next.voters());
        added.removeAll(current.voters());
        PossibleVoters.Requested requested = possible.add(next.voters(), current.index());
        CompletableFuture<Membership> future = cluster.changeMembership(leader, _ -> next);
        var _ = follow(new Request(leader, next.voters(), false, future)).whenComplete((_, failure) -> {
            if (failure == null) {
                countChange(current, next, added.size());
            } else if (hasNoEffect(failure)) {
                possible.remove(requested);
            }
            if (failure instanceof ConsensusException.ChangeRefused
                    && String.valueOf(failure.getMessage()).contains("only supports")) {
                cluster.simulation().after(Duration.ZERO, () -> added.forEach(this::upgrade));
            }
        });
    }

    private void replaceStorage(PeerId leader, Membership current, PeerId peer) {
        cluster.simulation().note("the operator replaces the storage of " + peer + where(leader));
        PossibleVoters.Requested removal = possible.add(current.without(peer).voters(), current.index());
        PossibleVoters.Requested addition = possible.add(current.voters(), Long.MAX_VALUE);
        CompletableFuture<Membership> future = cluster.call(
                leader,
                replica -> replica.status().membership().index() == current.index()
                        ? LeaderCalls.of(replica).replaceStorage(peer)
                        : CompletableFuture.failedFuture(
                                new ConsensusException.ChangeRefused("the members have changed")));
        var _ = follow(new Request(leader, current.voters(), true, future)).whenComplete((_, failure) -> {
            if (failure == null) {
                count("replaced storages");
            }
            if (failure == null || hasNoEffect(failure)) {
                possible.remove(removal);
                possible.remove(addition);
            }
        });
    }

    private String where(PeerId leader) {
        return " on " + leader + " in the group " + cluster.name();
    }

    /** Returns the future of the request. */
    private CompletableFuture<?> follow(Request made) {
        request = Optional.of(made);
        openRequests++;
        var _ = made.future.whenComplete((_, failure) -> {
            openRequests--;
            String outcome = failure == null ? "completed" : failure.getClass().getSimpleName();
            cluster.simulation().note("the request of the operator ends: " + outcome);
            count("membership request: " + outcome);
        });
        return made.future;
    }

    private static boolean hasNoEffect(@Nullable Throwable failure) {
        return failure instanceof ConsensusException.ChangeRefused || failure instanceof ConsensusException.NotLeader;
    }

    /** Restarts a node. It then has the newest build, unless a fault selects another one. */
    private void upgrade(PeerId peer) {
        SimulatedNode node = cluster.node(peer);
        if (node.isUp() && cluster.setup(peer).equals(MemberSetup.AGREED)) {
            count("upgraded to join");
            node.kill();
            node.restart();
        }
    }

    private void countChange(Membership before, Membership after, int added) {
        int kept = after.voters().size() - added;
        if (kept == 0) {
            count("all voters replaced");
        } else if (added + before.voters().size() - kept > 1) {
            count("several voters changed at once");
        }
        if (!after.learners().isEmpty()) {
            count("changes with a learner");
        }
    }

    private void count(String effect) {
        effects.merge(effect, 1L, Long::sum);
    }

    private boolean isStuck(Membership current) {
        long now = cluster.simulation().now();
        if (changeIndex != current.index()) {
            changeIndex = current.index();
            changeSeenAt = now;
        }
        return current.change().filter(change -> !change.isDecided()).isPresent()
                && now - changeSeenAt > CHANGE_TIMEOUT.toNanos();
    }

    /** Returns the wanted nodes that are voters or run; without the damaged ones if they would be too many. */
    private Set<PeerId> possibleVoters(Membership current) {
        Set<PeerId> voters = wanted();
        voters.removeIf(peer -> !current.isVoter(peer) && (!isRunning(peer) || hasLostStorage(current, peer)));
        Predicate<PeerId> isLost = peer -> repairs.get(peer) == Disk.DAMAGED || hasLostStorage(current, peer);
        if (!survives(voters, isLost)) {
            voters.removeIf(isLost);
        }
        return voters;
    }

    private boolean isRunning(PeerId peer) {
        return cluster.replica(peer).isPresent() && !cluster.isHalted(peer);
    }

    private Membership withMembers(Membership current, Set<PeerId> voters) {
        // No step may make the witnesses a majority.
        List<PeerId> peers = new ArrayList<>(cluster.peers());
        peers.sort(Comparator.comparing(peer -> voters.contains(peer) == cluster.isWitness(peer)));
        Set<PeerId> learners = learners(current);
        Membership next = current.withoutChange();
        for (PeerId peer : peers) {
            if (voters.contains(peer) && !current.isVoter(peer)) {
                next = cluster.isWitness(peer) ? next.withWitness(peer, "") : next.withVoter(peer, "");
            }
        }
        for (PeerId peer : peers) {
            if (!voters.contains(peer)) {
                next = learners.contains(peer) ? next.withLearner(peer, "") : next.without(peer);
            }
        }
        return next;
    }
}
