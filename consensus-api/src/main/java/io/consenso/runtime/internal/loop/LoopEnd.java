// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.apply.ApplyLane;
import io.consenso.runtime.internal.core.log.LogMemory;
import io.consenso.runtime.internal.core.log.LogTail;
import io.consenso.runtime.internal.core.log.ReadAhead;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.member.GroupFormation;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.quiescence.Pacing;
import io.consenso.runtime.internal.repair.IdleEngine;
import io.consenso.runtime.internal.snapshot.SnapshotTransfer;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Stops a replica, because of a fault or because it is closed. Any thread. */
final class LoopEnd {
    private static final Logger LOG = ForeignText.logger(LoopEnd.class);

    private final ReplicaContext context;
    private final LoopLane lane;
    private final LogTail tail;
    private final LogMemory memory;
    private final ReadAhead readAhead;
    private final LocalRequests requests;
    private final ApplyLane apply;
    private final SnapshotTransfer fetches;
    private final GroupFormation formation;
    private final Pacing pacing;
    private final CurrentEngine<?> current;
    private final ProposalBatcher ordering;
    private final Operations operations;

    /** Created in advance, because the fault may be a lack of memory. */
    private final Runnable halting = this::finishHalt;

    private volatile @Nullable Throwable fault;

    /** Loop lane only. */
    private boolean ended;

    LoopEnd(
            ReplicaContext context,
            LoopLane lane,
            LogTail tail,
            LogMemory memory,
            ReadAhead readAhead,
            LocalRequests requests,
            ApplyLane apply,
            SnapshotTransfer fetches,
            GroupFormation formation,
            Pacing pacing,
            CurrentEngine<?> current,
            ProposalBatcher ordering,
            Operations operations) {
        this.context = context;
        this.lane = lane;
        this.tail = tail;
        this.memory = memory;
        this.readAhead = readAhead;
        this.requests = requests;
        this.apply = apply;
        this.fetches = fetches;
        this.formation = formation;
        this.pacing = pacing;
        this.current = current;
        this.ordering = ordering;
        this.operations = operations;
    }

    Optional<Throwable> fault() {
        return Optional.ofNullable(fault);
    }

    /** Returns the state of the protocol. A stopped replica is not a leader and reports no leader. */
    Progress progress() {
        Progress last = current.progress();
        if (!lane.isStopped()) {
            return last;
        }
        Role role = last.role() == Role.LEADER || last.role() == Role.CANDIDATE ? Role.FOLLOWER : last.role();
        return IdleEngine.progress(role, last.epoch(), last.commitIndex(), last.membership());
    }

    /** Stops the replica permanently because of a fault. All waiting requests fail. */
    void halt(Throwable cause) {
        if (lane.isStopped()) {
            return;
        }
        // Set this before anything that may throw: after a lost write or a broken invariant, the engine must not be
        // called again.
        lane.stop();
        fault = cause;
        lane.lane().execute(halting);
    }

    /**
     * Halts because of a failed write. A leader hands over first. For the engine, the write does not end, so nothing
     * that depends on it is sent.
     */
    void writeFailed(Throwable cause) {
        if (cause instanceof IOException) {
            lane.lane().after(ReplicaContext.HAND_OVER_NANOS_MAX, () -> halt(cause));
            var unused = operations.resign().thenRun(() -> halt(cause));
        } else {
            halt(cause);
        }
    }

    private void finishHalt() {
        Throwable cause = fault;
        if (ended || cause == null) {
            return;
        }
        ConsensusException.Halted reason = context.haltedFault(cause);
        end(reason);
        apply.halt(reason);
        context.callbacks().tell(listener -> listener.onHalted(cause));
        LOG.error("{}: halted", context.name(), cause);
        tellPeers();
    }

    /** Stops the replica without a fault, and ends the lane. */
    void close() {
        lane.lane().execute(() -> {
            if (!ended) {
                end(ReplicaContext.closedFault());
                tellPeers();
            }
        });
        lane.lane().close();
        readAhead.close();
    }

    private void end(ConsensusException.Halted reason) {
        lane.stop();
        ended = true;
        context.transport().unsubscribe(context.group());
        lane.inbox().close();
        ordering.clear();
        memory.close();
        readAhead.stop();
        pacing.stop(context.host().nanoTime());
        tail.close();
        fetches.stop();
        context.callbacks().announce(current.progress(), progress());
        requests.proposals().close(reason);
        requests.reads().close(reason);
        requests.remote().endAll();
        context.node().optionMemory().stopped(context);
        operations.close(reason);
    }

    private void tellPeers() {
        if (formation.isMember()) {
            pacing.tellPeers(current.progress(), lane.lane());
        }
    }
}
