// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.leadership;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.PeerStorages;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.FrameRouter;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.space.DiskSpace;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.Succession;
import io.consenso.runtime.proto.Succession.Step;
import io.consenso.spi.Frame;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Finds out whether the voters could elect a leader and commit without the current one, which cannot commit; see {@link
 * CommitWatch}. It changes no epoch and no vote. Loop lane only.
 *
 * <p>In a round, the leader asks all voters for support, and each voter that learns of the round asks all others. A
 * voter supports those that ask if it has space and memory, does not catch up, and completes a write in this round. A
 * voter with data offers to lead when it has a quorum of supporters whose logs are not newer than its own. The other
 * voters pass the offer on, because the leader may not reach its sender.
 *
 * <p>That quorum, with the voter itself, must be both an election quorum and a write quorum. The leader does not count.
 */
final class SuccessorSearch {
    /** A voter counts as catching up until it has received none of the awaited entries for this many rounds. */
    private static final int STALLED_ROUNDS = 2;

    private final FrameRouter<?> router;
    private final CurrentEngine<?> current;
    private final EngineFactory<?> protocol;
    private final FrameSender frames;
    private final BooleanSupplier isRestoring;
    private final PeerId self;
    private final ReplicaLog log;
    private final TaskContext loop;
    private final DiskSpace space;
    private final LeadershipTransfer transfer;

    /** The request of the newest round. */
    private Succession round = Succession.getDefaultInstance();

    private final Set<PeerId> asking = new LinkedHashSet<>();
    private final Set<PeerId> supporters = new LinkedHashSet<>();
    private boolean isWriting;
    private boolean isOffered;

    // What this replica had when a round began, and the first round that began with as much.
    private long commitIndex;
    private long receivedIndex;
    private long refusals;
    private long stalledSinceRound;
    private boolean hasFetched;

    SuccessorSearch(
            TaskContext loop,
            ReplicaLog log,
            CurrentEngine<?> current,
            FrameRouter<?> router,
            DiskSpace space,
            LeadershipTransfer transfer,
            BooleanSupplier isRestoring) {
        this.loop = loop;
        this.router = router;
        this.current = current;
        this.space = space;
        this.transfer = transfer;
        this.isRestoring = isRestoring;
        self = loop.context().self();
        protocol = loop.setup().engine();
        this.log = log;
        frames = loop.frames();
    }

    /** Returns whether the write of this round is in progress. */
    boolean isWriting() {
        return isWriting;
    }

    /** Starts a round of this leader, which waits for the commit of the entries up to the index. */
    void start(Progress progress, long number, long awaitedIndex) {
        Succession request = Succession.newBuilder()
                .setStep(Step.REQUEST)
                .setLeader(self.value())
                .setEpoch(progress.epoch())
                .setRound(number)
                .setAwaitedIndex(awaitedIndex)
                .build();
        otherVoters().forEach(voter -> send(voter, request));
    }

    /** Records that a part of a snapshot has arrived. */
    void onChunk() {
        hasFetched |= loop.progress().fetch().isPresent();
    }

    /**
     * Handles a frame of the search of another leader. As in an election, any storage may ask, because it may know
     * newer members, but only the support of a storage that counts for quorums is accepted.
     */
    void receive(PeerId from, boolean isCounted, Succession message) {
        int order = message.getEpoch() == round.getEpoch()
                ? Long.compare(message.getRound(), round.getRound())
                : Long.compare(message.getEpoch(), round.getEpoch());
        if (order > 0 && message.getStep() == Step.REQUEST) {
            join(message);
        } else if (order != 0) {
            return;
        }
        if (message.getStep() == Step.REQUEST && !isLeader(from)) {
            asking.add(from);
            answer();
        } else if (message.getStep() == Step.SUPPORT && isCounted && !isNewer(message)) {
            supporters.add(from);
            offer();
        } else if (message.getStep() == Step.OFFER && !isOffered) {
            noteOffer();
            leader().ifPresent(leader -> send(leader, message));
        }
    }

    private void join(Succession request) {
        boolean isStalled = isStalled(request);
        round = request;
        asking.clear();
        supporters.clear();
        isOffered = false;
        // A disk that has nothing to write may hang, too.
        isWriting = isStalled && log.isWritten() && !space.isLow(self) && !current.isSuspended();
        if (isWriting) {
            log.stored().writeAgain();
        }
        otherVoters().stream().filter(voter -> !isLeader(voter)).forEach(voter -> send(voter, request));
    }

