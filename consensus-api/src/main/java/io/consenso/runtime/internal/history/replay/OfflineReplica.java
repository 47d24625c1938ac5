// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.replay;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.SnapshotMeta;
import io.consenso.StateView;
import io.consenso.Version;
import io.consenso.ViewableState;
import io.consenso.engine.InvariantViolation;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.core.apply.ReplicationStyle;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.LogTail;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.runtime.internal.history.store.RecordedHistory;
import io.consenso.runtime.internal.node.AddressBook;
import io.consenso.runtime.internal.node.LogLane;
import io.consenso.runtime.internal.node.NodeResources;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.replica.OfflineFeatures;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Applies the entries that it is given, as a replica does, but on the calling thread. */
final class OfflineReplica implements Closeable {
    private static final PeerId SELF = PeerId.of("replay");
    private static final long UNLIMITED = 1L << 50;
    private static final long MEMORY_BYTES = 64 << 20;

    /** No option changes an outcome. These accept each version, take no snapshots, and keep few events. */
    private static final ReplicaOptions OPTIONS = ReplicaOptions.builder()
            .version(Integer.MAX_VALUE)
            .haltOnDivergence(false)
            .snapshotEvery(UNLIMITED, UNLIMITED, Duration.ofDays(1))
            .feedBytesMax(1 << 20)
            .feedRetentionBytes(1 << 20)
            .build();

    private final CallerHost host = new CallerHost();
    private final NextEntry log = new NextEntry();
    private final ReplicatedState machine;
    private final ScratchStorage storage;
    private final ReplicaLoop<?> loop;
    private final OfflineFeatures features;
    private boolean isClosed;

    OfflineReplica(String group, ReplicatedState machine, RecordedHistory.@Nullable Snapshot snapshot, Path temporary)
            throws IOException {
        this.machine = machine;
        storage = new ScratchStorage(temporary, log);
        try {
            if (snapshot != null) {
                copy(snapshot);
            }
            loop = newLoop(group, ReplicationStyle.of(machine), storage);
            features = new OfflineFeatures(loop);
        } catch (Throwable t) {
            try (storage) {
                throw t;
            }
        }
        loop.context().host().started(loop.end()::halt);
        if (snapshot != null && index() != snapshot.index()) {
            // A replica would ask its peers for a repair.
            close();
            throw new IOException("a file of the snapshot at entry " + snapshot.index() + " is damaged");
        }
    }

    private void copy(RecordedHistory.Snapshot snapshot) throws IOException {
        var meta = new SnapshotMeta(snapshot.index(), 1, Membership.of(List.of(SELF)));
        try (InputStream in = snapshot.open();
                SnapshotStore.Writing writing = storage.create(meta)) {
            in.transferTo(writing.out());
            writing.commit();
        }
    }

    private ReplicaLoop<?> newLoop(String group, ReplicationStyle replication, Storage files) throws IOException {
        var nothing = new NoPeers(SELF);
        var node = new NodeResources(
                new AddressBook(SELF, nothing),
                files,
                host,
                new LogLane(files, host),
                MemoryBudget.of(MEMORY_BYTES),
                OptionalLong.empty());
        var setup = new GroupSetup<>(Optional.empty(), Set.of(), false, nothing, replication.style());
        var implied = new ReplicaContext.ImpliedOptions(true, Long.MAX_VALUE, false, true);
        Version version = setup.kind().supported(OPTIONS);
        var context = new ReplicaContext(node, group, OPTIONS, implied, version, Set.of(), List.of());
        var stored = new StoredState(Optional.empty(), SELF, files.storageId(), nothing.name());
        var tail = new LogTail(log, 0, UNLIMITED, node.cachedBytes());
        return new ReplicaLoop<>(context, setup, replication, new ReplicaLog(context, stored, tail));
    }

    /** Applies the next entry. Throws {@link IllegalStateException} if a replica would halt. */
    void apply(Entry entry) {
        // The members are no part of the state, and the first ones are not in the log.
        boolean isOfEngine = entry.kind() == Entry.Kind.MEMBERSHIP;
        log.next = List.of(isOfEngine ? new Entry(entry.index(), entry.epoch(), Entry.Kind.NOOP, Bytes.EMPTY) : entry);
        loop.apply().commit(entry.index());
        host.runTasks();
        requireRunning();
        InvariantViolation.check(index() == entry.index(), "a feature holds the entries of a replay");
    }

    void requireRunning() {
        Throwable fault = loop.end().fault().orElse(null);
        if (isClosed) {
            throw new IllegalStateException("the replay is closed");
        } else if (fault != null) {
            throw new IllegalStateException(
                    "a replica of this build halts at entry " + (index() + 1) + ": " + fault, fault);
        }
    }

    Bytes query(Bytes query) {
        requireRunning();
        return loop.apply().views().isPresent()
                ? readView(StateView.class, view -> view.query(query))
                : loop.apply().replication().state().query(query);
    }

    <V, T> T read(Class<V> type, Function<? super V, ? extends T> function) {
        requireRunning();
        Optional<V> whole = machine.feature(type);
        return whole.isPresent() ? function.apply(whole.get()) : readView(type, function);
    }

    /** The shared view of the apply lane would not show the changes within an entry. */
    private <V, T> T readView(Class<V> type, Function<? super V, ? extends T> function) {
        Supplier<RuntimeException> missing =
                () -> new IllegalArgumentException("neither the state machine nor a view of it is a " + type.getName());
        StateView view =
                machine.feature(ViewableState.class).orElseThrow(missing).view(index());
        try {
            return function.apply(view.feature(type).orElseThrow(missing));
        } finally {
            view.release();
        }
    }

    OfflineFeatures features() {
        return features;
    }

    long index() {
        return loop.apply().appliedIndex();
    }

    long timeMillis() {
        return loop.apply().logMillis();
    }

    @Override
    public void close() throws IOException {
        if (!isClosed) {
            isClosed = true;
            try (storage) {
                features.close();
            }
        }
    }

    /** Claims to be endless, so that all entries count as older than the replica, which then skips their checks of the state. */
    private static final class NextEntry implements Log {
        private List<Entry> next = List.of();

        @Override
        public Optional<Bytes> hardState() {
            return Optional.empty();
        }

        @Override
        public LogPosition floor() {
            return LogPosition.ZERO;
        }

        @Override
        public long lastIndex() {
            return Long.MAX_VALUE / 2;
        }

        @Override
        public OptionalLong epochAt(long index) {
            return OptionalLong.empty();
        }

        @Override
        public List<Entry> entries(long from, long toExclusive, long bytesMax) {
            return next;
        }
    }
}
