// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.SupportedVersion;
import io.consenso.runtime.proto.Continuation;
import io.consenso.runtime.proto.GroupConfig;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Refuses to start a replica whose settings do not fit its stored data. */
public record StartChecks(ReplicaContext context, GroupSetup<?> setup, StoredState state) {
    /** Returns why a replica of a second group does not serve, and what the operator can do. */
    public static String secondGroup(PeerId self, PeerId rival) {
        return self + " has founded a second group on an empty storage; " + rival
                + " belongs to the real one, which lacks"
                + " the commands that the second group has acknowledged. To return to the real group, move the data of "
                + self + " aside, start it with join, and run consenso replace-disk or consenso add. To keep the second"
                + " group instead, stop all members of the other one and run consenso recover on " + self;
    }

    /** Returns why a replica does not serve after a take-over, and what the operator can do. */
    public static String endedHistory(PeerId self, GroupConfig own, Continuation takeOver) {
        long last = takeOver.getLastIndex();
        String overlap =
                takeOver.getUncertainEntries() == 0 ? "" : ", of which it usually has those up to entry " + last;
        long historyId = own.getContinuationsList().stream()
                .map(Continuation::getStorageId)
                .reduce(0L, (_, later) -> later);
        // The entries refer to the history that was continued, which is the first of those that have ended.
        String start = takeOver.getEndedHistoriesList().indexOf(historyId) == 0
                ? " --since " + (last - takeOver.getUncertainEntries() + 1) + overlap
                : ", and compare all of them, because the group continues another history";
        return "a take-over has ended the history of " + self + ": the group was "
                + ForeignText.line(GroupSetup.describe(takeOver)) + ". This replica keeps its data, but serves no more."
                + " To list the commands that the group may lack, run consenso log --data DIR" + start
                + ". Before you send one again, look it up in the group, because idempotency keys expire, by default after a day"
                + ". To make it a stand-by, move the data aside with consenso remove-group";
    }

    /**
     * Throws {@link IllegalArgumentException} if the data is of other voters or settings, of a newer version, of a
     * second group, or of a history that has ended.
     */
    public void requireSettings() {
        if (state.endedBy().isPresent()) {
            throw new IllegalArgumentException(endedHistory(
                    context.self(),
                    state.group().orElse(GroupConfig.getDefaultInstance()),
                    state.endedBy().orElseThrow()));
        } else if (state.rival().isPresent()) {
            throw new IllegalArgumentException(
                    secondGroup(context.self(), state.rival().orElseThrow()));
        }
        state.group().or(state::founding).ifPresent(setup::requireFits);
        requireCommands();
        SupportedVersion.require(state.version(), context.version());
    }

    /** Throws {@link IllegalArgumentException} if the voters could form the group without this data. */
    public void requireVoters(Optional<Membership> ofSnapshot) {
        requireRestored(ofSnapshot);
        requireFormerVoters(ofSnapshot);
        requireUnbound();
    }

    /**
     * Throws {@link IllegalArgumentException} if this is the storage of a witness and the replica is none. As a full member,
     * it would confirm commands that it does not have.
     */
    private void requireCommands() {
        if (!state.kind().hasState() && setup.kind().hasState()) {
            throw new IllegalArgumentException("this storage belongs to a witness and lacks the commands of the group; "
                    + "start the replica with witnesses, or with an empty storage and join");
        }
        state.setKind(setup.kind());
    }

    /**
     * Throws {@link IllegalArgumentException} if this storage contains a backup, and the replica was not started as the
     * only voter. Other founders would lack the backup and could elect a leader without it.
     */
    private void requireRestored(Optional<Membership> ofSnapshot) {
        if (state.isRestored() && ofSnapshot.isEmpty()) {
            throw new IllegalArgumentException("the backup was not restored completely; restore it again");
        }
        Optional<Membership> founders =
                setup.mayFound() ? Optional.of(Membership.of(List.of(context.self()))) : setup.founders();
        if (state.isRestored() && !ofSnapshot.equals(founders)) {
            throw new IllegalArgumentException(
                    "this storage contains a backup; start the replica as the only voter, then add the others");
        }
    }

    /**
     * Throws {@link IllegalArgumentException} if this storage has votes but no configuration of the group, and the
     * replica was started with other voters than the storage names. A directory of format 1 is like this until its
     * voters have formed the group again. Other voters could form it without some of the committed entries.
     */
    private void requireFormerVoters(Optional<Membership> ofSnapshot) {
        if (state.isMember() || state.engine().isEmpty()) {
            return;
        }
        Set<PeerId> known = new TreeSet<>(state.record().names());
        known.add(context.self());
        boolean fits = ofSnapshot.isPresent()
                ? setup.founders().equals(ofSnapshot)
                : setup.founders()
                        .filter(given -> fits(given, known, context.formWithout()))
                        .isPresent();
        if (!fits) {
            throw new IllegalArgumentException("this storage has data of a group with the voters "
                    + (ofSnapshot.isPresent() ? ofSnapshot.get().voters() : known)
                    + "; start the replica with the same voters as before, and change the members afterwards"
                    + (ofSnapshot.isPresent() ? "" : ". If this list is wrong, name the difference in formWithout"));
        }
    }

    /** Throws {@link IllegalArgumentException} if this storage may have confirmed founders that it has not recorded. */
    private void requireUnbound() {
        if (setup.mayFound()
                && !state.isMember()
                && state.founding().isEmpty()
                && !state.record().names().isEmpty()) {
            throw new IllegalArgumentException("this storage has begun to form a group with "
                    + state.record().names() + "; start the replica with its voters until the group is formed");
        }
    }

    /**
     * The known peers lack a voter that was never reached, and include any other process that has sent a frame. The
     * operator must confirm each difference. Without one known peer, old and new majorities still overlap.
     */
    private static boolean fits(Membership given, Set<PeerId> known, Set<PeerId> confirmed) {
        List<PeerId> added =
                given.voters().stream().filter(peer -> !known.contains(peer)).toList();
        List<PeerId> dropped =
                known.stream().filter(peer -> !given.contains(peer)).toList();
        return given.witnesses().isEmpty()
                && confirmed.containsAll(added)
                && confirmed.containsAll(dropped)
                && dropped.size() <= 1;
    }
}
