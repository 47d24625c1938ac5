// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trace;

import io.consenso.Bytes;
import io.consenso.engine.EngineFactory;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.Transport;
import java.util.List;
import java.util.function.Function;

/**
 * Labels messages of an engine by its codec, and those of the runtime by their kind (docs/internals/wire-format.md).
 */
record EngineLabels<M>(EngineFactory.Codec<M> codec, Function<? super M, String> text) implements FrameLabels {
    private static final List<String> KINDS = List.of(
            "Unknown",
            "Engine",
            "Forward",
            "SnapshotRequest",
            "SnapshotChunk",
            "StorageMismatch",
            "StorageReplaced",
            "Hello",
            "HelloConfirmed",
            "ConfigMismatch",
            "Sleep",
            "Asleep",
            "Wake",
            "Removed");
    private static final int ENGINE = 1;

    @Override
    public String label(String group, Bytes frame) {
        if (group.startsWith(Transport.FROM_CLIENT)) {
            return "ClientRequest";
        } else if (group.startsWith(Transport.TO_CLIENT)) {
            return "ClientReply";
        }
        int kind = frame.length() < PREFIX ? 0 : frame.get(0);
        if (kind != ENGINE) {
            return KINDS.get(kind > 0 && kind < KINDS.size() ? kind : 0);
        }
        try {
            return text.apply(codec.decode(frame.slice(PREFIX)));
        } catch (MalformedFrameException e) {
            return KINDS.get(0);
        }
    }
}
