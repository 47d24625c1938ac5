// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.version;

import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.Version;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.node.ReplicaContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Decides and answers the calls of {@code GroupAdmin.raiseVersion} on the leader. Loop lane only. */
final class RaiseRequests {
    /** A member has this many election timeouts to report that it is ready. */
    private static final int REPORT_TIMEOUTS = 2;

    private final TaskContext loop;
    private final ReplicaContext context;
    private final VersionAgreement versions;
    private final List<CompletableFuture<Version>> waiting = new ArrayList<>();

    /** The version for which all members were ready. From then on, the calls cannot be refused. */
    private @Nullable Version approved;

    private long untilNanos;

    RaiseRequests(TaskContext loop, VersionAgreement versions) {
        this.loop = loop;
        this.versions = versions;
        context = loop.context();
    }

    /** Adds a call, which shares the result of those that already wait. */
    void add(CompletableFuture<Version> call) {
        if (waiting.isEmpty()) {
            // A member may have fallen silent since its last report.
            versions.forgetFlags();
            untilNanos = context.host().nanoTime()
                    + loop.clock().stretch(REPORT_TIMEOUTS * loop.setup().timeoutNanos());
        }
        waiting.add(call);
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Returns the version up to which the operator lets the group rise now. */
    Version approved() {
        return approved == null ? Version.FIRST : approved;
    }

    /**
     * Approves, answers or refuses the waiting calls, if it is time.
     *
     * @param ownObstacle why this leader cannot raise the version now
     */
    void advance(Optional<String> ownObstacle, long nowNanos) {
        Version group = loop.appliedState().version();
        if (versions.takePreparing() && approved != null) {
            // Copying a state can take much longer than a request.
            untilNanos = context.deadline(nowNanos);
        }
        if (approved != null && group.includes(approved)) {
            end().forEach(call -> context.callbacks().complete(() -> call.complete(group)));
        } else if (!loop.isLeader() || (approved != null && nowNanos >= untilNanos)) {
            abandon();
        } else if (approved == null) {
            Membership members = loop.progress().membership();
            List<String> obstacles = new ArrayList<>(versions.obstacles(group, members));
            ownObstacle.ifPresent(obstacles::add);
            if (obstacles.isEmpty()) {
                approved = versions.common(group, members);
                untilNanos = context.deadline(nowNanos);
            } else if (nowNanos >= untilNanos) {
                fail(new ConsensusException.ChangeRefused(
                        "the group keeps version " + group.application() + ": " + String.join("; ", obstacles)));
            }
        }
    }

    /** Fails the waiting calls, because this replica cannot complete them. */
    void abandon() {
        fail(
                approved == null
                        ? new ConsensusException.NotLeader(
                                context.self() + " does not lead",
                                loop.progress().leader())
                        : new ConsensusException.OutcomeUnknown("the version may still rise; repeat the call"));
    }

    private void fail(ConsensusException failure) {
        end().forEach(call -> context.callbacks().fail(call, failure));
    }

    private List<CompletableFuture<Version>> end() {
        List<CompletableFuture<Version>> ended = List.copyOf(waiting);
        waiting.clear();
        approved = null;
        return ended;
    }
}
