// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.EngineFactory.Boot;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.parts.ElectionDelays;
import io.consenso.engine.parts.Outbox;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Holds the state that a replica keeps when its role changes: term, vote, log, commit index and time. Also collects the
 * messages that the replica sends.
 */
final class RaftState {
    private final PeerId self;
    private final RaftOptions options;
    private final RandomGenerator random;
    private final RaftLog log;
    private final Outbox<Message> outbox = new Outbox<>();
    private final long electionTimeoutNanos;
    private final ElectionDelays delays;

    private final Memberships memberships;
    private Optional<SnapshotMeta> snapshot;
    private HardState hardState;
    private boolean hardStateChanged;
    private long hardStateBatch;
    private long lastBatch;
    private long durableBatch;
    private long commitIndex;
    private long nowNanos;
    private Set<PeerId> avoided = Set.of();
    private long extendedAt;

    RaftState(Boot boot, RaftOptions options, RaftLog log, HardState hardState) {
        self = boot.self();
        this.options = options;
        random = boot.random();
        this.log = log;
        this.hardState = hardState;
        snapshot = boot.snapshot();
        nowNanos = boot.nowNanos();
        Membership membership = snapshot.map(SnapshotMeta::membership).orElse(boot.initial());
        memberships = new Memberships(self, boot::isIn, membership);
        commitIndex = snapshot.map(SnapshotMeta::index).orElse(0L);
        electionTimeoutNanos = options.electionTimeout().toNanos();
        delays = new ElectionDelays(electionTimeoutNanos, random);
        extendedAt = nowNanos;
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

    RaftOptions options() {
        return options;
    }

    RaftLog log() {
        return log;
    }

    Outbox<Message> outbox() {
        return outbox;
    }

    /** Returns a time at which all entries of the log and of the snapshot had been created. */
    long extendedAt() {
        return extendedAt;
    }

    /** Records that entries have arrived, in the log or in a snapshot. */
    void extended() {
        extendedAt = nowNanos;
    }

    Memberships memberships() {
        return memberships;
    }

    /** Returns the newest membership in the log, which may be uncommitted. */
    Membership membership() {
        return memberships.newest();
    }

    /** Returns the majority rule of {@link #membership()}. */
    Quorum quorum() {
        return memberships.quorum();
    }

    boolean isVoter() {
        return quorum().isVoter();
    }

    /** Returns whether the peer votes but stores no commands. */
    boolean isWitness(PeerId peer) {
        return memberships.isWitness(peer);
    }

    boolean isSoleVoter() {
        return isVoter() && quorum().others().isEmpty();
    }

    /** Appends an entry to the log. If it contains a membership, this replica uses it from now on. */
    void append(Entry entry) {
        log.append(entry);
        memberships.appended(entry);
        extended();
    }

    /** Removes the entry at {@code index} and all entries after it. This also undoes their changes of the members. */
    void truncateFrom(long index) {
        log.truncateFrom(index);
        memberships.truncatedFrom(index);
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

    long term() {
        return hardState.term();
    }

    Optional<PeerId> vote() {
        return hardState.vote();
    }

    void setHardState(long term, Optional<PeerId> vote) {
        InvariantViolation.check(
                term > term() || (term == term() && vote().isEmpty()),
                () -> "cannot change the term from " + term() + " to " + term);
        hardState = new HardState(term, vote);
        hardStateChanged = true;
        hardStateBatch = lastBatch + 1;
    }

    boolean isHardStateDurable() {
        return hardStateBatch <= durableBatch;
    }

    long commitIndex() {
        return commitIndex;
    }

    /** Raises the commit index to {@code index}. A lower index has no effect. */
    void commitTo(long index) {
        if (index > commitIndex) {
            if (index > log.lastIndex()) {
                throw new InvariantViolation("the commit index is " + index + ", but the log ends at " + log.lastIndex()
                        + ": it has lost entries that this replica acknowledged");
            }
            commitIndex = index;
            memberships.committedTo(index);
            delays.reset();
        }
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

    ElectionDelays delays() {
        return delays;
    }

    long nextRandom() {
        return random.nextLong();
    }

    /**
     * Sends a message that does not depend on unfinished writes to the log. The message carries the term, so it waits
     * until the term is durable.
     */
    void send(PeerId to, Message message) {
        if (isHardStateDurable()) {
            outbox.sendNow(to, message);
        } else {
            outbox.sendAfterPersist(to, message);
        }
    }

    /**
     * Sends a message when all writes so far are durable. A message that confirms a vote, log entries or a snapshot
     * must use this method.
     */
    void sendAfterPersist(PeerId to, Message message) {
        outbox.sendAfterPersist(to, message);
    }

    /** Returns the changes since the last poll. A batch gets a new number unless it is empty. */
    Log.Batch drainWrite() {
        Optional<Bytes> changed = hardStateChanged ? Optional.of(hardState.encode()) : Optional.empty();
        Log.Batch batch = log.drain(changed);
        hardStateChanged = false;
        if (!batch.isEmpty()) {
            lastBatch++;
            log.written(lastBatch);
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
        log.persisted(batch);
    }
}
