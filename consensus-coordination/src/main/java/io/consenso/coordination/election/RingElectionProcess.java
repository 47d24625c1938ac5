// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.election;

import io.consenso.PeerId;
import io.consenso.coordination.PeerOrder;
import io.consenso.coordination.Send;
import io.consenso.coordination.detector.FailureDetector;
import io.consenso.coordination.election.RingElectionMessage.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A process of the ring election: Chang and Roberts, "An improved algorithm for decentralized extrema-finding in
 * circular configurations of processes", 1979.
 *
 * <p>Additions for processes that crash and restart: elections have numbers, an election without a result is repeated,
 * and dead processes are skipped. A process that has just started passes messages on but abstains, because it may have
 * missed a leader, and the process before it in the ring may not know that it is alive.
 *
 * <p>Each election has a <em>round</em>, and a later round ends an earlier leadership. A process starts the next round
 * if it suspects the leader, if the leader resigns, or if there is no result after {@code electionTimeout}. A process
 * that has just started is no candidate for {@code failureTimeout}. One that has resigned is no candidate until another
 * one leads, or until {@code electionTimeout} has passed.
 */
final class RingElectionProcess implements ElectionProcess<RingElectionMessage> {
    private final List<PeerId> ring;
    private final PeerId self;
    private final RingElectionOptions options;
    private final FailureDetector detector;

    private long round;
    private @Nullable PeerId leader;

    /** The largest candidate that this process has sent in this round; null if it is not a participant. */
    private @Nullable PeerId largestSent;

    private boolean hasSentElected;
    private boolean abstains;
    private long beatAtNanos;
    private long electionAtNanos;

    RingElectionProcess(PeerId self, List<PeerId> ring, RingElectionOptions options) {
        this.ring = ring;
        this.self = self;
        this.options = options;
        detector = options.detector().get();
    }

    @Override
    public List<Send<RingElectionMessage>> start(long nowNanos) {
        ring.stream().filter(peer -> !peer.equals(self)).forEach(peer -> detector.heard(peer, nowNanos));
        abstains = true;
        electionAtNanos = nowNanos + options.failureTimeout().toNanos();
        return beat(nowNanos);
    }

    @Override
    public List<Send<RingElectionMessage>> receive(long nowNanos, PeerId from, RingElectionMessage message) {
        detector.heard(from, nowNanos);
        return switch (message) {
            case RingElectionMessage.Election election -> onElection(nowNanos, election);
            case RingElectionMessage.Elected elected -> onElected(nowNanos, elected);
            case RingElectionMessage.Heartbeat heartbeat -> onHeartbeat(nowNanos, from, heartbeat);
        };
    }

    @Override
    public List<Send<RingElectionMessage>> tick(long nowNanos) {
        List<Send<RingElectionMessage>> sends = new ArrayList<>();
        if (nowNanos >= beatAtNanos) {
            sends.addAll(beat(nowNanos));
        }
        if (nowNanos >= changeAtNanos()) {
            sends.addAll(begin(nowNanos));
        }
        return sends;
    }

    @Override
    public long wakeAtNanos() {
        return Math.min(beatAtNanos, changeAtNanos());
    }

    @Override
    public Optional<Leadership> leadership() {
        return Optional.ofNullable(leader).map(one -> new Leadership(one, Epochs.of(round, ring, one)));
    }

    /**
     * Sends a heartbeat that makes the others start an election. This process abstains until another one leads, or
     * until no leader was elected in time.
     */
    @Override
    public List<Send<RingElectionMessage>> stepDown(long nowNanos) {
        if (!self.equals(leader)) {
            return List.of();
        }
        leader = null;
        abstains = true;
        electionAtNanos = nowNanos + options.electionTimeout().toNanos();
        return beat(nowNanos);
    }

    /** Starts an election: becomes a participant and sends its own name. */
    List<Send<RingElectionMessage>> begin(long nowNanos) {
        enter(round + 1, nowNanos);
        abstains = false;
        return sendOn(nowNanos, self);
    }

    /** Returns whether this process takes part in an election that has no result yet. */
    boolean isParticipant() {
        return largestSent != null;
    }

    /** Returns the number of the latest election that this process knows. */
    long round() {
        return round;
    }

