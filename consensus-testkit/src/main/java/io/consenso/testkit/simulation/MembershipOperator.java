// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.ConsensusException;
import io.consenso.Internal;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Status;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Removes members of a group and adds them again, like an operator: it asks the current leader, and repeats the request
 * until the change is in force. From the first request on, it also corrects every other change: a request whose outcome
 * is unknown can take effect much later.
 */
@Internal
public final class MembershipOperator {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** After this time, the operator cancels a change whose new members have not caught up, and begins again. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(45);

    private final SimulatedCluster<?> cluster;
    private final Set<PeerId> removed = new TreeSet<>();
    private final Map<String, Long> effects = new TreeMap<>();
    private Optional<Request> request = Optional.empty();
    /** Requests without an answer, including those to earlier leaders. */
    private int openRequests;

    private long changeIndex;
    private long changeSeenAt;
    private boolean isStarted;

    private Set<PeerId> lastVoters;
    /** The index of the newest membership that had other voters than the one before. */
    private long votersChangedAt;
    /** The newest membership on which a request with an unknown outcome is based, or -1. */
    private long unclearSince = -1;

    private record Request(PeerId leader, Set<PeerId> voters, CompletableFuture<Membership> future) {}

    /** Creates an operator of a group in which all nodes are voters. */
    public MembershipOperator(SimulatedCluster<?> cluster) {
        this.cluster = cluster;
        lastVoters = new TreeSet<>(cluster.peers());
    }

    /** Begins to remove a member. Returns false if too many are removed already. */
    public boolean remove(PeerId peer) {
        if (!removed.contains(peer) && removed.size() >= (cluster.peers().size() - 1) / 2) {
            return false;
        }
        removed.add(peer);
        start();
        return true;
    }

    /** Begins to add a removed member again, as soon as it runs. Cancels its removal if that is still in progress. */
    public void add(PeerId peer) {
        removed.remove(peer);
    }

    /** Returns whether the group has committed the removal of this node. */
    public boolean isRemoved(PeerId peer) {
        return committed().filter(members -> !members.contains(peer)).isPresent();
    }

    /** Returns whether this node is a voter and no change is in progress. */
    public boolean isVoter(PeerId peer) {
        return committed().filter(members -> members.isVoter(peer)).isPresent();
    }

    /** Returns whether all nodes are voters and no change is in progress. */
    public boolean areAllMembers() {
        return removed.isEmpty() && isDone();
    }

    /**
     * Returns whether no earlier request can take effect any more. A request with an unknown outcome can do so until
     * the voters have changed in another way.
     */
    public boolean isClear() {
        return openRequests == 0 && unclearSince < votersChangedAt;
    }

    /** Returns how often requests were made and how they ended. */
    public Map<String, Long> effects() {
        return Collections.unmodifiableMap(effects);
    }

    /** Returns whether the group has the members that it should have. */
    public boolean isDone() {
        Set<PeerId> wanted = new TreeSet<>(cluster.peers());
        wanted.removeAll(removed);
        return !isWaiting()
                && committed()
                        .filter(members -> members.voters().equals(wanted))
                        .isPresent();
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

    private void start() {
        if (!isStarted) {
            isStarted = true;
            cluster.simulation().after(INTERVAL, this::next);
        }
    }

    private void next() {
        committed().ifPresent(this::observe);
        if (!isDone()) {
            cluster.leader().ifPresent(this::change);
        }
        cluster.simulation().after(INTERVAL, this::next);
    }

    private void observe(Membership members) {
        if (!members.voters().equals(lastVoters)) {
            lastVoters = members.voters();
            votersChangedAt = members.index();
            count("changes of the voters");
        }
    }

    private void change(PeerId leader) {
        Membership current = cluster.status(leader).membership();
        Set<PeerId> voters = isStuck(current) ? current.voters() : possibleVoters(current);
        boolean isRequested = isWaiting()
                && request.filter(last -> last.leader.equals(leader) && last.voters.equals(voters))
                        .isPresent();
        boolean isInForce = current.change().isEmpty() && current.voters().equals(voters);
        // The last voter can leave only when another node runs.
        if (!isRequested && !isInForce && !voters.stream().allMatch(cluster::isWitness)) {
            cluster.simulation().note("the operator requests the voters " + voters + " on " + leader);
            CompletableFuture<Membership> future =
                    cluster.changeMembership(leader, members -> withVoters(members, voters));
            request = Optional.of(new Request(leader, voters, future));
            openRequests++;
            var unused = future.whenComplete((members, failure) -> {
                ended(current.index(), failure);
                if (failure instanceof ConsensusException.ChangeRefused refused
                        && String.valueOf(refused.getMessage()).contains("newer build")) {
                    Set<PeerId> tooOld = new TreeSet<>(voters);
                    tooOld.removeAll(current.voters());
                    cluster.simulation().after(Duration.ZERO, () -> tooOld.forEach(this::upgrade));
                }
            });
        }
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

    private void ended(long basedOn, @Nullable Throwable failure) {
        openRequests--;
        String outcome = failure == null ? "completed" : failure.getClass().getSimpleName();
        cluster.simulation().note("the request of the operator ends: " + outcome);
        count("membership request: " + outcome);
        boolean hasNoEffect =
                failure instanceof ConsensusException.ChangeRefused || failure instanceof ConsensusException.NotLeader;
        if (failure != null && !hasNoEffect) {
            unclearSince = Math.max(unclearSince, basedOn);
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

    /** Returns the voters, without the removed nodes, and all other nodes that run. */
    private Set<PeerId> possibleVoters(Membership current) {
        Set<PeerId> voters = new TreeSet<>(cluster.peers());
        voters.removeIf(peer -> removed.contains(peer) || !(current.isVoter(peer) || isRunning(peer)));
        return voters;
    }

    private boolean isRunning(PeerId peer) {
        return cluster.replica(peer).isPresent() && !cluster.isHalted(peer);
    }

    private Membership withVoters(Membership current, Set<PeerId> voters) {
        Membership next = current;
        for (PeerId peer : voters) {
            if (!current.isVoter(peer)) {
                next = cluster.isWitness(peer) ? next.withWitness(peer, "") : next.withVoter(peer, "");
            }
        }
        for (PeerId peer : current.members().keySet()) {
            next = voters.contains(peer) ? next : next.without(peer);
        }
        return next;
    }
}
