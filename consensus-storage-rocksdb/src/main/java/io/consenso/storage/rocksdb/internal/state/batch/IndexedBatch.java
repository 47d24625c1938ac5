// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.batch;

import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import io.consenso.storage.rocksdb.internal.state.rows.TombstoneRanges;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the writes that are not in RocksDB yet, with one save point.
 *
 * <p>The <em>unsaved</em> writes come after the save point. They are sorted by key, and are rolled back if their
 * command is rejected. The <em>saved</em> writes wait in {@link BufferedRows} until a scan, a view or a capture needs
 * them. If the buffer fills first, the next commands write it in slices, so that none has to wait for all of it. A
 * deleted range hides older rows, and goes to RocksDB at the next save point.
 *
 * <p>RocksDB's own indexed batch rebuilds its whole index at each rollback, so an entry with many rejected commands
 * would take quadratic time. Its iterators also must not be used across a write.
 */
public final class IndexedBatch {
    private static final byte[] DELETION = new byte[0];
    private static final int SMALL_BUFFER_DIVISOR = 16;

    /** Small enough that the command which writes a slice hardly waits. */
    private static final int SLICE_BYTES = 128 << 10;

    private final StateDatabase database;
    private final Map<String, BufferedRows> saved = new HashMap<>();

    /** The rows of a nearly full buffer, which go to RocksDB in slices. They are older than those in {@code saved}. */
    private final Map<String, BufferedRows> draining = new HashMap<>();

    private final Map<String, NavigableMap<byte[], byte[]>> unsaved = new HashMap<>();
    private final Map<String, TombstoneRanges> deleted = new HashMap<>();
    private final EarlyDeletions early;

    /** The families with {@link #unsaved} writes, so that a command does not pay for all others. */
    private final List<String> written = new ArrayList<>();

    private long savedBytes;
    private long unsavedBytes;
    private boolean expectsMigration;
    private boolean hasDeletions;

    public IndexedBatch(StateDatabase database) {
        this.database = database;
        early = new EarlyDeletions(database);
    }

    /** Keeps the buffer small, because commands wait while the first part of a migration writes it. */
    public void setExpectsMigration(boolean expects) {
        expectsMigration = expects;
    }

    @SuppressWarnings("ReferenceEquality") // a marker, which differs from an empty value
    public static boolean isDeletion(byte[] value) {
        return value == DELETION;
    }

    /** Returns the rows of a range with all writes, also later ones. The stream is valid until the next save point. */
    public Stream<Map.Entry<byte[], byte[]>> scan(String family, KeyRange range) {
        return scan(family, range, () -> {});
    }

    /** Returns the rows of a range. {@code requireValid} throws if the stream may no longer be used. */
    public Stream<Map.Entry<byte[], byte[]>> scan(String family, KeyRange range, Runnable requireValid) {
        write(family);
        Scan.Source stored = new Scan.Source() {
            private long earlyPartsAtRead;

            @Override
            public void requireValid() {
                requireValid.run();
            }

            @Override
            public boolean read(KeyRange keys, int rowsMax, Collection<Map.Entry<byte[], byte[]>> target) {
                earlyPartsAtRead = early.parts();
                return readSaved(family, keys, rowsMax, target);
            }

            @Override
            public boolean hides(byte[] key) {
                if (early.parts() != earlyPartsAtRead) {
                    return get(family, key) == null;
                }
                return isInDeletedRange(family, key) && !unsaved(family).containsKey(key);
            }
        };
        return Scan.of(stored, unsaved(family), range);
    }

    /** Reads like {@link StateDatabase#read}, but around the deleted ranges. The target is empty. */
    private boolean readSaved(
            String family, KeyRange range, int rowsMax, Collection<Map.Entry<byte[], byte[]>> target) {
        TombstoneRanges ranges = deleted.get(family);
        KeyRange rest = range;
        while (!rest.isEmpty()) {
            KeyRange skipped = ranges == null ? null : ranges.next(rest, TombstoneRanges.LATEST);
            if (skipped == null) {
                return database.read(null, family, rest, rowsMax, target);
            }
            database.read(null, family, rest.before(skipped), rowsMax, target);
            if (!target.isEmpty()) {
                return true;
            }
            rest = rest.past(skipped);
        }
        return false;
    }

    private boolean isInDeletedRange(String family, byte[] key) {
        TombstoneRanges ranges = deleted.get(family);
        return ranges != null && ranges.find(key) != null;
    }

    /** Returns the ranges that were deleted after the save point. The {@link #unsaved} writes in them still count. */
    public List<KeyRange> deletedRanges(String family) {
        TombstoneRanges ranges = deleted.get(family);
        return ranges == null
                ? List.of()
                : ranges.all().stream().map(TombstoneRanges.Range::keys).toList();
    }

    /** Returns the writes after the save point. See {@link #isDeletion}. */
    public NavigableMap<byte[], byte[]> unsaved(String family) {
        return unsaved.computeIfAbsent(family, _ -> new TreeMap<>(Arrays::compareUnsigned));
    }

    /** Returns false if a rejection of the command would not change this family. */
    public boolean hasUnsaved(String family) {
        return written.contains(family) || deleted.containsKey(family) || early.parts() > 0;
    }

    public byte @Nullable [] get(String family, byte[] key) {
        byte[] value = unsaved(family).get(key);
        if (value != null) {
            return isDeletion(value) ? null : value;
        }
        return isInDeletedRange(family, key) ? null : getSaved(family, key);
    }

