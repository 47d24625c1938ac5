// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos.internal.wire;

import io.consenso.SnapshotMeta;
import io.consenso.spi.Entry;
import java.util.List;
import java.util.Optional;

/**
 * A message between replicas of a group. Slots are numbered from 1. A record is the entry that an acceptor has accepted
 * for a slot; its epoch is the ballot of the vote. The component {@code chosen} tells how much of the log the sender
 * knows: every slot up to it is chosen, and the sender has its value or a snapshot of it.
 */
public sealed interface Message {
    /** Returns whether the receiver counts the senders of such messages. A refusal only tells what is chosen. */
    default boolean countsInQuorum() {
        return switch (this) {
            case Accepted _, HeartbeatReply _, Promise _ -> true;
            case PollReply reply -> reply.granted();
            case ReadProbeReply answer -> answer.probe() >= 0;
            case FromLeader _,
                    Poll _,
                    Prepare _,
                    Nack _,
                    LearnRequest _,
                    LearnReply _,
                    SnapshotOffer _,
                    ReadIndexRequest _,
                    ReadIndexReply _,
                    ReadIndexRefused _,
                    ReadProbe _ -> false;
        };
    }

    /** A range of slots. Both ends are included. */
    record Slots(long first, long last) {}

    /** Consecutive slots whose records have the same ballot. */
    record Run(long first, long last, long ballot) {}

    /** A message that belongs to one ballot. */
    sealed interface Balloted extends Message {
        long ballot();
    }

    /**
     * A message that only the leader of a ballot sends, after phase 1. It tells the receiver that there is a leader.
     */
    sealed interface FromLeader extends Balloted {
        /**
         * Returns the last slot up to which the leader knows the log to be chosen. A record of the same ballot, at or
         * below this slot, has the chosen value.
         */
        long watermark();
    }

    /**
     * Pre-vote: asks whether the receiver would promise a ballot above {@code ballot}. Changes no state.
     *
     * @param ballot the highest ballot that the sender has promised
     * @param attempt a number that the answer repeats
     */
    record Poll(long ballot, long attempt) implements Balloted {}

    /**
     * Answers {@link Poll}.
     *
     * @param ballot the highest ballot that the sender has promised
     * @param granted true if the sender has no live leader other than the candidate
     */
    record PollReply(long ballot, long attempt, boolean granted, long chosen) implements Balloted {}

    /**
     * Phase 1a: requests a promise, and all votes in the slots from {@code from} on.
     *
     * @param predecessor the ballot of the leader that has handed over to the sender; only if the group uses leases
     */
    record Prepare(long ballot, long from, Optional<Long> predecessor) implements Balloted {
        /** Creates the request of a proposer that was not asked to take over. */
        public Prepare(long ballot, long from) {
            this(ballot, from, Optional.empty());
        }

        /** Returns whether a leader has handed over whose ballot is not below the promised one. */
        public boolean isHandedOver(long promised) {
            return predecessor.isPresent() && predecessor.get() >= promised;
        }
    }

    /**
     * Phase 1b: one part of a promise. The promise is complete when its parts cover all slots from the requested one to
     * {@link Long#MAX_VALUE}.
     *
     * @param first the first slot of this part
     * @param last the last slot of this part
     * @param records the sender's records in these slots above {@code chosen}, without votes for this ballot
     * @param faulty slots in which the sender's record can no longer be read
     */
    record Promise(long ballot, long chosen, long first, long last, List<Entry> records, List<Slots> faulty)
            implements Balloted {
        public Promise {
            records = List.copyOf(records);
            faulty = List.copyOf(faulty);
        }
    }

    /**
     * Refuses a {@link Prepare} or a message from a leader, because the sender has promised a higher ballot.
     *
     * @param ballot the refused ballot
     * @param promised the higher ballot
     */
    record Nack(long ballot, long promised, long chosen) implements Balloted {}

    /**
     * Phase 2a: proposes one value per slot. The epoch of every entry is {@code ballot}. The slots ascend and may have
     * gaps.
     */
    record Accept(long ballot, long watermark, List<Entry> entries) implements FromLeader {
        public Accept {
            entries = List.copyOf(entries);
        }
    }

    /**
     * Phase 2b: confirms that the sender has durably accepted the leader's values in these slots.
     *
     * @param chosen the sender still knows this after a restart
     */
    record Accepted(long ballot, long chosen, List<Slots> slots) implements Balloted {
        public Accepted {
            slots = List.copyOf(slots);
        }
    }

    /**
     * Tells the receiver that the leader is alive. The answer confirms that no higher ballot is promised, which the
     * leader needs for reads.
     */
    record Heartbeat(long ballot, long watermark, long round) implements FromLeader {}

    /**
     * Answers {@link Heartbeat}.
     *
     * @param last the highest slot in which the sender has a record
     */
    record HeartbeatReply(long ballot, long round, long chosen, long last) implements Balloted {}

    /** Tells how far the log is chosen, when no other message is about to carry this. */
    record Chosen(long ballot, long watermark) implements FromLeader {}

    /**
     * Asks the receiver to start phase 1 at once, because the leader hands over to it.
     *
     * @param last the last slot in which the leader has a record; if the receiver's records end elsewhere, it ignores
     *     the message
     */
    record TakeOver(long ballot, long watermark, long last) implements FromLeader {}

    /**
     * Requests the chosen values of these slots.
     *
     * @param have the sender's records in these slots; a value is not sent if its ballot is the same on both sides
     * @param bytesMax the maximum size of all entries of the answer; one entry is always allowed
     */
    record LearnRequest(long first, long last, List<Run> have, long bytesMax) implements Message {
        public LearnRequest {
            have = List.copyOf(have);
        }
    }

    /**
     * Answers {@link LearnRequest}, in one or more messages.
     *
     * @param same slots in which the requesting replica already has the chosen value
     * @param entries the chosen values of other slots, each with the ballot of the sender's record
     * @param hasMore whether another message of this answer follows
     */
    record LearnReply(long chosen, List<Run> same, List<Entry> entries, boolean hasMore) implements Message {
        public LearnReply {
            same = List.copyOf(same);
            entries = List.copyOf(entries);
        }
    }

    /** Offers a snapshot, because the requested entries are compacted. */
    record SnapshotOffer(long chosen, SnapshotMeta meta) implements Message {}

    /** Requests a read index from the leader. */
    record ReadIndexRequest(long request) implements Message {}

    /** Answers {@link ReadIndexRequest}. The reads may be served when {@code index} is applied. */
    record ReadIndexReply(long request, long index) implements Message {}

    /** Refuses a {@link ReadIndexRequest}, because the sender is not the leader. */
    record ReadIndexRefused(long request) implements Message {}

    /**
     * Asks a voter, for a quorum read, how far the log may be chosen.
     *
     * @param probe negative if the sender only wants to know that its earlier messages are no longer on the way
     */
    record ReadProbe(long probe) implements Message {}

    /**
     * Answers {@link ReadProbe}.
     *
     * @param last the highest slot in which the sender has a durable record
     */
    record ReadProbeReply(long probe, long chosen, long last) implements Message {}
}
