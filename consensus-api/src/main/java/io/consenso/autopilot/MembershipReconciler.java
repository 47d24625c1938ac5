// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Standing.Phase;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides on a member how the members change next. Only the leader takes the step; the others show it.
 *
 * <p>Each step adds or removes one voter, and depends only on the present situation, so the next leader continues. A member
 * with a new storage is removed, and is then missing like any other. For {@link ApprovedMembers}, a step can also
 * replace a voter.
 */
final class MembershipReconciler {
    private final GroupView now;
    private final PeerHealth peerHealth;
    private final Membership members;
    private final Wanted wanted;
    private final Set<PeerId> wantedVoters;
    private final Standbys standbys;
    private final Optional<PeerId> leader;

    /** Whether an unwanted voter stays until one change replaces it with its successor. */
    private final boolean replaces;

    MembershipReconciler(GroupView now, Optional<PeerId> leader, long settleNanos, boolean mayReplace) {
        this.now = now;
        this.leader = leader;
        peerHealth = new PeerHealth(now, settleNanos);
        members = now.members();
        wanted = now.wanted();
        wantedVoters = wanted.voters();
        standbys = new Standbys(now, peerHealth);
        replaces = mayReplace && members.voters().size() >= wantedVoters.size();
    }

    /** Returns the possible steps, the most urgent first. A later one is for when the earlier ones are refused. */
    List<Step> next() {
        Set<PeerId> concerned = membersAndWanted();
        concerned.removeIf(peerHealth::isForeign);
        // Such a process matters only for its own steps; see Standbys.
        List<PeerId> deciding = among(concerned, peer -> members.isVoter(peer) || !wanted.isStandby(peer));
        try {
            return outdated(concerned)
                    .or(() -> lossOfMajority(members.voters()))
                    .or(() -> members.change()
                            .filter(Membership.Change::isDecided)
                            .flatMap(change -> lossOfMajority(change.voters())))
                    .or(this::lackOfMajority)
                    .or(() -> now.disagreement(deciding))
                    .or(() -> members.change().map(this::onChangeInProgress))
                    .map(List::of)
                    .orElseGet(this::changes)
                    .stream()
                    .map(now::ifSettled)
                    .toList();
        } catch (IllegalArgumentException e) {
            return List.of(Step.Wait.fault("cannot reach the wanted members: " + e.getMessage()));
        }
    }

    private Set<PeerId> membersAndWanted() {
        Set<PeerId> all = new TreeSet<>(members.members().keySet());
        all.addAll(wanted.members().keySet());
        return all;
    }

    private List<Step> changes() {
        List<Step> steps = new ArrayList<>(removeUseless());
        steps.addAll(removeHealthy(urgent()));
        steps.addAll(add());
        storeAddresses().ifPresent(steps::add);
        List<PeerId> lacking = among(wantedVoters, peer -> !members.isVoter(peer) || !peerHealth.isHealthy(peer));
        // A healthy member stays until the wanted ones can do without it.
        if (lacking.isEmpty()) {
            steps.addAll(removeHealthy(among(members.members().keySet(), this::isSurplus)));
        } else if (lacking.stream().allMatch(this::isSurplusWitness)) {
            among(members.witnesses(), this::isSurplus).forEach(peer -> steps.add(dismiss(peer)));
        }
        steps.addAll(standbys.additions());
        return steps.isEmpty() ? List.of(lacking.isEmpty() ? standbys.restOrWait() : awaitWanted(lacking)) : steps;
    }

    /** Returns whether a member should leave the group, or give up its vote. */
    private boolean isSurplus(PeerId peer) {
        return members.isVoter(peer) ? !wanted.isVoter(peer) : !wanted.contains(peer);
    }

    /** With old members, this process would take replaced storages for lost ones. */
    private Optional<Step> outdated(Set<PeerId> peers) {
        return first(peers, peerHealth::isAhead)
                .map(peer -> Step.Wait.expected(peer + " knows newer members; "
                        + (wanted.contains(now.self())
                                ? "this replica waits for them" + ownProblem()
                                : "stop this process if it is not wanted")));
    }

