// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Progress.ReadGrant;
import io.consenso.engine.Ready;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A replica of an {@link EngineCluster}: one engine, a disk that completes writes at once or on demand, and a state
 * machine that records what it has applied.
 *
 * @param <M> the engine's messages
 */
public final class EngineReplica<M> {
    private final PeerId id;
    private final EngineCluster<M> cluster;
    private final MemoryLog disk = new MemoryLog();
    private final List<ReadGrant> granted = new ArrayList<>();
    private final List<Long> readsRefused = new ArrayList<>();
    private final List<Long> refused = new ArrayList<>();
    private final ArrayDeque<Write<M>> writes = new ArrayDeque<>();
    private Optional<SnapshotMeta> snapshot = Optional.empty();
    private MemoryLog visible = disk;
    private @Nullable Engine<M> engine;
    private Progress progress;
    private long applied;
    private long wakeAt;
    private long ahead;
    private boolean isUp;
    private boolean isDirty;
    private boolean isDiskInstant = true;

    /** A write in progress, and the messages that are sent after it. */
    private record Write<M>(long batch, Log.Batch change, List<Ready.Send<M>> after) {}

    EngineReplica(PeerId id, EngineCluster<M> cluster) {
        this.id = id;
        this.cluster = cluster;
        progress = asleep();
    }

