// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.Membership;
import io.consenso.PeerId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Decides on a member how the members change next. Only the leader takes the step; the others show it.
 *
 * <p>Each step adds or removes one voter, and depends only on the present situation, so the next leader continues. A member
 * with a new storage is removed, and is then missing like any other.
 */
final class Steering {
    private final Situation now;
    private final Conditions conditions;
    private final Membership members;
    private final Wanted wanted;
    private final Optional<PeerId> leader;

    Steering(Situation now, Optional<PeerId> leader, long settleNanos) {
        this.now = now;
        this.leader = leader;
        conditions = new Conditions(now, settleNanos);
        members = now.members();
        wanted = now.wanted();
    }

    Step next() {
        Set<PeerId> concerned = new TreeSet<>(members.members().keySet());
        concerned.addAll(wanted.members().keySet());
        concerned.removeIf(peer -> now.says(peer, conditions::isForeign));
        try {
            return now.ifSettled(lackOfMajority()
                    .or(() -> now.disagreement(concerned))
                    .or(() -> members.change().map(this::followChange))
                    .or(this::removeUseless)
                    .or(this::add)
                    .or(this::storeAddresses)
                    .or(this::awaitWanted)
                    .or(this::removeHealthy)
                    .orElseGet(Step.Rest::new));
        } catch (IllegalArgumentException e) {
            return new Step.Wait("cannot reach the wanted members: " + e.getMessage());
        }
    }

    private Optional<Step> lackOfMajority() {
        List<PeerId> lost = among(members.voters(), conditions::hasLostStorage);
        List<PeerId> unhealthy = among(members.voters(), peer -> !conditions.isHealthy(peer));
        int dispensable = members.voters().size() - members.majority();
        if (lost.size() > dispensable) {
            return Optional.of(new Step.Wait("the majority is lost: " + lost + " of " + members.voters()
                    + " have lost their data. Give them their disks back. Otherwise stop all processes, and run consenso"
                    + " recover on one that has its data, or restore a backup"));
        }
        return unhealthy.size() > dispensable
                ? Optional.of(new Step.Wait("waits for a healthy majority: " + conditions.describe(unhealthy)))
                : Optional.empty();
    }

    /** Ends a change that cannot complete, because it would keep the group from all others. */
    private Step followChange(Membership.Change change) {
        List<PeerId> joining = among(change.voters(), peer -> !members.isVoter(peer));
        List<PeerId> failed = among(
                joining,
                peer -> !wanted.contains(peer)
                        || conditions.hasLostStorage(peer)
                        || (now.report(peer).isPresent()
                                ? !conditions.isUsable(peer)
                                : !now.heardLately().contains(peer)));
        if (!change.isDecided() && !failed.isEmpty()) {
            return new Step.Change("stops adding " + failed, members.withoutChange());
        }
        List<PeerId> behind = among(change.voters(), peer -> !conditions.isHealthy(peer));
        return new Step.Wait("changes the voters to " + change.voters()
                + (behind.isEmpty() ? "" : ": " + conditions.describe(behind)));
    }

    /** The group tolerates at least as many failures without these members. */
    private Optional<Step> removeUseless() {
        Set<PeerId> all = members.members().keySet();
        return first(all, conditions::hasLostStorage)
                .map(peer -> remove(peer, "has lost its data"))
                .or(() -> first(all, peer -> !wanted.contains(peer) && !conditions.isHealthy(peer) && mayLeave(peer))
                        .map(peer -> remove(peer, "is not wanted")));
    }

    /** At most half of the voters can be witnesses. */
    private boolean mayLeave(PeerId peer) {
        return members.isWitness(peer)
                || 2 * members.witnesses().size() < members.voters().size();
    }

    private Optional<Step> add() {
        List<PeerId> missing =
                among(wanted.members().keySet(), peer -> !members.isVoter(peer) && conditions.isUsable(peer));
        return first(missing, peer -> !now.says(peer, Report::isWitness))
                .or(() -> missing.stream().findFirst())
                .map(peer -> new Step.Change("adds " + peer, with(members, peer, now.says(peer, Report::isWitness))));
    }

    /** With stored addresses, the members find each other even while the source fails. */
    private Optional<Step> storeAddresses() {
        List<PeerId> moved = among(
                members.voters(),
                peer -> wanted.contains(peer) && !members.member(peer).address().equals(wanted.address(peer)));
        Membership next = members;
        for (PeerId peer : moved) {
            next = with(next, peer, members.isWitness(peer));
        }
        return moved.isEmpty()
                ? Optional.empty()
                : Optional.of(new Step.Change("stores the addresses of " + moved, next));
    }

    /** A healthy member stays until the wanted ones can do without it. */
    private Optional<Step> awaitWanted() {
        List<PeerId> lacking =
                among(wanted.members().keySet(), peer -> !members.isVoter(peer) || !conditions.isHealthy(peer));
        return lacking.isEmpty() ? Optional.empty() : Optional.of(new Step.Wait(conditions.describe(lacking)));
    }

    private Optional<Step> removeHealthy() {
        List<PeerId> unwanted = among(members.members().keySet(), peer -> !wanted.contains(peer));
        if (leader.filter(unwanted::contains).isPresent()) {
            return Optional.of(first(wanted.members().keySet(), peer -> !members.isWitness(peer))
                    .<Step>map(Step.HandOver::new)
                    .orElseGet(() -> new Step.Wait("all wanted members are witnesses; add one with data")));
        }
        return first(unwanted, members::isWitness)
                .or(() -> unwanted.stream().findFirst())
                .map(peer -> remove(peer, "is not wanted"));
    }

    private Step remove(PeerId peer, String reason) {
        return new Step.Change("removes " + peer + ", which " + reason, members.without(peer));
    }

    private Membership with(Membership before, PeerId peer, boolean isWitness) {
        String address = wanted.address(peer);
        return isWitness ? before.withWitness(peer, address) : before.withVoter(peer, address);
    }

    private static List<PeerId> among(Collection<PeerId> peers, Predicate<PeerId> condition) {
        return peers.stream().filter(condition).toList();
    }

    private static Optional<PeerId> first(Collection<PeerId> peers, Predicate<PeerId> condition) {
        return peers.stream().filter(condition).findFirst();
    }
}
