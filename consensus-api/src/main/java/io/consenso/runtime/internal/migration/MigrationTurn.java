// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.migration;

import io.consenso.Bytes;
import io.consenso.DiskState;
import io.consenso.ForeignText;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.apply.ApplyLane;
import io.consenso.runtime.internal.core.log.LogTail;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.ProposalBatcher;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.MigrationCodec;
import io.consenso.runtime.proto.MigrationPart;
import java.io.IOError;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets a leader log the parts of a migration, in turns with commands. A part is valid only for the state on which it was
 * planned. So the leader holds commands back, waits until its log is applied, plans the part, and proposes it. Loop lane
 * only.
 */
public final class MigrationTurn extends LoopTask {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.loop.MigrationTurn");

    private final ReplicaContext context;
    private final LogTail tail;
    private final ApplyLane apply;
    private final Migrations migrations;
    private final ProposalBatcher batcher;
    private final Holds.Hold hold;
    private final ApplyLane.Watch watch;
    private final MigrationPace pace = new MigrationPace();
    private final Backoff retry = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));

    private Stage stage = Stage.IDLE;
    private @Nullable CompletableFuture<Optional<MigrationPart>> planned;
    private Optional<String> failure = Optional.empty();
    private long partIndex;
    private boolean areCommandsNext;
    private long heldSinceNanos;
    private long notBeforeNanos = Long.MIN_VALUE;

    private enum Stage {
        /** This replica does not lead a migration. */
        IDLE,

        /** Commands have their turn. */
        COMMANDS,

        /** Commands are held. The next part is planned when the whole log is applied. */
        DRAINING,

        PLANNING,

        /** The part is not applied yet. */
        PROPOSED
    }

    public MigrationTurn(ReplicaLoop<?> loop, Migrations migrations) {
        super(loop);
        this.migrations = migrations;
        context = loop.context();
        tail = loop.log().tail();
        apply = loop.apply();
        batcher = loop.batcher();
        hold = loop.holds().create("a part of a migration", Holds.Scope.COMMANDS);
        watch = apply.newWatch(this::announce);
    }

    /** Proposes a planned part, and lets commands follow if it is their turn. */
    @Override
    protected void beforeProposals(long nowNanos) {
        if (!loop.mayPropose() || !apply.hasAppliedInheritedLog()) {
            return;
        }
        if (!migrations.isDue()) {
            reset();
        } else if (stage == Stage.IDLE) {
            enter(Stage.COMMANDS);
        } else if (stage == Stage.PROPOSED && apply.appliedIndex() >= partIndex) {
            enter(areCommandsNext ? Stage.COMMANDS : Stage.DRAINING);
        } else if (planned != null && planned.isDone()) {
            try {
                planned.join().ifPresentOrElse(part -> propose(part), () -> pause(POLL_NANOS));
            } catch (CompletionException e) {
                fail(Objects.requireNonNullElse(e.getCause(), e));
            }
        }
    }

    /** Ends the turn of the commands, and has the next part planned as soon as they are applied. */
    @Override
    protected void afterProposals(long nowNanos) {
        if (!loop.mayPropose()) {
            return;
        }
        if (stage == Stage.COMMANDS && context.host().nanoTime() >= notBeforeNanos) {
            heldSinceNanos = context.host().nanoTime();
            enter(Stage.DRAINING);
        }
        // An entry of this run reaches the log only with the poll, so a part that is planned now would miss it.
        if (stage == Stage.DRAINING
                && batcher.isDrained()
                && !batcher.hasOtherProposal()
                && apply.appliedIndex() >= tail.lastIndex()) {
            enter(Stage.PLANNING);
            CompletableFuture<Optional<MigrationPart>> part = new CompletableFuture<>();
            planned = part;
            apply.submitSlow(() -> plan(part));
        }
    }

    /** Plans the next part. The result is empty if the state cannot be read now. Apply lane. */
    private void plan(CompletableFuture<Optional<MigrationPart>> part) {
        try {
            boolean isPossible = apply.mayRead() && !apply.isEnding() && migrations.isDue();
            part.complete(isPossible ? Optional.of(migrations.plan(apply.appliedIndex())) : Optional.empty());
        } catch (Throwable t) {
            // The state has not changed. If the leader halted for anything but its disk, each next one would.
            apply.replication()
                    .state()
                    .feature(DiskState.class)
                    .flatMap(DiskState::diskError)
                    .ifPresentOrElse(error -> apply.fail(new IOError(error)), () -> part.completeExceptionally(t));
        }
        announce();
    }

    private void propose(MigrationPart part) {
        if (part.getBase() != tail.lastIndex()) {
            enter(Stage.DRAINING);
            return;
        }
        if (failure.isPresent()) {
            LOG.info("{}: the migration to version {} continues", context.name(), part.getVersion());
            clearFailure();
        }
        partIndex = part.getBase() + 1;
        areCommandsNext = pace.allowsCommandsAfter(
                part.getRows(), part.getRowsLeft(), context.host().nanoTime() - heldSinceNanos);
        enter(Stage.PROPOSED);
        Bytes payload = MigrationCodec.encodeEntry(apply.replication().style(), apply.version(), part);
        // A part has outcomes itself, so a series of parts needs seals.
        batcher.propose(Bytes.concat(List.of(payload, batcher.nextSeal())));
    }

    private void fail(Throwable cause) {
        Optional<String> text = Optional.of(ForeignText.line(cause.toString()));
        if (!text.equals(failure)) {
            LOG.error(
                    "{}: the migration to version {} has stopped, and the group keeps the earlier version; nothing is"
                            + " lost, and a corrected build continues it",
                    context.name(),
                    migrations.inEffect().application() + 1,
                    cause);
        }
        failure = text;
        migrations.setFailure(text);
        pace.reset();
        pause(retry.pauseNanos());
        retry.grow();
    }

    private void clearFailure() {
        failure = Optional.empty();
        migrations.setFailure(failure);
        retry.reset();
    }

    private void pause(long nanos) {
        notBeforeNanos = context.host().nanoTime() + nanos;
        enter(Stage.COMMANDS);
    }

    private void enter(Stage next) {
        stage = next;
        planned = null;
        boolean isTurn = next != Stage.IDLE && next != Stage.COMMANDS;
        // A primary executes requests on its applied state, which the part would outdate.
        boolean admitsCommands = next == Stage.PROPOSED
                && areCommandsNext
                && !apply.replication().logsUpdates();
        hold.set(isTurn && !admitsCommands);
        watch.from(isTurn ? 0 : NEVER, NEVER);
    }

    /** Returns whether this replica leads a migration. */
    private boolean isActive() {
        return stage != Stage.IDLE;
    }

    /** The apply lane wakes the loop sooner. */
    @Override
    protected long wakeAt(long nowNanos) {
        return isActive() ? Math.max(notBeforeNanos, nowNanos + POLL_NANOS) : NEVER;
    }

    /** Plans the part again if the engine may have refused it. A second copy would not be applied. */
    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        if (stage == Stage.PROPOSED && !progress.refused().isEmpty()) {
            pause(POLL_NANOS);
        }
    }

    /** Discards everything, at the end of a migration or of a leadership. */
    private void reset() {
        if (isActive()) {
            enter(Stage.IDLE);
            clearFailure();
            pace.reset();
            notBeforeNanos = Long.MIN_VALUE;
        }
    }

    @Override
    protected State state() {
        return isActive() || (loop.isLeader() && migrations.isDue()) ? State.WATCHING : State.IDLE;
    }

    @Override
    protected void onLeader(Progress before, Progress after) {
        reset();
    }
}
