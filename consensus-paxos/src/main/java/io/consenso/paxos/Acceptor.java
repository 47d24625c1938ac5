// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.engine.parts.internal.LongPairs;
import io.consenso.paxos.internal.wire.Message.Accept;
import io.consenso.paxos.internal.wire.Message.Accepted;
import io.consenso.paxos.internal.wire.Message.Balloted;
import io.consenso.paxos.internal.wire.Message.Heartbeat;
import io.consenso.paxos.internal.wire.Message.HeartbeatReply;
import io.consenso.paxos.internal.wire.Message.Nack;
import io.consenso.paxos.internal.wire.Message.Prepare;
import io.consenso.paxos.internal.wire.Message.Promise;
import io.consenso.paxos.internal.wire.Message.Slots;
import io.consenso.spi.Entry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The acceptor of a replica: gives promises and votes, and stores them durably (Paxos Made Simple, 2.2). It accepts
 * every proposal whose ballot is not below its promise, with the slots in any order. When a proposer prepares a higher
 * ballot, the acceptor reports its votes.
 *
 * <p>While a {@code Promise} waits for the disk, the acceptor keeps only the newest {@code Prepare}, and answers it
 * afterwards.
 */
final class Acceptor {
    private final PaxosState state;
    private final Learner learner;
    private final SentAnswers reports;
    private long votedBallot;
    private Optional<PeerId> leader = Optional.empty();

    /** The first and last slots of the ranges for which this replica has voted since the last poll. */
    private final LongPairs voted = new LongPairs();

    /** The batch for which the last report of votes waits. */
    private long reportBatch;

    /** The newest request that has arrived while a report or its records were waiting for the disk. */
    private Optional<Request> postponed = Optional.empty();

    private record Request(PeerId from, Prepare prepare) {}

    Acceptor(PaxosState state, Learner learner) {
        this.state = state;
        this.learner = learner;
        reports = new SentAnswers(state.probes(), /* isAfterPersist= */ true);
    }

    /**
     * Returns whether the ballot of the message is not below the promised one. Otherwise refuses the message with a
     * {@link Nack}.
     */
    boolean admits(PeerId from, Balloted message) {
        if (message.ballot() < state.promised()) {
            state.send(from, new Nack(message.ballot(), state.promised(), state.chosen()));
            return false;
        }
        return true;
    }

    /**
     * Returns whether this replica must not promise the ballot yet, because another replica may have a valid lease. A
     * leader that hands over has ended its lease. All leases of lower ballots had ended before it was elected.
     */
    boolean isLeased(PeerId from, Balloted message) {
        return message.ballot() > state.promised()
                && state.leaseGrant().excludes(from, state.now())
                && !(message instanceof Prepare prepare && prepare.isHandedOver(state.promised()));
    }

    /**
     * Phase 1b: promises the ballot and reports all votes above the chosen slots, in one or more messages. Chosen slots
     * are left out, because the proposer must learn their values and not propose new ones. A vote that can no longer be
     * read is reported as faulty. Leaving it out would mean that there was no vote.
     */
    void onPrepare(PeerId from, Prepare prepare) {
        state.promise(prepare.ballot());
        postponed = Optional.of(new Request(from, prepare));
        answerRequest();
    }

    /** Waits until the last report is sent. Otherwise reports would pile up while the disk hangs. */
    private void answerRequest() {
        if (postponed.isEmpty() || state.durableBatch() < reportBatch) {
            return;
        }
        Request request = postponed.get();
        if (request.prepare().ballot() == state.promised()
                && !state.records().loadAll(Math.max(request.prepare().from(), state.chosen() + 1))) {
            return;
        }
        postponed = Optional.empty();
        if (request.prepare().ballot() == state.promised()) {
            reportBatch = state.lastBatchWithPromise();
            if (reports.admits(request.from(), state.promised())) {
                report(request.from(), request.prepare());
            }
        }
    }