    private Progress asleep() {
        return new Progress(
                Role.FOLLOWER,
                0,
                Optional.empty(),
                0,
                cluster.membership(),
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns the name. */
    public PeerId id() {
        return id;
    }

    /** Returns whether the replica runs. */
    public boolean isUp() {
        return isUp;
    }

    /** Returns the role at the last poll. */
    public Role role() {
        return progress.role();
    }

    /** Returns whether the replica runs and is leader. */
    public boolean isLeader() {
        return isUp && role() == Role.LEADER;
    }

    /** Returns the epoch at the last poll. */
    public long epoch() {
        return progress.epoch();
    }

    /** Returns the commit index at the last poll. */
    public long commit() {
        return progress.commitIndex();
    }

    /** Returns the progress at the last poll. */
    public Progress progress() {
        return progress;
    }

    /** Returns the index of the last applied entry. */
    public long applied() {
        return applied;
    }

    /** Returns when the engine wants its next tick, on the replica's own clock. */
    public long wakeAt() {
        return wakeAt;
    }

    /** Returns the replica's own clock, which {@link #timeOut} may have moved ahead of the cluster's. */
    public long now() {
        return cluster.now() + ahead;
    }

    /** Returns whether the replica runs and its next tick is due. */
    public boolean isDue() {
        return isUp && wakeAt <= now();
    }

    /** Returns the newest snapshot. */
    public Optional<SnapshotMeta> snapshot() {
        return snapshot;
    }

    /** Returns the log on disk. */
    public MemoryLog disk() {
        return disk;
    }

    /** Returns the log including writes in progress. */
    public MemoryLog log() {
        return visible;
    }

    /** Returns the number of writes in progress. */
    public int writesInFlight() {
        return writes.size();
    }

    /** Returns all granted reads since the first start. */
    public List<ReadGrant> granted() {
        return Collections.unmodifiableList(granted);
    }

    /** Returns all refused reads since the first start. */
    public List<Long> readsRefused() {
        return Collections.unmodifiableList(readsRefused);
    }

    /** Returns all refused proposals since the first start. */
    public List<Long> refused() {
        return Collections.unmodifiableList(refused);
    }

    /** Returns the applied commands as text, including those in snapshots. */
    public List<String> appliedPayloads() {
        return cluster.invariants().committed(applied).stream()
                .filter(entry -> entry.kind() == Entry.Kind.COMMANDS)
                .map(entry -> entry.payload().toUtf8())
                .toList();
    }

    /** Sets whether new writes complete at once or on demand. */
    public void diskInstant(boolean instant) {
        isDiskInstant = instant;
    }

    /** Sets the content of the disk while the replica is down. */
    public void having(Optional<Bytes> hardState, List<Entry> entries) {
        disk.apply(new Log.Batch(hardState, OptionalLong.empty(), entries, Optional.empty()));
    }

    /** Stores a snapshot for the next start without telling the engine. */
    public void store(SnapshotMeta meta) {
        snapshot = Optional.of(meta);
    }

    /** Starts the engine from the disk. */
    public void start() {
        visible = disk.copy();
        applied = snapshot.map(SnapshotMeta::index).orElse(0L);
        isUp = true;
        isDirty = false;
        progress = asleep();
        engine = cluster.create(new EngineFactory.Boot(
                id,
                cluster.membership(),
                snapshot,
                disk.hardState(),
                visible,
                new SplittableRandom(cluster.nextSeed()),
                now()));
        poll();
    }

    /** Stops the engine. This number of writes in progress, the oldest, reach the disk; the others are lost. */
    public void crash(int writesThatMadeIt) {
        for (int i = 0; i < writesThatMadeIt && !writes.isEmpty(); i++) {
            disk.apply(writes.remove().change());
        }
        writes.clear();
        isUp = false;
    }

    /** Replaces the disk by an empty one while the replica is down. */
    public void wipe() {
        if (isUp) {
            throw new IllegalStateException(id + " is up");
        }
        cluster.observer().diskLost(id);
        disk.clear();
        snapshot = Optional.empty();
    }

    /** Ticks the engine and then gives it this input. */
    public void input(Consumer<Engine<M>> input) {
        engine().tick(now());
        input.accept(engine());
        isDirty = true;
        if (!cluster.isPollDeferred()) {
            poll();
        }
    }

    /** Moves this replica's clock forward to its next tick and ticks the engine. */
    public void timeOut() {
        ahead += Math.max(0, wakeAt - now());
        tick();
    }

    /** Ticks the engine. */
    public void tick() {
        input(_ -> {});
    }

    /** Proposes commands and returns their ids. */
    public List<Long> propose(String... payloads) {
        List<Engine.Proposal> proposals = Stream.of(payloads)
                .map(payload -> new Engine.Proposal(cluster.nextId(), Bytes.ofUtf8(payload)))
                .toList();
        input(e -> e.propose(proposals));
        return proposals.stream().map(Engine.Proposal::id).toList();
    }

    /** Requests a change of the members, derived from those that this replica reports. */
    public void changeMembership(UnaryOperator<Membership> change) {
        Membership requested = change.apply(progress.membership());
        input(e -> e.changeMembership(requested));
    }

    /** Requests a read and returns its id. */
    public long read() {
        long readId = cluster.nextId();
        input(e -> e.readByLease(readId));
        return readId;
    }

    /** Takes a snapshot of the applied state if there is none yet, and allows compaction up to this index. */
    public void takeSnapshot(long compactTo) {
        if (applied > snapshot.map(SnapshotMeta::index).orElse(0L)) {
            long epoch = visible.epochAt(applied).orElseThrow();
            SnapshotMeta meta =
                    new SnapshotMeta(applied, epoch, cluster.invariants().membershipAt(applied));
            snapshot = Optional.of(meta);
            input(e -> e.snapshotTaken(meta, compactTo));
        }
    }

    /** Installs the requested snapshot if the peer that offered it still has it. */
    public void finishFetch() {
        poll();
        if (progress.fetch().isPresent()) {
            Progress.Fetch fetch = progress.fetch().get();
            EngineReplica<M> source = cluster.replica(fetch.from());
            if (source.isUp && source.snapshot.equals(Optional.of(fetch.meta()))) {
                install(fetch.meta());
            }
        }
    }

    /** Installs a snapshot. */
    public void install(SnapshotMeta meta) {
        snapshot = Optional.of(meta);
        applied = Math.max(applied, meta.index());
        input(e -> e.snapshotInstalled(meta));
    }

    /** Polls the engine if it had inputs since the last poll. */
    public void pollIfDirty() {
        if (isDirty) {
            poll();
        }
    }

    /** Polls the engine and executes its output. */
    public void poll() {
        isDirty = false;
        Ready<M> ready = engine().poll();
        wakeAt = ready.wakeAtNanos();
        visible.apply(ready.persist());
        write(ready);
        progress = ready.progress();
        ready.sendNow().forEach(send -> cluster.send(this, send));
        if (writes.isEmpty()) {
            ready.sendAfterPersist().forEach(send -> cluster.send(this, send));
        }
        granted.addAll(progress.reads());
        readsRefused.addAll(progress.readsRefused());
        refused.addAll(progress.refused());
        if (visible.floor().index() <= applied) {
            applied = Math.max(applied, commit());
        }
        if (isDiskInstant) {
            finishWrites();
        }
    }

    private void write(Ready<M> ready) {
        if (!ready.persist().isEmpty()) {
            writes.add(new Write<>(ready.batch(), ready.persist(), ready.sendAfterPersist()));
        } else if (!writes.isEmpty() && !ready.sendAfterPersist().isEmpty()) {
            Write<M> last = writes.removeLast();
            List<Ready.Send<M>> after = new ArrayList<>(last.after());
            after.addAll(ready.sendAfterPersist());
            writes.add(new Write<>(last.batch(), last.change(), after));
        }
    }

    /** Completes the oldest write in progress. */
    public void finishWrite() {
        if (!writes.isEmpty()) {
            Write<M> write = writes.remove();
            disk.apply(write.change());
            write.after().forEach(send -> cluster.send(this, send));
            input(e -> e.persisted(write.batch()));
        }
    }

    /** Completes all writes in progress. */
    public void finishWrites() {
        while (!writes.isEmpty()) {
            finishWrite();
        }
    }

    private Engine<M> engine() {
        return Objects.requireNonNull(engine, "not started");
    }

    @Override
    public String toString() {
        return id + (isUp ? "" : " (down)") + " " + role() + " epoch " + epoch() + " commit " + commit() + " log "
                + visible + " writes " + writes.size();
    }
}
