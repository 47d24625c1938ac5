// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.parts.CatchUpPace;
import io.consenso.spi.Entry;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Replicates the leader's log to all peers (3.5). */
final class Replication {
    private final RaftState state;
    private final Map<PeerId, PeerProgress> peers = new LinkedHashMap<>();

    private final WitnessFeed witnesses;

    /** Room for {@link #majorityReached} to sort the values of the voters. */
    private long[] values = new long[0];

    /** When a member without a vote may receive its next entries, if one waits for that. */
    private long wakeAtNanos = Long.MAX_VALUE;

    /** Starts replication. At first it assumes that every peer has the leader's whole log. */
    Replication(RaftState state) {
        this.state = state;
        long next = state.log().lastIndex() + 1;
        witnesses = new WitnessFeed(state, this);
        for (PeerId peer : state.memberships().everyone()) {
            peers.put(peer, new PeerProgress(peer, state.isWitness(peer), state.options(), next, state.now()));
        }
        membershipChanged();
    }

    /**
     * Sends entries to the former leader without a probe, because both had the same log at the hand-over. If its disk
     * hangs, it answers no probe. But it must apply the commands that it has held back, to answer their callers.
     */
    void handedOverBy(PeerId predecessor) {
        PeerProgress peer = peers.get(predecessor);
        if (peer != null && !peer.isRemoved()) {
            peer.skipProbe();
        }
    }

    /**
     * Starts to replicate to the peers that the newest membership adds. The peers that it removes receive the log up to
     * the entry that removes them.
     */
    void membershipChanged() {
        Membership membership = state.membership();
        for (PeerProgress peer : peers.values()) {
            if (!membership.contains(peer.peer())) {
                peer.removedAt(membership.index());
                witnesses.forget(peer.peer());
            }
        }
        for (PeerId member : membership.members().keySet()) {
            PeerProgress known = peers.get(member);
            if (known == null || known.isRemoved()) {
                peers.put(
                        member,
                        PeerProgress.added(
                                member, state.isWitness(member), state.options(), membership.index(), state.now()));
            }
        }
        peers.remove(state.self());
    }

    Collection<PeerProgress> peers() {
        return peers.values();
    }

    PeerProgress peer(PeerId id) {
        PeerProgress peer = peers.get(id);
        if (peer == null) {
            throw new InvariantViolation(id + " is not a peer of this leader");
        }
        return peer;
    }

    /** Records that the peer has answered a message of this leader. */
    void heard(PeerId from) {
        PeerProgress peer = peers.get(from);
        if (peer != null) {
            peer.heard(state.now());
        }
    }

    /** Returns the highest index that this member has acknowledged. */
    long matchOf(PeerId member) {
        return peer(member).match();
    }

    /** Returns whether this member answers and receives all new entries. */
    boolean isActive(PeerId member) {
        PeerProgress peer = peer(member);
        return peer.mode() == PeerProgress.Mode.REPLICATE
                && peer.hasAcknowledged()
                && state.now() - peer.heardAt() < state.electionTimeoutNanos() / 2;
    }

    /** Returns the highest value that a majority of the voters has reached. */
    long majorityReached(ToLongFunction<PeerProgress> value, long own) {
        long reached = Long.MAX_VALUE;
        for (List<PeerId> voters : state.quorum().voterSets()) {
            reached = Math.min(reached, majorityReached(voters, value, own));
        }
        return reached;
    }

    private long majorityReached(List<PeerId> voters, ToLongFunction<PeerProgress> value, long own) {
        if (values.length != voters.size()) {
            values = new long[voters.size()];
        }
        for (int i = 0; i < values.length; i++) {
            PeerId voter = voters.get(i);
            values[i] = voter.equals(state.self()) ? own : value.applyAsLong(peer(voter));
        }
        Arrays.sort(values);
        return values[(values.length - 1) / 2];
    }

    /**
     * Sends every peer the entries that it lacks, within the limit for unacknowledged messages. Sends a separate
     * message with the commit index only when the whole log is committed. Otherwise the next append carries it, or this
     * method runs again when the last entry is committed.
     */
    void replicate() {
        witnesses.beforePoll();
        wakeAtNanos = Long.MAX_VALUE;
        boolean isQuiet = state.log().lastIndex() == state.commitIndex();
        for (PeerProgress peer : peers.values()) {
            replicate(peer);
            long commit = knownCommit(peer);
            if (isQuiet && commit > peer.sentCommit()) {
                state.send(peer.peer(), new Message.CommitNotice(state.term(), commit));
                peer.commitSent(commit);
            }
        }
    }

    long wakeAtNanos() {
        return wakeAtNanos;
    }

    private void replicate(PeerProgress peer) {
        long last = witnesses.lastFor(peer);
        if (peer.mayAppend(last) && isBehindLog(peer)) {
            offer(peer);
        } else if (peer.mayAppend(last) && !state.quorum().others().contains(peer.peer())) {
            replicateInSteps(peer, last);
        } else {
            boolean isLoaded = true;
            while (isLoaded && peer.mayAppend(last)) {
                isLoaded = !appendNext(peer, last, state.options().entriesBytesMax())
                        .isEmpty();
            }
        }
    }

    private void replicateInSteps(PeerProgress peer, long last) {
        CatchUpPace pace = peer.pace();
        if (pace.tryBeginStep(state.log().lastIndex(), state.now())) {
            long until = state.log()
                    .load(
                            peer.next(),
                            Math.min(pace.leftBytes(), state.options().inFlightBytesMax()));
            if (until <= peer.next()) {
                // The runtime polls when it has read the entries. The step then begins again.
                pace.interrupt();
                return;
            }
            while (peer.mayAppend(last) && pace.leftBytes() > 0 && peer.next() < until) {
                long bytesMax = Math.min(pace.leftBytes(), state.options().entriesBytesMax());
                pace.transferred(appendNext(peer, last, bytesMax));
            }
            if (peer.next() >= until) {
                pace.interrupt();
            }
        }
        if (peer.mayAppend(last)) {
            wakeAtNanos = Math.min(wakeAtNanos, pace.nextStepAtNanos());
        }
    }

