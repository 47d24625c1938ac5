// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.runtime.internal.node.CloseWait;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One call that closes replicas. All of them take a step before any takes the next one. So they wait for their hand-overs,
 * state machines and listeners at the same time, and share the limits of one {@link CloseWait}.
 */
final class Closing {
    private final Host host;
    private final List<Member> members = new ArrayList<>();

    private record Member(ReplicaAssembly parts, Runnable release) {}

    private record Abandoned(Member member, CompletableFuture<?> snapshot) {}

    Closing(Host host) {
        this.host = host;
    }

    /** Begins to close a replica, unless another call has. {@code release} runs when it has ended. */
    void add(ReplicaAssembly parts, Runnable release) {
        if (parts.tryBeginClose()) {
            members.add(new Member(parts, release));
        }
    }

    void run() {
        long handOverUntilNanos = host.nanoTime() + ReplicaContext.HAND_OVER_NANOS_MAX;
        members.forEach(member -> member.parts().stop(handOverUntilNanos));
        CloseWait wait = new CloseWait(host);
        List<Member> ending = new ArrayList<>();
        List<Abandoned> abandoned = new ArrayList<>();
        for (Member member : members) {
            member.parts()
                    .takeLastSnapshot(wait)
                    .ifPresentOrElse(
                            snapshot -> abandoned.add(new Abandoned(member, snapshot)), () -> ending.add(member));
        }
        // A callback of one replica may wait for a checkpoint of a later one.
        ending.stream().skip(1).forEach(member -> member.parts().apply.stopSoon());
        abandoned.forEach(late -> late.member().parts().apply.stopSoon());
        ending.forEach(member -> member.parts().endLanes(wait));
        ending.forEach(member -> member.parts().finishClose(wait, member.release()));
        abandoned.forEach(late -> end(late.member(), wait.await(late.snapshot(), Long.MAX_VALUE), wait));
    }

    private static void end(Member member, boolean hasSnapshotEnded, CloseWait wait) {
        if (hasSnapshotEnded) {
            member.parts().end(wait, member.release());
        } else {
            member.parts().endLater(member.release());
        }
    }
}