    /** Returns a clause with the problem of this replica, if any. With lasting damage, it never learns the newer members. */
    private String ownProblem() {
        return now.own()
                .health()
                .problem()
                .map(problem -> ", and is not ready (" + problem + ")")
                .orElse("");
    }

    private Optional<Step> lackOfMajority() {
        Set<PeerId> concerned = new TreeSet<>(members.voters());
        // The next voters decide, too.
        members.change().filter(Membership.Change::isDecided).ifPresent(change -> concerned.addAll(change.voters()));
        List<PeerId> unhealthy = among(concerned, peer -> !peerHealth.canVote(peer));
        if (!isTooMany(among(unhealthy, members::isVoter), members.voters())) {
            return Optional.empty();
        }
        // After a restore or a recovery, this process is the one that is left over.
        List<PeerId> serving = now.saying(
                among(unhealthy, peerHealth::isForeign),
                report -> report.health().isReady());
        if (isTooMany(serving, members.voters())) {
            return Optional.of(
                    Step.Wait.fault(serving + " serve another group or history, which may lack commands that "
                            + now.self() + " has. To join it, first copy and then delete the data of " + now.self()));
        }
        // Voters that run and have their data are only electing a leader, or catching up.
        boolean isFault = isTooMany(
                        among(members.voters(), peer -> !peerHealth.isUsable(peer) || peerHealth.hasLostStorage(peer)),
                        members.voters())
                || !lossBesideWitness().isEmpty();
        String reason = "waits for a healthy majority: " + peerHealth.describe(unhealthy) + lossBesideWitness()
                + (wanted.isStandby(now.self()) ? ". If their site is lost, the stand-bys can take over" : "");
        return Optional.of(isFault ? Step.Wait.fault(reason) : Step.Wait.expected(reason));
    }

    /** A witness elects no replica that lacks a command, so one lost disk can stop the group. */
    private String lossBesideWitness() {
        List<PeerId> lost =
                among(members.voters(), peer -> !members.isWitness(peer) && peerHealth.hasLostStorage(peer));
        boolean allAnswer = now.answers().keySet().containsAll(members.voters());
        return lost.isEmpty() || members.witnesses().isEmpty() || !allAnswer
                ? ""
                : ". If this lasts, only " + lost + " had the newest commands. " + remedy();
    }

    private Optional<Step> lossOfMajority(Set<PeerId> voters) {
        List<PeerId> lost = among(voters, peerHealth::hasLostStorage);
        if (!isTooMany(lost, voters)) {
            return Optional.empty();
        }
        return Optional.of(Step.Wait.fault("the majority is lost" + doubt(lost, voters) + lost + " of " + voters
                + " have lost their data. " + remedy()));
    }

    /** Returns what follows "the majority is lost": a colon, or first a reason why that may not be true. */
    private String doubt(List<PeerId> lost, Set<PeerId> voters) {
        List<PeerId> founding = now.saying(lost, report -> report.phase() == Phase.FOUNDING);
        if (!founding.isEmpty()) {
            return ", unless " + founding + " complete the founding, for which all founders must reach each other"
                    + describeSilent(voters) + ". If they can, ";
        }
        return silent(membersAndWanted()).isEmpty() ? ": " : ", unless a silent process knows later members: ";
    }

    /**
     * A recovery loses the commands that only other processes have. This replica may have missed the change that added
     * them, so it asks for all, and names those that it knows.
     */
    private String remedy() {
        return "Give them their disks back. Start or reconnect every process that has data, because it may have later"
                + " commands" + describeSilent(membersAndWanted())
                + ". If there is still no leader, stop all processes, and run consenso recover on the one with the most"
                + " recent log, or restore a backup";
    }

    private List<PeerId> silent(Set<PeerId> peers) {
        return among(peers, peer -> now.report(peer).isEmpty());
    }

    private String describeSilent(Set<PeerId> peers) {
        List<PeerId> silent = silent(peers);
        return silent.isEmpty() ? "" : ": " + peerHealth.describe(silent);
    }

    /** Returns whether the voters have no majority without these. */
    private static boolean isTooMany(List<PeerId> missing, Set<PeerId> voters) {
        return 2 * missing.size() >= voters.size();
    }

