// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import java.util.SplittableRandom;

/** Emits 1 MiB that cannot be compressed for each command but {@code nothing}. */
final class Noise extends RocksStateMachine<String, Bytes, String, Bytes> {
    Noise() {
        super(Schema.of(Codec.UTF8, Codec.UTF8).withEvents(Codec.BYTES), Table.of("unused", Codec.LONG, Codec.LONG));
    }

    @Override
    protected String apply(String command, Tables tables, CommandContext<String, Bytes> context) {
        var random = new SplittableRandom(context.timeMillis());
        for (int i = 0; i < 16 && !command.equals("nothing"); i++) {
            byte[] event = new byte[64 << 10];
            random.nextBytes(event);
            context.emit(Bytes.wrap(event));
        }
        return "";
    }
}
