// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.UserData;
import io.consenso.storage.rocksdb.internal.state.batch.IndexedBatch;
import io.consenso.storage.rocksdb.internal.state.database.OwnRows;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.FieldEncoding;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Records which indexes are complete. A <em>mark</em> in the default family has the definition of an index. An index gets
 * it from a migration or while its table is empty. It is <em>revoked</em> before the table can change without the index,
 * and the next build that declares that index fills it again. Marks are not part of the digest or of a stream.
 */
final class IndexMarks {
    private static final Logger LOG = ForeignText.logger(RocksStateMachine.class);
    private static final int SAMPLE_ROWS = 8;

    private final IndexedBatch batch;

    IndexMarks(IndexedBatch batch) {
        this.batch = batch;
    }

    void revokeAll() {
        revoke("");
    }

    private void revoke(String familyPrefix) {
        read(familyPrefix).forEach(this::revoke);
    }

    private void revoke(String family, String mark) {
        if (!mark.startsWith(OwnRows.REVOKED)) {
            set(family, OwnRows.REVOKED + mark);
        }
    }

    /** Updates the marks after the last part of a migration. */
    void afterMigration(MigrationLayout layout) {
        layout.drops().forEach(table -> revoke(TableIndex.familyPrefix(table)));
        layout.drops().forEach(family -> set(family, null));
        layout.passes().forEach(pass -> revoke(TableIndex.familyPrefix(pass.target())));
        layout.passes().stream()
                .filter(MigrationLayout.Pass::fillsIndex)
                .forEach(pass -> set(pass.target(), pass.definition()));
    }

    /** Empties all other indexes, and returns those of the given ones that need a migration. Saves the batch. */
    Set<TableIndex<?, ?, ?>> keepOnly(List<TableIndex<?, ?, ?>> indexes) {
        Map<String, String> marks = read("");
        Set<TableIndex<?, ?, ?>> incomplete = new HashSet<>();
        for (TableIndex<?, ?, ?> index : indexes) {
            String mark = marks.remove(index.family());
            if (index.definition().equals(mark)) {
                continue;
            }
            if (isEmpty(index.table().name())) {
                fill(index);
            } else if ((OwnRows.REVOKED + index.definition()).equals(mark)) {
                LOG.warn("The index {} is filled again, because a build without it has run", index);
                fill(index);
            } else {
                incomplete.add(index);
            }
        }
        marks.forEach((family, mark) -> {
            if (!isEmpty(family)) {
                LOG.warn("The index {} is removed, because this build does not declare it for this version", family);
                batch.deleteRange(family, KeyRange.ALL);
            }
            revoke(family, mark);
        });
        batch.save();
        return incomplete;
    }

    /** The save points do not disturb the scan, because the table does not change. */
    private void fill(TableIndex<?, ?, ?> index) {
        Table<?, ?> table = index.table();
        batch.deleteRange(index.family(), KeyRange.ALL);
        batch.save();
        batch.scan(table.name(), KeyRange.ALL).forEach(row -> {
            byte[] entry = index.entryOf(row.getKey(), row.getValue());
            if (entry == null) {
                return;
            }
            byte[] other = index.isUnique() ? batch.get(index.family(), entry) : null;
            if (other != null) {
                String cause = "a build without the unique index " + index + " has given ";
                String remedy = " the same key; change or delete one of them with that build";
                String rows = "the rows " + table.decodeKey(other) + " and " + table.decodeKey(row.getKey());
                throw UserData.summarize(new IllegalStateException(cause + rows + remedy), cause + "two rows" + remedy);
            }
            batch.put(index.family(), entry, row.getKey());
            batch.save();
        });
        set(index.family(), index.definition());
    }

    /**
     * Compares both ends of a table and of its index, which finds most changes of the functions.
     *
     * @param deleted the keys of the table whose entries may be stale
     */
    boolean matchesSample(TableIndex<?, ?, ?> index, KeyRange deleted) {
        Predicate<Map.Entry<byte[], byte[]>> hasRow = entry -> deleted.contains(entry.getValue())
                || index.gives(
                        entry.getKey(),
                        entry.getValue(),
                        batch.get(index.table().name(), entry.getValue()));
        for (KeyRange end : List.of(KeyRange.ALL, KeyRange.ALL.descending())) {
            if (!hasEntries(index, batch.scan(index.table().name(), end).limit(SAMPLE_ROWS))
                    || !batch.scan(index.family(), end).limit(SAMPLE_ROWS).allMatch(hasRow)) {
                return false;
            }
        }
        return !index.fields().layout().startsWith("Enum ")
                || firstOfEachConstant(index.family()).allMatch(hasRow);
    }

    /** Returns whether the index has the entries that this build computes for these rows. */
    boolean hasEntries(TableIndex<?, ?, ?> index, Stream<Map.Entry<byte[], byte[]>> rows) {
        return rows.allMatch(row -> {
            byte[] entry = index.entryOf(row.getKey(), row.getValue());
            return entry == null || Arrays.equals(batch.get(index.family(), entry), row.getKey());
        });
    }

    /** These entries reveal a renamed constant in data that has no manifest yet. */
    private Stream<Map.Entry<byte[], byte[]>> firstOfEachConstant(String family) {
        return Stream.iterate(batch.scan(family, KeyRange.ALL).findFirst(), Optional::isPresent, entry -> {
                    byte[] constant = Arrays.copyOf(entry.orElseThrow().getKey(), FieldEncoding.ENUM_BYTES);
                    return batch.scan(family, KeyRange.ALL.above(KeyRange.prefix(constant)))
                            .findFirst();
                })
                .flatMap(Optional::stream);
    }

    private boolean isEmpty(String family) {
        return batch.scan(family, KeyRange.ALL).findFirst().isEmpty();
    }

    private Map<String, String> read(String familyPrefix) {
        Map<String, String> marks = new TreeMap<>();
        batch.scan(StateDatabase.OWN_FAMILY, KeyRange.prefix(key(familyPrefix)))
                .forEach(mark -> marks.put(
                        Bytes.wrap(mark.getKey())
                                .slice(OwnRows.INDEX_MARK.length())
                                .toUtf8(),
                        Bytes.wrap(mark.getValue()).toUtf8()));
        return marks;
    }

    /** The index has just been filled, or is not read until then. Notes about its former rows would hide entries. */
    private void set(String family, @Nullable String mark) {
        batch.put(
                StateDatabase.OWN_FAMILY,
                key(family),
                mark == null ? null : Bytes.ofUtf8(mark).toArray());
        StaleEntries.forget(batch, family);
    }

    private static byte[] key(String family) {
        return Bytes.ofUtf8(OwnRows.INDEX_MARK + family).toArray();
    }
}
