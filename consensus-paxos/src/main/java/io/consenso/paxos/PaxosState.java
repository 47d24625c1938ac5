// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.EngineFactory.Boot;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.MembershipCodec;
import io.consenso.engine.parts.ElectionDelays;
import io.consenso.engine.parts.Outbox;
import io.consenso.paxos.internal.log.HardState;
import io.consenso.paxos.internal.log.Records;
import io.consenso.paxos.internal.quorum.Configurations;
import io.consenso.paxos.internal.quorum.Quorums;
import io.consenso.paxos.internal.quorum.WindowQuorums;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Holds the state that a replica keeps in every phase: promise, records, snapshot and time. Also collects the messages
 * that the replica sends.
 */
final class PaxosState {
    private final PeerId self;
    private final PaxosOptions options;
    private final RandomGenerator random;
    private final Records records;
    private final Outbox<Message> outbox = new Outbox<>();
    private final long electionTimeoutNanos;
    private final long heartbeatNanos;
    private final ElectionDelays delays;
    private final Configurations configurations;
    private final LeaseGrant leaseGrant;
    private final LossProbes probes = new LossProbes(this);

    private Optional<SnapshotMeta> snapshot;
    private final int incarnation;
    private long promised;
    private long storedChosen;
    private boolean promiseChanged;
    private boolean isWatermarkDue;
    private long watermarkBatch;
    private long durableChosen;
    private long nextDurableChosen;
    private long nextDurableChosenBatch;
    private long promiseBatch;
    private long lastBatch;
    private long durableBatch;
    private long chosen;
    private long roundSeen;
    private long expiredBallot;
    private long nowNanos;
    private Set<PeerId> avoided = Set.of();

    PaxosState(Boot boot, PaxosOptions options, Records records, HardState hardState) {
        self = boot.self();
        this.options = options;
        random = boot.random();
        this.records = records;
        promised = hardState.promised();
        storedChosen = hardState.watermark();
        incarnation = hardState.incarnation();
        snapshot = boot.snapshot();
        nowNanos = boot.nowNanos();
        Membership membership = snapshot.map(SnapshotMeta::membership).orElse(boot.initial());
        configurations = new Configurations(self, boot::isIn, options, membership);
        electionTimeoutNanos = options.electionTimeout().toNanos();
        heartbeatNanos = options.heartbeatInterval().toNanos();
        delays = new ElectionDelays(electionTimeoutNanos, random);
        leaseGrant = new LeaseGrant(options.leaseTerms(), nowNanos);
    }

    void setAvoided(Set<PeerId> members) {
        avoided = Set.copyOf(members);
    }

    /** Returns whether the member could not serve clients as leader. */
    boolean isAvoided(PeerId member) {
        return avoided.contains(member);
    }

    /** Returns how much later this replica starts an election while it is avoided, so that all others go first. */
    long abstentionNanos() {
        return isAvoided(self) && !isSoleVoter() ? 3 * electionTimeoutNanos() : 0;
    }

    PeerId self() {
        return self;
    }

    PaxosOptions options() {
        return options;
    }

    Records records() {
        return records;
    }

    Outbox<Message> outbox() {
        return outbox;
    }

    /** Returns what this replica has promised to the leader, if the group uses leases. */
    LeaseGrant leaseGrant() {
        return leaseGrant;
    }

    Membership membership() {
        return configurations.membership();
    }

    /** Uses the members of an installed snapshot. */
    void setMembership(Membership changed) {
        configurations.change(changed, nowNanos + electionTimeoutNanos);
    }

    Configurations configurations() {
        return configurations;
    }

    /** Returns the quorums that decide in a slot above the chosen ones. */
    Quorums quorumsAt(long slot) {
        return configurations.at(slot);
    }

    /** Returns the quorums that decide in the next slots. */
    WindowQuorums quorums() {
        return configurations.after(chosen);
    }

    /** Returns all other replicas that receive the log. */
    List<PeerId> others() {
        return configurations.others(nowNanos);
    }

    /** Returns all voters of the next slots, except this replica. */
    List<PeerId> otherVoters() {
        return quorums().otherVoters();
    }

    boolean isVoter() {
        return quorums().isVoter();
    }

    /** Returns whether the peer votes but stores no commands. */
    boolean isWitness(PeerId peer) {
        return configurations.isWitness(peer);
    }

    boolean mayLead() {
        return configurations.mayCampaign();
    }

    boolean isSoleVoter() {
        return isVoter() && otherVoters().isEmpty();
    }

    /**
     * Returns a new ballot of this replica, higher than all ballots that it has seen. This replica must promise the
     * ballot durably before it sends the ballot to others.
     */
    long newBallot() {
        long round = 1 + Math.max(Ballot.round(promised()), roundSeen);
        return Ballot.of(round, configurations.ownNumber(), incarnation);
    }

    /**
     * Records a ballot that another replica has promised. That replica refuses lower ballots, so {@link #newBallot}
     * chooses a higher round.
     */
    void seen(long ballot) {
        roundSeen = Math.max(roundSeen, Ballot.round(ballot));
    }

    /** Returns the newest durable snapshot of this replica. */
    Optional<SnapshotMeta> snapshot() {
        return snapshot;
    }

    /** Records a durable snapshot, unless a newer one is known. */
    void hasSnapshot(SnapshotMeta meta) {
        if (snapshot.isEmpty() || snapshot.get().index() <= meta.index()) {
            snapshot = Optional.of(meta);
        }
    }

