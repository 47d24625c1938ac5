// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.peers;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import io.consenso.lab.benchmark.BenchGroup;
import io.consenso.lab.benchmark.RandomPut;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** SOFAJRaft with a state machine that applies each {@link RandomPut} to RocksDB. */
public final class SofaJRaftRocksSystem extends SofaJRaftSystem {
    @Override
    public String settings() {
        return super.settings() + "; puts into RocksDB, one batch for each onApply, no write-ahead log, no snapshots";
    }

    @Override
    StateMachineAdapter stateMachine(BenchGroup group) {
        try {
            return new Puts(group);
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public CompletableFuture<Long> write(byte[] command) {
        return super.write(RandomPut.into(command));
    }

    /** Its native objects live as long as the process. */
    private static final class Puts extends StateMachineAdapter {
        static {
            RocksDB.loadLibrary();
        }

        private final WriteOptions writes = new WriteOptions().setDisableWAL(true);
        private final WriteBatch batch = new WriteBatch();
        private final List<Write> waiting = new ArrayList<>();
        private final AtomicLong applied;
        private final RocksDB db;

        Puts(BenchGroup group) throws RocksDBException {
            applied = group.applied();
            Options options = new Options()
                    .setCreateIfMissing(true)
                    .setCompressionType(CompressionType.LZ4_COMPRESSION)
                    .setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(new BloomFilter(10)));
            db = RocksDB.open(options, group.data().resolve("state").toString());
        }

        @Override
        public void onApply(Iterator entries) {
            try {
                for (; entries.hasNext(); entries.next()) {
                    ByteBuffer put = entries.getData().duplicate();
                    byte[] key = new byte[RandomPut.KEY_BYTES];
                    byte[] value = new byte[put.remaining() - key.length];
                    put.get(key).get(value);
                    batch.put(key, value);
                    applied.incrementAndGet();
                    if (entries.done() instanceof Write write) {
                        waiting.add(write);
                    }
                }
                db.write(writes, batch);
            } catch (RocksDBException e) {
                throw new IllegalStateException(e);
            }
            batch.clear();
            waiting.forEach(write -> write.result().complete(0L));
            waiting.clear();
        }
    }
}
