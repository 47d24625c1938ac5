// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.machine;

import io.consenso.Bytes;
import io.consenso.DiskState;
import io.consenso.EffectSource;
import io.consenso.Effects;
import io.consenso.Internal;
import io.consenso.MigratingState;
import io.consenso.ReplicatedState;
import io.consenso.StateView;
import io.consenso.ViewableState;
import io.consenso.testkit.simulation.TemporaryFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Drives the features of a state as a replica does, but without one. Throws {@link UncheckedIOException}.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class Standalone implements AutoCloseable {
    private static final int PARTS_MAX = 100_000;
    private static final int ROWS_PER_PART = 100;

    private final ReplicatedState state;
    private final Optional<DiskState> disk;
    private final Optional<ViewableState> views;
    private boolean isOpen;

    /** Attaches the effects. A {@link DiskState} must be {@linkplain #open opened} next. */
    public Standalone(ReplicatedState state, Effects effects) {
        this.state = state;
        disk = state.feature(DiskState.class);
        views = state.feature(ViewableState.class);
        state.feature(EffectSource.class).ifPresent(source -> source.attach(effects));
    }

    /** Opens a {@link DiskState} in this directory, after closing its earlier files. Does nothing with other states. */
    public void open(Supplier<Path> live) {
        if (disk.isPresent()) {
            close();
            try {
                disk.get().open(TemporaryFiles.create(live.get()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            isOpen = true;
        }
    }

    /** Lets a version take effect, after all parts of its migration. Throws what the state throws. */
    public void raise(int version) {
        state.feature(MigratingState.class)
                .filter(migrating -> migrating.migrationVersions().contains(version))
                .ifPresent(migrating -> migrate(migrating, version));
        state.versionRaised(version);
    }

    private void migrate(MigratingState migrating, int version) {
        migrating.migrationBegan(version);
        for (int parts = 0; parts < PARTS_MAX; parts++) {
            MigratingState.Part part = migrating.planPart(version, ROWS_PER_PART);
            migrating.applyPart(version, part.changes());
            if (part.rowsLeft() == 0) {
                return;
            }
            entryApplied();
        }
        throw new AssertionError("the migration to version " + version + " does not end");
    }

    /** Ends a log entry. */
    public void entryApplied() {
        try {
            if (disk.isPresent()) {
                disk.get().entryApplied();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Answers a query, through a view if the state has views. */
    public Bytes query(Bytes query, long index) {
        if (views.isEmpty()) {
            return state.query(query);
        }
        StateView view = views.get().view(index);
        try {
            return view.query(query);
        } finally {
            view.release();
        }
    }

    /** Closes a state that is an open {@link DiskState} or {@link AutoCloseable}. */
    @Override
    public void close() {
        if (disk.isEmpty()) {
            close(state);
        } else if (isOpen) {
            isOpen = false;
            closeUnchecked(disk.get()::close);
        }
    }

    /** Closes a state that no replica has opened, if it is {@link AutoCloseable} and no {@link DiskState}. */
    public static void close(ReplicatedState unopened) {
        if (unopened.feature(DiskState.class).isEmpty()) {
            unopened.feature(AutoCloseable.class).ifPresent(Standalone::closeUnchecked);
        }
    }

    private static void closeUnchecked(AutoCloseable resource) {
        try {
            resource.close();
        } catch (Exception e) {
            throw new IllegalStateException("the state machine fails to close", e);
        }
    }
}
