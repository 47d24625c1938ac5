// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.leadership;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.FrameRouter;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.space.DiskSpace;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.Succession;
import io.consenso.spi.LogView;
import io.consenso.spi.MalformedFrameException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/**
 * Lets a leader that cannot commit step down, if other voters can do better. The engines step down only when heartbeats
 * are not answered.
 *
 * <p>The leader cannot tell a voter that is down from one that only the others reach, nor a lost entry from a slow
 * entry. So it starts a round of the {@link SuccessorSearch} every election timeout, and steps down for an offer in the
 * current round. An offer says that another voter could be elected and commit. Without an offer the leader stays, and
 * serves queries. All times are those of the engine, whose heartbeats run the loop. Loop lane only.
 *
 * <p>The first round starts when the leader has been unable to commit for two election timeouts. Slow disks and links
 * make the offer late too, so they cause no change. The former leader delays its next election by three election
 * timeouts, so that another voter wins.
 *
 * <p>The search sends only short frames. So if the network loses the entries of every leader, the leaders change in
 * vain, and queries fail too. A replica therefore doubles the first wait whenever it steps down, up to 64 election
 * timeouts, until an entry is committed. For 5 minutes, voters that have seen the offer do not hand back to a former
 * leader in {@code preferredLeaders}.
 */
public final class CommitWatch extends LoopTask {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.loop.CommitWatch");
    private static final long NONE = Long.MAX_VALUE;
    private static final int WAIT_TIMEOUTS = 2;
    private static final int DOUBLINGS_MAX = 5;

    /** In Raft, the former leader has the longest log and would often win again. */
    private static final int ABSTAIN_TIMEOUTS = 3;

    private final CurrentEngine<?> current;
    private final ReplicaLog log;
    private final String name;
    private final SuccessorSearch search;
    private final DiskSpace space;
    private final LogView tail;
    private final long timeoutNanos;

    private long commitIndex;
    private long nextRoundAt = NONE;
    private long round;
    private boolean isSearching;
    private long awaitedIndex;

    /** How often this replica has stepped down since the last commit. The fault may hit every leader. */
    private int stepDowns;

    /**
     * Creates the task.
     *
     * @param isRestoring whether this replica restores a fetched snapshot
     */
    public CommitWatch(
            TaskContext loop,
            ReplicaLog log,
            CurrentEngine<?> current,
            FrameRouter<?> router,
            DiskSpace space,
            LeadershipTransfer transfer,
            BooleanSupplier isRestoring) {
        super(loop);
        this.current = current;
        this.log = log;
        this.space = space;
        name = loop.context().name();
        tail = loop.tail();
        timeoutNanos = loop.setup().timeoutNanos();
        search = new SuccessorSearch(loop, log, current, router, space, transfer, isRestoring);
    }

    @Override
    protected State state() {
        return isSearching || search.isWriting() ? State.WATCHING : State.IDLE;
    }

    @Override
    protected long dueAt(long nowNanos) {
        return loop.isLeader() ? loop.clock().nextSampleAt(nowNanos) : NEVER;
    }

    @Override
    protected boolean handles(Envelope.Kind kind) {
        return kind == Envelope.Kind.SUCCESSION;
    }

    @Override
    protected void receive(PeerId from, Envelope envelope, long nowNanos) throws MalformedFrameException {
        Succession message =
                Headers.parse(envelope.content(), Succession.parser()).header();
        if (!loop.isLeader()) {
            search.receive(from, log.stored().peers().counts(from, envelope.storageId()), message);
        } else if (message.getStep() == Succession.Step.OFFER) {
            onOffer(message, current.get(), loop.progress());
        }
    }

    @Override
    protected void onEnvelope(PeerId from, Envelope envelope, boolean isOtherStorage, long nowNanos) {
        if (!isOtherStorage && envelope.kind() == Envelope.Kind.SNAPSHOT_CHUNK) {
            search.onChunk();
        }
    }

    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        search.afterPoll();
        if (progress.commitIndex() != commitIndex) {
            commitIndex = progress.commitIndex();
            stepDowns = 0;
            reset();
        }
        if (progress.role() != Role.LEADER || (tail.lastIndex() <= commitIndex && space.allowsCommands())) {
            reset();
            return;
        }
        long time = loop.clock().time(nowNanos);
        if (nextRoundAt == NONE) {
            nextRoundAt = time + ((WAIT_TIMEOUTS * timeoutNanos) << Math.min(stepDowns, DOUBLINGS_MAX));
            awaitedIndex = tail.lastIndex();
        } else if (time >= nextRoundAt) {
            nextRoundAt = time + timeoutNanos;
            isSearching = true;
            search.start(progress, ++round, awaitedIndex);
        }
    }

    private void reset() {
        nextRoundAt = NONE;
        isSearching = false;
    }

    /** Steps down, unless the offer is late: then the disks or links of the others are slow, too. */
    private void onOffer(Succession offer, Engine<?> engine, Progress progress) {
        if (isSearching && offer.getEpoch() == progress.epoch() && offer.getRound() == round) {
            LOG.warn(
                    "{}: stops leading, because it cannot commit and other voters can; check the disks of the voters"
                            + " and the network to them",
                    name);
            stepDowns++;
            reset();
            engine.stepDownAndAbstain(ABSTAIN_TIMEOUTS * timeoutNanos);
        }
    }
}
