// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.ForeignText;
import io.consenso.MigratingState;
import io.consenso.storage.rocksdb.internal.state.batch.IndexedBatch;
import io.consenso.storage.rocksdb.internal.state.database.ColumnFamilies;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import java.util.List;
import org.slf4j.Logger;

/**
 * Does the slow first steps of a migration while the state opens, when no command waits: it runs a first part and
 * discards it, which loads all classes, and creates the column families. An empty family counts as a missing one.
 */
final class MigrationWarmUp {
    private static final Logger LOG = ForeignText.logger(RocksStateMachine.class);
    private static final int ROWS = 16;

    private MigrationWarmUp() {}

    static void run(StateDatabase database, IndexedBatch batch, int version, List<MigrationStep> steps) {
        MigratingState.Part part;
        try {
            part = new PartBuilder(database, batch, version, steps, ROWS).build(null);
        } catch (Throwable t) {
            database.requireIntact();
            LOG.warn("The migration to version {} will stop if it meets the rows that are stored now", version, t);
            return;
        }
        if (part.rowsLeft() == 0) {
            // This part would replace the tables.
            return;
        }
        RunningMigration.apply(null, database, batch, part.changes(), (_, _, _) -> {});
        RunningMigration.discard(database, batch);
        batch.setExpectsMigration(true);
        database.write(ColumnFamilies.WORK, List.of());
        MigrationLayout.of(version, steps).passes().forEach(pass -> database.write(pass.shadow(), List.of()));
    }
}
