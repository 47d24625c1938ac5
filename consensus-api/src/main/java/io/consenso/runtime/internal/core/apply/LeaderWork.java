// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.runtime.internal.wire.PreparedEntry;
import io.consenso.runtime.internal.wire.Work;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Computes from the state what a leader puts into the log: decisions or updates. It does not
 * change the state. Apply lane only.
 */
final class LeaderWork {
    private final Applier applier;
    private final AppliedPosition position;
    private final Consumer<Throwable> fail;
    private Optional<Waiting> toExecute = Optional.empty();

    private record Waiting(long atIndex, Work work, Consumer<PreparedEntry> whenExecuted) {}

    /** @param fail halts the replica */
    LeaderWork(Applier applier, AppliedPosition position, Consumer<Throwable> fail) {
        this.applier = applier;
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
}
