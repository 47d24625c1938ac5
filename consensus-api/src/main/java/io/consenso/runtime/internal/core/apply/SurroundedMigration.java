// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.Bytes;
import io.consenso.MigratingState;
import io.consenso.spi.Surroundings;
import java.util.HashSet;
import java.util.Set;

/** Makes the calls of a migration in the {@link Surroundings} of the application. */
record SurroundedMigration(MigratingState state, SurroundedState<?> owner) implements MigratingState {
    /** {@code start()} calls this method and {@link #migrationBegan} on the thread of the application. */
    @Override
    public Set<Integer> migrationVersions() {
        Set<Integer> versions = new HashSet<>();
        owner.surroundings.runKeepingInterrupt(() -> versions.addAll(state.migrationVersions()));
        return versions;
    }

    @Override
    public void migrationBegan(int version) {
        owner.surroundings.runKeepingInterrupt(() -> state.migrationBegan(version));
    }

    @Override
    public Part planPart(int version, int rowsMax) {
        return owner.call(() -> state.planPart(version, rowsMax));
    }

    @Override
    public boolean checkProgress(int version) {
        return owner.call(() -> state.checkProgress(version));
    }

    @Override
    public void checkLastPart(int version, Bytes changes) {
        owner.run(() -> state.checkLastPart(version, changes));
    }

    @Override
    public void applyPart(int version, Bytes changes) {
        owner.run(() -> state.applyPart(version, changes));
    }
}