    /** Sends one message with the next entries up to index {@code last}, and returns them. Sends none while they are read. */
    private List<Entry> appendNext(PeerProgress peer, long last, long bytesMax) {
        List<Entry> entries = state.log().loadedFrom(peer.next(), peer.appendBytes(bytesMax));
        if (entries.isEmpty()) {
            return entries;
        }
        long wanted = Math.min(peer.lastWanted(), last) - peer.next() + 1;
        List<Entry> sent = wanted < entries.size() ? entries.subList(0, (int) wanted) : entries;
        append(peer, witnesses.entriesFor(peer, sent));
        return sent;
    }

    private boolean isBehindLog(PeerProgress peer) {
        return peer.next() <= state.log().floor().index();
    }

    private void append(PeerProgress peer, List<Entry> entries) {
        long previous = peer.next() - 1;
        LogPosition position = new LogPosition(previous, state.log().termAt(previous));
        state.send(peer.peer(), new Message.Append(state.term(), position, state.commitIndex(), entries));
        if (!entries.isEmpty()) {
            peer.sent(previous + entries.size(), Entry.sizeOf(entries), state.now());
        }
        peer.commitSent(Math.min(state.commitIndex(), previous + entries.size()));
    }

    /** Offers the newest snapshot. It covers all compacted entries, because the log is never compacted beyond it. */
    private void offer(PeerProgress peer) {
        SnapshotMeta meta = state.snapshot()
                .orElseThrow(() -> new InvariantViolation("the log is compacted, but there is no snapshot"));
        InvariantViolation.check(
                meta.index() >= state.log().floor().index(),
                () -> "the log is compacted to " + state.log().floor() + ", the newest snapshot ends at "
                        + meta.index());
        if (meta.index() <= peer.lastWanted()) {
            state.send(peer.peer(), new Message.SnapshotOffer(state.term(), meta));
            peer.offered(state.now());
        }
    }

    void heartbeat(long round) {
        peers.values()
                .removeIf(peer -> peer.isForgotten(state.commitIndex(), state.now(), state.electionTimeoutNanos()));
        for (PeerProgress peer : peers.values()) {
            state.send(peer.peer(), new Message.Heartbeat(state.term(), knownCommit(peer), round));
            peer.commitSent(knownCommit(peer));
        }
    }

    /** Returns the commit index, limited to the entries that the peer has acknowledged. */
    private long knownCommit(PeerProgress peer) {
        return Math.min(state.commitIndex(), peer.match());
    }

    /**
     * Records that the peer has all entries up to {@code index}. Returns false if this was known before, or if the
     * leader does not replicate to the peer.
     */
    boolean accepted(PeerId from, long index) {
        PeerProgress peer = peers.get(from);
        if (peer == null) {
            return false;
        }
        if (index > state.log().lastIndex()) {
            throw new InvariantViolation(from + " acknowledges " + index + ", but the log ends at "
                    + state.log().lastIndex());
        }
        return peer.accepted(index, state.log().floor().index() + 1, state.now());
    }

    /**
     * Continues at the highest index where the two logs can still match. This skips all conflicting entries of a term
     * at once. If the logs certainly match there, an append was lost, and no probe is needed.
     */
    void rejected(PeerId from, Message.AppendRejected reply) {
        PeerProgress peer = peers.get(from);
        if (peer == null || !peer.isCurrent(reply.previousIndex())) {
            return;
        }
        LogPosition conflict = reply.conflict();
        if (peer.mayRewindTo(conflict.index() + 1) && state.log().contains(conflict)) {
            peer.rewindTo(conflict.index() + 1);
        } else {
            long match = state.log().lastWithTermAtMost(conflict.index(), conflict.epoch());
            peer.probeFrom(Math.min(reply.previousIndex(), match + 1));
        }
    }

    /**
     * Handles the answer to a heartbeat. The peer is reachable, so an append that it has not answered for a heartbeat
     * interval may be lost. An empty append finds that out, because the answer to a heartbeat says nothing about the log.
     */
    void answeredHeartbeat(PeerId from, long round) {
        PeerProgress peer = peers.get(from);
        if (peer == null) {
            return;
        }
        peer.answered(round);
        peer.resumeIfComplete(state.log().lastIndex(), state.now());
        if (!peer.isStalled(state.now())) {
            return;
        }
        peer.retry(state.now());
        if (peer.mode() == PeerProgress.Mode.SNAPSHOT || isBehindLog(peer)) {
            offer(peer);
        } else {
            // Ask whether the peer has the entry before the next one. Its answer tells where to continue.
            append(peer, List.of());
        }
    }

    /**
     * Starts again from the beginning for a peer that has lost its log. The first append contains the leader's last
     * entry, because the peer certainly lacks it.
     */
    void forgotten(PeerId id) {
        PeerProgress lost = peers.get(id);
        witnesses.forget(id);
        if (lost != null && !lost.isRemoved()) {
            peers.put(
                    id,
                    new PeerProgress(
                            id, lost.isWitness(), state.options(), state.log().lastIndex(), state.now()));
        }
    }

    /** Sends unacknowledged entries again, because they were probably lost with the connection. */
    void disconnected(PeerId id) {
        PeerProgress peer = peers.get(id);
        if (peer != null && peer.mode() == PeerProgress.Mode.REPLICATE) {
            peer.probe();
            peer.retry(state.now());
        }
    }
}
