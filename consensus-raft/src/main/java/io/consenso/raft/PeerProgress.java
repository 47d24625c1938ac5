// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.PeerId;
import io.consenso.engine.parts.CatchUpPace;
import io.consenso.engine.parts.Window;

/**
 * Tracks the replication to one peer. {@code match} is the highest index that the peer has acknowledged; it never
 * decreases. {@code next} is the index where the next append starts. The leader raises it when it sends entries, before
 * the peer acknowledges them.
 */
final class PeerProgress {
    /** How the leader sends entries to the peer. */
    enum Mode {
        /** One append at a time, until the peer accepts one. The leader does not know yet where the two logs differ. */
        PROBE,
        /** Many appends, without waiting for each acknowledgement. */
        REPLICATE,
        /** No appends, because the peer fetches a snapshot. */
        SNAPSHOT
    }

    private static final long BYTES_AFTER_LOSS = 256 << 10;

    private final PeerId peer;
    private final boolean isWitness;
    private final RaftOptions options;
    private final Window inFlight = new Window();
    private final CatchUpPace pace;
    private final long addedAt;
    private final long firstNext;
    private long removedAt = Long.MAX_VALUE;
    private long forgetAtNanos = Long.MAX_VALUE;
    private Mode mode = Mode.PROBE;
    private boolean isProbeSent;

    /** Whether an empty append has followed the probe, to find out whether the probe is lost. */
    private boolean isProbeChecked;

    private long match;
    private long next;
    private long sentCommit;
    private long round;
    private long heardAt;
    private long lastProgressAt;

    /** The index where the last rewind began to send again. */
    private long rewoundTo;

    /** A rejection of a lower index may answer an append from before the last rewind. */
    private long staleBelow;

    /**
     * The limit of the unacknowledged bytes. A further loss makes all appends behind it useless, so the limit is small after a
     * loss, and grows by what the peer acknowledges.
     */
    private long windowBytes;

    PeerProgress(PeerId peer, boolean isWitness, RaftOptions options, long next, long nowNanos) {
        this(peer, isWitness, options, next, nowNanos, 0);
    }

    private PeerProgress(PeerId peer, boolean isWitness, RaftOptions options, long next, long nowNanos, long addedAt) {
        this.peer = peer;
        this.isWitness = isWitness;
        this.addedAt = addedAt;
        this.options = options;
        this.next = next;
        firstNext = next;
        windowBytes = options.inFlightBytesMax();
        pace = new CatchUpPace(nowNanos);
        heardAt = nowNanos;
        lastProgressAt = nowNanos;
    }

    /**
     * Starts the replication to a peer that the entry at {@code index} adds. The peer may have been a member before in
     * this term, with another storage. Late acknowledgements of that storage are below {@code index}. So lower
     * acknowledgements only tell where to continue, and a rejection can revoke them.
     */
    static PeerProgress added(PeerId peer, boolean isWitness, RaftOptions options, long index, long nowNanos) {
        return new PeerProgress(peer, isWitness, options, index, nowNanos, index);
    }

    PeerId peer() {
        return peer;
    }

    /** Returns whether the peer receives entries without commands. */
    boolean isWitness() {
        return isWitness;
    }

    CatchUpPace pace() {
        return pace;
    }

    Mode mode() {
        return mode;
    }

    /** Returns the highest index that the peer has acknowledged, or 0 if it lacks the entry that added it. */
    long match() {
        return isMatchCertain() ? match : 0;
    }

    boolean hasAcknowledged() {
        return match > 0;
    }

    private boolean isMatchCertain() {
        return match >= addedAt;
    }

    long next() {
        return next;
    }

    /** Returns the number of the newest round of reads that the peer has answered. */
    long round() {
        return round;
    }

    long heardAt() {
        return heardAt;
    }

    /** Returns the highest commit index that was sent to the peer. */
    long sentCommit() {
        return sentCommit;
    }

    void heard(long nowNanos) {
        heardAt = nowNanos;
    }

    void answered(long newRound) {
        round = Math.max(round, newRound);
    }

    void commitSent(long commit) {
        sentCommit = Math.max(sentCommit, commit);
    }

    /** Returns the limit of the next append, which is lower after a loss. */
    long appendBytes(long bytesMax) {
        return windowBytes < options.inFlightBytesMax() ? Math.min(bytesMax, windowBytes) : bytesMax;
    }

    boolean mayAppend(long lastIndex) {
        return next <= Math.min(lastIndex, removedAt)
                && switch (mode) {
                    case PROBE -> !isProbeSent;
                    case REPLICATE ->
                        inFlight.count() < options.inFlightMessagesMax() && inFlight.bytes() < windowBytes;
                    case SNAPSHOT -> false;
                };
    }

    /** Records that an append was sent whose last entry is at {@code lastIndex}. */
    void sent(long lastIndex, long bytes, long nowNanos) {
        if (mode == Mode.PROBE) {
            isProbeSent = true;
            isProbeChecked = false;
            lastProgressAt = nowNanos;
            return;
        }
        if (inFlight.count() == 0) {
            lastProgressAt = nowNanos;
        }
        inFlight.add(lastIndex, bytes);
        next = lastIndex + 1;
    }

