// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.StateMachine;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Consenso with a {@link RocksStateMachine} that applies each {@link RandomPut}. It does not run with 0.2. */
final class ConsensoRocksSystem extends ConsensoSystem.Tuned {
    @Override
    public String settings() {
        return super.settings() + "; puts into a RocksStateMachine";
    }

    @Override
    StateMachine stateMachine(BenchGroup group) {
        return new Puts(group.applied());
    }

    @Override
    public CompletableFuture<Long> write(byte[] command) {
        return super.write(RandomPut.into(command));
    }

    /** The count is not part of the state, so the replies do not contain it. */
    private static final class Puts extends RocksStateMachine<Bytes, Bytes, Long, Bytes> {
        private static final Table<Bytes, Bytes> ROWS = Table.of("rows", Codec.BYTES, Codec.BYTES);

        private final AtomicLong applied;

        Puts(AtomicLong applied) {
            super(Schema.of(Codec.BYTES, Codec.LONG), ROWS);
            this.applied = applied;
        }

        @Override
        protected Long apply(Bytes put, Tables tables, CommandContext<Bytes, Bytes> context) {
            tables.put(ROWS, put.slice(0, RandomPut.KEY_BYTES), put.slice(RandomPut.KEY_BYTES));
            applied.incrementAndGet();
            return 0L;
        }

        @Override
        protected Long answer(Bytes query, TableView view) {
            return 0L;
        }
    }
}
