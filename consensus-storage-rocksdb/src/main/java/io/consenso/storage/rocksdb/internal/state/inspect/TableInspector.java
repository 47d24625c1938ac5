// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.inspect;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.internal.disk.InspectableView;
import io.consenso.storage.rocksdb.internal.state.batch.FrozenRows;
import io.consenso.storage.rocksdb.internal.state.database.ColumnFamilies;
import io.consenso.storage.rocksdb.internal.state.database.OwnRows;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.proto.StateManifest;
import io.consenso.storage.rocksdb.proto.TableDescription;
import io.consenso.storage.rocksdb.proto.TableReply;
import io.consenso.storage.rocksdb.proto.TableRequest;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists tables, and returns pages of their encoded rows. A running replica and a backup both answer with this class. */
public final class TableInspector implements InspectableView {
    /** Stale entries of an index count too, so a page can be empty. */
    private static final int PAGE_ROWS_MAX = 1_000;

    private static final int PAGE_BYTES = 256 << 10;

    /** Covers the tags and lengths of a row in a reply. */
    private static final int ROW_OVERHEAD_BYTES = 16;

    private final FrozenRows stored;
    private final StateManifest manifest;
    private final int version;

    public TableInspector(FrozenRows stored, StateManifest manifest, int version) {
        this.stored = stored;
        this.manifest = manifest;
        this.version = version;
    }

    @Override
    public Bytes inspect(Bytes encoded, int bytesMax) {
        TableRequest request;
        try {
            request = TableRequest.parseFrom(encoded.asByteBuffer());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("the request for rows is malformed", e);
        }
        TableReply.Builder reply = TableReply.newBuilder().setVersion(version);
        if (request.getTable().isEmpty()) {
            // A migration can leave a declared table without a column family.
            Stream<String> declared = manifest.getTablesMap().keySet().stream()
                    .filter(table -> !manifest.getTablesOrThrow(table).getIsUndeclared());
            Stream.concat(stored.familyNames().stream().filter(ColumnFamilies::isTable), declared)
                    .distinct()
                    .sorted()
                    .forEach(table -> reply.addTables(describe(table)));
        } else if (ColumnFamilies.isTable(request.getTable())) {
            addPage(request, bytesMax, reply);
        } else {
            throw new IllegalArgumentException(ForeignText.quoted(request.getTable()) + " is not the name of a table");
        }
        return Bytes.wrap(reply.build().toByteArray());
    }

    /** The marks say which indexes are complete. They also describe the keys of a state that has no manifest. */
    private TableDescription describe(String table) {
        StateManifest.StoredTable known =
                manifest.getTablesOrDefault(table, StateManifest.StoredTable.getDefaultInstance());
        TableDescription.Builder description = TableDescription.newBuilder()
                .setName(table)
                .setKeyCodec(known.getKeys().getCodec())
                .setKeyLayout(known.getKeys().getLayout())
                .setValueCodec(known.getValues().getCodec());
        String layout = marks(OwnRows.KEY_MARK).getOrDefault(table, OwnRows.UNKNOWN_LAYOUT);
        if (!known.hasKeys() && !layout.equals(OwnRows.UNKNOWN_LAYOUT)) {
            description.setKeyLayout(layout);
        }
        marks(OwnRows.INDEX_MARK + familyOf(table, "")).forEach((index, definition) -> {
            if (!definition.startsWith(OwnRows.REVOKED)) {
                description.putIndexLayouts(
                        index, manifest.getIndexesOrDefault(familyOf(table, index), layoutOf(definition)));
            }
        });
        return description.build();
    }

    private Map<String, String> marks(String prefix) {
        return stored.rows(
                        StateDatabase.OWN_FAMILY,
                        KeyRange.prefix(Bytes.ofUtf8(prefix).toArray()))
                .collect(Collectors.toMap(
                        mark -> Bytes.wrap(mark.getKey()).slice(prefix.length()).toUtf8(),
                        mark -> Bytes.wrap(mark.getValue()).toUtf8()));
    }

    /** A definition such as {@code by String,(Long,Enum)} names neither fields nor constants. */
    private static String layoutOf(String definition) {
        List<String> words = Pattern.compile("\\W+").splitAsStream(definition).toList();
        return IntStream.range(1, words.size())
                .mapToObj(i -> words.get(i) + " field" + i)
                .collect(Collectors.joining(", "));
    }

    private static String familyOf(String table, String index) {
        return table + "#" + index;
    }

    private void addPage(TableRequest request, int bytesMax, TableReply.Builder reply) {
        Iterator<Map.Entry<byte[], byte[]>> entries = entries(request).iterator();
        long bytes = 0;
        for (int seen = 0; entries.hasNext(); seen++) {
            Map.Entry<byte[], byte[]> entry = entries.next();
            TableReply.Row row = rowOf(request, entry);
            // The key may also become the place to resume.
            long overhead = (long) entry.getKey().length + ROW_OVERHEAD_BYTES;
            if (row != null && row.getSerializedSize() + overhead > bytesMax) {
                row = row.toBuilder()
                        .setOmittedBytes(row.getValue().size())
                        .clearValue()
                        .build();
            }
            bytes += overhead + (row == null ? 0 : row.getSerializedSize());
            boolean isFull = seen == PAGE_ROWS_MAX
                    || reply.getRowsCount() >= request.getRowsMax()
                    || bytes > Math.min(PAGE_BYTES, bytesMax);
            if (seen > 0 && isFull) {
                return;
            } else if (row != null) {
                reply.addRows(row);
            }
            reply.setResumeAfter(UnsafeByteOperations.unsafeWrap(entry.getKey()));
        }
        reply.clearResumeAfter();
    }

    private Stream<Map.Entry<byte[], byte[]>> entries(TableRequest request) {
        String family =
                request.getIndex().isEmpty() ? request.getTable() : familyOf(request.getTable(), request.getIndex());
        KeyRange range = KeyRange.between(
                request.getFrom().toByteArray(),
                request.hasUntil() ? request.getUntil().toByteArray() : null);
        if (Arrays.equals(range.upper, KeyRange.successor(range.lower))) {
            // The options of some tables allow no scan.
            byte[] value = stored.get(family, range.lower);
            return value == null ? Stream.empty() : Stream.of(Map.entry(range.lower, value));
        }
        return stored.rows(family, request.getIsDescending() ? range.descending() : range);
    }

    /** Returns null for a stale entry of an index. */
    private TableReply.@Nullable Row rowOf(TableRequest request, Map.Entry<byte[], byte[]> entry) {
        if (request.getIndex().isEmpty()) {
            return row(entry.getKey(), entry.getValue()).build();
        }
        byte[] key = entry.getValue();
        byte[] value = stored.get(request.getTable(), key);
        byte[] noteKey = OwnRows.noteKey(familyOf(request.getTable(), request.getIndex()), key);
        return value != null && OwnRows.isCurrent(entry.getKey(), stored.get(StateDatabase.OWN_FAMILY, noteKey))
                ? row(key, value)
                        .setIndexEntry(UnsafeByteOperations.unsafeWrap(entry.getKey()))
                        .build()
                : null;
    }

    private static TableReply.Row.Builder row(byte[] key, byte[] value) {
        return TableReply.Row.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(key))
                .setValue(UnsafeByteOperations.unsafeWrap(value));
    }
}
