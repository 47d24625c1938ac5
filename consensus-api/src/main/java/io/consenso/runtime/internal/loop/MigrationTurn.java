// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.ForeignText;
import io.consenso.engine.Engine;
import io.consenso.runtime.internal.apply.ApplyLane;
import io.consenso.runtime.internal.apply.Migrations;
import io.consenso.runtime.internal.core.log.LogTail;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.Duty;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.MigrationCodec;
import io.consenso.runtime.proto.MigrationPart;
import java.time.Duration;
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
final class MigrationTurn {
    private static final Logger LOG = ForeignText.logger(MigrationTurn.class);

    private final ReplicaContext context;
    private final LogTail tail;
    private final ApplyLane apply;
    private final Migrations migrations;
    private final ProposalBatcher ordering;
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

        /** Commands wait, and so does the part, until the log is applied. */
        DRAINING,

        PLANNING,

        /** The part is not applied yet. */
        PROPOSED
    }

    MigrationTurn(ReplicaContext context, LogTail tail, ApplyLane apply, ProposalBatcher ordering) {
        this.context = context;
        this.tail = tail;
        this.apply = apply;
        this.ordering = ordering;
        migrations = apply.features().migrations();
    }

    /** Proposes a planned part, and lets commands follow if it is their turn. */
    void beforeCommands(Engine<?> engine) {
        if (!migrations.isDue()) {
            reset();
        } else if (stage == Stage.IDLE) {
            enter(Stage.COMMANDS);
        } else if (stage == Stage.PROPOSED && apply.appliedIndex() >= partIndex) {
            enter(areCommandsNext ? Stage.COMMANDS : Stage.DRAINING);
        } else if (planned != null && planned.isDone()) {
            try {
                planned.join().ifPresentOrElse(part -> propose(engine, part), () -> pause(Duty.POLL_NANOS));
            } catch (CompletionException e) {
                fail(Objects.requireNonNullElse(e.getCause(), e));
            }
        }
    }

    /** Ends the turn of the commands, and has the next part planned as soon as they are applied. */
    void afterCommands() {
        if (stage == Stage.COMMANDS && context.host().nanoTime() >= notBeforeNanos) {
            heldSinceNanos = context.host().nanoTime();
            enter(Stage.DRAINING);
        }
        if (stage == Stage.DRAINING && ordering.isDrained() && apply.appliedIndex() >= tail.lastIndex()) {
            enter(Stage.PLANNING);
            planned = apply.planPart();
        }
    }

    private void propose(Engine<?> engine, MigrationPart part) {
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
        ordering.proposeSealing(
                engine, MigrationCodec.encodeEntry(apply.replication().style(), apply.version(), part));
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
        boolean isFollowed = next == Stage.PROPOSED
                && areCommandsNext
                && !apply.replication().logsUpdates();
        ordering.hold(isTurn && !isFollowed);
        migrations.setWatched(isTurn);
    }

    /** Returns whether this replica leads a migration. Each run must then be a full one. */
    boolean isActive() {
        return stage != Stage.IDLE;
    }

    /** The apply lane wakes the loop sooner. */
    long wakeAt(long nowNanos) {
        return isActive() ? Math.max(notBeforeNanos, nowNanos + Duty.POLL_NANOS) : Duty.NEVER;
    }

    /** Plans the part again, because the engine may have refused it. A second copy would not be applied. */
    void refused() {
        if (stage == Stage.PROPOSED) {
            pause(Duty.POLL_NANOS);
        }
    }

    /** Discards everything, at the end of a migration or of a leadership. */
    void reset() {
        if (isActive()) {
            enter(Stage.IDLE);
            clearFailure();
            pace.reset();
            notBeforeNanos = Long.MIN_VALUE;
        }
    }
}
