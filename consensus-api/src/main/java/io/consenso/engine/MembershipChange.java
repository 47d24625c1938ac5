// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine;

import io.consenso.Membership;
import io.consenso.Membership.Change;
import io.consenso.Membership.Member;
import io.consenso.PeerId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The steps of a change of the members, which are the same in every protocol. Each step is a log entry that contains the
 * whole membership.
 *
 * <ol>
 *   <li>{@link #begin}: new members receive the log. The old voters decide.
 *   <li>{@link #decide}: the new voters have the log and begin to take part in decisions.
 *   <li>{@link #complete}: only the new voters decide.
 * </ol>
 *
 * A change that keeps all voters needs only one entry, which {@link #begin} returns.
 */
public final class MembershipChange {
    private MembershipChange() {}

    /**
     * Returns why the change cannot begin, or empty if it can.
     *
     * @param current the membership that is in the leader's log
     * @param requested derived from the current one
     */
    public static Optional<String> refusal(Membership current, Membership requested) {
        if (requested.index() != current.index()) {
            return Optional.of("the members have changed since then, to " + current);
        }
        if (current.change().map(Change::isDecided).orElse(false)) {
            return Optional.of("another change is in progress: " + current);
        }
        for (PeerId peer : requested.members().keySet()) {
            Member known = current.members().get(peer);
            long storageId = requested.members().get(peer).storageId();
            if (known != null && known.storageId() != 0 && storageId != 0 && known.storageId() != storageId) {
                return Optional.of(peer + " has lost its storage; remove it before you add it again");
            }
            if (known != null && known.isWitness() != requested.isWitness(peer)) {
                return Optional.of(peer + (known.isWitness() ? " is a witness" : " is not a witness")
                        + "; to change this, remove it and add it again with an empty storage");
            }
        }
        return Optional.empty();
    }

    /** Returns how many members have ever been numbered after {@link #begin}. */
    public static int numberedAfter(Membership current, Membership requested) {
        Membership kept = current.withoutChange();
        return current.numbered()
                + (int) requested.members().keySet().stream()
                        .filter(peer -> !kept.contains(peer))
                        .count();
    }

    /** Returns the first step of the change, for the log entry at {@code index}. */
    public static Membership begin(Membership current, Membership requested, long index) {
        SortedMap<PeerId, Member> members =
                new TreeMap<>(current.withoutChange().members());
        int numbered = current.numbered();
        for (PeerId peer : requested.members().keySet()) {
            Member wanted = requested.members().get(peer);
            Member known = members.get(peer);
            int number = known == null ? ++numbered : known.number();
            long storageId = wanted.storageId() != 0 || known == null ? wanted.storageId() : known.storageId();
            members.put(peer, new Member(number, storageId, wanted.address(), wanted.isWitness()));
        }
        Membership begun = new Membership(
                index,
                current.voters(),
                current.learners(),
                Optional.of(new Change(requested.voters(), requested.learners(), false)),
                members,
                numbered);
        return requested.voters().equals(current.voters()) ? complete(begun, index) : begun;
    }

    /** Returns the second step of the change in progress. */
    public static Membership decide(Membership begun, long index) {
        Change change = begun.change().orElseThrow();
        return new Membership(
                index,
                begun.voters(),
                begun.learners(),
                Optional.of(new Change(change.voters(), change.learners(), true)),
                begun.members(),
                begun.numbered());
    }

    /** Returns the last step of the change in progress. */
    public static Membership complete(Membership decided, long index) {
        Change change = decided.change().orElseThrow();
        SortedMap<PeerId, Member> members = new TreeMap<>(decided.members());
        members.keySet()
                .removeIf(peer ->
                        !change.voters().contains(peer) && !change.learners().contains(peer));
        return new Membership(index, change.voters(), change.learners(), Optional.empty(), members, decided.numbered());
    }

    /** Returns the membership for the log entry at {@code index} that follows the loss of all other members. */
    public static Membership alone(Membership current, PeerId self, long storageId, long index) {
        Member before = current.members().get(self);
        int number = current.numbered() + 1;
        Member member = new Member(number, storageId, before == null ? "" : before.address(), false);
        return new Membership(
                index,
                new TreeSet<>(Set.of(self)),
                new TreeSet<>(),
                Optional.empty(),
                new TreeMap<>(Map.of(self, member)),
                number);
    }
}
