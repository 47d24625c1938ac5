// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.repair;

import io.consenso.ForeignText;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.apply.StateRestore;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.loop.IdleEngine;
import io.consenso.runtime.internal.core.loop.LoopLane.Place;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.snapshot.SnapshotDemand;
import io.consenso.runtime.proto.SnapshotChunk;
import io.consenso.spi.Log;
import io.consenso.spi.MalformedFrameException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Takes the place of the engine while a replica replaces damaged data, so the replica neither votes nor acknowledges
 * (Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018). Loop lane only.
 *
 * <ol>
 *   <li>It waits until the state machine and the disk have finished the work of the last engine.
 *   <li>It stores a snapshot that covers the damage: of its own state if that suffices, else of a peer. While no peer
 *       has one, it replaces single entries; see {@link EntrySearch}.
 *   <li>It compacts the log up to this snapshot. A new engine can then start, as after a restart.
 * </ol>
 *
 * <p>Each step follows from what is stored, so a repair that a crash has ended continues at the next start.
 *
 * <p>The snapshot must also reach the floor of the log. If the term of a damaged entry is lost, it must contain the
 * next entry too, if there is one: the term of that entry shows whether the rest of the log follows the snapshot. One
 * write compacts the log ({@code EngineFactory.repair}). Raft keeps the later entries only if they follow the snapshot.
 * Multi-Paxos keeps them all, because they are votes.
 *
 * <p>Only storages of the same group and history that know each other help each other.
 */
public final class Repair<M> extends IdleEngine<M> {
    private static final Logger LOG = ForeignText.logger(Repair.class);
    private static final int QUESTIONS_PER_ELECTION_TIMEOUT = 4;
    private static final int QUESTIONS_BEFORE_WARNING = 40;

    private final StateRestore apply;
    private final ReplicaLog log;
    private final TaskContext loop;
    private final StoredDamage damage;
    private final SnapshotDemand demand;
    private final StoredDamage.Peers peers;
    private final EntrySearch entries;
    private final SnapshotSearch search;
    private final Progress before;
    private final String cause;
    private final long retryNanos;

    private long nowNanos;
    private long askAtNanos = Long.MIN_VALUE;
    private long questions;
    private long batches;
    private Optional<Progress.Fetch> fetch = Optional.empty();
    private Optional<SnapshotMeta> snapshot = Optional.empty();
    private boolean isPolled;
    private boolean isFinished;
    private volatile boolean isApplyPaused;
    private volatile String step = "waits for its state machine and its disk";

    Repair(
            TaskContext loop,
            ReplicaLog log,
            StateRestore apply,
            StoredDamage damage,
            SnapshotDemand demand,
            StoredDamage.Peers peers) {
        super(loop.progress());
        this.loop = loop;
        this.apply = apply;
        this.log = log;
        this.damage = damage;
        this.demand = demand;
        this.peers = peers;
        before = loop.progress();
        entries = new EntrySearch(loop, log.stored(), damage);
        search = new SnapshotSearch(loop.context(), loop.frames(), entries, peers.withData());
        cause = damage.cause();
        retryNanos = loop.setup().engine().electionTimeout().toNanos() / QUESTIONS_PER_ELECTION_TIMEOUT;
        LOG.warn(
                "{}: repairs damaged data, and takes no part in its group meanwhile: {}",
                loop.context().name(),
                cause);
    }

    /** Returns what is damaged, and what the replica does about it. Any thread. */
    public String describe() {
        return "repairs damaged data (" + cause + "): " + step;
    }

    /** Returns whether the repair can go on after a read of the log has failed, because it can replace that entry, too. */
    public boolean coversNewDamage() {
        entries.restart();
        long applied = apply.appliedIndex();
        return damage.needsPeer(applied) && damage.isRepairable(applied, peers);
    }

    /** Returns whether an engine can start. */
    public boolean isFinished() {
        return isFinished && log.isWritten();
    }

    /** Returns the snapshot of the applied state with which the engine starts; empty if it applies the whole log. */
    public Optional<SnapshotMeta> snapshot() {
        return snapshot;
    }

