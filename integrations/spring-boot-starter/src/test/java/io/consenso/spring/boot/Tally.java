// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.SimpleStateMachine;
import java.io.IOException;
import java.io.InputStream;

@ReplicatedGroup("tally")
class Tally extends SimpleStateMachine<Long, Long> {
    private long sum;

    Tally() {
        super(Codec.LONG, Codec.LONG);
    }

    @Override
    protected Long apply(Long amount) {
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
