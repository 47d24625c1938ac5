// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.internal.wire.Message.Nack;
import io.consenso.paxos.internal.wire.Message.Poll;
import io.consenso.paxos.internal.wire.Message.PollReply;
import io.consenso.paxos.internal.wire.Message.TakeOver;
import java.util.Optional;

/**
 * Decides when this replica tries to become leader, and switches from phase to phase. A proposer can lose a duel with
 * another one (Paxos Made Simple, 2.4). It then tries again later, and waits longer after each duel that it loses.
 */
final class Proposer {
    private static final int DOUBLINGS_MAX = 4;

    private final PaxosState state;
    private final Learner learner;
    private final Acceptor acceptor;
    private Phase phase;
    private int duelsLost;
    private long raiseAt = Long.MIN_VALUE;
    private boolean mayLead;

    Proposer(PaxosState state, Learner learner, Acceptor acceptor) {
        this.state = state;
        this.learner = learner;
        this.acceptor = acceptor;
        mayLead = state.mayLead();
        phase = state.isSoleVoter() ? Following.withTimeout(state, 0) : Following.withElectionTimeout(state);
    }

    Phase phase() {
        return phase;
    }

    void tick(long sinceLastTickNanos) {
        if (phase instanceof Leading leading) {
            if (leading.hasLostQuorum(sinceLastTickNanos) || leading.transfer().isOverdue()) {
                become(Following.withElectionTimeout(state));
            } else if (leading.isStuck()) {
                prepareAgain();
            } else {
                state.delays().reset();
                leading.tick();
            }
        } else if (phase instanceof Preparing preparing) {
            if (preparing.isStuck()) {
                // A replica that fetches a snapshot cannot lead yet. Give another replica time for an election.
                become(learner.fetch().isPresent() ? Following.withElectionTimeout(state) : preparing.expire());
            } else {
                preparing.tick();
            }
        } else {
            if (phase instanceof Following following) {
                following.tick();
            }
            if (state.now() >= phase.wakeAtNanos()) {
                become(phase instanceof PreVoting preVoting ? preVoting.retry() : new PreVoting(state));
            }
        }
        proceed();
    }

    /**
     * Hands over if the disk of this leader has hung for an election timeout. If no voter has taken over within another
     * one, steps down, unless the others could not elect a leader.
     */
    void blockedByDisk(long nanos) {
        if (phase instanceof Leading leading && nanos >= state.electionTimeoutNanos()) {
            if (nanos < 2 * state.electionTimeoutNanos()) {
                leading.transfer().resign();
            } else if (leading.transfer().canOthersElect()) {
                become(Following.withElectionTimeout(state));
            }
        }
    }

    /** Stops leading. The next election timeout ends this much later. */
    void stepDownAndAbstain(long abstainNanos) {
        if (phase instanceof Leading) {
            become(Following.withTimeout(state, abstainNanos + state.delays().timeoutNanos()));
        }
    }

    /**
     * Starts phase 1 for the leader. A late request is ignored: since then, the leader has resumed and proposed more.
     */
    void onTakeOver(TakeOver request) {
        if (state.isAvoided(state.self())) {
            return;
        }
        if (state.mayLead()
                && state.chosen() >= request.watermark()
                && state.records().last() == request.last()) {
            Optional<Long> predecessor = Optional.of(request.ballot())
                    .filter(_ -> state.options().leaseReads().isPresent());
            become(new Preparing(state, learner, predecessor));
        }
    }

    /** Prepares a higher ballot, or stops leading if this replica may no longer lead. */
    private void prepareAgain() {
        become(state.mayLead() ? new Preparing(state, learner) : Following.withElectionTimeout(state));
    }

    /** Handles a change of the members that has made this replica a voter, or that has removed it. */
    private void checkMayLead() {
        if (mayLead != state.mayLead()) {
            mayLead = state.mayLead();
            if (!(phase instanceof Leading)) {
                postponeElection();
            }
        }
    }