    /** Returns the value at the save point, unless {@link #deleteEarly} has removed it. */
    public byte @Nullable [] getSaved(String family, byte[] key) {
        Row row = find(saved.get(family), key);
        row = row == null ? find(draining.get(family), key) : row;
        return row == null ? database.get(null, family, key) : row.value;
    }

    private static @Nullable Row find(@Nullable BufferedRows buffered, byte[] key) {
        return buffered == null ? null : buffered.find(key);
    }

    /** Adds a write. Without a value, it deletes the key. */
    public void put(String family, byte[] key, byte @Nullable [] value) {
        putUncounted(family, key, value);
        unsavedBytes += Row.size(key, value);
    }

    /** Adds a write that may differ between replicas, and so must not count towards the limit of a command. */
    public void putUncounted(String family, byte[] key, byte @Nullable [] value) {
        NavigableMap<byte[], byte[]> rows = unsaved(family);
        if (rows.isEmpty() && !written.contains(family)) {
            written.add(family);
        }
        rows.put(key, value == null ? DELETION : value);
    }

    /** Deletes the keys of a range, in a time that does not depend on their number. */
    public void deleteRange(String family, KeyRange range) {
        if (!range.isEmpty()) {
            deleteUncounted(family, range);
            unsavedBytes += Row.size(range.lower, range.upper);
        }
    }

    /** Deletes the keys of a range that is not empty. See {@link #putUncounted}. */
    public void deleteUncounted(String family, KeyRange range) {
        range.partOf(unsaved(family)).clear();
        deleteSaved(family, range);
    }

    /** Deletes the keys of a range that were written before the save point. Uncounted, like {@link #putUncounted}. */
    public void deleteSaved(String family, KeyRange range) {
        deleted.computeIfAbsent(family, _ -> new TombstoneRanges()).add(range, 0, List.of());
    }

    /**
     * Deletes keys that have no {@link #unsaved} write, and keeps nothing in the heap. The command must end with {@link
     * #keepEarlyDeletions} or {@link #undoEarlyDeletions}.
     */
    public void deleteEarly(String family, List<byte[]> keys) {
        write();
        early.delete(family, keys);
    }

    /** Passes on the families and keys of {@link #deleteEarly} in parts. The listener may write and save. */
    public void keepEarlyDeletions(BiConsumer<String, List<byte[]>> listener) {
        early.end(listener);
    }

    /** Restores the rows that {@link #deleteEarly} has deleted. Does nothing after {@link #keepEarlyDeletions}. */
    public void undoEarlyDeletions() {
        early.undo();
    }

    public long unsavedBytes() {
        return unsavedBytes;
    }

    /** Sets the save point. May write to RocksDB, which no view can notice: views are taken between entries. */
    public void save() {
        if (!deleted.isEmpty()) {
            deleted.keySet().forEach(this::saveDeletedRanges);
        }
        long bytesBefore = savedBytes;
        for (int i = 0; i < written.size(); i++) {
            save(written.get(i));
        }
        rollBack();
        database.setBuffered(savedBytes);
        long bytesMax = database.bufferBytes() / (expectsMigration ? SMALL_BUFFER_DIVISOR : 1);
        if (savedBytes >= bytesMax) {
            write();
        } else if (!draining.isEmpty()) {
            // At four times the speed of the commands, the old rows are gone before the last quarter is full.
            writeSlice(draining.keySet().iterator().next(), Math.max(SLICE_BYTES, 4 * (savedBytes - bytesBefore)));
        } else if (savedBytes >= bytesMax / 4 * 3) {
            draining.putAll(saved);
            saved.clear();
        }
    }

    private void saveDeletedRanges(String family) {
        write(family);
        deletedRanges(family).forEach(range -> database.deleteRange(family, range));
    }

    private void save(String family) {
        unsaved(family).forEach((key, value) -> {
            var row = new Row(key, isDeletion(value) ? null : value);
            saved.computeIfAbsent(family, _ -> new BufferedRows()).add(row);
            savedBytes += row.heapBytes();
            hasDeletions |= isDeletion(value);
        });
    }

    /** Returns whether the saved writes may include deletions, which free no space until they are written. */
    public boolean hasSavedDeletions() {
        return hasDeletions;
    }

    /** Undoes the writes after the save point. */
    public void rollBack() {
        while (!written.isEmpty()) {
            unsaved(written.removeLast()).clear();
        }
        if (!deleted.isEmpty()) {
            deleted.clear();
        }
        unsavedBytes = 0;
    }

    /** Forgets the saved writes to a column family. */
    public void discard(String family) {
        discard(draining, family);
        discard(saved, family);
    }

    private void discard(Map<String, BufferedRows> buffer, String family) {
        BufferedRows buffered = buffer.remove(family);
        savedBytes -= buffered == null ? 0 : buffered.heapBytes();
        hasDeletions &= savedBytes > 0;
        database.setBuffered(savedBytes);
    }

    /** Passes the saved writes to RocksDB. */
    public void write() {
        database.requireIntact();
        List.copyOf(draining.keySet()).forEach(this::write);
        List.copyOf(saved.keySet()).forEach(this::write);
    }

    /** The rows stay until all are written, because a replica goes on if a query or a capture runs out of memory. */
    void write(String family) {
        writeSlice(family, Long.MAX_VALUE);
        BufferedRows buffered = saved.get(family);
        if (buffered != null) {
            database.write(family, buffered.sorted());
            discard(saved, family);
        }
    }

    private void writeSlice(String family, long bytes) {
        BufferedRows buffered = draining.get(family);
        if (buffered != null && buffered.passSlice(bytes, rows -> database.write(family, rows))) {
            discard(draining, family);
        }
    }
}
