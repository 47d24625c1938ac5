// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * Finds the column families of a database by name. A missing family has no rows. Only one thread changes them.
 *
 * <p>A migration builds the table {@code t} in its <em>shadow</em> {@code @t}, which RocksDB knows as {@code t@1}, {@code
 * t@2} and so on. RocksDB cannot rename a family, so a row in the default family says which one has become the table.
 * A snapshot keeps the families that it began with, also after they were dropped.
 */
public final class ColumnFamilies {
    /** The family with the progress of a migration. It counts as a shadow. */
    public static final String WORK = "@";

    /** The family with the timers, in the order in which they fire. */
    public static final String TIMERS = "$timers";

    /** The family that finds a timer by its name. */
    public static final String TIMER_NAMES = "$timer-names";

    private static final Pattern TABLE_NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    private final RocksDB db;
    private final NativeSettings options;
    private final WriteOptions writes;
    private final Map<ReadOptions, Map<String, Family>> pinned = new ConcurrentHashMap<>();
    private final SharedDatabase shared;
    private volatile Map<String, Family> current;
    private Consumer<ColumnFamilyHandle> onCreated = _ -> {};

    /** The dropped families whose handles are still open, and whose files therefore stay. Guarded by this. */
    private final List<Family> dropped = new ArrayList<>();

    /** Equal only to itself, because comparing handles calls RocksDB. */
    private static final class Family {
        private final String stored;
        private final ColumnFamilyHandle handle;

        Family(String stored, ColumnFamilyHandle handle) {
            this.stored = stored;
            this.handle = handle;
        }

        String stored() {
            return stored;
        }

        ColumnFamilyHandle handle() {
            return handle;
        }
    }

    /** @param opened by their names in RocksDB */
    ColumnFamilies(RocksDB db, NativeSettings options, WriteOptions writes, Map<String, ColumnFamilyHandle> opened)
            throws RocksDBException {
        this.db = db;
        this.options = options;
        this.writes = writes;
        Map<String, Family> found = new HashMap<>();
        for (Map.Entry<String, ColumnFamilyHandle> family : opened.entrySet()) {
            String stored = family.getKey();
            String table = tableOf(stored);
            boolean isTable = stored.equals(table) || Arrays.equals(db.get(pointer(table)), utf8(stored));
            found.put(isTable ? table : shadowOf(table), new Family(stored, family.getValue()));
        }
        current = Map.copyOf(found);
        shared = new SharedDatabase(db, options, this::handles);
        shared.countFiles();
    }

    SharedDatabase shared() {
        return shared;
    }

    public static boolean isTable(String name) {
        return TABLE_NAME.matcher(name).matches() && !name.equals(StateDatabase.OWN_FAMILY);
    }

    public static String shadowOf(String table) {
        return WORK + table;
    }

    public static boolean isShadow(String name) {
        return name.startsWith(WORK);
    }

    /** Returns the table for which RocksDB has a family with this name. */
    static String tableOf(String stored) {
        int at = stored.indexOf('@');
        return at < 0 ? stored : stored.substring(0, at);
    }

    /** Returns a family of a snapshot, or a current one if that is null. */
    @Nullable
    ColumnFamilyHandle find(@Nullable ReadOptions snapshot, String name) {
        Family family = of(snapshot).get(name);
        return family == null ? null : family.handle();
    }

    /** Returns the sorted names of the tables and shadows of a snapshot. */
    List<String> names(@Nullable ReadOptions snapshot) {
        return of(snapshot).keySet().stream()
                .filter(name -> isTable(name) || isShadow(name))
                .sorted()
                .toList();
    }

    private Map<String, Family> of(@Nullable ReadOptions snapshot) {
        return snapshot == null ? current : Objects.requireNonNull(pinned.get(snapshot));
    }

    List<ColumnFamilyHandle> handles() {
        return current.values().stream().map(Family::handle).toList();
    }

    /** Sets the listener for new families. It is called when a family is current, and before its first write. */
    void onCreated(Consumer<ColumnFamilyHandle> listener) {
        onCreated = listener;
    }

    ColumnFamilyHandle findOrCreate(String name) throws RocksDBException {
        Family family = current.get(name);
        if (family == null) {
            String table = isShadow(name) ? name.substring(WORK.length()) : name;
            String stored = isShadow(name) ? unusedName(table) : name;
            family = new Family(stored, db.createColumnFamily(options.family(stored)));
            Map<String, Family> more = new HashMap<>(current);
            more.put(name, family);
            current = Map.copyOf(more);
            onCreated.accept(family.handle());
        }
        return family.handle();
    }

    private String unusedName(String table) {
        List<String> used = current.values().stream().map(Family::stored).toList();
        int number = 1;
        while (used.contains(table + "@" + number)) {
            number++;
        }
        return table + "@" + number;
    }

    /** Drops tables, replaces others by their shadows, and drops all other shadows. */
    void replace(Collection<String> replaced, Collection<String> removed) throws RocksDBException {
        Map<String, Family> next = new HashMap<>(current);
        next.keySet().removeIf(name -> isShadow(name) || replaced.contains(name) || removed.contains(name));
        for (String table : removed) {
            db.delete(writes, pointer(table));
        }
        for (String table : replaced) {
            Family shadow = current.get(shadowOf(table));
            if (shadow == null) {
                db.delete(writes, pointer(table));
            } else {
                db.put(writes, pointer(table), utf8(shadow.stored()));
                next.put(table, shadow);
            }
        }
        List<Family> gone = current.values().stream()
                .filter(family -> !next.containsValue(family))
                .toList();
        if (!gone.isEmpty()) {
            db.dropColumnFamilies(gone.stream().map(Family::handle).toList());
        }
        current = Map.copyOf(next);
        closeUnused(gone);
    }

    /** Keeps the current families for a snapshot. */
    void pin(ReadOptions snapshot) {
        pinned.put(snapshot, current);
    }

    /** Handles that stay open until this is closed, even if their families are dropped. */
    record Pinned(List<ColumnFamilyHandle> handles, Runnable release) implements AutoCloseable {
        @Override
        public void close() {
            release.run();
        }
    }

    /** Pins the current families for work in the background. Any thread may call it. */
    synchronized Pinned pinAll() {
        var owner = new ReadOptions();
        pin(owner);
        return new Pinned(of(owner).values().stream().map(Family::handle).toList(), () -> {
            unpin(owner);
            owner.close();
        });
    }

    /** Releases the families that {@link #pin} has kept for a snapshot. Any thread may call it. */
    void unpin(ReadOptions snapshot) {
        pinned.remove(snapshot);
        closeUnused(List.of());
    }

    private synchronized void closeUnused(List<Family> justDropped) {
        dropped.addAll(justDropped);
        dropped.removeIf(family -> {
            boolean isUnused = pinned.values().stream().noneMatch(families -> families.containsValue(family));
            if (isUnused) {
                shared.close(family.handle());
            }
            return isUnused;
        });
    }

    private static byte[] pointer(String table) {
        return utf8("t" + table);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
