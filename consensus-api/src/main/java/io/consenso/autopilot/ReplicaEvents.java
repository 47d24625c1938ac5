// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.ReplicaListener;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Passes the events of a replica to its autopilot, which is created after the replica has started. Thread-safe. */
final class ReplicaEvents implements ReplicaListener {
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private volatile Runnable onChange = () -> {};

    /** @param end also runs if the replica is closed already */
    void subscribe(Runnable change, Runnable end) {
        onChange = change;
        var _ = closed.thenRun(end);
    }

    @Override
    public void onLeader(Optional<PeerId> leader, long epoch) {
        onChange.run();
    }

    @Override
    public void onMembership(Membership membership) {
        onChange.run();
    }

    @Override
    public void onHalted(Throwable cause) {
        onChange.run();
    }

    @Override
    public void onClosed() {
        closed.complete(true);
    }
}
