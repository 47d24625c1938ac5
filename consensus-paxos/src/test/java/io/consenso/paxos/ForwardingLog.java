// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.LogView;
import java.util.List;
import java.util.OptionalLong;

/** Reads another log. A test overrides the method that it wants to change. */
class ForwardingLog implements LogView {
    private final LogView log;

    ForwardingLog(LogView log) {
        this.log = log;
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
