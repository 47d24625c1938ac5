// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.storage.rocksdb.internal.state.batch.IdempotencyKeys;
import io.consenso.storage.rocksdb.internal.state.database.ColumnFamilies;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * All rows as one stream, which is equal for equal states. An empty table is left out, so it does not matter which tables a
 * build names.
 *
 * <p>After the magic number, each record begins with its kind. A table has its name, a row its key and its value, each
 * after its length in four bytes. The shadows of a migration and the idempotency keys are <em>hidden rows</em>. Their
 * families count as tables, and a stream with them has another magic number.
 */
final class RowStream {
    /** "CsRows", and the version 1. */
    private static final long MAGIC = 0x4373_526F_7773_0001L;

    private static final long MAGIC_WITH_HIDDEN_ROWS = MAGIC + 1;

    private static final int END = 0;
    private static final int TABLE = 1;
    private static final int ROW = 2;

    private RowStream() {}

    /** Writes what replicas compare. */
    static void write(SnapshotView view, OutputStream target) throws IOException {
        write(view, target, IdempotencyKeys::comparablePart);
    }

    static void writeSnapshot(SnapshotView view, OutputStream target) throws IOException {
        write(view, target, (_, value) -> value);
    }

    private static void write(SnapshotView view, OutputStream target, BiFunction<String, byte[], byte[]> values)
            throws IOException {
        List<String> tables = new ArrayList<>(view.familyNames());
        tables.addAll(IdempotencyKeys.FAMILIES);
        var out = new DataOutputStream(target);
        boolean hasHiddenRows = Stream.concat(Stream.of(ColumnFamilies.WORK), IdempotencyKeys.FAMILIES.stream())
                .anyMatch(family -> view.rows(family, KeyRange.ALL).findFirst().isPresent());
        out.writeLong(hasHiddenRows ? MAGIC_WITH_HIDDEN_ROWS : MAGIC);
        for (String table : tables) {
            Iterator<Map.Entry<byte[], byte[]>> rows =
                    view.rows(table, KeyRange.ALL).iterator();
            if (rows.hasNext()) {
                out.write(TABLE);
                writeField(out, table.getBytes(StandardCharsets.UTF_8));
            }
            while (rows.hasNext()) {
                Map.Entry<byte[], byte[]> row = rows.next();
                out.write(ROW);
                writeField(out, row.getKey());
                writeField(out, values.apply(table, row.getValue()));
            }
        }
        out.write(END);
    }

    private static void writeField(DataOutputStream out, byte[] field) throws IOException {
        out.writeInt(field.length);
        out.write(field);
    }

    /** Returns whether the stream has hidden rows, so that only this class can read it. It must support marks. */
    static boolean hasHiddenRows(InputStream in) throws IOException {
        in.mark(Long.BYTES);
        byte[] start = in.readNBytes(Long.BYTES);
        in.reset();
        return Bytes.wrap(start).equals(Bytes.ofLong(MAGIC_WITH_HIDDEN_ROWS));
    }

    static void read(InputStream source, TableLoader loader) throws IOException {
        var in = new DataInputStream(source);
        Bytes magic = Bytes.wrap(in.readNBytes(Long.BYTES));
        boolean hasHiddenRows = magic.equals(Bytes.ofLong(MAGIC_WITH_HIDDEN_ROWS));
        if (!hasHiddenRows && !magic.equals(Bytes.ofLong(MAGIC))) {
            throw new IOException(
                    "the snapshot is a stream of another state machine; override readSnapshot to import it");
        }
        Table<Bytes, Bytes> table = null;
        for (int kind = in.readUnsignedByte(); kind != END; kind = in.readUnsignedByte()) {
            if (kind == TABLE) {
                String name = readField(in).toUtf8();
                table = ColumnFamilies.isTable(name) || (hasHiddenRows && isHidden(name)) ? Table.raw(name) : null;
            } else if (kind == ROW && table != null) {
                loader.put(table, readField(in), readField(in));
            } else {
                throw new IOException("the stream of rows has an invalid record");
            }
        }
    }

    private static boolean isHidden(String family) {
        return ColumnFamilies.isShadow(family) || IdempotencyKeys.FAMILIES.contains(family);
    }

    private static Bytes readField(DataInputStream in) throws IOException {
        int length = in.readInt();
        // This allocates only as much as the stream really has.
        byte[] field = in.readNBytes(Math.max(0, length));
        if (field.length != length) {
            throw new EOFException("the stream of rows ends within a record");
        }
        return Bytes.wrap(field);
    }
}
