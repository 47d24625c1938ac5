// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.engine.EngineFactory;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.core.apply.ReplicationStyle;

/**
 * Checks that the transport can carry all frames of a replica. A frame that is too long would be sent repeatedly but
 * never arrive, and the entry or snapshot in it would block the group permanently.
 *
 * @param bytesMax the maximum frame length of the transport, in bytes
 */
record FrameLimit(int bytesMax) {
    /** An upper bound for the size of all headers in a frame. */
    private static final int HEADER_BYTES = 1 << 16;

    /**
     * Throws {@link IllegalArgumentException} if a frame could become too long. The message names the option to change.
     */
    void require(ReplicaOptions options, ReplicationStyle replication, EngineFactory<?> engine) {
        require("snapshotChunkBytes of " + options.snapshotChunkBytes(), options.snapshotChunkBytes());
        require("the engine's entriesBytesMax", engine.messageBytesMax(0));
        String largest = options.commandBytesMax() >= options.batchBytesMax()
                ? "commandBytesMax of " + options.commandBytesMax()
                : "batchBytesMax of " + options.batchBytesMax();
        require(largest, engine.messageBytesMax(replication.entryBytesMax(options)));
    }

    private void require(String option, long contentBytes) {
        if (contentBytes + HEADER_BYTES > bytesMax) {
            throw new IllegalArgumentException(option + " is too large: a message could take "
                    + (contentBytes + HEADER_BYTES) + " bytes, but the transport's frameBytesMax is " + bytesMax);
        }
    }
}
