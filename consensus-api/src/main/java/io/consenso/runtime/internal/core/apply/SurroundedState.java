// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.DecidingStateMachine;
import io.consenso.DiskState;
import io.consenso.EffectSource;
import io.consenso.MigratingState;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.ViewableState;
import io.consenso.internal.calls.Leases;
import io.consenso.internal.disk.ErasableState;
import io.consenso.internal.disk.PresumedDiskError;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.internal.disk.RowOffers;
import io.consenso.internal.metrics.MetricSource;
import io.consenso.spi.Surroundings;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes each call of an application's state in the {@link Surroundings} of the thread that has created this object.
 *
 * @param <S> the style
 */
abstract class SurroundedState<S extends ReplicatedState> {
    final S state;
    final Surroundings surroundings = Surroundings.capture();
    private final Optional<Disk> disk;
    private final Optional<ViewableState> views;
    private final Optional<EffectSource> source;
    private final Optional<MigratingState> migrating;
    private final Optional<MetricSource> metrics;
    private final Optional<Leases> leases;
    private final Optional<ErasableState> erasable;
    private volatile Optional<ReservedRows> reserved = Optional.empty();
    private volatile @Nullable CallInterceptor interceptor;
    private long changes;

    private SurroundedState(S state) {
        this.state = state;
        disk = find(DiskState.class).map(Disk::new);
        views = find(ViewableState.class).map(own -> index -> read(() -> own.view(index)));
        source = find(EffectSource.class).map(own -> effects -> surroundings.run(() -> own.attach(effects)));
        migrating = find(MigratingState.class).map(own -> new SurroundedMigration(own, this));
        metrics = find(MetricSource.class);
        leases = find(Leases.class);
        erasable = disk.flatMap(_ -> find(ErasableState.class));
    }

    private <T> Optional<T> find(Class<T> type) {
        return surroundings.call(() -> state.feature(type));
    }

    /** The state is asked only once, so its features do not change. The {@link ReservedRows} are those of its open files. */
    public <T> Optional<T> feature(Class<T> type) {
        return Stream.of(disk, views, source, migrating, metrics, leases, erasable, reserved)
                .<Object>flatMap(Optional::stream)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }

    final void intercept(@Nullable CallInterceptor next) {
        interceptor = next;
    }

    /** Calls the state for the log. An exception can be an error of the disk, which must not become an outcome. */
    final <T> T call(Surroundings.Call<T, RuntimeException> code) {
        try {
            CallInterceptor outer = interceptor;
            return outer == null ? read(code) : outer.around(() -> read(code));
        } catch (Exception e) {
            disk.ifPresent(files -> files.requireNoErrorBehind(e));
            throw e;
        }
    }

    /** Calls the state. Throws {@link IOError} in place of any outcome if the state has seen an error of its disk. */
    private <T> T read(Surroundings.Call<T, RuntimeException> code) {
        try {
            return surroundings.call(code);
        } finally {
            disk.ifPresent(Disk::requireIntact);
        }
    }

    /** Returns how many calls may have changed the state. Apply lane. */
    final long changes() {
        return changes;
    }

    /** See {@link StateAccess#doubtfulRejections}. */
    final Optional<LongSupplier> doubtfulRejections() {
        return disk.filter(files -> !files.reportsErrors).map(files -> () -> files.doubtfulRejections);
    }

    final <T> T change(Surroundings.Call<T, RuntimeException> code) {
        changes++;
        return call(code);
    }

    final void run(Surroundings.Action<RuntimeException> code) {
        change(() -> {
            code.run();
            return true;
        });
    }

    public void sessionExpired(long session, long timeMillis) {
        run(() -> state.sessionExpired(session, timeMillis));
    }

    /** {@code start()} calls this method and {@link #restore} on the thread of the application. */
    public void versionRaised(int version) {
        changes++;
        try {
            Surroundings.Call<Boolean, RuntimeException> raise = () -> {
                surroundings.runKeepingInterrupt(() -> state.versionRaised(version));
                return true;
            };
            CallInterceptor outer = interceptor;
            var _ = outer == null ? raise.call() : outer.around(raise);
        } catch (Exception e) {
            disk.ifPresent(files -> files.requireNoErrorBehind(e));
            throw e;
        } finally {
            disk.ifPresent(Disk::requireIntact);
        }
    }

