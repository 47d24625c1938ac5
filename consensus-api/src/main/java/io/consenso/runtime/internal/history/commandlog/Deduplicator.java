// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.commandlog;

import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.spi.MalformedFrameException;
import java.util.function.Consumer;

/** Selects the commands that the replicas have applied. It must see all entries with commands, in order. */
interface Deduplicator {
    /** Passes on the applied commands of an entry that has this log time. */
    void apply(long index, long timeMillis, EntryCodec.Batch batch, Consumer<LoggedCommand> applied)
            throws MalformedFrameException;
}
