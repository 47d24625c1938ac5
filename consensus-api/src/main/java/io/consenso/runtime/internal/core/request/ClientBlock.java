// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.runtime.internal.wire.CommandBlock;
import org.jspecify.annotations.Nullable;

/**
 * A valid block of a remote client, on its way to the log.
 *
 * @param fence null if the client does not understand a refusal
 * @param deadlineNanos that of the last command, if there is a fence
 * @param renewsLease whether a lease depends on one of the commands
 * @param sheds whether the client has lately refused commands itself
 * @param release frees the memory of the block when it does not wait any more
 */
public record ClientBlock(
        CommandBlock block,
        @Nullable RefusalFence fence,
        long deadlineNanos,
        boolean renewsLease,
        boolean sheds,
        Runnable release) {
    public static ClientBlock withoutDeadline(CommandBlock block, Runnable release) {
        return new ClientBlock(block, null, 0, false, false, release);
    }

    public ClientBlock with(CommandBlock other) {
        return new ClientBlock(other, fence, deadlineNanos, renewsLease, sheds, release);
    }
}
