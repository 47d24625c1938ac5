// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/** Rows of 1 KiB that do not compress. A command has its first key and either a number of rows to generate, or one value. */
final class Rows extends RocksStateMachine<Bytes, Long, Long, Bytes> {
    static final int ROW_BYTES = 1024;
    static final int PER_MIB = (1 << 20) / ROW_BYTES;

    static final Schema<Bytes, Long, Long, Bytes> SCHEMA =
            Schema.of(Codec.BYTES, Codec.LONG).withQueries(Codec.LONG);
    static final Table<Long, Bytes> ROWS = Table.of("rows", Codec.LONG, Codec.BYTES);

    Rows() {
        super(SCHEMA, ROWS);
    }

    /** Returns a short command that writes many rows, so that they do not pass through the log. */
    static Bytes generate(long firstKey, long count) {
        return Bytes.concat(List.of(Bytes.ofLong(firstKey), Bytes.ofLong(count)));
    }

    static Bytes put(long key) {
        return Bytes.concat(List.of(Bytes.ofLong(key), value(ThreadLocalRandom.current())));
    }

    private static Bytes value(RandomGenerator random) {
        byte[] value = new byte[ROW_BYTES - Long.BYTES];
        for (ByteBuffer rest = ByteBuffer.wrap(value); rest.hasRemaining(); ) {
            rest.putLong(random.nextLong());
        }
        return Bytes.wrap(value);
    }

    @Override
    protected Long apply(Bytes command, Tables tables, CommandContext<Bytes, Bytes> context) {
        long key = command.slice(0, Long.BYTES).toLong();
        Bytes rest = command.slice(Long.BYTES);
        if (rest.length() > Long.BYTES) {
            tables.put(ROWS, key, rest);
        } else {
            for (long i = 0; i < rest.toLong(); i++) {
                tables.put(ROWS, key + i, value(context.random()));
            }
        }
        return key;
    }

    /** Returns the length of a value. Fails if there is none. */
    @Override
    protected Long answer(Long key, TableView view) {
        return (long) view.get(ROWS, key).orElseThrow().length();
    }
}
