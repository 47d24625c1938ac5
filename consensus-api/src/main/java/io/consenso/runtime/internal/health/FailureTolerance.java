// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.health;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.loop.EnvelopeFields;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.quiescence.Pacing;
import io.consenso.runtime.internal.space.DiskSpace;
import io.consenso.runtime.internal.wire.PeerFlag;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Counts on the leader how many more voters may fail. It needs no frames of its own: each frame of the engine says
 * whether its sender can take part.
 *
 * <p>A silent voter counts as available for three election timeouts on the clock of the engine, so for longer while
 * many groups are awake. In a sleeping group, it counts until its connection ends.
 */
public final class FailureTolerance extends LoopTask implements EnvelopeFields {
    private static final int SILENT_TIMEOUTS = 3;

    private final ReplicaContext context;
    private final EngineFactory<?> protocol;
    private final Pacing pacing;
    private final DiskSpace space;
    private final ServingAbility ability;
    private final BooleanSupplier isSound;
    private boolean isFit;
    private volatile int tolerated;

    /**
     * Creates the task.
     *
     * @param isSound whether this replica has caught up, and neither its state nor its history is in doubt
     */
    public FailureTolerance(
            TaskContext loop, Pacing pacing, DiskSpace space, ServingAbility ability, BooleanSupplier isSound) {
        super(loop);
        this.pacing = pacing;
        this.space = space;
        this.ability = ability;
        this.isSound = isSound;
        context = loop.context();
        protocol = loop.setup().engine();
    }

    /** Returns the count from the last time at which this replica led. Any thread. */
    public int tolerated() {
        return tolerated;
    }

    @Override
    public int flagsFor(PeerId to) {
        return PeerFlag.UNFIT.bitIf(!isFit);
    }

    @Override
    protected State state() {
        return isFit && loop.clock().isRunning() ? State.IDLE : State.WATCHING;
    }

    /** No event reports that a voter is silent. */
    @Override
    protected long dueAt(long nowNanos) {
        return loop.clock().nextSampleAt(nowNanos);
    }

    @Override
    protected void beforeMessages(Ready<?> ready, long nowNanos) {
        isFit = isSound.getAsBoolean() && ready.progress().leader().isPresent() && ability.canServe(context.self());
    }

    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        if (progress.role() == Role.LEADER) {
            Membership members = progress.membership();
            long heardSince =
                    loop.clock().time(nowNanos) - SILENT_TIMEOUTS * loop.setup().timeoutNanos();
            int afterChange = members.change()
                    .filter(Membership.Change::isDecided)
                    .map(change -> spare(new Membership(change.voters(), new TreeSet<>()), heardSince))
                    .orElse(Integer.MAX_VALUE);
            tolerated = Math.max(0, Math.min(spare(members, heardSince), afterChange));
        }
    }

    /** A witness counts like any voter, because each write quorum contains a voter with data. */
    private int spare(Membership members, long heardSince) {
        int able = 0;
        for (PeerId voter : members.voters()) {
            able += takesPart(voter, heardSince) && !space.isLow(voter) ? 1 : 0;
        }
        return able - Math.max(protocol.writeQuorum(members), protocol.electionQuorum(members));
    }

    private boolean takesPart(PeerId voter, long heardSince) {
        if (voter.equals(context.self())) {
            return isFit;
        }
        return loop.peers().of(voter).isFit()
                && loop.peers().isHeardSince(voter, heardSince)
                && !pacing.isSilent(voter);
    }
}
