// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.Membership.Member;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.spi.Entry;
import io.consenso.spi.Frame;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import io.consenso.spi.MalformedFrameException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Creates the engines of one protocol. Applications select a protocol by its factory.
 *
 * @param <M> the engine's message type
 */
public interface EngineFactory<M> {
    /** Returns the protocol's name in lower case, for status reports. */
    String name();

    /**
     * Returns one line of text for operators that describes which failures a group with these members tolerates. By
     * default, returns the protocol's name. Throws {@link IllegalArgumentException} if the options do not fit the
     * membership.
     */
    default String describe(Membership membership) {
        return name();
    }

    /**
     * Returns the protocol's name and the settings that must be the same on all members, as readable text. The runtime
     * compares this text when a group is formed and at every start.
     */
    default String settings(Membership membership) {
        return name();
    }

    /**
     * Returns whether the clock of the engines may stand still while the group is idle. This is wrong for leases. By
     * default, false.
     */
    default boolean mayPause() {
        return false;
    }

    /**
     * Returns the shortest time after which a follower that hears no leader starts an election. The runtime derives its
     * own timers from it. By default, one second.
     */
    default Duration electionTimeout() {
        return Duration.ofSeconds(1);
    }

    /**
     * Returns why the engine cannot change the members in this way, or empty if it can. By default, empty.
     */
    default Optional<String> refusal(Membership current, Membership requested) {
        return Optional.empty();
    }

    /** Returns how many voters must store an entry before it is committed. By default, a majority. */
    default int writeQuorum(Membership membership) {
        return membership.majority();
    }

    /** Returns how many voters can elect a leader. By default, a majority. */
    default int electionQuorum(Membership membership) {
        return membership.majority();
    }

    /**
     * Returns the change to the stored log after which this replica is the only member of its group. The other members
     * are lost. Keeps all entries that this replica has and commits them. By default, throws {@link
     * UnsupportedOperationException}.
     *
     * @param boot the state of the replica, which does not run
     * @param storageId the storage id of this replica from then on, which may be its present one. It is a new member
     * @throws java.io.UncheckedIOException if an entry cannot be read
     */
    default Log.Batch continueAlone(Boot boot, long storageId) {
        throw new UnsupportedOperationException(name() + " cannot continue a group with one replica");
    }

    /** Returns whether {@link #repair} is supported. If not, damage stops a replica. By default, false. */
    default boolean canRepair() {
        return false;
    }

    /**
     * Returns the change that compacts a damaged log up to a durable snapshot, while no engine runs. It keeps each later
     * entry that may be committed. By default, throws {@link UnsupportedOperationException}.
     *
     * @param log ends at the snapshot or before, or is intact after it. If the epoch of the snapshot's last entry is lost,
     *     asking for it throws; the runtime then waits for a later snapshot
     * @param snapshot the last position of the snapshot, which is above the floor
     */
    default Log.Batch repair(LogView log, LogPosition snapshot) {
        throw new UnsupportedOperationException(name() + " cannot repair a log");
    }

    /**
     * Returns the change that overwrites or removes a damaged entry, while no engine runs and no peer knows the entry to
     * be committed. The replica may have acknowledged the entry, so the change must keep it if it is committed. Returns an
     * empty batch if the reports do not suffice; the runtime then asks again. By default, always an empty one.
     */
    default Log.Batch replace(LostEntry lost) {
        return Log.Batch.EMPTY;
    }

    /**
     * Creates an engine for one replica of one group. Throws {@link IllegalArgumentException} if the options do not fit
     * the membership.
     */
    Engine<M> create(Boot boot);

    /** Returns the codec for the engine's messages. */
    Codec<M> codec();

    /**
     * Returns the entries that the receiver of this message may write to its log. If too many bytes wait for the
     * receiver's disk, the runtime drops messages that contain entries, as if the network had lost them. It always
     * delivers messages without entries. Votes, heartbeats and replies should therefore contain none, unless the engine
     * requests further entries only after it has stored the last ones. By default, returns none; the
     * runtime then drops no message, and the engine itself must bound what waits for a slow disk.
     */
    default List<Entry> entries(M message) {
        return List.of();
    }

    /**
     * Returns the entries that {@link #entries} leaves out because the receiver has requested them. The runtime drops
     * these messages only while the disk is full. By default, none.
     */
    default List<Entry> requestedEntries(M message) {
        return List.of();
    }

    /**
     * Returns whether the message only tells a follower what is committed. The runtime may delay it for some
     * milliseconds. It drops it if another notice or a message with {@link #entries} follows for the same peer, so these
     * must contain the commit index too. By default, false.
     */
    default boolean isCommitNotice(M message) {
        return false;
    }

    /**
     * Returns whether the receiver may count this message in a quorum, as a vote, a promise or an acknowledgement. The
     * runtime drops such a message unless its sender has the storage that the members name. It delivers the others,
     * because another storage may belong to newer members. By default, true for candidates and leaders.
     *
     * @param role that of the receiver at the last poll
     */
    default boolean countsInQuorum(M message, Role role) {
        return role == Role.CANDIDATE || role == Role.LEADER;
    }

    /**
     * Returns the maximum length of a message in bytes, if no entry has a payload longer than {@code payloadBytesMax}.
     * By default, that of a message with one such entry.
     */
    default long messageBytesMax(long payloadBytesMax) {
        return payloadBytesMax;
    }

    /**
     * The initial state of an engine.
     *
     * @param self this replica
     * @param isSelf returns whether the member with this replica's name is this replica. It may be an earlier one whose
     *     storage is lost. This replica then has no vote, not even its own, while that membership is in force
     * @param initial the membership, if no other one is stored
     * @param snapshot the newest complete snapshot, which the state machine has already restored
     * @param hardState the hard state that the engine has written last; empty for a new replica
     * @param log contains all entries that the engine has written, including those that are not durable yet
     * @param random the engine's only source of randomness
     * @param nowNanos the current time of the monotonic clock
     */
    record Boot(
            PeerId self,
            Predicate<Member> isSelf,
            Membership initial,
            Optional<SnapshotMeta> snapshot,
            Optional<Bytes> hardState,
            LogView log,
            RandomGenerator random,
            long nowNanos) {
        /** Creates the state of a replica that has never lost its storage. */
        public Boot(
                PeerId self,
                Membership initial,
                Optional<SnapshotMeta> snapshot,
                Optional<Bytes> hardState,
                LogView log,
                RandomGenerator random,
                long nowNanos) {
            this(self, _ -> true, initial, snapshot, hardState, log, random, nowNanos);
        }

        /** Returns whether this replica is a member, and not only an earlier one with the same name. */
        public boolean isIn(Membership membership) {
            Member own = membership.members().get(self);
            return own != null && isSelf.test(own);
        }
    }

    /**
     * Encodes and decodes messages. The payloads of entries are not copied.
     *
     * @param <M> the engine's message type
     */
    interface Codec<M> {
        /** Encodes a message. */
        Frame encode(M message);

        /** Decodes a message. Throws an exception if the bytes are invalid. */
        M decode(Bytes frame) throws MalformedFrameException;
    }
}
