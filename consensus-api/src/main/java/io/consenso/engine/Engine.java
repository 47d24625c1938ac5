// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import java.util.List;
import java.util.Set;

/**
 * A consensus protocol as a deterministic object, which uses no clock, thread, I/O or logger of its own. Each kind of
 * input has its own method. {@link #poll()} returns what the runtime must do.
 *
 * <p><b>Calls.</b> Only the runtime calls an engine, from one thread at a time. It calls {@link #tick} first, then the
 * other input methods, then {@code poll} once. The changes in {@link Ready#persist()} are visible in the engine's
 * {@link io.consenso.spi.LogView} before the next input, although they are not durable yet. The runtime calls
 * {@link #persisted} for each non-empty {@code persist}, in order.
 *
 * <p><b>Exceptions.</b> Any method may throw {@link InvariantViolation}, or {@link java.io.UncheckedIOException} from
 * reading the log. The engine is not called again after that. Invalid or outdated messages are ignored and cause no exception.
 *
 * @param <M> the engine's message type, a sealed interface
 */
public interface Engine<M> {
    /**
     * Sets the current time of the monotonic clock, which never decreases. The inputs until the next tick have arrived
     * before the clock was read. Leases depend on this order, because the process can be paused at any time.
     */
    void tick(long nowNanos);

    /**
     * Processes a message from a member of the group. The log of this replica may lack the entry that added the sender.
     */
    void receive(PeerId from, M message);

    /**
     * Proposes batches for the log. Proposals that the engine does not accept, for example because it is not the
     * leader, are returned in {@link Progress#refused()}.
     */
    void propose(List<Proposal> proposals);

    /**
     * Requests a linearizable read. Any replica accepts the request. The engine answers with a
     * {@link Progress.ReadGrant} or in {@link Progress#readsRefused()}. If messages are lost, it does not answer, and
     * the caller must send a new request with a new id.
     */
    void read(long readId);

    /** Does the same as {@link #read}, but a leader with a valid lease may grant the read without messages. */
    default void readByLease(long readId) {
        read(readId);
    }

    /**
     * Reports that the storage of a peer no longer counts, for example because it is lost. The engine must discard everything that
     * the peer has promised or acknowledged. No messages that the peer sent before will arrive.
     */
    void forgotten(PeerId peer);

    /**
     * Hands leadership over to this voter. Until it leads, this replica remains leader and reports the voter as
     * {@link Progress#successor()}. Ignored if this replica does not lead, if the voter cannot lead at once, or if a
     * hand-over is in progress. If the voter does not lead within an election timeout, this replica goes on as leader.
     * By default, always ignored.
     */
    default void transferLeadership(PeerId to) {}

    /**
     * Hands leadership over to the voter that can lead soonest, because this replica will stop. Ignored if the other
     * voters cannot elect a leader without this replica. By default, always ignored.
     */
    default void resign() {}

    /**
     * Stops leading at once, without a write, because this leader cannot commit and other voters can. Ignored if this
     * replica does not lead. By default, always ignored.
     *
     * @param abstainNanos how much later than usual this replica starts an election, unless another one has begun
     */
    default void stepDownAndAbstain(long abstainNanos) {}

    /**
     * Reports the members that could not serve clients as leader, in place of those of the last call. They still vote and
     * store entries, but a leader does not hand over to them. If this replica is among them, it refuses to take over, and
     * gives the others time to win an election. It must start one in the end, because perhaps no other voter can win. A
     * leader keeps leading. By default, ignored.
     */
    default void avoidAsLeaders(Set<PeerId> members) {}

    /**
     * Changes the members of the group. Ignored if this replica does not lead, if it is handing over, or if {@link
     * MembershipChange#refusal} returns a reason. As soon as the change has begun, {@link Progress#membership()}
     * contains it. The engine then completes it without further calls, even if the leader changes. By default,
     * ignores every request, so that each change fails at its timeout.
     *
     * @param requested derived from {@link Progress#membership()}
     */
    default void changeMembership(Membership requested) {}

    /** Reports that a peer's process has probably ended. This may be wrong. */
    void disconnected(PeerId peer);

    /**
     * Reports that a congested link explains why a peer was silent in this interval. If its last message arrived within the
     * interval, the timeouts for that peer should count from the end of the interval. This is a hint: it must not extend a
     * lease or confirm a read. Unlike other inputs, it precedes the {@link #tick} in which a timeout would end. By default,
     * ignored.
     *
     * @param toNanos earlier than the time of the next tick
     */
    default void excuseSilence(PeerId peer, long fromNanos, long toNanos) {}

    /**
     * Reports that the disk of this leader completes no write, while other replicas commit entries without it. Called
     * repeatedly as long as this is true. A leader whose disk hangs for as long as an election takes should hand over,
     * without a write of its own. By default, ignored.
     *
     * @param nanos how long this has been so
     */
    default void blockedByDisk(long nanos) {}

    /**
     * Reports that a peer knows the entry at this position to be committed. An engine that has the same entry may
     * commit it without a leader. By default, ignored.
     */
    default void committedElsewhere(LogPosition position) {}

    /**
     * Returns an index up to which no member with data needs entries of this replica, as far as it knows. The runtime keeps
     * more log for a member that is behind. A member that needs a snapshot anyway does not count. By default, and on a
     * replica that does not lead, {@link Long#MAX_VALUE}.
     */
    default long replicatedIndex() {
        return Long.MAX_VALUE;
    }

    /** Reports that all changes up to and including this {@link Ready#batch()} are durable. */
    void persisted(long batch);

    /**
     * Reports that this replica has taken a snapshot, which is durable. The engine may now compact the log up to
     * {@code compactTo} at most. It does so with {@link Ready#persist()}. The same snapshot may be reported again,
     * also after a newer one, and {@code compactTo} may lie before the log.
     */
    void snapshotTaken(SnapshotMeta meta, long compactTo);

    /** Reports that a snapshot was fetched from a peer, is durable, and was restored into the state machine. */
    void snapshotInstalled(SnapshotMeta meta);

    /**
     * Reports that a snapshot cannot be fetched, because the peer has deleted it or did not answer several requests.
     * The engine may request it again. Until this method is called, the fetch is still in progress. By default,
     * does nothing, which suits an engine that replaces {@link Progress#fetch()} by itself.
     */
    default void fetchFailed(Progress.Fetch fetch) {}

    /**
     * Returns what the runtime must do now, based on all inputs since the last call. While nothing in {@link
     * Ready#progress()} changes and it has no answers, an engine should return the same object, which is faster to compare.
     */
    Ready<M> poll();

    /**
     * A batch of commands that is proposed for the log.
     *
     * @param id chosen by the caller, never reused
     * @param payload the payload of the log entry
     */
    record Proposal(long id, Bytes payload) {}
}
