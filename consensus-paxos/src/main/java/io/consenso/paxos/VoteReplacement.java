// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.LostEntry;
import io.consenso.engine.LostEntry.Report;
import io.consenso.engine.MembershipChange;
import io.consenso.engine.MembershipCodec;
import io.consenso.paxos.internal.log.HardState;
import io.consenso.paxos.internal.quorum.Configurations;
import io.consenso.paxos.internal.quorum.Quorums;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides what takes the place of a vote that cannot be read. If a value was chosen with this vote, the new record has
 * that value, and at least the ballot in which it was chosen.
 *
 * <p>It copies the entry of one member if that member knows it to be chosen, or if its ballot is at least that of the
 * lost vote. If that ballot is unknown, the promised one is used. If all other voters decide, it takes the highest
 * vote. If there is none, it writes a no-op with a ballot below all others.
 */
final class VoteReplacement {
    /** Below every ballot that a member issues. So any vote wins against such a record, as against a gap. */
    private static final long NO_VOTE = Ballot.ZERO + 1;

    private final LostEntry lost;
    private final PaxosOptions options;
    private final HardState stored;

    VoteReplacement(LostEntry lost, PaxosOptions options) {
        this.lost = lost;
        this.options = options;
        stored = lost.hardState().map(HardState::decode).orElse(HardState.INITIAL);
    }

    /** Returns an empty batch if the reports do not suffice. */
    Log.Batch decide() {
        return lost.reports().stream()
                .flatMap(report -> report.entry().filter(vote -> outranksLostVote(report, vote)).stream())
                .findFirst()
                .or(() -> members().flatMap(this::highestOfAll))
                .map(this::store)
                .orElse(Log.Batch.EMPTY);
    }

    /** The lost vote was at most for the promised ballot. All proposals from that of a choice on have its value. */
    private boolean outranksLostVote(Report report, Entry vote) {
        return report.commitIndex() >= lost.index()
                || vote.epoch() >= lost.epochAt(lost.index()).orElse(stored.promised());
    }

    /** Returns the members that decide the slot, unless a peer knows that it is chosen. */
    private Optional<Membership> members() {
        return lost.reports().stream()
                .filter(report -> report.members().isPresent())
                .max(Comparator.comparingLong(Report::commitIndex))
                .filter(newest -> newest.commitIndex() < lost.index())
                .flatMap(newest -> withOwnChanges(newest.members().orElseThrow(), newest.commitIndex()));
    }

    /** The stored watermark of a peer lags. A change after it counts if it is more than the window before the slot. */
    private Optional<Membership> withOwnChanges(Membership reported, long chosen) {
        long last = lost.index() - options.slotsMax() - 1;
        if (last <= chosen) {
            return Optional.of(reported);
        } else if (last > stored.watermark() || chosen < lost.log().floor().index()) {
            return Optional.empty();
        }
        Membership members = reported;
        for (long slot = chosen + 1; slot <= last; slot++) {
            List<Entry> value = readable(slot);
            if (value.isEmpty()) {
                return Optional.empty();
            } else if (value.getFirst().kind() == Entry.Kind.MEMBERSHIP) {
                members = MembershipCodec.after(members, value.getFirst().payload());
            }
        }
        return Optional.of(members);
    }

    private List<Entry> readable(long slot) {
        try {
            return lost.log().entries(slot, slot + 1, 1);
        } catch (UncheckedIOException _) {
            return List.of();
        }
    }

    /** Returns the highest vote of the other voters if no value can be chosen without one of them, as in phase 1. */
    private Optional<Entry> highestOfAll(Membership members) {
        long slot = lost.index();
        List<Report> voters = deciding(members);
        if (voters.isEmpty()) {
            return Optional.empty();
        }
        Entry none = new Entry(slot, NO_VOTE, Entry.Kind.NOOP, Bytes.EMPTY);
        return voters.stream()
                .flatMap(report -> report.entry().stream())
                .max(Comparator.comparingLong(Entry::epoch))
                .or(() -> slot > stored.watermark() ? Optional.of(none) : Optional.empty());
    }

    /** Returns the reports of the other voters if they meet every write quorum of the slot; otherwise none. */
    private List<Report> deciding(Membership members) {
        Configurations configurations = new Configurations(lost.self(), _ -> false, options, members);
        Quorums quorums = configurations.at(lost.index());
        List<Report> voters = lost.ofAllVoters(awaited(configurations));
        // If the other voters can elect a leader, wait for that election. Until then, a removed leader could still
        // count the lost vote.
        boolean isNeeded = isNeeded(configurations.at(0)) || isNeeded(configurations.at(Long.MAX_VALUE));
        List<PeerId> reporting = voters.stream().map(Report::peer).toList();
        return isNeeded && quorums.meetsEveryQ2(reporting) ? voters : List.of();
    }

    /**
     * Returns the members whose voters must report. Those that leave may be gone, although no peer knows yet that the
     * change is complete. They are not needed in a slot of the new voters, if these elect a leader only all together:
     * that leader hears of each value that an old one could still choose with the lost vote.
     */
    private Membership awaited(Configurations configurations) {
        long lastOfOld = configurations.lastOfOldVoters();
        return 0 < lastOfOld && lastOfOld < lost.index() && isNeeded(configurations.at(lost.index()))
                ? MembershipChange.complete(configurations.membership(), lost.index())
                : configurations.membership();
    }

    private boolean isNeeded(Quorums quorums) {
        List<PeerId> others = quorums.voters().stream()
                .filter(peer -> !peer.equals(lost.self()))
                .toList();
        return !quorums.isQ1(others);
    }

    /** A replica with a record of a ballot must have promised this ballot. */
    private Log.Batch store(Entry vote) {
        Optional<Bytes> raised = vote.epoch() > stored.promised()
                ? Optional.of(new HardState(vote.epoch(), stored.watermark(), stored.incarnation()).encode())
                : Optional.empty();
        return new Log.Batch(raised, OptionalLong.empty(), List.of(vote), Optional.empty());
    }
}