    private void report(PeerId from, Prepare prepare) {
        long first = prepare.from();
        long cursor = Math.max(first, state.chosen() + 1);
        long bytes = 0;
        boolean isLast;
        do {
            List<Entry> records = state.records()
                    .entries(cursor, Long.MAX_VALUE, state.options().entriesBytesMax());
            long end = records.isEmpty() ? Long.MAX_VALUE : records.getLast().index();
            isLast = records.isEmpty() || end >= state.records().last();
            long last = isLast ? Long.MAX_VALUE : end;
            state.sendAfterPersist(
                    from,
                    new Promise(
                            prepare.ballot(),
                            state.chosen(),
                            first,
                            last,
                            evidence(records, prepare),
                            state.records().faulty(Math.max(first, state.chosen() + 1), last)));
            bytes += Entry.sizeOf(records);
            first = last + 1;
            cursor = first;
        } while (!isLast);
        reports.sent(from, prepare.ballot(), bytes);
    }

    /**
     * Returns the votes for other ballots. A vote for the prepared ballot itself exists only if the request is a late
     * duplicate. It says nothing about earlier ballots.
     */
    private static List<Entry> evidence(List<Entry> records, Prepare prepare) {
        return records.stream()
                .filter(record -> record.epoch() != prepare.ballot())
                .toList();
    }

    /** Phase 2b: accepts the entries. This also promises their ballot. */
    void onAccept(PeerId from, Accept accept) {
        if (leader.isEmpty() || !leader.get().equals(from)) {
            leader = Optional.of(from);
        }
        state.promise(accept.ballot());
        for (Entry entry : accept.entries()) {
            vote(entry);
        }
    }

    private void vote(Entry entry) {
        long slot = entry.index();
        if (learner.knows(slot) || slot > state.chosen() + 2L * state.options().slotsMax()) {
            // Skip a slot whose value is known: the answer reports it as chosen. Also skip a slot that is too far
            // ahead: this replica must catch up first.
            return;
        }
        if (!state.configurations().isIn()) {
            // The leader may count this replica already, but the other voters might never do so.
            return;
        }
        if (state.records().ballotAt(slot) != entry.epoch()) {
            state.records().put(entry);
        }
        if (votedBallot != entry.epoch()) {
            voted.clear();
            votedBallot = entry.epoch();
        }
        int end = voted.size() - 1;
        if (end >= 0 && voted.right(end) + 1 == slot) {
            voted.setRight(end, slot);
        } else {
            voted.add(slot, slot);
        }
    }

    /** Stores the leader's own vote. It counts when it is durable. */
    void voteForOwn(Entry entry) {
        state.records().put(entry);
    }

    void onHeartbeat(PeerId from, Heartbeat heartbeat) {
        state.promise(heartbeat.ballot());
        state.leaseGrant().extend(from, state.now());
        state.sendPromised(
                from,
                new HeartbeatReply(
                        heartbeat.ballot(),
                        heartbeat.round(),
                        state.chosen(),
                        state.records().last()));
    }

    /**
     * Answers all proposals since the last poll with one message. Sends no answer if this replica has promised a higher
     * ballot in the meantime. The votes are stored in any case.
     */
    void beforePoll() {
        answerRequest();
        if (voted.isEmpty()) {
            return;
        }
        if (votedBallot == state.promised()) {
            // A repeated proposal writes no record.
            state.storeChosen();
            state.sendAfterPersist(leader.orElseThrow(), new Accepted(votedBallot, state.chosen(), votedSlots()));
        }
        voted.clear();
    }

    private List<Slots> votedSlots() {
        if (voted.size() == 1) {
            return List.of(new Slots(voted.left(0), voted.right(0)));
        }
        List<Slots> ranges = new ArrayList<>(voted.size());
        for (int i = 0; i < voted.size(); i++) {
            ranges.add(new Slots(voted.left(i), voted.right(i)));
        }
        return Collections.unmodifiableList(ranges);
    }
}
