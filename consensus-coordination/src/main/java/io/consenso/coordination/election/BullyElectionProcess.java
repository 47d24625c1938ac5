// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.election;

import io.consenso.PeerId;
import io.consenso.coordination.PeerOrder;
import io.consenso.coordination.Send;
import io.consenso.coordination.detector.FailureDetector;
import io.consenso.coordination.detector.HeartbeatDetector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A process of the bully election: Garcia-Molina, "Elections in a distributed computing system", 1982, section III, in
 * the form with three messages that textbooks use.
 *
 * <p>Two additions: a process that knows a newer epoch objects to an announcement; and a process leads only T after its
 * announcement, when all objections have arrived and the previous leader has stepped down. So, if the bounds hold,
 * there are never two leaders.
 */
final class BullyElectionProcess implements ElectionProcess<BullyElectionMessage> {
    private final List<PeerId> peers;
    private final List<PeerId> smaller;
    private final List<PeerId> larger;
    private final PeerId self;
    private final BullyElectionOptions options;
    private final FailureDetector detector;

    private State state = State.WAITING;

    /** The leader that this process follows. */
    private @Nullable PeerId leader;

    /** The newest epoch that this process knows. */
    private long epoch;

    /** The epoch of the leader, or of this process if it has announced itself. */
    private long leaderEpoch;

    /** Whether this process has resigned. It does not take part until the next leader is gone. */
    private boolean abstains;

    private long beatAtNanos = Long.MAX_VALUE;
    private long deadlineNanos = Long.MAX_VALUE;

    private enum State {
        /** Has asked the larger processes. Announces itself if none answers within T. */
        ELECTING,
        /** A larger process is alive. Starts again if no leader announces itself within T'. */
        WAITING,
        /** Has announced itself. Leads after T. */
        ANNOUNCED,
        LEADING,
        FOLLOWING,
        /** Has resigned. Starts an election if there is no leader for a long time. */
        ABSTAINING
    }

    BullyElectionProcess(PeerId self, List<PeerId> peers, BullyElectionOptions options) {
        this.peers = peers;
        this.self = self;
        this.options = options;
        smaller = peers.stream().filter(peer -> isLarger(self, peer)).toList();
        larger = peers.stream().filter(peer -> isLarger(peer, self)).toList();
        detector = new HeartbeatDetector(options.failureTimeout());
    }

    @Override
    public List<Send<BullyElectionMessage>> start(long nowNanos) {
        return begin(nowNanos);
    }

    @Override
    public List<Send<BullyElectionMessage>> receive(long nowNanos, PeerId from, BullyElectionMessage message) {
        return switch (message) {
            case BullyElectionMessage.Election(long sentEpoch) -> onElection(nowNanos, from, sentEpoch);
            case BullyElectionMessage.Answer(long sentEpoch) -> onAnswer(nowNanos, from, sentEpoch);
            case BullyElectionMessage.Coordinator(long sentEpoch) -> onLeader(nowNanos, from, sentEpoch);
            case BullyElectionMessage.Heartbeat(long sentEpoch) -> onLeader(nowNanos, from, sentEpoch);
            case BullyElectionMessage.Resigned(long sentEpoch) -> onResigned(nowNanos, from, sentEpoch);
        };
    }

    @Override
    public List<Send<BullyElectionMessage>> tick(long nowNanos) {
        List<Send<BullyElectionMessage>> sends = new ArrayList<>();
        if (isHead() && nowNanos >= beatAtNanos) {
            beatAtNanos = nowNanos + options.heartbeatInterval().toNanos();
            sends.addAll(Send.toEach(others(), new BullyElectionMessage.Heartbeat(leaderEpoch)));
        }
        if (nowNanos >= changeAtNanos()) {
            sends.addAll(onTimeout(nowNanos));
        }
        return sends;
    }

    @Override
    public long wakeAtNanos() {
        return Math.min(isHead() ? beatAtNanos : Long.MAX_VALUE, changeAtNanos());
    }

    @Override
    public Optional<Leadership> leadership() {
        PeerId named = state == State.LEADING ? self : leader;
        return Optional.ofNullable(named).map(one -> new Leadership(one, leaderEpoch));
    }

    @Override
    public List<Send<BullyElectionMessage>> stepDown(long nowNanos) {
        if (!isHead()) {
            return List.of();
        }
        abstains = true;
        become(
                State.ABSTAINING,
                nowNanos
                        + options.answerTimeout()
                                .plus(options.coordinatorTimeout())
                                .toNanos()
                        + options.failureTimeout().toNanos());
        return Send.toEach(others(), new BullyElectionMessage.Resigned(leaderEpoch));
    }

