// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.SnapshotMeta;
import io.consenso.spi.Entry;
import java.util.List;

/**
 * A message between replicas of a group. Every message carries the current term of its sender. This includes a pre-vote
 * request.
 */
sealed interface Message {
    /** Returns the term of the sender when it sent the message. */
    long term();

    /** A message that only the leader of its term sends. */
    sealed interface FromLeader extends Message {}

    /** An answer to a message of the leader. Unlike a request, it shows that the sender hears the leader. */
    sealed interface ToLeader extends Message {}

    /** A candidate's request for a vote or a pre-vote. */
    sealed interface ElectionRequest extends Message {
        /** Returns the last position in the candidate's log. */
        LogPosition last();
    }

    /** Asks whether the receiver would vote for the sender in the term after {@code term} (9.6). */
    record RequestPreVote(long term, LogPosition last) implements ElectionRequest {
        public RequestPreVote {
            requireNotNegative(term);
        }
    }

    /** Answers {@link RequestPreVote}. The sender may still vote for another candidate. */
    record PreVoteReply(long term, boolean granted) implements Message {
        public PreVoteReply {
            requireNotNegative(term);
        }
    }

    /**
     * Refuses a {@link RequestPreVote} because the candidate lacks these entries, none of which has commands. Only a
     * witness sends it.
     *
     * @param previous the end of the candidate's log
     * @param entries consecutive entries after {@code previous}
     */
    record MissingEntries(long term, LogPosition previous, List<Entry> entries) implements Message {
        public MissingEntries {
            requireNotNegative(term);
            entries = List.copyOf(entries);
            if (!mayCarry(entries)) {
                throw new IllegalArgumentException("a witness passes on only no-ops and members, and at least one");
            }
        }

        static boolean mayCarry(List<Entry> entries) {
            return !entries.isEmpty()
                    && entries.stream()
                            .allMatch(
                                    entry -> entry.kind() == Entry.Kind.NOOP || entry.kind() == Entry.Kind.MEMBERSHIP);
        }
    }

    /** Requests a vote in {@code term} (3.4). */
    record RequestVote(long term, LogPosition last) implements ElectionRequest {
        public RequestVote {
            requireNotNegative(term);
        }
    }

    /** Answers {@link RequestVote}. A granted vote is durable before this message is sent. */
    record VoteReply(long term, boolean granted) implements Message {
        public VoteReply {
            requireNotNegative(term);
        }
    }

    /**
     * Requests a vote like {@link RequestVote}, after the leader has sent {@link TimeoutNow}. Voters answer although
     * they have contact with that leader (3.10).
     */
    record RequestTransferVote(long term, LogPosition last) implements ElectionRequest {
        public RequestTransferVote {
            requireNotNegative(term);
        }
    }

    /**
     * Asks the receiver to start an election at once, because the leader hands over to it (3.10).
     *
     * @param last the last position in the leader's log; if the receiver's log ends elsewhere, it ignores the message
     */
    record TimeoutNow(long term, LogPosition last) implements FromLeader {
        public TimeoutNow {
            requireNotNegative(term);
        }
    }

    /**
     * Sends log entries to a follower (3.5).
     *
     * @param previous the position directly before the first entry
     * @param commit the leader's commit index
     * @param entries consecutive entries; empty if the leader only asks whether the follower has {@code previous}
     */
    record Append(long term, LogPosition previous, long commit, List<Entry> entries) implements FromLeader {
        public Append {
            requireNotNegative(term, commit);
            entries = List.copyOf(entries);
        }

        /** Returns the index of the last entry, or of {@code previous} if there are no entries. */
        long lastIndex() {
            return previous.index() + entries.size();
        }
    }

    /** Confirms that the follower's log is durable and equal to the leader's log up to and including {@code match}. */
    record AppendAccepted(long term, long match) implements ToLeader {
        public AppendAccepted {
            requireNotNegative(term, match);
        }
    }

    /**
     * Reports that the follower's log does not contain the previous position of an {@link Append}.
     *
     * @param previousIndex the index of that position
     * @param conflict the highest position in the follower's log, at or below {@code previousIndex}, whose term is not
     *     above the term of the previous position; the two logs differ everywhere between the two indexes
     */
    record AppendRejected(long term, long previousIndex, LogPosition conflict) implements ToLeader {
        public AppendRejected {
            requireNotNegative(term, previousIndex);
        }
    }

    /**
     * Tells a follower that the leader is alive.
     *
     * @param commit the leader's commit index, limited to the entries that the follower has acknowledged
     * @param round the number of the newest round of reads (6.4)
     */
    record Heartbeat(long term, long commit, long round) implements FromLeader {
        public Heartbeat {
            requireNotNegative(term, commit);
            requireNotNegative(round);
        }
    }

    /**
     * Confirms that the sender still followed the leader when it received the heartbeat of that round. Says nothing
     * about the sender's log.
     */
    record HeartbeatReply(long term, long round) implements ToLeader {
        public HeartbeatReply {
            requireNotNegative(term, round);
        }
    }

    /**
     * Sends the commit index when no append or heartbeat carries it. The index is limited to the entries that the
     * follower has acknowledged. The follower does not answer.
     */
    record CommitNotice(long term, long commit) implements FromLeader {
        public CommitNotice {
            requireNotNegative(term, commit);
        }
    }

    /**
     * Requests one read index for all reads that wait on a follower. The follower does not reuse a {@code request}
     * number, not even after a restart.
     */
    record ReadIndexRequest(long term, long request) implements Message {
        public ReadIndexRequest {
            requireNotNegative(term);
        }
    }

    /** Answers {@link ReadIndexRequest}. The follower may serve the reads when it has applied {@code index}. */
    record ReadIndexReply(long term, long request, long index) implements Message {
        public ReadIndexReply {
            requireNotNegative(term, index);
        }
    }

    /** Refuses a {@link ReadIndexRequest}, because the sender is not the leader. */
    record ReadIndexRefused(long term, long request) implements Message {
        public ReadIndexRefused {
            requireNotNegative(term);
        }
    }

    /** Offers a snapshot to a follower that needs entries which the leader has compacted (5). */
    record SnapshotOffer(long term, SnapshotMeta meta) implements FromLeader {
        public SnapshotOffer {
            requireNotNegative(term);
        }
    }

    /**
     * Confirms that the follower's snapshot and log are durable and together equal to the leader's log up to {@code
     * index}.
     */
    record SnapshotInstalled(long term, long index) implements ToLeader {
        public SnapshotInstalled {
            requireNotNegative(term, index);
        }
    }

    /** Tells the receiver that its message had a lower term than {@code term}. */
    record TermNotice(long term) implements Message {
        public TermNotice {
            requireNotNegative(term);
        }
    }

    /**
     * Tells the receiver that a committed change has removed it. It is sent in answer to a pre-vote request of a replica
     * that does not know that this change is committed, and is valid in every term.
     *
     * @param members the members after the change
     */
    record Removed(long term, Membership members) implements Message {
        public Removed {
            requireNotNegative(term);
        }
    }

    private static void requireNotNegative(long value) {
        if (value < 0) {
            throw new IllegalArgumentException("negative: " + value);
        }
    }

    private static void requireNotNegative(long term, long value) {
        requireNotNegative(Math.min(term, value));
    }
}