    /** Waits for the change in progress, or cancels it if it cannot complete, because it blocks all other changes. */
    private Step onChangeInProgress(Membership.Change change) {
        List<PeerId> joining = among(change.voters(), peer -> !members.isVoter(peer));
        List<PeerId> failed = among(
                joining,
                peer -> !wanted.isVoter(peer)
                        || peerHealth.hasLostStorage(peer)
                        || (now.report(peer).isPresent()
                                ? !peerHealth.isUsable(peer)
                                : !now.heardLately().contains(peer)));
        List<PeerId> behind = among(change.voters(), peer -> !peerHealth.canVote(peer));
        if (!change.isDecided() && !failed.isEmpty()) {
            return new Step.Change("stops adding " + failed, members.withoutChange());
        } else if (!change.isDecided() && !joining.isEmpty() && !urgent().isEmpty()) {
            return new Step.Change("stops adding " + joining + ", to remove " + urgent(), members.withoutChange());
        } else if (!change.isDecided() && isTooMany(among(behind, members::isVoter), change.voters())) {
            return new Step.Change(
                    "stops the change to " + change.voters() + ", which have no healthy majority",
                    members.withoutChange());
        } else if (!change.isDecided()
                && joining.isEmpty()
                && behind.stream().anyMatch(peerHealth::hasLongLostStorage)) {
            // A removal waits only for a quorum. But a quorum of a fixed size can be larger than a majority, and may
            // need the voter that has lost its storage.
            return new Step.Change(
                    "stops the change to " + change.voters() + ": " + peerHealth.describe(behind),
                    members.withoutChange());
        }
        return Step.Wait.expected("changes the voters to " + change.voters()
                + (behind.isEmpty() ? "" : ": " + peerHealth.describe(behind)));
    }

    /**
     * Returns the removals of members that have lost their storage, or are both unwanted and unhealthy. The group
     * tolerates at least as many failures without them.
     */
    private List<Step> removeUseless() {
        List<PeerId> all = among(members.members().keySet(), this::mayLeave);
        List<PeerId> failed = among(all, peer -> isSurplus(peer) && !peerHealth.isHealthy(peer));
        return Stream.concat(
                        all.stream()
                                .filter(peerHealth::hasLostStorage)
                                .map(peer -> remove(peer, peerHealth.describe(peer))),
                        failed.stream()
                                .filter(peer -> !awaitsSuccessor(peer))
                                .filter(peer -> failed.size() > 1 || !isWorthWaitingFor(peer))
                                .map(this::dismiss))
                .toList();
    }

    private boolean awaitsSuccessor(PeerId peer) {
        return replaces && members.isVoter(peer) && members.voters().size() == wantedVoters.size();
    }

    /**
     * Returns whether to keep an unwanted voter that is unhealthy. It may just be restarting, and would never be added
     * again once it is removed.
     *
     * <p>For example, one of three voters is down, and no successor runs yet. The other two tolerate no failure, with
     * or without the removal. If the third stays and returns, the group tolerates one failure again.
     */
    private boolean isWorthWaitingFor(PeerId peer) {
        int voters = members.voters().size();
        return members.isVoter(peer)
                && voters % 2 == 1
                && voters <= wantedVoters.size()
                && among(wantedVoters, other -> !members.isVoter(other) && peerHealth.isUsable(other))
                        .isEmpty();
    }

    /**
     * Returns the unwanted voters that are about to stop, if that would cost the majority and their removal keeps it. The
     * healthy voters that stay must be a majority of the wanted members, so no command gets fewer copies than planned.
     */
    private List<PeerId> urgent() {
        List<PeerId> stopping =
                among(members.voters(), peer -> !wanted.contains(peer) && now.says(peer, Report::stopsSoon));
        List<PeerId> missing = among(members.voters(), peer -> stopping.contains(peer) || !peerHealth.isHealthy(peer));
        int staying = among(members.voters(), peer -> wanted.isVoter(peer) && peerHealth.isHealthy(peer))
                .size();
        boolean areEnough =
                2 * staying > Math.max(wantedVoters.size(), members.voters().size() - stopping.size());
        return areEnough && isTooMany(missing, members.voters()) ? among(stopping, this::mayLeave) : List.of();
    }