    /** Starts an election. The largest process announces itself at once. */
    List<Send<BullyElectionMessage>> begin(long nowNanos) {
        abstains = false;
        if (larger.isEmpty()) {
            return announce(nowNanos);
        }
        become(State.ELECTING, nowNanos + options.answerTimeout().toNanos());
        return Send.toEach(larger, new BullyElectionMessage.Election(epoch));
    }

    private List<Send<BullyElectionMessage>> announce(long nowNanos) {
        epoch = Epochs.after(epoch, peers, self);
        leaderEpoch = epoch;
        become(State.ANNOUNCED, nowNanos + options.answerTimeout().toNanos());
        beatAtNanos = nowNanos + options.heartbeatInterval().toNanos();
        return Send.toEach(smaller, new BullyElectionMessage.Coordinator(leaderEpoch));
    }

    private List<Send<BullyElectionMessage>> onTimeout(long nowNanos) {
        return switch (state) {
            case ELECTING -> announce(nowNanos);
            case ANNOUNCED -> {
                become(State.LEADING, Long.MAX_VALUE);
                yield List.of();
            }
            case WAITING, FOLLOWING, ABSTAINING -> begin(nowNanos);
            case LEADING -> List.of();
        };
    }

    /** Returns whether this process waits for answers or for the announcement of a larger process. */
    boolean isElecting() {
        return state == State.ELECTING || state == State.WAITING;
    }

    private List<Send<BullyElectionMessage>> onElection(long nowNanos, PeerId from, long known) {
        epoch = Math.max(epoch, known);
        if (abstains || isLarger(from, self)) {
            return List.of();
        }
        List<Send<BullyElectionMessage>> sends = new ArrayList<>();
        sends.add(new Send<>(from, new BullyElectionMessage.Answer(epoch)));
        if (state == State.FOLLOWING || (isHead() && epoch > leaderEpoch)) {
            sends.addAll(begin(nowNanos));
        } else if (isHead()) {
            // This process already leads, so repeating its announcement replaces an election.
            sends.add(new Send<>(from, new BullyElectionMessage.Coordinator(leaderEpoch)));
        }
        return Collections.unmodifiableList(sends);
    }

    private List<Send<BullyElectionMessage>> onAnswer(long nowNanos, PeerId from, long known) {
        epoch = Math.max(epoch, known);
        if (isHead() && known > leaderEpoch) {
            return begin(nowNanos);
        }
        if (state == State.ELECTING && isLarger(from, self)) {
            become(State.WAITING, nowNanos + options.coordinatorTimeout().toNanos());
        }
        return List.of();
    }

    /** Another process announces itself, or sends a heartbeat as the leader. */
    private List<Send<BullyElectionMessage>> onLeader(long nowNanos, PeerId from, long its) {
        if (!Epochs.belongsTo(its, peers, from)) {
            return List.of();
        }
        if (isLarger(self, from) && !abstains) {
            return onSmallerLeader(nowNanos, its);
        }
        if (its < epoch) {
            // If this process follows a larger leader, that leader informs the sender.
            boolean isOver = leader != null && isLarger(leader, from);
            return isOver ? List.of() : List.of(new Send<>(from, new BullyElectionMessage.Answer(epoch)));
        }
        epoch = its;
        leaderEpoch = its;
        become(State.FOLLOWING, Long.MAX_VALUE);
        leader = from;
        detector.heard(from, nowNanos);
        return List.of();
    }

    /** A smaller process leads in a newer epoch, although this process is alive and takes part. */
    private List<Send<BullyElectionMessage>> onSmallerLeader(long nowNanos, long its) {
        epoch = Math.max(epoch, its);
        boolean isOver = (isHead() || state == State.FOLLOWING) && its > leaderEpoch;
        return isOver ? begin(nowNanos) : List.of();
    }

    private List<Send<BullyElectionMessage>> onResigned(long nowNanos, PeerId from, long its) {
        return from.equals(leader) && its == leaderEpoch ? begin(nowNanos) : List.of();
    }

    private void become(State next, long until) {
        state = next;
        leader = null;
        deadlineNanos = until;
    }

    /** Returns whether this process has announced itself and has not been replaced. */
    private boolean isHead() {
        return state == State.ANNOUNCED || state == State.LEADING;
    }

    private long changeAtNanos() {
        return leader == null ? deadlineNanos : detector.suspectedAtNanos(leader);
    }

    private List<PeerId> others() {
        return peers.stream().filter(peer -> !peer.equals(self)).toList();
    }

    private static boolean isLarger(PeerId one, PeerId other) {
        return PeerOrder.BY_NAME.compare(one, other) > 0;
    }
}
