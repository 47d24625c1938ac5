// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.Bytes;
import io.consenso.MigratingState;
import java.util.Set;
import java.util.function.Consumer;

/** Runs each part of a migration inside a step that watches its effects. */
record CheckedMigration(MigratingState state, Consumer<Runnable> step) implements MigratingState {
    @Override
    public Set<Integer> migrationVersions() {
        return state.migrationVersions();
    }

    @Override
    public void migrationBegan(int version) {
        state.migrationBegan(version);
    }

    @Override
    public Part planPart(int version, int rowsMax) {
        return state.planPart(version, rowsMax);
    }

    @Override
    public boolean checkProgress(int version) {
        return state.checkProgress(version);
    }

    @Override
    public void checkLastPart(int version, Bytes changes) {
        state.checkLastPart(version, changes);
    }

    @Override
    public void applyPart(int version, Bytes changes) {
        step.accept(() -> state.applyPart(version, changes));
    }
}
