// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import io.consenso.Bytes;
import io.consenso.ReadMode;
import io.consenso.engine.EngineFactory;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.RealGroup;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;

/** Three replicas of {@link ShedLockMachine} with Netty and RocksDB. */
final class ShedLockGroup extends RealGroup<ShedLockMachine> {
    ShedLockGroup(EngineFactory<?> engine, Path directory) throws IOException, InterruptedException {
        super(
                "shedlock",
                engine,
                ShedLockMachine::new,
                NettyTransport::bind,
                id -> RocksStorage.at(directory.resolve(id.value())));
    }

    @Override
    protected Transport connect(String address) throws IOException {
        return NettyTransport.client(address);
    }

    boolean isLocked(int member, String name) {
        Bytes until = replicas()
                .get(member)
                .query(Bytes.ofUtf8(name), ReadMode.LINEARIZABLE)
                .join();
        return until.toLong() > System.currentTimeMillis();
    }
}
