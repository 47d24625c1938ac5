// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal.state;

import com.google.protobuf.ByteString;
import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.proto.TableDescription;
import io.consenso.storage.rocksdb.proto.TableReply;
import io.consenso.storage.rocksdb.proto.TableRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the rows of a table page by page, in the order of their keys or of an index. */
public final class TableScan {
    private final StateSource source;
    private final int version;
    private final TableDescription table;
    private final @Nullable String index;
    private final KeyText rowKeys;
    private final KeyText keys;

    /** Throws {@link IllegalArgumentException} if the state lacks the table or the index. */
    public TableScan(StateSource source, String name, @Nullable String index) throws IOException {
        this.source = source;
        this.index = index;
        TableReply all = source.ask(TableRequest.getDefaultInstance());
        version = all.getVersion();
        table = find(
                "table",
                name,
                all.getTablesList().stream().collect(Collectors.toMap(TableDescription::getName, each -> each)));
        rowKeys = KeyText.of(table.getKeyCodec(), table.getKeyLayout());
        keys = index == null ? rowKeys : KeyText.of("", find("index", index, table.getIndexLayoutsMap()));
    }

    private static <T> T find(String kind, String name, Map<String, T> all) {
        T found = all.get(name);
        if (found == null) {
            throw new IllegalArgumentException("there is no " + kind + " " + ForeignText.quoted(name)
                    + (all.isEmpty() ? "" : "; choose one of " + String.join(", ", new TreeSet<>(all.keySet()))));
        }
        return found;
    }

    /** Returns a row for each table and each index, with the cells table, index, key and value. */
    public static List<ShownRow> list(StateSource source) throws IOException {
        List<ShownRow> rows = new ArrayList<>();
        for (TableDescription table :
                source.ask(TableRequest.getDefaultInstance()).getTablesList()) {
            Map<String, String> layouts = new TreeMap<>(table.getIndexLayoutsMap());
            layouts.put("", table.getKeyLayout());
            layouts.forEach((index, layout) -> rows.add(ShownRow.EMPTY
                    .with("table", table.getName())
                    .with("index", index)
                    .with(
                            "key",
                            layout.isEmpty()
                                    ? orUnknown(table.getKeyCodec())
                                    : KeyText.of("", layout).toString())
                    .with("value", orUnknown(table.getValueCodec()))));
        }
        return rows;
    }

    private static String orUnknown(String codec) {
        return codec.isEmpty() ? "unknown" : codec;
    }

    /** Returns whether only the application can encode the keys, so that a typed number or text may miss its row. */
    public boolean hasOpaqueKeys() {
        return index == null
                && table.getKeyLayout().isEmpty()
                && Set.of("", "custom", "protobuf", "json").contains(table.getKeyCodec());
    }

    /** Returns the range of the rows with a key. In an index, these may be many. */
    public KeyRange only(String key) {
        byte[] stored = keys.parse(key).toArray();
        return index == null ? KeyRange.only(stored) : KeyRange.prefix(stored);
    }

    /** Returns the range with these bounds, each of which may have only the first fields. */
    public KeyRange range(String prefix, @Nullable String from, @Nullable String until) {
        KeyRange range = KeyRange.prefix(keys.parseStart(prefix).toArray());
        range = from == null ? range : range.from(keys.parseStart(from).toArray());
        return until == null ? range : range.until(keys.parseStart(until).toArray());
    }

    /** Passes on the rows of a range, as long as the supplier returns a positive number of wanted rows. */
    public void read(KeyRange range, LongSupplier wanted, Consumer<ShownRow> target) throws IOException {
        for (KeyRange rest = range; !rest.isEmpty() && wanted.getAsLong() > 0; ) {
            TableReply page = source.ask(request(rest, wanted.getAsLong()));
            if (page.getVersion() != version) {
                throw new IOException("the group has just changed to version " + page.getVersion()
                        + ", which may store its rows differently; run the command again");
            }
            page.getRowsList().forEach(row -> target.accept(show(row)));
            rest = page.hasResumeAfter() ? rest.after(page.getResumeAfter().toByteArray()) : KeyRange.NONE;
        }
    }

    private TableRequest request(KeyRange range, long rowsMax) {
        TableRequest.Builder request = TableRequest.newBuilder()
                .setTable(table.getName())
                .setIndex(index == null ? "" : index)
                .setFrom(ByteString.copyFrom(range.lower))
                .setIsDescending(range.isDescending)
                .setRowsMax((int) Math.min(rowsMax, Integer.MAX_VALUE));
        return (range.upper == null ? request : request.setUntil(ByteString.copyFrom(range.upper))).build();
    }

    private ShownRow show(TableReply.Row row) {
        ShownRow shown = index == null
                ? ShownRow.EMPTY
                : ShownRow.EMPTY.with(
                        "indexKey",
                        keys.formatStart(Bytes.wrap(row.getIndexEntry().toByteArray())));
        shown = shown.with("key", rowKeys.format(Bytes.wrap(row.getKey().toByteArray())));
        int omitted = row.getOmittedBytes();
        return omitted == 0
                ? shown.withValue(
                        table.getValueCodec(), Bytes.wrap(row.getValue().toByteArray()))
                : shown.with("omittedBytes", omitted, "(" + omitted + " bytes are too many to send; read a backup)");
    }
}
