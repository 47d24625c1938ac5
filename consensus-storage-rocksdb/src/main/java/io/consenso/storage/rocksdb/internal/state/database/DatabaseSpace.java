// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.ForeignText;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.space.ManualCompactions;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget.Use;
import io.consenso.storage.rocksdb.internal.state.budget.SharedSpace;
import io.consenso.storage.rocksdb.internal.state.budget.SharedSpace.Usage;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyMetaData;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.LevelMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;

/** A database as the {@link SharedSpace} of its node sees it. The owner finds a lasting error at its next write. */
final class DatabaseSpace implements SharedSpace.Database {
    private static final Logger LOG = ForeignText.logger(Logging.STATE_NAME);

    private final RocksDB db;
    private final ColumnFamilies families;
    private final NativeSettings settings;
    private final ManualCompactions manual;
    private final DeletionSweep sweep;

    /** Its write lock ends all use of the database. */
    private final ReadWriteLock lifecycle = new ReentrantReadWriteLock();

    /** The ids of the families whose automatic compactions this class has turned off, and not the application. */
    private final Set<Integer> held = ConcurrentHashMap.newKeySet();

    private boolean hasLeft;
    private volatile boolean isHeld;

    /**
     * Whether this database has been seen without any compaction since it was held. Only then is a running compaction
     * known to be manual. RocksDB counts both kinds together, and leaves out a manual one that waits for an automatic
     * one, so subtracting the manual ones could hide an automatic one.
     */
    private boolean compactsOnlyManually;

    // The result of the last measurement of the files, and the versions of the families at that time.
    private Usage files = Usage.NONE;
    private List<Long> versions = List.of();

    private interface Call<T> {
        T run(List<ColumnFamilyHandle> handles) throws RocksDBException;
    }

    /** @param heldAtOpen the families for which {@link #holdAtOpen} has returned true */
    DatabaseSpace(
            RocksDB db,
            ColumnFamilies families,
            NativeSettings settings,
            ManualCompactions manual,
            List<ColumnFamilyHandle> heldAtOpen) {
        this.db = db;
        this.families = families;
        this.settings = settings;
        this.manual = manual;
        heldAtOpen.forEach(family -> held.add(family.getID()));
        isHeld = !held.isEmpty();
        sweep = new DeletionSweep(db, manual, settings.spaceBudget(), held);
    }

    /**
     * RocksDB begins to compact as soon as it opens, before the claim is known. So this turns automatic compactions off
     * if the files could not all be rewritten. Returns the positions of the families that it has changed.
     */
    static List<Integer> holdAtOpen(List<ColumnFamilyDescriptor> descriptors, NativeSettings settings) {
        File[] stored = Objects.requireNonNullElse(settings.directory().toFile().listFiles(), new File[0]);
        long bytes = Stream.of(stored).mapToLong(File::length).sum();
        if (settings.sharedSpace().isEmpty() || settings.spaceBudget().allows(Use.AUTO_COMPACTION, bytes)) {
            return List.of();
        }
        List<Integer> changed = IntStream.range(0, descriptors.size())
                .filter(i -> !descriptors.get(i).getOptions().disableAutoCompactions())
                .boxed()
                .toList();
        changed.forEach(i -> descriptors.get(i).getOptions().setDisableAutoCompactions(true));
        return changed;
    }

    void attach() {
        families.onCreated(this::holdNewFamily);
        settings.sharedSpace().ifPresent(space -> space.add(this));
    }

    @Override
    public Usage measure() {
        return call(this::measureFamilies, files);
    }

    private Usage measureFamilies(List<ColumnFamilyHandle> handles) throws RocksDBException {
        long memtables = 0;
        List<Long> current = new ArrayList<>();
        for (ColumnFamilyHandle family : handles) {
            memtables += db.getLongProperty(family, DatabaseMetrics.MEMTABLES);
            current.add(db.getLongProperty(family, "rocksdb.current-super-version-number"));
        }
        if (!current.equals(versions)) {
            List<Long> found = new ArrayList<>();
            long stored = 0;
            for (ColumnFamilyHandle family : handles) {
                stored += addCompactions(family, found) + db.getLongProperty(family, "rocksdb.live-blob-file-size");
            }
            files = new Usage(stored, 0, found, false);
            versions = current;
        }
        boolean isCompacting = db.getLongProperty("rocksdb.num-running-compactions") > 0;
        compactsOnlyManually |= isHeld && !isCompacting;
        return new Usage(
                files.storedBytes() + memtables, memtables, files.compactions(), isCompacting && !compactsOnlyManually);
    }

    /**
     * With random keys, a compaction of level 0 rewrites the whole base level. Those of other levels have a limit.
     * Returns the size of all files.
     */
    private long addCompactions(ColumnFamilyHandle family, List<Long> target) throws RocksDBException {
        long base = db.getLongProperty(family, "rocksdb.base-level");
        ColumnFamilyMetaData stored = db.getColumnFamilyMetaData(family);
        long upper = stored.levels().stream()
                .filter(level -> level.level() <= base)
                .mapToLong(LevelMetaData::size)
                .sum();
        target.add(upper);
        target.add(Math.min(stored.size() - upper, settings.compactionBytesMax()));
        return stored.size();
    }

    @Override
    public boolean isHeld() {
        return isHeld;
    }

    @Override
    public synchronized void setHeld(boolean holds) {
        call(handles -> handles.stream().map(family -> setHeld(family, holds)).toList(), List.of());
        isHeld = holds;
        compactsOnlyManually = false;
    }

    private boolean setHeld(ColumnFamilyHandle family, boolean holds) {
        try (ColumnFamilyOptions tuned = family.getDescriptor().getOptions()) {
            if (holds ? !tuned.disableAutoCompactions() && held.add(family.getID()) : held.remove(family.getID())) {
                db.setOptions(
                        family,
                        MutableColumnFamilyOptions.builder()
                                .setDisableAutoCompactions(holds)
                                .build());
            }
            return true;
        } catch (RocksDBException | IllegalArgumentException e) {
            // On a full disk, RocksDB changes the option, and then fails to write its file of options.
            LOG.debug("the options in {} were not stored", settings.directory(), e);
            return false;
        }
    }

    private synchronized void holdNewFamily(ColumnFamilyHandle family) {
        if (isHeld) {
            setHeld(family, true);
        }
    }

    @Override
    public void cancelManualCompactions() {
        manual.cancel();
    }

    @Override
    public void abortCompactions() {
        call(_ -> abortAndResume(), false);
    }

    private boolean abortAndResume() {
        db.abortAllCompactions();
        db.resumeAllCompactions();
        return true;
    }

    @Override
    public boolean sweep() {
        return call(sweep::step, false);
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
