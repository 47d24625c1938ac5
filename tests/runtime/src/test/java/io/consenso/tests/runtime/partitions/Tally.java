// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.partitions;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;

/** Counts commands, and emits each count. A negative command sets a timer that counts after so many milliseconds. */
public class Tally extends TypedStateMachine<Long, Bytes, Long, Long> {
    public static final Schema<Long, Bytes, Long, Long> SCHEMA =
            Schema.of(Codec.LONG, Codec.LONG).withEvents(Codec.LONG);

    private long count;

    public Tally() {
        super(SCHEMA);
    }

    @Override
    protected Long apply(Long command, CommandContext<Long, Long> context) {
        if (command < 0) {
            context.schedule("timer" + command, context.timeMillis() - command, 1L);
        } else {
            context.emit(++count);
        }
        return count;
    }

    @Override
    protected Long answer(Bytes query) {
        return count;
    }

    @Override
    public Snapshot snapshot() {
        return Bytes.ofLong(count)::writeTo;
    }

    @Override
    public void restore(InputStream in) throws IOException {
        count = Bytes.readFrom(in).toLong();
    }
}