    /** Returns the highest promised ballot. This replica accepts nothing below it. */
    long promised() {
        return promised;
    }

    /** Promises to accept nothing below the ballot. */
    void promise(long ballot) {
        if (ballot == promised()) {
            return;
        }
        InvariantViolation.check(
                ballot > promised(),
                () -> "cannot change the promise from " + Ballot.toString(promised()) + " to "
                        + Ballot.toString(ballot));
        promised = ballot;
        promiseChanged = true;
        promiseBatch = lastBatch + 1;
    }

    boolean isPromiseDurable() {
        return promiseBatch <= durableBatch;
    }

    /** Returns the last slot up to which every slot is chosen and has its value here, in a record or in a snapshot. */
    long chosen() {
        return chosen;
    }

    void setChosen(long slot) {
        if (slot < chosen || slot > records.last()) {
            throw new InvariantViolation("cannot change the last chosen slot from " + chosen + " to " + slot);
        }
        for (Entry entry : records.memberships(chosen + 1, slot)) {
            setMembership(MembershipCodec.after(membership(), entry.payload()));
        }
        long lastOfOldVoters = configurations.lastOfOldVoters();
        if (chosen < lastOfOldVoters && slot >= lastOfOldVoters) {
            isWatermarkDue = true;
            watermarkBatch = nextBatch();
        }
        chosen = slot;
    }

    /** Returns the last chosen slot in the newest write. */
    long storedChosen() {
        return storedChosen;
    }

    /** Makes the next write store the last chosen slot, even if it contains nothing else. */
    void storeChosen() {
        isWatermarkDue |= storedChosen < chosen;
    }

    /**
     * Returns whether this replica would still know after a restart that all slots of the old voters are chosen. The
     * old voters may end when enough new ones know it.
     */
    boolean isTransitionDurable() {
        return chosen >= configurations.lastOfOldVoters() && watermarkBatch <= durableBatch;
    }

    /** Returns the last slot up to which this replica would still know the log to be chosen after a restart. */
    long durableChosen() {
        return durableChosen;
    }

    long now() {
        return nowNanos;
    }

    void setNow(long now) {
        nowNanos = Math.max(nowNanos, now);
    }

    long electionTimeoutNanos() {
        return electionTimeoutNanos;
    }

    long heartbeatNanos() {
        return heartbeatNanos;
    }

    ElectionDelays delays() {
        return delays;
    }

    /** Records that a ballot of this replica has not got its promises in time. */
    void expired(long ballot) {
        expiredBallot = ballot;
    }

    /** Slows the elections down if a promise has arrived after the timeout of its ballot. */
    void promiseArrived(long ballot) {
        if (ballot <= expiredBallot) {
            delays.late();
        }
    }

    LossProbes probes() {
        return probes;
    }

    long nextRandom() {
        return random.nextLong();
    }

    /** Sends a message that does not depend on unfinished writes. */
    void send(PeerId to, Message message) {
        outbox.sendNow(to, message);
    }

    /** Sends a message when the promise is durable. */
    void sendPromised(PeerId to, Message message) {
        if (isPromiseDurable()) {
            outbox.sendNow(to, message);
        } else {
            outbox.sendAfterPersist(to, message);
        }
    }

    /** Sends a message when all records and promises so far are durable. */
    void sendAfterPersist(PeerId to, Message message) {
        outbox.sendAfterPersist(to, message);
    }

    /** Returns the number of the batch that will contain the current changes. */
    long nextBatch() {
        return lastBatch + 1;
    }

    /** Returns the number of the last batch so far, or of the next one if that will contain a new promise. */
    long lastBatchWithPromise() {
        return Math.max(lastBatch, promiseBatch);
    }

    long durableBatch() {
        return durableBatch;
    }

    /**
     * Returns the changes since the last poll. A batch gets a new number unless it is empty. The last chosen slot is
     * stored only when there is something else to write, after {@link #storeChosen}, or when it ends the decisions of
     * the old voters.
     */
    Log.Batch drainWrite() {
        Optional<Bytes> encoded = Optional.empty();
        if (promiseChanged || isWatermarkDue || (records.isChanged() && storedChosen < chosen)) {
            // After a start with a damaged record, the stored watermark can be above the slots that are chosen here.
            storedChosen = Math.max(chosen, storedChosen);
            encoded = Optional.of(new HardState(promised, storedChosen, incarnation).encode());
            promiseChanged = false;
            isWatermarkDue = false;
        }
        Log.Batch batch = records.drain(encoded);
        if (!batch.isEmpty()) {
            lastBatch++;
            if (encoded.isPresent() && nextDurableChosenBatch <= durableBatch) {
                nextDurableChosen = chosen;
                nextDurableChosenBatch = lastBatch;
            }
        } else if (durableBatch == lastBatch) {
            outbox.releaseAfterPersist();
        }
        return batch;
    }

    long lastBatch() {
        return lastBatch;
    }

    void persisted(long batch) {
        if (batch <= durableBatch || batch > lastBatch) {
            throw new InvariantViolation("batch " + batch + " persisted after " + durableBatch + " of " + lastBatch);
        }
        durableBatch = batch;
        if (batch >= nextDurableChosenBatch) {
            durableChosen = Math.max(durableChosen, nextDurableChosen);
        }
    }
}
