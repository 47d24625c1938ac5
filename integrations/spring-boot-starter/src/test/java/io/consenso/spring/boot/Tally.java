// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;

// tag::machine[]
@ReplicatedGroup("tally")
class Tally extends TypedStateMachine<Long, Bytes, Long, Bytes> {
    static final Schema<Long, Bytes, Long, Bytes> SCHEMA = Schema.of(Codec.LONG, Codec.LONG);

    private long sum;

    Tally() {
        super(SCHEMA);
    }

    @Override
    protected Long apply(Long amount, CommandContext<Long, Bytes> context) {
        sum += amount;
        return sum;
    }

    @Override
    public Snapshot snapshot() {
        return Bytes.ofLong(sum)::writeTo;
    }

    @Override
    public void restore(InputStream in) throws IOException {
        sum = Bytes.readFrom(in).toLong();
    }
}
// end::machine[]