    public void historyBegan(long timeMillis) {
        run(() -> state.historyBegan(timeMillis));
    }

    public Bytes query(Bytes query) {
        return read(() -> state.query(query));
    }

    public ReplicatedState.Snapshot snapshot() {
        ReplicatedState.Snapshot captured = surroundings.call(state::snapshot);
        return new ReplicatedState.Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                surroundings.run(() -> captured.writeTo(out));
            }

            @Override
            public void release() {
                surroundings.run(() -> captured.release());
            }
        };
    }

    public void restore(InputStream in) throws IOException {
        surroundings.runKeepingInterrupt(() -> state.restore(in));
    }

    /** The files of the state. {@code start()} opens them on the thread of the application. */
    private final class Disk implements DiskState {
        private final DiskState files;
        private final boolean reportsErrors;
        private long doubtfulRejections;

        Disk(DiskState files) {
            this.files = files;
            reportsErrors = PresumedDiskError.isReportedBy(files);
        }

        @Override
        public void open(Path live) throws IOException {
            reserved = RowOffers.during(live, () -> surroundings.runKeepingInterrupt(() -> files.open(live)));
        }

        @Override
        public boolean prepareCapture() throws IOException {
            return surroundings.call(files::prepareCapture);
        }

        @Override
        public void capture(Path target) throws IOException {
            requireIntact();
            surroundings.run(() -> files.capture(target));
        }

        @Override
        public boolean isImmutable(String name) {
            return surroundings.call(() -> files.isImmutable(name));
        }

        @Override
        public boolean isIntact(String name, Path file) throws IOException {
            return surroundings.call(() -> files.isIntact(name, file));
        }

        @Override
        public Optional<IOException> diskError() {
            return surroundings.call(files::diskError);
        }

        void requireIntact() {
            Optional<IOException> error = diskError();
            if (error.isPresent()) {
                throw new IOError(error.get());
            }
        }

        void requireNoErrorBehind(Exception thrown) {
            if (!reportsErrors && PresumedDiskError.isBehind(thrown)) {
                throw new PresumedDiskError(thrown);
            } else if (!reportsErrors && PresumedDiskError.mayBeBehind(thrown)) {
                doubtfulRejections++;
            }
        }

        @Override
        public void entryApplied() throws IOException {
            surroundings.run(files::entryApplied);
            requireIntact();
        }

        @Override
        public int directoriesFrom() {
            return surroundings.call(files::directoriesFrom);
        }

        @Override
        public void close() throws IOException {
            surroundings.runKeepingInterrupt(files::close);
        }
    }

    /** For active replication. */
    static final class Active extends SurroundedState<StateMachine> implements StateMachine {
        Active(StateMachine state) {
            super(state);
        }

        @Override
        public Bytes apply(Command command) {
            return change(() -> state.apply(command));
        }

        @Override
        public Optional<Codec<?>> admissionCodec() {
            return surroundings.call(state::admissionCodec);
        }
    }

    /** For semi-active replication. */
    static final class Deciding extends SurroundedState<DecidingStateMachine> implements DecidingStateMachine {
        Deciding(DecidingStateMachine state) {
            super(state);
        }

        @Override
        public Bytes decide(Bytes command) {
            return call(() -> state.decide(command));
        }

        @Override
        public Bytes apply(Command command, Bytes decision) {
            return change(() -> state.apply(command, decision));
        }
    }

    /** For passive replication. */
    static final class Primary extends SurroundedState<PrimaryStateMachine> implements PrimaryStateMachine {
        Primary(PrimaryStateMachine state) {
            super(state);
        }

        @Override
        public Executed execute(Command request) {
            return call(() -> state.execute(request));
        }

        @Override
        public List<Executed> execute(List<Command> requests) {
            return call(() -> state.execute(requests));
        }

        @Override
        public void applyUpdate(Bytes update) {
            run(() -> state.applyUpdate(update));
        }
    }
}
