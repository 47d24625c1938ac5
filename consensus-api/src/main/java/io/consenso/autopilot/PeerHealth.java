// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.PeerId;
import io.consenso.Standing.Phase;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells a member in which condition the other processes are, from their answers.
 *
 * @param settleNanos how long a founder may take longer than the others to become a member
 */
record PeerHealth(GroupView now, long settleNanos) {
    /** Returns whether the peer has the storage that the group knows, and is ready. */
    boolean isHealthy(PeerId peer) {
        return canVote(peer) && now.says(peer, report -> report.health().isReady());
    }

    /**
     * Returns whether a repair can count on the peer. A member with other replies may be unready to stop a rollout, but it
     * still stores the log and votes.
     */
    boolean canVote(PeerId peer) {
        return now.members().contains(peer)
                && now.says(
                        peer,
                        report -> report.phase() == Phase.MEMBER
                                && (report.health().isReady()
                                        || (report.health().isLive() && report.hasOtherReplies()))
                                && !isForeign(peer)
                                && !hasOtherStorage(peer, report));
    }

    /** Returns whether the peer runs, and has no data that would keep it from following this group. */
    boolean isUsable(PeerId peer) {
        return now.says(peer, report -> report.health().isLive()) && !isForeign(peer);
    }

    /** Returns whether this member has said that it lacks its storage, after the members last changed. */
    boolean hasLostStorage(PeerId peer) {
        Answer answer = now.answers().get(peer);
        if (answer == null || !isUsable(peer) || peer.equals(now.self())) {
            return false;
        }
        long sinceChange = answer.askedAtNanos() - now.membersSinceNanos();
        return switch (answer.report().phase()) {
            case EMPTY, RESTORED -> sinceChange >= 0;
            // It cannot become a member by itself if another founder is gone.
            case FOUNDING -> sinceChange >= settleNanos;
            case OUTSIDE, MEMBER -> sinceChange >= 0 && hasOtherStorage(peer, answer.report());
        };
    }

    /** As {@link #hasLostStorage}, but the members have not changed for some time. */
    boolean hasLongLostStorage(PeerId peer) {
        Answer answer = now.answers().get(peer);
        return answer != null && hasLostStorage(peer) && answer.askedAtNanos() - now.membersSinceNanos() >= settleNanos;
    }

    /**
     * Returns whether the peer's storage differs from the one that the group knows. Before its first change, the
     * membership contains no storage ids. All members are founders then, so a peer that reports being outside the group
     * cannot have its original storage.
     */
    private boolean hasOtherStorage(PeerId peer, Report report) {
        long known = now.members().member(peer).storageId();
        return known == 0
                ? report.phase() == Phase.OUTSIDE
                : known != report.standing().storageId();
    }

    /** Returns whether the peer knows committed members that this process lacks. */
    boolean isAhead(PeerId peer) {
        return !isForeign(peer)
                && now.says(
                        peer, report -> report.membersIndex() > now.members().index());
    }

    /** Returns whether the peer has said that it has the data of another group or history. */
    boolean isForeign(PeerId peer) {
        return now.says(peer, report -> differs(report) || isOfEarlierGroup(peer, report));
    }

    private boolean differs(Report report) {
        if (!report.hasGroup()) {
            return report.phase() == Phase.RESTORED;
        }
        Report own = now.own();
        return !report.standing().founders().equals(own.standing().founders())
                || report.identity()
                        .flatMap(other -> own.identity().filter(other::differsFrom))
                        .isPresent();
    }

    /**
     * Returns whether the peer has the id of an earlier group, while this group has no id to compare it with.
     *
     * <p>A new group has no id while one of its members is silent. Only a member can learn the id earlier than this
     * ready replica. So if the peer knows an id, but is no member or has another storage, the id is that of another
     * group.
     */
    private boolean isOfEarlierGroup(PeerId peer, Report report) {
        return report.groupId() != 0
                && now.own().groupId() == 0
                && now.own().health().isReady()
                && (!now.members().contains(peer) || hasOtherStorage(peer, report));
    }

    /** Says what is wrong with these peers. */
    String describe(List<PeerId> peers) {
        return peers.stream().map(peer -> peer + " " + describe(peer)).collect(Collectors.joining("; "));
    }

    String describe(PeerId peer) {
        Optional<Report> report = now.report(peer);
        if (report.isEmpty()) {
            return "does not answer (" + remedyForSilence(peer) + ")";
        } else if (isForeign(peer)) {
            return "has the data of another group or history (if that is the wrong one, move it aside there)";
        } else if (now.members().contains(peer) && hasLostStorage(peer)) {
            return report.get().phase() == Phase.FOUNDING
                    ? "has lost its data, or still founds the group"
                    : "has lost its data";
        }
        return "is not ready ("
                + report.get()
                        .health()
                        .problem()
                        .orElse(now.wanted().isStandby(peer) ? "not added yet" : "not a voter yet")
                + ")";
    }

    /** Only a healthy majority can remove a member. */
    private String remedyForSilence(PeerId peer) {
        if (!now.wanted().contains(peer)) {
            return "start it, so that it can be removed";
        }
        Set<PeerId> voters = now.members().voters();
        return 2 * voters.stream().filter(this::canVote).count() > voters.size()
                ? "start it, or take it from the wanted members"
                : "start it";
    }
}