    /** At most half of the voters can be witnesses. */
    private boolean mayLeave(PeerId peer) {
        return members.isWitness(peer)
                || !members.isVoter(peer)
                || 2 * members.witnesses().size() < members.voters().size();
    }

    private boolean isSurplusWitness(PeerId peer) {
        return !members.isVoter(peer)
                && peerHealth.isUsable(peer)
                && now.says(peer, Report::isWitness)
                && 2 * members.witnesses().size() >= members.voters().size();
    }

    private List<Step> add() {
        List<PeerId> available = wantedVoters.stream()
                .filter(peer -> !members.isVoter(peer) && peerHealth.isUsable(peer) && !isSurplusWitness(peer))
                .filter(peer -> !members.contains(peer) || !peerHealth.hasLostStorage(peer))
                .sorted(Comparator.comparing(peer -> now.says(peer, Report::isWitness)))
                .toList();
        List<Step> steps = new ArrayList<>();
        available.forEach(peer -> steps.addAll(add(peer)));
        List<PeerId> withData = among(available, peer -> !now.says(peer, Report::isWitness));
        if (members.voters().size() == 1 && withData.size() > 1) {
            // A take-over, a recovery and a restore leave one voter, and quorums of a fixed size may not fit two.
            Membership all = members;
            for (PeerId peer : withData) {
                all = with(all, peer, false);
            }
            steps.add(new Step.Change("adds " + withData, all));
        }
        return steps;
    }

    /** The only voter has no successor as leader yet, so it is removed in a later step. */
    private List<Step> add(PeerId peer) {
        Membership added = with(members, peer, now.says(peer, Report::isWitness));
        if (!replaces || members.voters().size() == 1) {
            return List.of(new Step.Change("adds " + peer, added));
        }
        PeerId old = Collections.min(
                among(members.voters(), voter -> !wanted.contains(voter)), Comparator.comparing(peerHealth::isHealthy));
        List<Step> handOvers = leader.equals(Optional.of(old)) ? handOvers() : List.of();
        return handOvers.isEmpty()
                ? List.of(new Step.Change("replaces " + old + " with " + peer, added.without(old)))
                : handOvers;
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

    private Step awaitWanted(List<PeerId> lacking) {
        Predicate<PeerId> isBarred = peer -> isSurplusWitness(peer)
                || (members.contains(peer) && peerHealth.hasLostStorage(peer) && !mayLeave(peer));
        if (lacking.stream().allMatch(isBarred)) {
            return Step.Wait.fault(
                    "cannot add " + lacking.getFirst() + ", because at most half of the voters can be witnesses;"
                            + " take a witness from the wanted members, or add a member with data");
        }
        String reason = peerHealth.describe(lacking);
        return lacking.stream().anyMatch(peerHealth::isForeign) ? Step.Wait.fault(reason) : Step.Wait.expected(reason);
    }

    private List<Step> removeHealthy(List<PeerId> unwanted) {
        if (leader.filter(unwanted::contains).isPresent()) {
            List<Step> handOvers = handOvers();
            return handOvers.isEmpty()
                    ? List.of(Step.Wait.fault("all wanted members are witnesses; add one with data"))
                    : handOvers;
        }
        return first(unwanted, members::isWitness).or(() -> unwanted.stream().findFirst()).stream()
                .map(this::dismiss)
                .toList();
    }

    private List<Step> handOvers() {
        return wantedVoters.stream()
                .filter(peer -> members.isVoter(peer) && !members.isWitness(peer) && peerHealth.isHealthy(peer))
                .<Step>map(Step.HandOver::new)
                .toList();
    }

    /** A voter that becomes a stand-by keeps its data. */
    private Step dismiss(PeerId peer) {
        return wanted.isStandby(peer) && !members.isWitness(peer) && !peerHealth.hasLostStorage(peer)
                ? new Step.Change("makes " + peer + " a stand-by", members.withLearner(peer, wanted.address(peer)))
                : remove(peer, "is not wanted");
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
