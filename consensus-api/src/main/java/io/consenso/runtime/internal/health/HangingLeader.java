// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.health;

import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.leadership.HandOverReason;
import io.consenso.runtime.internal.leadership.LeadershipTransfer;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.Style;
import java.time.Duration;
import java.util.Optional;

/**
 * Lets a leader whose state hangs hand over to a voter that does better. Without one it stays, because it still commits
 * for the other members. Loop lane only.
 *
 * <p>A voter does better if it has been fit throughout a <em>grace period</em> in which the leader was in one call. That
 * period is longer than a voter needs to report a hang, so a command that is slow everywhere finds no successor.
 *
 * <p>Some slow work follows the leader, such as the queries of remote clients. So every member doubles the period when it
 * sees a hanging leader replaced, until no leader has hung for a minute. Work that never ends would still stop one
 * member after the other, so a leader stays for as long as the one that it has replaced hangs.
 *
 * <p>A suspended leader hands over in the same way. A suspension does not follow the leader, so the first grace period
 * always applies. It gives the other voters time to learn of a cause that suspends them too.
 *
 * <p>A leader whose disk hangs cannot vote for its successor. {@code DiskLag} and {@code CommitWatch} replace it, because
 * they know whether the others can do without it.
 */
public final class HangingLeader extends LoopTask {
    private static final long REPORT_NANOS_MIN = Duration.ofSeconds(1).toNanos();
    private static final long RESET_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long GRACE_NANOS_MAX = Duration.ofHours(1).toNanos();

    private final ServingAbility ability;
    private final LeadershipTransfer transfer;
    private final long firstGraceNanos;
    private long graceNanos;
    private long resetAt = Long.MIN_VALUE;

    /** The last known leader, if it could not serve. */
    private Optional<PeerId> hanging = Optional.empty();

    /** The last leader that was replaced while it hung, until it recovers or leaves. */
    private Optional<PeerId> predecessor = Optional.empty();

    public HangingLeader(TaskContext loop, ServingAbility ability, LeadershipTransfer transfer) {
        super(loop);
        this.ability = ability;
        this.transfer = transfer;
        long reportNanos = Math.max(REPORT_NANOS_MIN, loop.setup().timeoutNanos());
        // In the other styles, the leader executes a command first, and a successor would have to start it again.
        long commandNanos =
                loop.setup().style() == Style.ACTIVE ? 0 : loop.context().deadline(0);
        firstGraceNanos = Math.min(GRACE_NANOS_MAX, Math.max(ReplicaContext.HANGING_NANOS + reportNanos, commandNanos));
        graceNanos = firstGraceNanos;
    }

    @Override
    protected State state() {
        return loop.progress().leader().map(ability::canServe).orElse(true) ? State.IDLE : State.WATCHING;
    }

    @Override
    protected void afterProposals(long nowNanos) {
        boolean isSuspended = ability.suspendedSince() != NEVER;
        if (!loop.isLeader()
                || hanging.isEmpty()
                || (predecessor.isPresent() && !isSuspended)
                || ability.isDiskHanging(nowNanos)) {
            return;
        }
        // Only a recent frame shows that a voter is still fit.
        loop.peers().recheckAll();
        long since = isSuspended ? ability.suspendedSince() : ability.stateBusySince();
        long fitNanos = isSuspended ? firstGraceNanos : graceNanos;
        if (since != NEVER) {
            transfer.handOver(
                    isSuspended ? HandOverReason.SUSPENDED : HandOverReason.HANGS,
                    voter -> loop.peers().of(voter).fitNanosAfter(since) >= fitNanos);
        }
    }

    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        if (progress.leader().isPresent()) {
            adjustGrace(progress.leader(), nowNanos);
        }
        predecessor = predecessor.filter(peer -> !ability.canServe(peer)
                && progress.membership().isVoter(peer)
                && !peer.equals(loop.context().self()));
    }

    private void adjustGrace(Optional<PeerId> leader, long nowNanos) {
        if (hanging.isPresent()) {
            resetAt = nowNanos + RESET_NANOS;
            if (!hanging.equals(leader)) {
                graceNanos = Math.min(2 * graceNanos, GRACE_NANOS_MAX);
                predecessor = hanging;
            }
        } else if (nowNanos >= resetAt) {
            graceNanos = firstGraceNanos;
        }
        hanging = leader.filter(peer -> !ability.canServe(peer));
    }
}
