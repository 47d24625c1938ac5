// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.partitions.internal.base.Names;
import io.consenso.runtime.Backup;
import io.consenso.runtime.NodeAccess;
import io.consenso.runtime.StoredMembers;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What the storage of a stopped node has of partitions. */
public record StoredPartitions(Storage storage) {
    private static final String REMOVAL = " first run 'consenso remove-group ";

    /** What a restore has written, and what an earlier one had. */
    public record Restored(BitSet written, BitSet kept) {}

    /** Returns whether the storage keeps the record of a node under this name, which is no group. */
    public static boolean isRecord(String name, Optional<Bytes> hardState) {
        return name.endsWith(".node") && hardState.filter(NodeAccess::isRecord).isPresent();
    }

    /** Returns the name under which a node stores its record of these partitions. */
    public static String recordOf(String set) {
        return new Names(set).nodeRecord();
    }

    /** Returns the names of all groups, without the records. */
    public List<String> groups() {
        return storage.groups().stream()
                .filter(name -> !isRecord(name, storage.log(name).hardState()))
                .toList();
    }

    /** Returns the groups of the partitions with this name, with their directory. */
    public List<String> groupsOf(String set) {
        return storage.groups().stream()
                .filter(group -> PartitionName.setOf(group).equals(Optional.of(set)))
                .toList();
    }

    /** Throws {@link IllegalArgumentException} if the name is that of all partitions, or of their record. */
    public void requireOneGroup(String name, String advice) {
        List<String> parts = groupsOf(name.replaceFirst("\\.node$", ""));
        if (!parts.isEmpty() && !groups().contains(name)) {
            throw new IllegalArgumentException(
                    "'" + name + "' is not one group; name a partition, such as " + parts.getFirst() + advice);
        }
    }

    /**
     * Restores these partitions under the name of the set. Skips those that have this backup already, so it continues an
     * interrupted restore. Never replaces other data.
     */
    public Restored restore(PartitionsBackup backup, InputStream in, BitSet numbers, String set, PeerId self)
            throws IOException {
        requireCount(set, backup.count());
        Set<String> stored = Set.copyOf(storage.groups());
        requireUnused(stored, set, backup.count(), numbers);
        Restored restored = new Restored(new BitSet(), new BitSet());
        try {
            backup.forEach(in, numbers, (number, header, part) -> {
                String group = new PartitionName(set, number, backup.count()).group();
                if (stored.contains(group)) {
                    if (has(group, header)) {
                        restored.kept().set(number);
                        return;
                    }
                    removeEmpty(group);
                }
                Backup.restore(part, storage, group, self);
                restored.written().set(number);
            });
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage()
                            + ". The restore is incomplete. Repeat it before you start the node; it continues here",
                    e);
        }
        return restored;
    }

    /** Prepares the restore of a single backup. Throws {@link IllegalStateException} if the group has data. */
    public void prepare(PartitionName name) throws IOException {
        if (!name.isDirectory()) {
            requireCount(name.set(), name.count());
        }
        if (storage.groups().contains(name.group())) {
            removeEmpty(name.group());
        }
    }

    private void requireCount(String set, int count) {
        for (String group : groupsOf(set)) {
            if (PartitionName.parse(group)
                    .filter(name -> !name.isDirectory() && name.count() != count)
                    .isPresent()) {
                throw new IllegalStateException("the backup is of " + count + " partitions, but the storage has "
                        + group + ". Nothing has changed. Use an empty directory, or" + REMOVAL + set + "'");
            }
        }
    }

    private void requireUnused(Set<String> stored, String set, int count, BitSet numbers) {
        BitSet used = new BitSet();
        numbers.stream().forEach(number -> {
            String group = new PartitionName(set, number, count).group();
            used.set(number, stored.contains(group) && hasRun(group));
        });
        if (!used.isEmpty()) {
            throw new IllegalStateException("the storage has data of the partitions " + Ranges.shorten(used)
                    + ", which may be newer than the backup. Nothing has changed. To replace it," + REMOVAL
                    + (numbers.cardinality() == count ? set : new PartitionName(set, used.nextSetBit(0), count).group())
                    + "' on every node that has it"
                    + (used.equals(numbers)
                            ? ""
                            : ". To restore only the partitions that are lost, name them with --only"));
        }
    }

    /** Returns whether the replica has belonged to a group. */
    boolean hasRun(String group) {
        return storage.log(group).hardState().flatMap(StoredMembers::founders).isPresent();
    }

    private boolean has(String group, Backup header) throws IOException {
        return storage.snapshots(group)
                .latest()
                .map(stored -> new Backup(stored.meta().index(), stored.length(), stored.checksum()))
                .equals(Optional.of(header));
    }

    /** The holder of a lost partition starts a replica without data, and an interrupted restore leaves one. */
    private void removeEmpty(String group) throws IOException {
        if (hasRun(group)
                || storage.log(group).lastIndex() > 0
                || storage.snapshots(group).latest().isPresent()) {
            throw new IllegalStateException("the storage has data or a restored backup of " + group
                    + ", which stays. To replace it," + REMOVAL + group + "'");
        }
        storage.removeGroup(group);
    }
}
