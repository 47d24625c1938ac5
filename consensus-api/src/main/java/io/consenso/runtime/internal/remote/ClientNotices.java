// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.remote;

import io.consenso.Membership;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import org.jspecify.annotations.Nullable;

/** Tells the remote clients when the members change, so that an idle one can follow the group to other machines. */
public final class ClientNotices extends LoopTask {
    private volatile @Nullable ClientServer server;
    private boolean hasChanged;

    public ClientNotices(TaskContext loop) {
        super(loop);
    }

    /** Sets the server, if the replica has one. Starting thread. */
    public void sendThrough(ClientServer clients) {
        server = clients;
    }

    @Override
    protected State state() {
        return hasChanged ? State.WATCHING : State.IDLE;
    }

    @Override
    protected void onMembers(Membership members) {
        hasChanged = true;
    }

    /** Only now has the transport got the addresses of the new members. */
    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        ClientServer clients = server;
        if (hasChanged && clients != null) {
            clients.announceMembers();
        }
        hasChanged = false;
    }
}