    /**
     * Returns whether the peer has made no progress for a heartbeat interval although it owes an answer. The last
     * message may be lost, or only slow.
     */
    boolean isStalled(long nowNanos) {
        boolean isWaiting = switch (mode) {
            case PROBE -> isProbeSent;
            case REPLICATE -> match < next - 1;
            case SNAPSHOT -> true;
        };
        return isWaiting
                && nowNanos - lastProgressAt >= options.heartbeatInterval().toNanos();
    }

    /** Restarts the wait for an answer. The caller follows an unanswered probe with an empty append. */
    void retry(long nowNanos) {
        isProbeChecked = isProbeSent;
        // The rejection of the empty append must count. Older ones may still wait in a long queue.
        staleBelow = Math.min(staleBelow, next - 1);
        lastProgressAt = nowNanos;
    }

    /** Records that the peer has all entries up to {@code index}. Returns false if this was known before. */
    boolean accepted(long index, long firstIndex, long nowNanos) {
        if (index <= match) {
            if (mode == Mode.PROBE && isProbeChecked && index == next - 1) {
                // The logs match, but the probe is lost. See mayRewindTo for a peer that keeps losing entries.
                isProbeSent = false;
                mode = next > rewoundTo ? Mode.REPLICATE : Mode.PROBE;
            }
            return false;
        }
        match = index;
        next = Math.max(next, match + 1);
        long bytesBefore = inFlight.bytes();
        inFlight.releaseTo(match);
        windowBytes += Math.min(bytesBefore - inFlight.bytes(), options.inFlightBytesMax() - windowBytes);
        lastProgressAt = nowNanos;
        if (mode != Mode.REPLICATE && next >= firstIndex) {
            next = match + 1;
            mode = Mode.REPLICATE;
        }
        return true;
    }

    /** Returns whether a rejection answers a recent append. Returns false for a late or repeated rejection. */
    boolean isCurrent(long rejectedIndex) {
        return switch (mode) {
            case PROBE -> rejectedIndex == next - 1;
            case REPLICATE ->
                (rejectedIndex > match || !isMatchCertain()) && rejectedIndex >= staleBelow && rejectedIndex < next;
            case SNAPSHOT -> false;
        };
    }

    /**
     * Returns whether the leader may send from {@code index} on again without a probe. A peer that has received nothing
     * of the last rewind may be dropping all entries, so it gets only probes.
     */
    boolean mayRewindTo(long index) {
        return mode == Mode.REPLICATE && isMatchCertain() && index > rewoundTo;
    }

    /**
     * Sends the entries from {@code index} on again, and goes on with new ones. So a later append reveals a further
     * loss, while a lost probe would stop the peer for a heartbeat interval or two.
     */
    void rewindTo(long index) {
        staleBelow = next - 1;
        next = Math.max(match + 1, index);
        rewoundTo = next;
        windowBytes = Math.min(windowBytes, BYTES_AFTER_LOSS);
        // The peer has the earlier appends, but they may still wait for its disk.
        inFlight.removeAfter(next - 1);
    }

    /** Sends probes from {@code index} on, or from the first unacknowledged index if that is higher. */
    void probeFrom(long index) {
        if (!isMatchCertain()) {
            match = Math.min(match, index - 1);
        }
        mode = Mode.PROBE;
        isProbeSent = false;
        staleBelow = 0;
        next = Math.max(match + 1, index);
        inFlight.clear();
    }

    /** Sends all unacknowledged entries again. */
    void probe() {
        probeFrom(hasAcknowledged() ? match + 1 : firstNext);
    }

    /** Sends many appends from the start. This acknowledges nothing: the peer still checks each append. */
    void skipProbe() {
        mode = Mode.REPLICATE;
    }

    /** Ends the probes if the peer has the whole log. No append would end them while the group is idle. */
    void resumeIfComplete(long lastIndex, long nowNanos) {
        // An earlier answer may have been sent before the connection ended.
        boolean isNew = nowNanos - lastProgressAt >= options.heartbeatInterval().toNanos();
        if (mode == Mode.PROBE && match() == lastIndex && isNew) {
            mode = Mode.REPLICATE;
        }
    }

    void offered(long nowNanos) {
        mode = Mode.SNAPSHOT;
        inFlight.clear();
        lastProgressAt = nowNanos;
    }

    /** Ends the replication with the entry at {@code index}, which removes the peer. */
    void removedAt(long index) {
        removedAt = Math.min(removedAt, index);
    }

    boolean isRemoved() {
        return removedAt < Long.MAX_VALUE;
    }

    /** Returns the index of the last entry that the peer receives. */
    long lastWanted() {
        return removedAt;
    }

    /**
     * Returns whether the leader can forget the removed peer. The peer has this duration to learn that its removal is
     * committed.
     */
    boolean isForgotten(long commitIndex, long nowNanos, long durationNanos) {
        if (commitIndex >= removedAt) {
            forgetAtNanos = Math.min(forgetAtNanos, nowNanos + durationNanos);
        }
        return nowNanos >= forgetAtNanos;
    }
}