    /** Returns the whole state except for the times, so that tests can compare states. */
    @Override
    public String toString() {
        return "%s round=%s leader=%s sent=%s/%s abstains=%s"
                .formatted(self, round, leader, largestSent, hasSentElected, abstains);
    }

    private List<Send<RingElectionMessage>> onElection(long nowNanos, RingElectionMessage.Election election) {
        PeerId candidate = election.candidate();
        if (!ring.contains(candidate) || election.round() < round) {
            return List.of();
        }
        enter(election.round(), nowNanos);
        if (leader != null) {
            return List.of();
        }
        if (candidate.equals(self)) {
            // Ignore the message if a previous run of this process has sent it.
            return self.equals(largestSent) ? lead(nowNanos) : List.of();
        }
        if (!isParticipant() && !abstains) {
            return sendOn(nowNanos, isLarger(candidate, self) ? candidate : self);
        }
        // If the same candidate arrives a second time, that candidate is dead.
        return largestSent == null || isLarger(candidate, largestSent) ? sendOn(nowNanos, candidate) : List.of();
    }

    private List<Send<RingElectionMessage>> sendOn(long nowNanos, PeerId candidate) {
        largestSent = candidate;
        return sendNext(nowNanos, new RingElectionMessage.Election(round, candidate));
    }

    private List<Send<RingElectionMessage>> lead(long nowNanos) {
        acceptLeader(self);
        hasSentElected = true;
        return sendNext(nowNanos, new RingElectionMessage.Elected(round, self));
    }

    private List<Send<RingElectionMessage>> onElected(long nowNanos, RingElectionMessage.Elected elected) {
        if (!ring.contains(elected.leader()) || elected.round() < round) {
            return List.of();
        }
        enter(elected.round(), nowNanos);
        if (elected.leader().equals(self) || hasSentElected) {
            return List.of();
        }
        acceptLeader(elected.leader());
        hasSentElected = true;
        return sendNext(nowNanos, elected);
    }

    private List<Send<RingElectionMessage>> onHeartbeat(
            long nowNanos, PeerId from, RingElectionMessage.Heartbeat heartbeat) {
        if (heartbeat.round() < round) {
            return List.of();
        }
        enter(heartbeat.round(), nowNanos);
        if (leader == null && heartbeat.role() == Role.LEADS) {
            acceptLeader(from);
        } else if (from.equals(leader) && heartbeat.role() == Role.ABSTAINS) {
            // The leader has resigned, or it has restarted before anyone suspected it.
            return begin(nowNanos);
        }
        return List.of();
    }

    private void enter(long number, long nowNanos) {
        if (number > round) {
            round = number;
            leader = null;
            largestSent = null;
            hasSentElected = false;
            electionAtNanos = nowNanos + options.electionTimeout().toNanos();
        }
    }

    private void acceptLeader(PeerId elected) {
        leader = elected;
        largestSent = null;
        abstains = false;
    }

    /** Sends the message to the next process that is not suspected. A process that is alone receives it itself. */
    private List<Send<RingElectionMessage>> sendNext(long nowNanos, RingElectionMessage message) {
        PeerId next = PeerOrder.successor(ring, self);
        while (!next.equals(self) && detector.isSuspected(next, nowNanos)) {
            next = PeerOrder.successor(ring, next);
        }
        if (!next.equals(self)) {
            return List.of(new Send<>(next, message));
        }
        return message instanceof RingElectionMessage.Election election ? onElection(nowNanos, election) : List.of();
    }

    private List<Send<RingElectionMessage>> beat(long nowNanos) {
        beatAtNanos = nowNanos + options.heartbeatInterval().toNanos();
        Role role = self.equals(leader) ? Role.LEADS : abstains ? Role.ABSTAINS : Role.TAKES_PART;
        return Send.toEach(
                ring.stream().filter(peer -> !peer.equals(self)).toList(),
                new RingElectionMessage.Heartbeat(round, role));
    }

    /**
     * Returns when the next election is due: when the leader is suspected, or when the current election has taken too
     * long.
     */
    private long changeAtNanos() {
        if (leader == null) {
            return electionAtNanos;
        }
        return leader.equals(self) ? Long.MAX_VALUE : detector.suspectedAtNanos(leader);
    }

    private static boolean isLarger(PeerId one, PeerId other) {
        return PeerOrder.BY_NAME.compare(one, other) > 0;
    }
}