    /**
     * Returns whether this replica has made no progress towards the entries that the leader waits for. Later entries
     * are no progress. Entries that this replica drops for lack of memory count as progress, because it would drop the
     * entries of any other leader too.
     */
    private boolean isStalled(Succession request) {
        long received = Math.min(log.tail().lastIndex(), request.getAwaitedIndex());
        long refused = router.memoryRefusals();
        if (request.getEpoch() != round.getEpoch()
                || request.getAwaitedIndex() != round.getAwaitedIndex()
                || received != receivedIndex
                || loop.progress().commitIndex() != commitIndex
                || refused != refusals
                || hasFetched
                || isRestoring.getAsBoolean()) {
            stalledSinceRound = request.getRound();
        }
        receivedIndex = received;
        refusals = refused;
        commitIndex = loop.progress().commitIndex();
        hasFetched = false;
        return request.getRound() - stalledSinceRound >= STALLED_ROUNDS;
    }

    /** Notices the end of the write of this round. Call it after a poll, which has started that write. */
    void afterPoll() {
        if (isWriting && log.isWritten()) {
            isWriting = false;
            supporters.add(self);
            answer();
            offer();
        }
    }

    private void answer() {
        if (supporters.contains(self)) {
            Succession support = round.toBuilder()
                    .setStep(Step.SUPPORT)
                    .setLastEpoch(lastEpoch())
                    .setLastIndex(log.tail().lastIndex())
                    .build();
            asking.forEach(peer -> send(peer, support));
            asking.clear();
        }
    }

    private void offer() {
        if (!isOffered && mayLead() && supporters.contains(self) && hasQuorum()) {
            noteOffer();
            Succession offer = round.toBuilder().setStep(Step.OFFER).build();
            Set<PeerId> receivers = otherVoters();
            // A leader that removes itself is not a voter.
            leader().ifPresent(receivers::add);
            receivers.forEach(peer -> send(peer, offer));
        }
    }

    /**
     * Returns whether this replica could be elected. If the members have its name, its storage must be the one that counts.
     * If they lack it, this may be a Raft voter whose removal is not committed. That voter is still a follower, and may be
     * the only candidate, because the voters that stay may lack that entry.
     */
    private boolean mayLead() {
        Role role = loop.progress().role();
        PeerStorages peers = log.stored().peers();
        return (role == Role.FOLLOWER || role == Role.CANDIDATE) && (peers.isListed() || !peers.isMember(self));
    }

    private void noteOffer() {
        isOffered = true;
        otherVoters().stream().filter(this::isLeader).forEach(transfer::passOver);
    }

    private boolean hasQuorum() {
        Membership members = loop.progress().membership();
        return support(members.voters()) >= Math.max(protocol.electionQuorum(members), protocol.writeQuorum(members))
                && nextVoters(members).stream().allMatch(voters -> 2 * support(voters) > voters.size());
    }

    private long support(Set<PeerId> voters) {
        return voters.stream().filter(supporters::contains).count();
    }

    private static Optional<Set<PeerId>> nextVoters(Membership members) {
        return members.change().filter(Membership.Change::isDecided).map(Membership.Change::voters);
    }

    /** Returns whether the supporter has entries without which this replica may be unable to win. */
    private boolean isNewer(Succession support) {
        return support.getLastEpoch() == lastEpoch()
                ? support.getLastIndex() > log.tail().lastIndex()
                : support.getLastEpoch() > lastEpoch();
    }

    private long lastEpoch() {
        return log.tail().epochAt(log.tail().lastIndex()).orElse(0);
    }

    private boolean isLeader(PeerId peer) {
        return peer.value().equals(round.getLeader());
    }

    private Optional<PeerId> leader() {
        return loop.progress().leader().filter(this::isLeader);
    }

    private Set<PeerId> otherVoters() {
        Membership members = loop.progress().membership();
        Set<PeerId> voters = new TreeSet<>(members.voters());
        nextVoters(members).ifPresent(voters::addAll);
        voters.remove(self);
        return voters;
    }

    private void send(PeerId to, Succession message) {
        frames.send(to, Envelope.Kind.SUCCESSION, Frame.of(Headers.encode(message)));
    }
}
