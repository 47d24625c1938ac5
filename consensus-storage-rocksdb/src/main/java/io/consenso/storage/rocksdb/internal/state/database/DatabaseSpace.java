// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.ForeignText;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.file.SharedVolume.Pressure;
import io.consenso.storage.rocksdb.internal.state.budget.SharedSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyMetaData;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;

/** A database as the {@link SharedSpace} of its node sees it. The owner finds a lasting error at its next write. */
final class DatabaseSpace implements SharedSpace.Database {
    private static final Logger LOG = ForeignText.logger(Logging.STATE_NAME);

    private final RocksDB db;
    private final ColumnFamilies families;
    private final NativeSettings settings;
    private final DeletionSweep sweep;

    /** Its write lock ends all use of the database. */
    private final ReadWriteLock lifecycle = new ReentrantReadWriteLock();

    private boolean hasLeft;
    private volatile boolean isHeld;

    // The result of the last measurement, and the versions of the families at that time.
    private List<Long> compactions = List.of();
    private List<Long> versions = List.of();

    private interface Call<T> {
        T run(List<ColumnFamilyHandle> handles) throws RocksDBException;
    }

    DatabaseSpace(RocksDB db, ColumnFamilies families, NativeSettings settings) {
        this.db = db;
        this.families = families;
        this.settings = settings;
        sweep = new DeletionSweep(db);
    }

    void attach() {
        settings.sharedSpace().ifPresent(space -> space.add(this));
    }

    @Override
    public long measure(List<Long> target) {
        long memtables = call(this::measureFamilies, 0L);
        target.addAll(compactions);
        return memtables;
    }

    private long measureFamilies(List<ColumnFamilyHandle> handles) throws RocksDBException {
        long memtables = 0;
        List<Long> current = new ArrayList<>();
        for (ColumnFamilyHandle family : handles) {
            memtables += db.getLongProperty(family, "rocksdb.cur-size-all-mem-tables");
            current.add(db.getLongProperty(family, "rocksdb.current-super-version-number"));
        }
        if (!current.equals(versions)) {
            List<Long> found = new ArrayList<>();
            for (ColumnFamilyHandle family : handles) {
                addCompactions(family, found);
            }
            compactions = found;
            versions = current;
        }
        return memtables;
    }

    /** With random keys, a compaction of level 0 rewrites the whole base level. Those of other levels have a limit. */
    private void addCompactions(ColumnFamilyHandle family, List<Long> target) throws RocksDBException {
        long base = db.getLongProperty(family, "rocksdb.base-level");
        ColumnFamilyMetaData files = db.getColumnFamilyMetaData(family);
        long upper = files.levels().stream()
                .filter(level -> level.level() <= base)
                .mapToLong(LevelMetaData::size)
                .sum();
        target.add(upper);
        target.add(Math.min(files.size() - upper, settings.compactionBytesMax()));
    }

    @Override
    public boolean isHeld() {
        return isHeld;
    }

    @Override
    public void setHeld(boolean holds) {
        try {
            call(handles -> holdCompactions(holds), false);
        } catch (NoSuchMethodError e) {
            if (holds) {
                LOG.warn(
                        "RocksDB {} cannot hold the compactions in {}, so the replica may halt if the volume fills",
                        RocksDB.rocksdbVersion(),
                        settings.directory());
            }
        }
        isHeld = holds;
    }

    private boolean holdCompactions(boolean holds) {
        if (holds) {
            db.abortAllCompactions();
        } else {
            db.resumeAllCompactions();
        }
        return true;
    }

    @Override
    public boolean sweep(Pressure pressure) {
        return call(handles -> sweep.step(handles, pressure), false);
    }

    private <T> T call(Call<T> call, T otherwise) {
        lifecycle.readLock().lock();
        try {
            return hasLeft ? otherwise : withFamilies(call);
        } catch (RocksDBException | IllegalArgumentException e) {
            // The second one reports a status that RocksDB's Java API does not know, such as that of a dropped family.
            LOG.debug("a measurement or a compaction has ended early in {}", settings.directory(), e);
            return otherwise;
        } finally {
            lifecycle.readLock().unlock();
        }
    }

    private <T> T withFamilies(Call<T> call) throws RocksDBException {
        try (ColumnFamilies.Pinned pinned = families.pinAll()) {
            return call.run(pinned.handles());
        }
    }

    /** Ends all compactions, and returns when the database can be closed. */
    void detach() {
        settings.sharedSpace().ifPresent(space -> space.remove(this));
        db.cancelAllBackgroundWork(false);
        lifecycle.writeLock().lock();
        try {
            hasLeft = true;
        } finally {
            lifecycle.writeLock().unlock();
        }
    }
}
