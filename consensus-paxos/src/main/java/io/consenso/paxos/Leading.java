// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Engine;
import io.consenso.engine.parts.ReadLease;
import io.consenso.engine.parts.internal.LongPairs;
import io.consenso.paxos.Peers.Peer;
import io.consenso.paxos.internal.quorum.Promises;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.paxos.internal.wire.Message.Slots;
import io.consenso.spi.Entry;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Phase 2: leads the group until another replica prepares a higher ballot. The leader first completes all slots in
 * which earlier leaders may have proposed. Then it proposes commands, in many slots at once, and counts the votes.
 *
 * <p>A leader prepares a higher ballot itself in these cases:
 *
 * <ul>
 *   <li>It gets a {@code Nack} while a write quorum still answers. This lets a replica that returns with a high
 *       ballot join again. The leader does not do this twice in a row, and a replica that loses such duels waits twice
 *       as long each time, up to a limit.
 *   <li>A peer has lost its storage, and with it a promise that the leader had counted.
 *   <li>A late promise reported chosen slots, and the leader has not learned them within two election timeouts. Their
 *       sender may have failed.
 * </ul>
 */
final class Leading extends Phase {
    private final Optional<PeerId> self;
    private final Learner learner;
    private final Acceptor acceptor;
    private final Promises promises;
    private final LeaderReads reads;
    private final LeadershipTransfer transfer;
    private final MembershipProposer members;
    private final OpenProposals open;
    private final Peers peers;
    private final WitnessFeed witnesses;
    private final Replication replication;
    private final Retransmission retransmission;

    /** Slots for which the promises are not enough, because votes are damaged. More promises may arrive. */
    private final TreeSet<Long> undecidable = new TreeSet<>();

    /** The votes of this replica that are not durable yet: the number of the batch, and the slot. */
    private final LongPairs ownVotes = new LongPairs();

    /** The end of the last excused silence of each peer. It only keeps this leader from stepping down. */
    private final Map<PeerId, Long> excusedTo = new HashMap<>();

    /** Until this time, a congested link explains why chosen values have not arrived. */
    private long learningExcusedTo = Long.MIN_VALUE;

    /**
     * The last slot in which an earlier leader may have proposed. This leader proposes in all slots up to here before
     * it accepts commands.
     */
    private long takeOverTo;

    /** The last slot with a known vote when this leader began. */
    private final long inheritedTo;

    private long nextSlot;
    private long heartbeatAt;

    /**
     * The last chosen slot when the log last made progress, and the time of that. Both are also updated while there is
     * nothing to learn.
     */
    private long chosenBefore;

    private long lastProgressAt;

    Leading(PaxosState state, Learner learner, Acceptor acceptor, Promises promises) {
        super(state);
        this.learner = learner;
        this.acceptor = acceptor;
        this.promises = promises;
        self = Optional.of(state.self());
        peers = new Peers(state);
        open = new OpenProposals(state);
        witnesses = new WitnessFeed(state, peers, open);
        replication = new Replication(state, promises.ballot(), peers, witnesses);
        retransmission = new Retransmission(state, peers, open, witnesses, replication);
        ReadLease lease = new ReadLease(state.options().leaseTerms(), state::now);
        reads = new LeaderReads(state, peers, replication, lease);
        transfer = new LeadershipTransfer(state, learner, promises.ballot(), peers::heardAt, lease);
        members = new MembershipProposer(state, learner, promises, peers, this);
        nextSlot = state.chosen() + 1;
        takeOverTo = Math.max(state.records().last(), promises.last());
        inheritedTo = takeOverTo;
        lastProgressAt = state.now();
        takeOver();
        reads.heartbeat();
        heartbeatAt = state.now() + state.heartbeatNanos();
    }

    @Override
    Role role() {
        return Role.LEADER;
    }

    @Override
    long ballot() {
        return promises.ballot();
    }

    @Override
    Optional<PeerId> leader() {
        return self;
    }

    @Override
    Optional<PeerId> successor() {
        return transfer.successor();
    }

    long replicatedIndex() {
        return peers.chosenByAll(inheritedTo);
    }

    LeadershipTransfer transfer() {
        return transfer;
    }

    WitnessFeed witnesses() {
        return witnesses;
    }

    Peers peers() {
        return peers;
    }

    MembershipProposer members() {
        return members;
    }

    @Override
    boolean hasLiveLeaderOtherThan(PeerId asking) {
        return true;
    }

    @Override
    long wakeAtNanos() {
        return state().others().isEmpty() ? Long.MAX_VALUE : heartbeatAt;
    }

    /**
     * Proposes in every slot in which an earlier leader may have proposed. The value is the one with the highest
     * ballot, or a no-op if there is no vote.
     */
    private void takeOver() {
        if (!undecidable.isEmpty()) {
            List.copyOf(undecidable).forEach(this::takeOver);
        }
        while (nextSlot <= takeOverTo && isWithinWindow(nextSlot)) {
            takeOver(nextSlot);
            nextSlot++;
        }
    }

