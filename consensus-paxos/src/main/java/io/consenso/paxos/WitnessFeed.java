// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.MembershipCodec;
import io.consenso.engine.parts.OldEntries;
import io.consenso.engine.parts.WitnessPace;
import io.consenso.paxos.OpenProposals.Proposed;
import io.consenso.paxos.internal.quorum.Quorums;
import io.consenso.spi.Entry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the witnesses receive a proposal, and how far they may know the log to be chosen. A witness has no
 * commands to pass on, so it must stay behind the voters with data. See {@link OldEntries} and {@link WitnessPace}.
 *
 * <p>A witness gets a proposal that a voter with data lacks only if the leader can then go on without that voter. Otherwise
 * this leader would step down, and its successor would need the command for which the witness has voted.
 *
 * <p>A witness learns that a slot is chosen only when the voters with data durably know this. Late voters are excepted,
 * and the leader can be one of them.
 */
final class WitnessFeed {
    private final PaxosState state;
    private final Peers peers;
    private final OpenProposals open;
    private final OldEntries old;
    private final WitnessPace pace;

    /** Proposals that the witnesses have not received yet, without commands, by slot. */
    private final TreeMap<Long, Entry> held = new TreeMap<>();

    /** The last slot in which this leader has proposed. */
    private long lastProposed;

    /** The last slot that may hold something else than a no-op. An earlier leader may not have reported its last ones. */
    private long lastValue;

    /** The new voters, while the last proposed step of a change lets them decide. */
    private @Nullable Quorums proposedVoters;

    WitnessFeed(PaxosState state, Peers peers, OpenProposals open) {
        this.state = state;
        this.peers = peers;
        this.open = open;
        lastValue = state.chosen();
        old = new OldEntries(state.heartbeatNanos(), state.now());
        pace = new WitnessPace(old, state.electionTimeoutNanos(), state.now());
    }

    void proposed(Entry entry) {
        lastProposed = Math.max(lastProposed, entry.index());
        lastValue = entry.kind() == Entry.Kind.NOOP ? lastValue : Math.max(lastValue, entry.index());
        if (entry.kind() == Entry.Kind.MEMBERSHIP) {
            proposedVoters = MembershipCodec.decode(entry.payload())
                    .change()
                    .filter(Membership.Change::isDecided)
                    .map(change -> Quorums.of(change.voters(), state.options()))
                    .orElse(null);
        }
    }

    /** Records that a voter has stored the log up to this slot. */
    void stored(PeerId voter, long slot) {
        pace.stored(voter, slot, state.now());
    }

    void forget(PeerId peer) {
        pace.forget(peer);
    }

    /** Keeps proposals that were sent to the voters with data, until {@link #release} returns them. */
    void hold(List<Entry> entries) {
        if (hasWitnesses()) {
            entries.forEach(entry -> held.put(entry.index(), entry.forWitness()));
        }
    }

    /** Returns whether the voter is a witness that must not receive the proposal yet. */
    boolean isHeld(Entry entry, PeerId voter) {
        return held.containsKey(entry.index()) && state.isWitness(voter);
    }

    /**
     * Removes and returns the held proposals that the voters with data have stored, except those voters that are late.
     * Call this in every poll.
     */
    List<Entry> release() {
        old.update(lastProposed, state.now());
        if (held.isEmpty()) {
            return List.of();
        }
        List<Entry> released = new ArrayList<>();
        while (!held.isEmpty() && isStoredByOthers(held.firstKey())) {
            pace.released(held.firstKey(), state.now());
            released.add(held.pollFirstEntry().getValue());
        }
        return Collections.unmodifiableList(released);
    }

    /** Returns whether a voter with data has stored the proposal, and all others that are not late. */
    private boolean isStoredByOthers(long slot) {
        Proposed proposed = open.get(slot);
        if (proposed == null) {
            return true;
        }
        boolean isStored = false;
        long missed = 0;
        for (PeerId voter : state.quorumsAt(slot).voters()) {
            if (!state.isWitness(voter)) {
                boolean hasVoted = proposed.votes().contains(voter);
                isStored |= hasVoted;
                if (!hasVoted && slot > lastWithout(voter)) {
                    return false;
                }
                missed = hasVoted ? missed : Math.max(missed, Math.min(peers.get(voter).votedTo + 1, slot));
            }
        }
        return isStored && (missed == 0 || canGoOn(proposed, missed));
    }

    /**
     * Returns whether the witnesses complete a write quorum for the proposal, and the new voters of a change have one too.
     * A peer counts only if it has answered since the voters became late, because the same fault may have cut it off.
     *
     * @param missed the first slot for which no late voter has voted
     */
    private boolean canGoOn(Proposed proposed, long missed) {
        List<PeerId> answering = state.membership().members().keySet().stream()
                .filter(peer -> old.wasOld(missed, peers.heardAt(peer)))
                .toList();
        Set<PeerId> votes = new HashSet<>(proposed.votes());
        answering.stream().filter(state::isWitness).forEach(votes::add);
        return state.quorumsAt(proposed.entry().index()).isQ2(votes)
                && Objects.requireNonNullElse(proposedVoters, state.quorumsAt(Long.MAX_VALUE))
                        .isQ2(answering);
    }

    /** Returns the last slot whose proposal the witnesses may receive without the vote of this voter. */
    private long lastWithout(PeerId voter) {
        long heardAt = peers.heardAt(voter);
        return isLate(voter) ? pace.limit(voter, heardAt, state.now()) : old.last();
    }

    private boolean isLate(PeerId voter) {
        return peers.get(voter).votedTo < old.last();
    }

    /** Returns how far the peer may know the log to be chosen. */
    long watermarkFor(PeerId peer) {
        return state.isWitness(peer) ? watermarkForWitnesses() : state.chosen();
    }

    /**
     * Returns the last slot up to which the voters with data durably know the log to be chosen, except those that are
     * late. If a witness knew more, a restarted replica would have to learn it, and the witness has no commands to send.
     */
    long watermarkForWitnesses() {
        long watermark = isLate(state.self()) ? state.chosen() : state.durableChosen();
        // A leader that has lost its vote is not asked after an election, so a voter must know as much.
        long anywhere = state.isVoter() ? state.durableChosen() : 0;
        for (PeerId voter : state.otherVoters()) {
            if (!state.isWitness(voter)) {
                anywhere = Math.max(anywhere, peers.get(voter).durablyKnown);
                watermark = isLate(voter) ? watermark : Math.min(watermark, peers.get(voter).durablyKnown);
            }
        }
        return Math.min(watermark, anywhere);
    }

    /** Returns whether there are witnesses that may not know yet that the last commands are chosen. */
    boolean isWatermarkBehind() {
        return hasWitnesses() && open.isEmpty() && watermarkForWitnesses() < lastValue;
    }

    private boolean hasWitnesses() {
        return state.configurations().hasWitnesses()
                && state.otherVoters().stream().anyMatch(state::isWitness);
    }
}
