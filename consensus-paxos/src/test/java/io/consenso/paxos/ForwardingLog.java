// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads another log. A test overrides the method that it wants to change. */
class ForwardingLog implements Log {
    private final Log log;

    ForwardingLog(Log log) {
        this.log = log;
    }

    @Override
    public Optional<Bytes> hardState() {
        return log.hardState();
    }

    @Override
    public LogPosition floor() {
        return log.floor();
    }

    @Override
    public long lastIndex() {
        return log.lastIndex();
    }

    @Override
    public OptionalLong epochAt(long index) {
        return log.epochAt(index);
    }

    @Override
    public List<Entry> entries(long from, long toExclusive, long bytesMax) {
        return log.entries(from, toExclusive, bytesMax);
    }
}
