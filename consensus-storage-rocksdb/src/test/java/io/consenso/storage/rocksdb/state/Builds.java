// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.MigratingState;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Opens state machines with different declarations, each on its own directory. */
final class Builds implements AutoCloseable {
    private final Path parent;
    private final List<ScriptedMachine> opened = new ArrayList<>();
    private int directories;

    Builds(Path parent) {
        this.parent = parent;
    }

    static ScriptedMachine machine(
            List<Table<?, ?>> tables, List<TableIndex<?, ?, ?>> indexes, MigrationStep... steps) {
        return new ScriptedMachine(tables, indexes) {
            @Override
            protected List<MigrationStep> migrationSteps() {
                return List.of(steps);
            }
        };
    }

    Path newDirectory() {
        return parent.resolve("state-" + directories++);
    }

    ScriptedMachine open(ScriptedMachine machine) throws IOException {
        return open(newDirectory(), machine);
    }

    ScriptedMachine open(Path live, ScriptedMachine machine) throws IOException {
        machine.open(live);
        opened.add(machine);
        return machine;
    }

    Path capture(ScriptedMachine machine) {
        Path target = newDirectory();
        machine.capture(target);
        return target;
    }

    /** Opens the next machine on a capture of the first. */
    ScriptedMachine restart(ScriptedMachine first, ScriptedMachine next) throws IOException {
        return open(capture(first), next);
    }

    /** Fills the next machine from a stream of the first. */
    ScriptedMachine stream(ScriptedMachine first, ScriptedMachine next) throws IOException {
        assertThat(next.migrating()).isNotNull(); // a replica asks for it before it announces a version
        open(next).versionRaised(read(first, TableReader::version));
        next.restore(new ByteArrayInputStream(first.canonical()));
        return next;
    }

    static <T> T read(ScriptedMachine machine, Function<TableReader, T> reading) {
        TableView view = machine.view(1);
        try {
            return reading.apply(view);
        } finally {
            view.release();
        }
    }

    /** Applies one part of the migration to version 2, and returns whether rows are left. */
    static boolean advance(ScriptedMachine machine, int rowsMax) {
        MigratingState.Part part = machine.migrating().planPart(2, rowsMax);
        machine.migrating().applyPart(2, part.changes());
        if (part.rowsLeft() == 0) {
            machine.versionRaised(2);
        }
        return part.rowsLeft() > 0;
    }

    @Override
    public void close() {
        opened.forEach(ScriptedMachine::close);
    }
}
