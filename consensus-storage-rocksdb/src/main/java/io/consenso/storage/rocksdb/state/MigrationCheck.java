// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.MigratingState;
import io.consenso.UserData;
import io.consenso.storage.rocksdb.internal.state.batch.IndexedBatch;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.manifest.Encodings;
import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Finds out whether this build can use every row of a migration, and starts the migration over if it leads and cannot. It
 * checks each part that is applied, and scans the rows that were stored before. It keeps nothing on disk, because the next
 * process may run another build.
 */
final class MigrationCheck {
    private static final Logger LOG = ForeignText.logger(RocksStateMachine.class);
    private static final int ROWS_PER_CALL = 512;

    private final StateDatabase database;
    private final IndexedBatch batch;
    private final List<MigrationStep> steps;
    private final MigrationLayout layout;

    /** Where the scan continues, or null if all stored rows are usable. It stays at a row that is not. */
    private @Nullable MigrationCursor scan = new MigrationCursor();

    private Bytes planned = Bytes.EMPTY;

    /** Whether this process has planned all parts, so that starting over would not help. */
    private boolean isOwnWork;

    /** Whether the caller checks the progress. It then ends no migration before the unusable rows are discarded. */
    private boolean isProgressChecked;

    MigrationCheck(StateDatabase database, IndexedBatch batch, int version, List<MigrationStep> steps) {
        this.database = database;
        this.batch = batch;
        this.steps = steps;
        layout = MigrationLayout.of(version, steps);
    }

    /** Plans a part that continues the work so far if that fits this build, and otherwise one that starts over. */
    MigratingState.Part plan(@Nullable RunningMigration running, int rowsMax) {
        try {
            // A replica has already finished this scan in slices.
            scan(running, Long.MAX_VALUE);
            return remember(builder(rowsMax).build(running));
        } catch (DerivedRows.MismatchException e) {
            database.requireIntact();
            if (isOwnWork) {
                throw e;
            }
            LOG.info(
                    "The migration to version {} starts over with this build: {}",
                    layout.version(),
                    UserData.reason(e));
            UserData.log("The migration to version {} starts over", layout.version(), e);
            return remember(
                    isProgressChecked
                            ? builder(rowsMax).buildEmptyStart()
                            : builder(rowsMax).build(null));
        }
    }

    private PartBuilder builder(int rowsMax) {
        return new PartBuilder(database, batch, layout.version(), steps, rowsMax);
    }

    private MigratingState.Part remember(MigratingState.Part part) {
        planned = part.changes();
        return part;
    }

    /** See {@link MigratingState#checkProgress}. */
    boolean checkProgress(@Nullable RunningMigration running) {
        isProgressChecked = true;
        return scan(running, ROWS_PER_CALL);
    }

    private boolean scan(@Nullable RunningMigration running, long rowsMax) {
        MigrationCursor at = scan;
        if (running == null || at == null) {
            return true;
        }
        requireLayout(running.layout());
        MigrationCursor end = running.copyOfCursor();
        var result = new DerivedRows(steps, running);
        for (long rows = 0; at.pass <= end.pass && at.pass < layout.passes().size(); at.afterPass()) {
            Iterator<Map.Entry<byte[], byte[]>> sources =
                    batch.scan(source(at.pass), KeyRange.ALL.from(at.next)).iterator();
            while (sources.hasNext()) {
                Map.Entry<byte[], byte[]> row = sources.next();
                if (!end.hasRead(at.pass, row.getKey())) {
                    break;
                } else if (rows++ == rowsMax) {
                    return false;
                } else if (!running.isDirty(at.pass, row.getKey())) {
                    result.requireUsable(at.pass, row.getKey(), row::getValue);
                }
                at.afterRow(row.getKey());
            }
        }
        scan = null;
        return true;
    }

    /** Checks a part that is about to be applied. It is committed, so a mismatch is left for the scan to report. */
    void beforePart(@Nullable RunningMigration running, Bytes part) {
        boolean begins = !part.isEmpty() && part.get(0) == RunningMigration.BEGIN;
        isOwnWork = (begins || isOwnWork) && part.equals(planned);
        if (begins) {
            scan = null;
        }
        try {
            checkPart(running, part);
        } catch (Throwable _) {
            database.requireIntact();
            scan = new MigrationCursor();
        }
    }

    /** Throws unless this build can use the rows of a part. Changes nothing. */
    void checkPart(@Nullable RunningMigration running, Bytes part) {
        var result = new DerivedRows(steps, running);
        int reading = running == null ? 0 : running.copyOfCursor().pass;
        for (ByteBuffer in = part.asByteBuffer(); in.hasRemaining(); ) {
            switch (Fields.readInt(in)) {
                case RunningMigration.BEGIN -> {
                    requireLayout(MigrationLayout.read(in));
                    Fields.readNumber(in);
                    reading = 0;
                }
                case RunningMigration.READ_ROW -> checkRow(result, reading, in);
                case RunningMigration.DIRTY_ROW -> checkRow(result, Fields.readInt(in), in);
                case RunningMigration.SWEPT_ROW ->
                    checkRow(
                            result,
                            Objects.requireNonNull(running)
                                    .findSweep(Fields.readNumber(in))
                                    .pass(),
                            in);
                case RunningMigration.END_OF_SWEEP -> Fields.readNumber(in);
                case RunningMigration.END_OF_PASS -> reading++;
                case RunningMigration.FINISH -> {}
                default -> throw new IllegalArgumentException("the part has a record of an unknown kind");
            }
        }
    }

    /** Throws if {@link KeyMarks} would refuse a table of the new version. The lists have the same tables in both versions. */
    void checkKeys(List<Table<?, ?>> before, List<Table<?, ?>> after) {
        for (int i = 0; i < after.size(); i++) {
            Table<?, ?> table = after.get(i);
            Optional<MigrationLayout.Pass> writer = layout.passes().stream()
                    .filter(pass -> pass.target().equals(table.name()))
                    .findFirst();
            String keys =
                    writer.map(MigrationLayout.Pass::keys).orElse(before.get(i).keyLayout());
            String origin = writer.map(MigrationLayout.Pass::source).orElse(table.name());
            if (!keys.equals(table.keyLayout())
                    && !Encodings.canRead(table.keyLayout(), keys)
                    && (writer.isPresent() || !layout.drops().contains(origin))
                    && batch.scan(origin, KeyRange.ALL).findFirst().isPresent()) {
                throw new IllegalStateException("the steps declare the keys of " + table
                        + " differently from the constructor; pass the same Table to both");
            }
        }
    }

    private void checkRow(DerivedRows result, int pass, ByteBuffer in) {
        byte[] key = Fields.readBytes(in);
        result.add(pass, key, RunningMigration.readRows(in));
        result.requireUsable(pass, key, () -> batch.get(source(pass), key));
    }

    private String source(int pass) {
        return layout.passes().get(pass).source();
    }

    private void requireLayout(MigrationLayout logged) {
        if (!logged.equals(layout)) {
            throw new DerivedRows.MismatchException("the migration has other steps or keys than " + steps, null);
        }
    }
}
