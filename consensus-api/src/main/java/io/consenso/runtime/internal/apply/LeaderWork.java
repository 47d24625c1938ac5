// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.DiskState;
import io.consenso.ReplicatedState;
import io.consenso.runtime.internal.wire.PreparedEntry;
import io.consenso.runtime.internal.wire.Work;
import io.consenso.runtime.proto.MigrationPart;
import java.io.IOError;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Computes from the state what a leader puts into the log: decisions, updates and the parts of a migration. It does not
 * change the state. Apply lane only.
 */
final class LeaderWork {
    private final ReplicatedState machine;
    private final Applier applier;
    private final Migrations migrations;
    private final AppliedPosition position;
    private final Consumer<Throwable> fail;
    private Optional<Waiting> toExecute = Optional.empty();

    private record Waiting(long atIndex, Work work, Consumer<PreparedEntry> whenExecuted) {}

    /** @param fail halts the replica */
    LeaderWork(
            ReplicatedState machine,
            Applier applier,
            Migrations migrations,
            AppliedPosition position,
            Consumer<Throwable> fail) {
        this.machine = machine;
        this.applier = applier;
        this.migrations = migrations;
        this.position = position;
        this.fail = fail;
    }

    /** Keeps the commands until the entry at {@code atIndex} is applied, in place of earlier ones. */
    void add(long atIndex, Work work, Consumer<PreparedEntry> whenExecuted) {
        toExecute = Optional.of(new Waiting(atIndex, work, whenExecuted));
    }

    boolean isDue() {
        return toExecute.isPresent() && toExecute.get().atIndex() <= position.index();
    }

    /** Executes the commands that are due. */
    void execute() {
        Waiting waiting = toExecute.orElseThrow();
        toExecute = Optional.empty();
        PreparedEntry prepared;
        try {
            prepared = applier.execute(waiting.work());
        } catch (Throwable t) {
            fail.accept(t);
            return;
        }
        waiting.whenExecuted().accept(prepared);
    }

    /** Plans the next part of the migration, if one is due. */
    void plan(CompletableFuture<Optional<MigrationPart>> planned) {
        try {
            planned.complete(migrations.isDue() ? Optional.of(migrations.plan(position.index())) : Optional.empty());
        } catch (Throwable t) {
            // The state has not changed. If the leader halted for anything but its disk, each next one would.
            machine.feature(DiskState.class)
                    .flatMap(DiskState::diskError)
                    .ifPresentOrElse(error -> fail.accept(new IOError(error)), () -> planned.completeExceptionally(t));
        }
    }
}