    private void takeOver(long slot) {
        undecidable.remove(slot);
        if (learner.knows(slot) || slot <= promises.chosen()) {
            return;
        }
        if (!state().quorumsAt(slot).isQ1(promises.soundAt(slot))) {
            undecidable.add(slot);
            return;
        }
        Entry evidence = promises.evidence().get(slot);
        if (evidence == null) {
            propose(slot, Entry.Kind.NOOP, Bytes.EMPTY);
        } else {
            propose(slot, evidence.kind(), evidence.payload());
        }
    }

    /**
     * Returns whether the leader may propose in the slot. The limit is alpha slots beyond the chosen ones, because the
     * values of earlier slots may change the voters (Paxos Made Simple, 3).
     */
    private boolean isWithinWindow(long slot) {
        return slot <= state().chosen() + state().options().slotsMax();
    }

    /** Returns the first slot in which nothing has been proposed. */
    long nextSlot() {
        return nextSlot;
    }

    /**
     * Returns whether this leader may propose a new value in the next slot. It needs promises of the voters that decide
     * there.
     */
    boolean mayProposeNext() {
        return nextSlot > takeOverTo
                && successor().isEmpty()
                && isWithinWindow(nextSlot)
                && promises.satisfy(state().quorumsAt(nextSlot));
    }

    /** Returns whether a proposal with this payload keeps the limit for the bytes that are not chosen yet. */
    boolean hasRoomFor(Bytes payload) {
        int size = new Entry(nextSlot, ballot(), Entry.Kind.COMMANDS, payload).size();
        return open.bytes() == 0 || open.bytes() + size <= state().options().uncommittedBytesMax();
    }

    void proposeNext(Entry.Kind kind, Bytes payload) {
        propose(nextSlot, kind, payload);
        nextSlot++;
    }

    /** Returns whether all proposals are chosen. */
    boolean isIdle() {
        return open.isEmpty();
    }

    private void propose(long slot, Entry.Kind kind, Bytes payload) {
        Entry entry = new Entry(slot, ballot(), kind, payload);
        acceptor.voteForOwn(entry);
        open.add(entry);
        ownVotes.add(state().nextBatch(), slot);
        replication.add(entry);
    }

    @Override
    void propose(List<Engine.Proposal> proposals) {
        boolean isFull = false;
        for (Engine.Proposal proposal : proposals) {
            // After one proposal is refused, refuse all later ones of the batch, to keep their order.
            isFull |= !mayProposeNext() || !hasRoomFor(proposal.payload());
            if (isFull) {
                state().outbox().refuse(proposal);
            } else {
                proposeNext(Entry.Kind.COMMANDS, proposal.payload());
            }
        }
    }

    @Override
    void persisted() {
        while (!ownVotes.isEmpty() && ownVotes.left(0) <= state().durableBatch()) {
            long slot = ownVotes.removeFirst();
            voted(state().self(), slot);
            vote(slot, state().self());
        }
    }

    @Override
    void onAccepted(PeerId from, Message.Accepted accepted) {
        if (accepted.ballot() != ballot()) {
            return;
        }
        heard(from, accepted.chosen());
        peers.get(from).durablyKnown = Math.max(peers.get(from).durablyKnown, accepted.chosen());
        for (Slots slots : accepted.slots()) {
            retransmission.beforeVote(from, slots.last());
            voted(from, slots.last());
            long slot = open.slotAfter(slots.first() - 1);
            while (slot != 0 && slot <= slots.last()) {
                vote(slot, from);
                slot = open.slotAfter(slot);
            }
        }
        retransmission.afterVotes(from, accepted.slots());
        reads.voted();
    }

    private void voted(PeerId voter, long slot) {
        Peer peer = peers.get(voter);
        peer.votedAt = state().now();
        peer.votedTo = Math.max(peer.votedTo, slot);
        witnesses.stored(voter, slot);
    }

    private void vote(long slot, PeerId voter) {
        if (open.vote(slot, voter)) {
            learner.chosen(slot);
        }
    }

    @Override
    void onPromise(PeerId from, Message.Promise promise) {
        if (promises.add(from, promise)) {
            learner.knownAt(from, promise.chosen());
            // Do not propose in slots that a voter knows to be chosen. Before new commands, propose in all slots for
            // which this promise reports votes.
            nextSlot = Math.max(nextSlot, promises.chosen() + 1);
            takeOverTo = Math.max(takeOverTo, promises.last());
        }
    }

    /**
     * Returns whether this leader must step down: it has not heard from a write quorum for an election timeout, or its
     * process was paused for longer than that.
     */
    boolean hasLostQuorum(long sinceLastTickNanos) {
        if (state().isSoleVoter()) {
            return false;
        }
        long timeout = state().electionTimeoutNanos();
        return sinceLastTickNanos > timeout || !isQuorumAlive(timeout);
    }

