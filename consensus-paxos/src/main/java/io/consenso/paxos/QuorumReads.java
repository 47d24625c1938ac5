// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.paxos.internal.quorum.WindowQuorums;
import io.consenso.paxos.internal.wire.Message.ReadProbe;
import io.consenso.paxos.internal.wire.Message.ReadProbeReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/**
 * Serves linearizable reads without the leader (Charapko, Ailijiang, Demirbas: Linearizable Quorum Reads in Paxos,
 * 2019). It asks so many voters that no value can be chosen without one of them, and takes the highest slot in which
 * any of them has voted. Every command that was acknowledged before the read began is at or below this slot. The read
 * waits until all slots up to it are chosen. A later read therefore never returns an older state.
 */
final class QuorumReads {
    private final PaxosState state;
    private final Learner learner;
    private final ArrayDeque<Round> rounds = new ArrayDeque<>();
    private List<Long> waiting = new ArrayList<>();
    private WindowQuorums quorums;
    private long nextProbe;

    /** Reads that share one round of requests. */
    private static final class Round {
        final long probe;
        final List<Long> readIds;
        final long askedAt;
        final Set<PeerId> answered = new HashSet<>();
        long index;

        Round(long probe, List<Long> readIds, long askedAt) {
            this.probe = probe;
            this.readIds = readIds;
            this.askedAt = askedAt;
        }
    }

    QuorumReads(PaxosState state, Learner learner) {
        this.state = state;
        this.learner = learner;
        // The negative numbers belong to LossProbes.
        nextProbe = state.nextRandom() >>> 2;
        quorums = state.quorums();
    }

    void add(long readId) {
        waiting.add(readId);
    }

    void onProbe(PeerId from, ReadProbe probe) {
        if (!state.probes().admits(probe)) {
            return;
        }
        state.sendAfterPersist(
                from,
                new ReadProbeReply(
                        probe.probe(), state.chosen(), state.records().last()));
    }

    void onReply(PeerId from, ReadProbeReply reply) {
        if (!reply.countsInQuorum()) {
            state.probes().onReply(from, reply);
            return;
        }
        learner.knownAt(from, reply.chosen());
        for (Round round : rounds) {
            if (round.probe == reply.probe()) {
                answered(round, from, Math.max(reply.chosen(), reply.last()));
            }
        }
    }

    private static void answered(Round round, PeerId voter, long index) {
        round.answered.add(voter);
        round.index = Math.max(round.index, index);
    }

    /** Asks the voters again for all reads. */
    void restart() {
        rounds.forEach(round -> waiting.addAll(round.readIds));
        rounds.clear();
    }

    /**
     * Asks the voters on behalf of the waiting reads, unless an earlier round is still unanswered. Grants all reads
     * whose slots are chosen.
     */
    void beforePoll() {
        if (!quorums.equals(state.quorums())) {
            // Other voters decide now. The earlier answers may miss what was chosen without these voters.
            quorums = state.quorums();
            restart();
        }
        if (!waiting.isEmpty() && rounds.stream().allMatch(this::isAnswered)) {
            Round round = new Round(nextProbe++, waiting, state.now());
            waiting = new ArrayList<>();
            rounds.add(round);
            if (state.isVoter()) {
                answered(round, state.self(), state.records().last());
            }
            state.otherVoters().forEach(voter -> state.send(voter, new ReadProbe(round.probe)));
        }
        if (!rounds.isEmpty()) {
            grantChosen();
        }
    }

    private void grantChosen() {
        Iterator<Round> all = rounds.iterator();
        while (all.hasNext()) {
            Round round = all.next();
            if (isAnswered(round) && state.chosen() >= round.index) {
                round.readIds.forEach(readId -> state.outbox().grant(readId, round.index));
                all.remove();
            }
        }
    }

    private boolean isAnswered(Round round) {
        return state.quorums().meetsEveryQ2(round.answered);
    }

    /** Refuses reads that have waited for two election timeouts. */
    void tick() {
        while (!rounds.isEmpty() && state.now() >= wakeAtNanos()) {
            state.outbox().refuseReads(rounds.remove().readIds);
        }
    }

    long wakeAtNanos() {
        return rounds.isEmpty() ? Long.MAX_VALUE : rounds.element().askedAt + 2 * state.electionTimeoutNanos();
    }
}