    /** Ends the current ballot, because another member has the name of this replica now. Its own votes do not count. */
    void onNameReused() {
        if (!(phase instanceof Following)) {
            become(Following.withElectionTimeout(state));
        }
    }

    /** Switches to the next phase if the current one is complete. */
    void proceed() {
        checkMayLead();
        Preparing resumed = phase instanceof PreVoting waiting ? waiting.resumed() : null;
        if (resumed != null) {
            become(resumed);
        }
        if (phase instanceof PreVoting preVoting && preVoting.isGranted()) {
            become(new Preparing(state, learner));
        } else if (phase instanceof Preparing preparing && preparing.isPrepared()) {
            become(new Leading(state, learner, acceptor, preparing.promises()));
        }
    }

    private void become(Phase next) {
        phase.leave();
        phase = next;
    }

    /**
     * Ends the current ballot of this proposer, because this replica has promised a higher one. Must run before the
     * next message is sent.
     */
    void onHigherPromise() {
        if (phase instanceof Following following) {
            following.forgetLeader();
        } else if (phase.ballot() != Ballot.ZERO) {
            become(Following.withElectionTimeout(state));
        }
    }

    /** Gives another proposer time to complete phase 1. This replica has promised its ballot. */
    void postponeElection() {
        if (phase instanceof Following following) {
            following.restartElectionTimer();
        } else {
            become(Following.withElectionTimeout(state));
        }
    }

    /** Follows the leader whose ballot is promised here. */
    void onLeaderContact(PeerId leader) {
        Following following = phase instanceof Following current ? current : Following.withElectionTimeout(state);
        if (following != phase) {
            become(following);
        }
        following.onLeaderContact(leader);
        duelsLost = 0;
        state.delays().reset();
    }

    void onPoll(PeerId from, Poll poll) {
        state.seen(poll.ballot());
        state.send(
                from,
                new PollReply(state.promised(), poll.attempt(), !phase.hasLiveLeaderOtherThan(from), state.chosen()));
    }

    void onPollReply(PeerId from, PollReply reply) {
        state.seen(reply.ballot());
        learner.knownAt(from, reply.chosen());
        phase.onPollReply(from, reply);
    }

    /**
     * Handles a refusal: a voter has promised a higher ballot. A leader that still reaches a quorum prepares an even
     * higher ballot, so that a replica that was away and raised its ballot can rejoin. It does not do this twice in a
     * row, because two such leaders would compete forever, and not while it hands over, because the higher ballot is
     * that of its successor.
     */
    void onNack(PeerId from, Nack nack) {
        state.seen(nack.promised());
        learner.knownAt(from, nack.chosen());
        if (phase.ballot() == Ballot.ZERO || phase.ballot() != nack.ballot()) {
            return;
        }
        if (phase instanceof Leading leading
                && state.mayLead()
                && leading.successor().isEmpty()
                && leading.peers().isQuorumHeard(state.electionTimeoutNanos())
                && state.now() >= raiseAt) {
            raiseAt = state.now() + state.delays().timeoutNanos() + retryDelayNanos();
            become(new Preparing(state, learner));
        } else {
            become(Following.withTimeout(state, retryDelayNanos()));
        }
    }

    /** Returns a random delay before the next attempt. It doubles with every duel lost in a row. */
    private long retryDelayNanos() {
        duelsLost = Math.min(duelsLost + 1, DOUBLINGS_MAX);
        return state.delays().retryNanos() << (duelsLost - 1);
    }

    /**
     * Handles the loss of a peer's storage. The promises of the peer are lost, so the current quorum no longer counts.
     * A pre-vote or phase 1 starts again.
     */
    void forgotten() {
        if (phase instanceof PreVoting) {
            become(new PreVoting(state));
        } else if (phase.ballot() != Ballot.ZERO) {
            prepareAgain();
        }
        proceed();
    }

    /**
     * Steps down before a snapshot is installed. The leader could not compare its own proposals with the values in the
     * snapshot.
     */
    void beforeSnapshotInstall() {
        if (phase.role() == Role.LEADER) {
            become(Following.withTimeout(state, state.delays().retryNanos()));
        }
    }
}
