// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.remote;

import io.consenso.PeerId;
import io.consenso.runtime.internal.core.loop.FrameRouter;
import io.consenso.runtime.internal.core.request.Admission;
import io.consenso.runtime.internal.core.request.ClientBlock;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.spi.Host;
import io.consenso.spi.MalformedFrameException;
import java.util.Optional;

/**
 * Passes the blocks of remote clients to the loop, in order. If the state machine has an {@link Admission}, they pass it
 * on a lane of their own, because a codec may be slow. The memory of the clients limits how many wait. Thread-safe.
 */
final class CommandIntake {
    private final FrameRouter<?> router;
    private final ReplicaContext context;
    private final ServedReplica replica;
    private final Optional<Checking> checking;

    /** Written under the lock, so that the lane drops no task. */
    private volatile boolean isClosed;

    private record Checking(Admission admission, Host.Lane lane) {}

    CommandIntake(ReplicaContext context, ServedReplica replica, FrameRouter<?> router, Optional<Admission> admission) {
        this.context = context;
        this.replica = replica;
        this.router = router;
        checking = admission.map(check -> new Checking(check, context.host().lane(context.name() + "-decode")));
    }

    void order(PeerId client, ClientBlock block) {
        if (checking.isEmpty()) {
            router.order(block);
        } else if (!trySubmit(checking.get(), client, block)) {
            block.release().run();
        }
    }

    private synchronized boolean trySubmit(Checking check, PeerId client, ClientBlock block) {
        if (!isClosed) {
            check.lane().execute(() -> orderChecked(check.admission(), client, block));
        }
        return !isClosed;
    }

    private void orderChecked(Admission admission, PeerId client, ClientBlock block) {
        Optional<CommandBlock> checked = Optional.empty();
        try {
            replica.ability().beginDecoding();
            checked = isClosed ? Optional.empty() : Optional.of(check(admission, block.block()));
        } catch (MalformedFrameException e) {
            router.droppedInvalid(client, e);
        } finally {
            replica.ability().endDecoding();
            checked.ifPresentOrElse(accepted -> router.order(block.with(accepted)), block.release());
        }
    }

    private CommandBlock check(Admission admission, CommandBlock block) throws MalformedFrameException {
        CommandBlock filtered = admission.filter(block);
        // A client leaves five bytes for the length of each command, which is enough for its mark.
        if (filtered.rejections().size() > 1
                && filtered.contentBytes() > context.options().batchBytesMax()) {
            throw new MalformedFrameException("the commands of a client are too many for one entry");
        }
        return filtered;
    }

    /** Drops the waiting blocks, and waits for the one that is being decoded. */
    void close() {
        synchronized (this) {
            isClosed = true;
        }
        checking.ifPresent(check -> check.lane().close());
    }
}
