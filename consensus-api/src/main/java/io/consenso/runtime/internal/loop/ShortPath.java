// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.log.PeerStorages;
import io.consenso.runtime.internal.core.log.WriteCounts;
import io.consenso.runtime.internal.wire.Envelope;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Lets a run of the loop skip the work whose inputs have not changed. Loop lane only.
 *
 * <p>A replica is <em>steady</em> if its {@link Duties} allowed that at the end of its last full run. A run then skips
 * {@link Operations}, {@link GroupEntries} and the checks of the members. A frame of the engine whose envelope differs
 * from the last one of its sender only in the write counts also skips the checks of the envelope, because they would have
 * the same results. Every other frame, every input or wake-up for a duty, and every change of the role, the leader or the
 * members, causes a full run.
 */
final class ShortPath {
    /** One full run in this time bounds the delay if a part has not reported its work. */
    private static final long STEADY_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    /** That time grows with the other timers if many groups are awake, or most of their runs would be full ones. */
    private static final int SLOWDOWN_MAX = 3;

    private final PeerStorages peers;
    private boolean isSteady;
    private long steadyUntilNanos;
    private @Nullable KnownSender senders;
    private int sendersRevision;

    /** The last accepted envelope of a peer's engine. */
    record KnownSender(
            PeerId peer,
            Envelope.Constants constants,
            long storageId,
            WriteCounts.Seen count,
            boolean isLeader,
            @Nullable KnownSender next) {}

    ShortPath(PeerStorages peers) {
        this.peers = peers;
    }

    boolean isSteady() {
        return isSteady;
    }

    /** Call it before the inputs of a run. */
    void begin(boolean isDisturbed, long nowNanos) {
        if (isDisturbed || (isSteady && nowNanos - steadyUntilNanos >= 0)) {
            leave();
        }
    }

    /** Makes this run a full one. */
    void attend() {
        isSteady = false;
    }

    /** Makes this run a full one, and checks the next envelope of each peer. */
    void leave() {
        isSteady = false;
        senders = null;
    }

    /** Follows a poll. Returns whether the role, the leader and the members are the same. */
    boolean follow(Progress before, Progress after) {
        boolean isSame = before.role() == after.role()
                && before.epoch() == after.epoch()
                && Objects.equals(before.leader(), after.leader())
                && Objects.equals(before.membership(), after.membership());
        leaveUnless(isSame);
        if (after.successor().isPresent()
                || after.fetch().isPresent()
                || !after.refused().isEmpty()) {
            attend();
        }
        return isSame;
    }

    /**
     * Call it at the end of a full run.
     *
     * @param slowdown how often the speed of the replica's timers is halved
     */
    void end(boolean areDutiesIdle, int slowdown, long nowNanos) {
        leaveUnless(areDutiesIdle);
        isSteady = areDutiesIdle;
        steadyUntilNanos = nowNanos + (STEADY_NANOS_MAX << Math.min(slowdown, SLOWDOWN_MAX));
    }

    void leaveUnless(boolean condition) {
        if (!condition) {
            leave();
        }
    }

    /** Returns the sender if the envelope of this frame needs no checks. */
    @Nullable
    KnownSender find(PeerId from, Bytes frame) {
        KnownSender sender = sendersRevision == peers.revision() ? senders : null;
        while (sender != null && !sender.peer.equals(from)) {
            sender = sender.next;
        }
        return sender != null && sender.constants.matches(frame) ? sender : null;
    }

    /** Records an accepted frame of the engine. */
    void remember(PeerId from, Bytes frame, long storageId, WriteCounts.Seen count, boolean isLeader) {
        forget(from);
        senders = new KnownSender(from, Envelope.Constants.of(frame), storageId, count, isLeader, senders);
    }

    /** Checks the next envelope of this peer. */
    void forget(PeerId peer) {
        senders = sendersRevision == peers.revision() ? without(senders, peer) : null;
        sendersRevision = peers.revision();
    }

    private static @Nullable KnownSender without(@Nullable KnownSender first, PeerId peer) {
        if (first == null || first.peer.equals(peer)) {
            return first == null ? null : first.next;
        }
        return new KnownSender(
                first.peer, first.constants, first.storageId, first.count, first.isLeader, without(first.next, peer));
    }
}
