// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.Health;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Standing;
import io.consenso.Standing.Phase;
import io.consenso.Status;
import io.consenso.autopilot.proto.ProcessState;
import io.consenso.runtime.Replica;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What a process says about itself.
 *
 * @param wanted the members that it wants; empty if it cannot read them
 * @param refusesFounding why it takes no part in founding a group
 * @param membersIndex the index of its members, if it knows that they are committed; otherwise 0
 * @param ledMembers the committed members, if it leads and no change is in progress; otherwise empty
 * @param advice what its autopilot waits for
 * @param stopsSoon whether it is closing, and has waited for its removal for half of its time
 * @param hasOtherReplies whether a majority contradicts its replies. It then halts, unless its replies may differ
 */
record Report(
        Standing standing,
        Optional<GroupIdentity> identity,
        boolean isWitness,
        Health health,
        SortedMap<PeerId, String> wanted,
        Optional<String> refusesFounding,
        long membersIndex,
        Set<PeerId> ledMembers,
        Optional<String> advice,
        boolean stopsSoon,
        boolean hasOtherReplies) {

    /** Returns a report without advice. */
    static Report of(
            PeerId self,
            Replica replica,
            Status status,
            Wanted wanted,
            Optional<String> refusesFounding,
            boolean stopsSoon) {
        Membership members = status.membership();
        boolean isCommitted = members.index() <= status.commitIndex();
        boolean leadsSettled = status.role() == Role.LEADER && members.change().isEmpty() && isCommitted;
        return new Report(
                replica.standing(),
                replica.identity(),
                replica.isWitness(),
                // The advice may quote the reports of others.
                replica.healthWithoutAdvice(),
                wanted.current(),
                refusesFounding,
                isCommitted ? members.index() : 0,
                leadsSettled ? members.members().keySet() : Set.of(),
                Optional.empty(),
                stopsSoon,
                replica.divergences().stream()
                        .anyMatch(found -> found.replica().equals(self) && found.isOutvoted() && !found.isOfState()));
    }

    Report withAdvice(Optional<String> text) {
        return new Report(
                standing,
                identity,
                isWitness,
                health,
                wanted,
                refusesFounding,
                membersIndex,
                ledMembers,
                text,
                stopsSoon,
                hasOtherReplies);
    }

    /** Ignores the advice. No step depends on it, and two processes that quote each other would never come to rest. */
    boolean saysTheSameAs(Report other) {
        return withAdvice(other.advice).equals(other);
    }

    Phase phase() {
        return standing.phase();
    }

    /** Returns whether the process shows that a group has been formed. */
    boolean hasGroup() {
        return phase() == Phase.MEMBER || phase() == Phase.OUTSIDE;
    }

    /** Returns the id of its group, or 0 if it knows none. */
    long groupId() {
        return identity.map(GroupIdentity::groupId).orElse(0L);
    }

    ProcessState encode() {
        ProcessState.Builder state = ProcessState.newBuilder()
                .setPhase(phase().name())
                .setStorageId(standing.storageId())
                .setWitness(isWitness)
                .setLive(health.isLive())
                .setMembersIndex(membersIndex)
                .setStopsSoon(stopsSoon)
                .setHasOtherReplies(hasOtherReplies)
                .addAllLedMembers(names(ledMembers));
        standing.founders()
                .ifPresent(founders -> state.addAllFounders(names(founders.voters()))
                        .addAllFoundingWitnesses(names(founders.witnesses())));
        identity.ifPresent(known -> state.setGroupId(known.groupId()).setHistoryId(known.historyId()));
        health.problem().map(ForeignText::line).ifPresent(state::setProblem);
        wanted.forEach((peer, address) -> state.putWanted(peer.value(), address));
        refusesFounding.ifPresent(state::setRefusesFounding);
        advice.ifPresent(state::setAdvice);
        return state.build();
    }

    /** Throws {@link IllegalArgumentException} if the state is invalid. */
    static Report decode(ProcessState state) {
        Phase phase = Phase.valueOf(state.getPhase());
        Optional<Membership> founders = phase == Phase.EMPTY || phase == Phase.RESTORED
                ? Optional.empty()
                : Optional.of(Membership.of(ids(state.getFoundersList()), ids(state.getFoundingWitnessesList())));
        SortedMap<PeerId, String> wanted = new TreeMap<>();
        state.getWantedMap().forEach((peer, address) -> wanted.put(PeerId.of(peer), address));
        return new Report(
                new Standing(phase, founders, state.getStorageId()),
                state.hasHistoryId()
                        ? Optional.of(new GroupIdentity(state.getGroupId(), state.getHistoryId()))
                        : Optional.empty(),
                state.getWitness(),
                new Health(state.getLive(), text(state.hasProblem(), state.getProblem())),
                wanted,
                text(state.hasRefusesFounding(), state.getRefusesFounding()),
                state.getMembersIndex(),
                ids(state.getLedMembersList()),
                text(state.hasAdvice(), state.getAdvice()),
                state.getStopsSoon(),
                state.getHasOtherReplies());
    }

    private static Optional<String> text(boolean isPresent, String text) {
        return isPresent ? Optional.of(ForeignText.line(text)) : Optional.empty();
    }

    private static List<String> names(Set<PeerId> peers) {
        return peers.stream().map(PeerId::value).toList();
    }

    private static Set<PeerId> ids(List<String> names) {
        return names.stream().map(PeerId::of).collect(Collectors.toCollection(TreeSet::new));
    }
}