    private boolean isQuorumAlive(long withinNanos) {
        return peers.isQuorumHeard(withinNanos)
                || state().now() - state().quorums().reachedForWrites(this::aliveAt) < withinNanos;
    }

    private long aliveAt(PeerId peer) {
        return Math.max(peers.heardAt(peer), excusedTo.getOrDefault(peer, Long.MIN_VALUE));
    }

    void excuseSilence(PeerId peer, long fromNanos, long toNanos) {
        if (peers.contains(peer) && peers.heardAt(peer) >= fromNanos) {
            excusedTo.put(peer, toNanos);
        }
        if (lastProgressAt >= fromNanos) {
            learningExcusedTo = toNanos;
        }
    }

    /**
     * Returns whether this leader waits in vain for chosen values. A late promise has reported slots as chosen, but no
     * peer has sent their values for two election timeouts. The leader must not propose in these slots, so it cannot
     * apply anything more. A new phase 1 collects the votes for them.
     */
    boolean isStuck() {
        long now = state().now();
        if (state().chosen() > chosenBefore || state().chosen() >= promises.chosen()) {
            chosenBefore = state().chosen();
            lastProgressAt = now;
        }
        return now - Math.max(lastProgressAt, learningExcusedTo) >= 2 * state().electionTimeoutNanos();
    }

    private void heard(PeerId from, long chosenThere) {
        peers.get(from).chosen = chosenThere;
        peers.get(from).heardAt = state().now();
        learner.knownAt(from, chosenThere);
    }

    void tick() {
        if (state().now() >= heartbeatAt) {
            heartbeatAt = state().now() + state().heartbeatNanos();
            reads.heartbeat();
            state().otherVoters().forEach(retransmission::repeat);
            informWitnesses();
            transfer.tick();
            if (!undecidable.isEmpty() || !hasPromises()) {
                requestPromises(state().otherVoters());
            }
            members.tick();
        }
    }

    /**
     * Sends the prepare request to those voters that have not promised yet. They may have readable votes for the
     * undecidable slots, or decide in later slots.
     */
    void requestPromises(Collection<PeerId> voters) {
        for (PeerId voter : voters) {
            if (!promises.from().contains(voter)) {
                state().send(voter, new Message.Prepare(ballot(), promises.missingFrom(voter)));
            }
        }
    }

    @Override
    void onHeartbeatReply(PeerId from, Message.HeartbeatReply reply) {
        if (reply.ballot() != ballot()) {
            return;
        }
        heard(from, reply.chosen());
        if (reply.chosen() + state().options().slotsMax() < state().chosen()) {
            // A voter that is this far behind may not vote. It learns the values as fast as it can store them.
            witnesses.stored(from, reply.chosen());
        }
        // The peer may have an old vote that no promise has reported. Its slot is not chosen, but quorum reads wait for
        // it, so the leader must propose in all slots up to it.
        takeOverTo = Math.max(takeOverTo, reply.last());
        reads.answered(from, reply.round());
    }

    @Override
    void disconnected(PeerId peer) {
        retransmission.disconnected(peer);
    }

    @Override
    void forgotten(PeerId peer) {
        promises.forgotten(peer);
        peers.forget(peer);
        witnesses.forget(peer);
        open.forget(peer);
    }

    @Override
    void read(long readId) {
        reads.add(readId);
    }

    void readByLease(long readId) {
        reads.addByLease(readId);
    }

    @Override
    void onReadIndexRequest(PeerId from, Message.ReadIndexRequest request) {
        reads.add(from, request.request());
    }

    @Override
    void beforePoll() {
        open.removeChosen();
        takeOver();
        members.proceed();
        replication.sendProposals();
        reads.beforePoll();
        if (hasAuthority()) {
            // Heartbeats for reads must not restart the timer, because only its end repeats lost messages.
            reads.open(nextSlot);
        }
        if (open.isEmpty()) {
            replication.sendChosen();
            if (!state().isVoter() && state().membership().change().isEmpty()) {
                transfer.leave();
            }
            if (hasAuthority()) {
                transfer.tellSuccessor();
            }
        }
    }

    /**
     * Returns whether no earlier leader can have chosen a value that this one lacks, or can still have a lease. An
     * election shows this only for the voters of that time. The slots that this leader completes or learns may bring
     * other voters, with whom an earlier leader has continued.
     */
    private boolean hasAuthority() {
        return hasPromises() && state().chosen() >= Math.max(promises.last(), promises.chosen());
    }

    /** Returns whether enough voters of the next slots have promised. */
    private boolean hasPromises() {
        return state().quorums().areSatisfiedBy(promises);
    }

    /**
     * Proposes a no-op if the witnesses do not know yet that the last commands are chosen. The votes for it report what
     * the voters durably know.
     */
    private void informWitnesses() {
        if (witnesses.isWatermarkBehind() && mayProposeNext()) {
            proposeNext(Entry.Kind.NOOP, Bytes.EMPTY);
        }
    }

    @Override
    void leave() {
        reads.refuseAll();
    }
}