    public void onAnswer(PeerId from, SnapshotChunk answer) throws MalformedFrameException {
        search.onAnswer(from, answer);
    }

    @Override
    public void tick(long now) {
        nowNanos = now;
    }

    @Override
    public void receive(PeerId from, M message) {
        search.addPeer(from);
    }

    @Override
    public void fetchFailed(Progress.Fetch failed) {
        search.failed(failed);
    }

    @Override
    public Ready<M> poll() {
        if (!isPolled) {
            // Not in the constructor, which may run before the loop is complete.
            isPolled = true;
            apply.afterCurrentWork(() -> {
                isApplyPaused = true;
                loop.lane().wake(Place.APART);
            });
        }
        isFinished = false;
        Log.Batch change = isApplyPaused && log.isWritten() ? advance() : Log.Batch.EMPTY;
        batches += change.isEmpty() ? 0 : 1;
        Progress progress = new Progress(
                before.role() == Role.LEADER || before.role() == Role.CANDIDATE ? Role.FOLLOWER : before.role(),
                before.epoch(),
                Optional.empty(),
                Math.max(before.commitIndex(), apply.appliedIndex()),
                peers.members(),
                List.of(),
                List.of(),
                List.of(),
                fetch,
                Optional.empty());
        long wakeAt = isFinished ? nowNanos : askAtNanos > nowNanos ? askAtNanos : nowNanos + retryNanos;
        return new Ready<>(batches, change, List.of(), List.of(), progress, wakeAt);
    }

    private Log.Batch advance() {
        LogPosition applied = apply.applied();
        boolean needsPeer = damage.needsPeer(applied.index());
        long needed = damage.neededOfPeer(applied.index());
        snapshot = demand.covering(0);
        long stored = snapshot.map(SnapshotMeta::index).orElse(0L);
        fetch = needsPeer ? search.found(needed).map(offer -> lowered(offer, needed)) : Optional.empty();
        if (needsPeer) {
            return seek(needed, applied.index());
        } else if (stored < applied.index()) {
            step = "takes a snapshot";
            demand.take();
        } else if (stored > applied.index()) {
            step = "restores a snapshot";
        } else if (loop.tail().floor().index() < stored) {
            step = "compacts its log";
            return loop.setup().engine().repair(damage.withLearnedEpoch(), applied);
        } else {
            isFinished = true;
        }
        return Log.Batch.EMPTY;
    }

    /** A witness must not know more than the members with data. It needs only the members at its floor, if they are the same. */
    private Progress.Fetch lowered(Progress.Fetch offer, long needed) {
        LogPosition floor = loop.tail().floor();
        Membership members = offer.meta().membership();
        return !log.stored().kind().hasState() && needed == floor.index() && members.index() <= needed
                ? new Progress.Fetch(offer.from(), new SnapshotMeta(needed, floor.epoch(), members))
                : offer;
    }

    private Log.Batch seek(long needed, long applied) {
        if (!damage.isRepairable(applied, peers)) {
            throw new UncheckedIOException(damage.beyondRepair());
        }
        step = search.describe(needed);
        if (fetch.isEmpty() && search.isRefused() && applied < damage.neededIndex()) {
            if (entries.prepare()) {
                askAtNanos = nowNanos;
                loop.lane().wake(Place.APART);
                return Log.Batch.EMPTY;
            }
            Log.Batch change = entries.decide();
            if (!change.isEmpty()) {
                step = "copies entries from the other members";
                search.stayWithReporter();
                askAtNanos = nowNanos;
                questions = 0;
                return change;
            }
        }
        if (fetch.isEmpty() && nowNanos >= askAtNanos) {
            askAtNanos = nowNanos + retryNanos;
            search.askNext(needed, damage.committed(before.commitIndex()));
            if (++questions == QUESTIONS_BEFORE_WARNING) {
                LOG.warn("{}: still {}", loop.context().name(), describe());
            }
        }
        return Log.Batch.EMPTY;
    }
}
