// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.table;

import io.consenso.Bytes;
import io.consenso.storage.rocksdb.internal.log.format.GroupNames;
import io.consenso.storage.rocksdb.internal.log.journal.GroupChange;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The logs of all groups, as RocksDB and the journal together contain them. {@link #apply} runs for each record, when it
 * was written or when it is replayed. Its monitor guards all changes of the logs.
 */
public final class LogTable {
    private final LogDatabase database;
    private final Map<Integer, RocksLog> logs = new TreeMap<>();
    private final Map<Integer, String> removed = new TreeMap<>();

    /** Name records that are not in RocksDB yet. */
    private final Map<Integer, Bytes> changedNames = new TreeMap<>();

    private int lastNumber;
    private long sequence;

    public LogTable(LogDatabase database) {
        this.database = database;
    }

    /** Sets the name record of a group. */
    synchronized void setName(int number, byte[] name) {
        lastNumber = Math.max(lastNumber, number);
        String text = GroupNames.decode(name);
        if (GroupNames.isRemoved(name)) {
            logs.remove(number);
            removed.put(number, text);
        } else {
            logs.computeIfAbsent(number, n -> new RocksLog(text, n, database, this));
        }
    }

    /**
     * Applies the changes of a record that is on disk.
     *
     * @param recordSequence the sequence number of the last record
     */
    public synchronized void apply(long recordSequence, List<GroupChange> changes) {
        for (GroupChange change : changes) {
            if (!change.name().isEmpty()) {
                changedNames.put(change.group(), change.name());
                setName(change.group(), change.name().toArray());
            }
            GroupChange.Target log = logOf(change);
            if (log != null) {
                log.stage(change);
            }
        }
        for (GroupChange change : changes) {
            GroupChange.Target log = logOf(change);
            if (log != null) {
                log.publish();
            }
        }
        sequence = recordSequence;
    }

    private GroupChange.@Nullable Target logOf(GroupChange change) {
        GroupChange.Target known = change.log();
        return known != null ? known : logs.get(change.group());
    }

    /** Returns the logs of all groups that were not removed. Call this with the monitor held. */
    public Collection<RocksLog> logs() {
        return logs.values();
    }

    public synchronized RocksLog log(int number) {
        RocksLog log = logs.get(number);
        if (log == null) {
            throw new IllegalStateException("group " + number + " does not exist");
        }
        return log;
    }

    public synchronized boolean isRemoved(String group) {
        return removed.containsValue(group);
    }

    /** Returns the names of the removed groups by number. */
    public synchronized Map<Integer, String> removed() {
        return Map.copyOf(removed);
    }

    /** Returns the number for a new group. */
    public synchronized int nextNumber() {
        return ++lastNumber;
    }

    /** Returns the sequence number of the last record that was applied. */
    public synchronized long sequence() {
        return sequence;
    }

    /** Returns the name records that are not in RocksDB yet. */
    synchronized Map<Integer, Bytes> changedNames() {
        return new TreeMap<>(changedNames);
    }

    /** Returns the name records of all groups, also of removed ones. */
    synchronized Map<Integer, Bytes> allNames() {
        Map<Integer, Bytes> names = new TreeMap<>();
        logs.forEach((number, log) -> names.put(number, Bytes.wrap(GroupNames.encode(log.group()))));
        removed.forEach((number, name) -> names.put(number, Bytes.wrap(GroupNames.encodeRemoved(name))));
        return names;
    }

    /** Reports that these name records are in RocksDB. */
    synchronized void namesStored(Map<Integer, Bytes> names) {
        names.forEach(changedNames::remove);
    }

    /** Returns the segments that contain needed entries. May miss one if a log changes meanwhile. */
    Set<Segment> segmentsInUse() {
        List<RocksLog> all;
        synchronized (this) {
            all = List.copyOf(logs.values());
        }
        Set<Segment> segments = new HashSet<>();
        for (RocksLog log : all) {
            log.journal().addSegmentsTo(segments);
        }
        return segments;
    }
}
