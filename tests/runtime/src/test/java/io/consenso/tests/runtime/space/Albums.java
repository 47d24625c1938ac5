// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.space;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * A positive number stores an album of 1 MiB that does not compress, and its negative deletes it. A query counts the rows
 * of an album. Version 2 rewrites the first table.
 */
final class Albums extends RocksStateMachine<Long, Long, Long, Bytes> {
    static final Schema<Long, Long, Long, Bytes> SCHEMA =
            Schema.of(Codec.LONG, Codec.LONG).withQueries(Codec.LONG);
    private static final List<Table<Long, Bytes>> TABLES =
            List.of(Table.of("photos", Long.class, Codec.BYTES), Table.of("letters", Long.class, Codec.BYTES));

    private final Shape shape;
    private final int version;

    record Shape(int rowBytes, int tables, boolean hasRandomKeys, boolean hasIdempotencyKeys) {
        int rows() {
            return (1 << 20) / rowBytes;
        }

        long[] keysOf(long album) {
            return (hasRandomKeys
                            ? new SplittableRandom(album).longs(rows())
                            : LongStream.range(album * rows(), (album + 1) * rows()))
                    .toArray();
        }
    }

    Albums(Shape shape, int version) {
        super(SCHEMA, TABLES, List.of());
        this.shape = shape;
        this.version = version;
    }

    @Override
    protected List<MigrationStep> migrationSteps() {
        Table<Long, Bytes> first = TABLES.getFirst();
        return version < 2 ? List.of() : List.of(MigrationStep.convert(2, first, first, (_, value) -> value));
    }

    @Override
    protected Optional<String> idempotencyKey(Long album, int groupVersion) {
        return shape.hasIdempotencyKeys() ? Optional.of("album " + album) : Optional.empty();
    }

    @Override
    protected Long apply(Long album, Tables tables, CommandContext<Long, Bytes> context) {
        var values = new SplittableRandom(~album);
        long[] keys = shape.keysOf(Math.abs(album));
        for (int i = 0; i < keys.length; i++) {
            if (album > 0) {
                byte[] value = new byte[shape.rowBytes()];
                values.nextBytes(value);
                tables.put(tableOf(i), keys[i], Bytes.wrap(value));
            } else {
                tables.delete(tableOf(i), keys[i]);
            }
        }
        return album;
    }

    @Override
    protected Long answer(Long album, TableView view) {
        long[] keys = shape.keysOf(album);
        long found = 0;
        for (int i = 0; i < keys.length; i++) {
            found += view.get(tableOf(i), keys[i]).isPresent() ? 1 : 0;
        }
        return found;
    }

    private Table<Long, Bytes> tableOf(int row) {
        return TABLES.get(row % shape.tables());
    }
}
