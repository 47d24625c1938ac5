// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.migration;

import io.consenso.ForeignText;
import io.consenso.MigrationStatus;
import io.consenso.PeerId;
import io.consenso.UserData;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.core.loop.EntryAppender;
import io.consenso.runtime.internal.core.loop.EntryKind;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.space.DiskSpace;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.EntryHeader;
import io.consenso.runtime.proto.MigrationAnswer;
import io.consenso.runtime.proto.MigrationPart;
import io.consenso.spi.LogView;
import io.consenso.spi.MalformedFrameException;
import java.time.Duration;
import java.util.Collections;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets a leader log the parts of a migration, in turns with commands. A part is valid only for the state on which it was
 * planned. So the leader holds commands back, waits until its log is applied, plans the part, and proposes it. Loop lane
 * only.
 *
 * <p>The last part needs a {@linkplain CheckRound round} of consent, for which commands wait. If a member is slow to answer,
 * commands go on during a round about the earlier parts, and the last part is planned again afterwards. After a stop, the
 * members may run different builds, and all must answer. Otherwise a member that is down is left out.
 */
public final class MigrationTurn extends LoopTask {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.loop.MigrationTurn");

    private static final long ASK_AGAIN_NANOS = Duration.ofSeconds(1).toNanos();

    private final ReplicaContext context;
    private final MemberCheck ownCheck;
    private final DiskSpace space;
    private final LogView tail;
    private final StateAccess apply;
    private final Migrations migrations;
    private final EntryAppender entries;
    private final Holds.Hold hold;
    private final AppliedState.Watch watch;
    private final MigrationPace pace = new MigrationPace();
    private final Backoff retry = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));

    private Stage stage = Stage.IDLE;
    private @Nullable CompletableFuture<Optional<MigrationPart>> planned;
    private Optional<String> failure = Optional.empty();
    private @Nullable CheckRound round;

    /** The members that were silent in the previous round. Null unless that round has succeeded. */
    private @Nullable Set<PeerId> silent;

    /** Whether the failure comes from a round, so that further parts do not disprove it. */
    private boolean awaitsMembers;

    /**
     * Whether the last plan was put off, because this build is still checking the earlier parts. The apply lane sets it
     * before it completes the plan, and the loop reads it afterwards.
     */
    private boolean isChecking;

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

        /** Commands are held while the part is planned, and while the members check the last one. */
        PLANNING,

        /** Commands go on while the members check the parts so far. */
        CHECKING,

        /** The part is not applied yet. */
        PROPOSED
    }

    public MigrationTurn(
            TaskContext loop, StateAccess apply, Migrations migrations, MemberCheck ownCheck, DiskSpace space) {
        super(loop);
        this.space = space;
        this.ownCheck = ownCheck;
        this.migrations = migrations;
        context = loop.context();
        tail = loop.tail();
        this.apply = apply;
        entries = loop.entries();
        hold = loop.holds().create("a part of a migration", Holds.Scope.COMMANDS);
        watch = apply.newWatch(this::announce);
    }

    /** Proposes a planned part, and lets commands follow if it is their turn. */
    @Override
    protected void beforeProposals(long nowNanos) {
        if (!entries.mayAppend(EntryKind.MIGRATION) || !apply.hasAppliedInheritedLog()) {
            return;
        }
        if (!migrations.isDue()) {
            reset();
        } else if (stage == Stage.IDLE) {
            enter(Stage.COMMANDS);
        } else if (stage == Stage.PROPOSED && apply.appliedIndex() >= partIndex) {
            enter(areCommandsNext ? Stage.COMMANDS : Stage.DRAINING);
        } else if (stage == Stage.CHECKING) {
            if (haveMembersAgreed()) {
                enter(Stage.COMMANDS);
            }
        } else if (planned != null && planned.isDone()) {
            try {
                planned.join().ifPresentOrElse(this::onPlanned, () -> pause(isChecking ? 0 : POLL_NANOS));
            } catch (CompletionException e) {
                fail(Objects.requireNonNullElse(e.getCause(), e));
            }
        }
    }

    /** Ends the turn of the commands, and has the next part planned as soon as they are applied. */
    @Override
    protected void afterProposals(long nowNanos) {
        if (!entries.mayAppend(EntryKind.MIGRATION)) {
            return;
        }
        if (!space.allowsMigration(nowNanos)) {
            if (stage == Stage.DRAINING) {
                enter(Stage.COMMANDS);
            }
        } else if (stage == Stage.COMMANDS && context.host().nanoTime() >= notBeforeNanos) {
            heldSinceNanos = context.host().nanoTime();
            enter(Stage.DRAINING);
        }
        // An entry of this run reaches the log only with the poll, so a part that is planned now would miss it.
        if (stage == Stage.DRAINING
                && entries.isDrained()
                && !entries.hasProposed()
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
            boolean isReadable = migrations.isReadable();
            isChecking = isReadable && !hasCheckedProgress();
            part.complete(
                    isReadable && !isChecking ? Optional.of(migrations.plan(apply.appliedIndex())) : Optional.empty());
        } catch (Throwable t) {
            if (!migrations.haltIfDiskFailed()) {
                part.completeExceptionally(t);
            }
        }
        announce();
    }

    private boolean hasCheckedProgress() {
        try {
            return migrations.state().checkProgress(migrations.target());
        } catch (RuntimeException _) {

            // The next part may start over. If it does not, this member objects again before the end.
            return !migrations.haltIfDiskFailed();
        }
    }

    private void onPlanned(MigrationPart part) {
        if (part.getBase() != tail.lastIndex()) {
            // Commands may have waited for a round, and the next one could be overtaken as well.
            enter(round == null ? Stage.DRAINING : Stage.COMMANDS);
        } else if (!needsConsent(part)) {
            propose(part);
        } else if (silent == null
                && round != null
                && round.isSlow(context.host().nanoTime())) {
            enter(Stage.CHECKING);
            round = new CheckRound(loop, part, false, Set.of());
            ask(round);
        } else {
            if (round == null) {
                round = new CheckRound(loop, part, true, excused());
            }
            if (haveMembersAgreed()) {
                propose(part);
            }
        }
    }

    /**
     * Returns the members for which commands do not wait. After a slow round, these include the learners, which may be
     * far away. They have had that round to object.
     */
    private Set<PeerId> excused() {
        if (silent == null) {
            return Set.of();
        }
        Set<PeerId> excused = new TreeSet<>(silent);
        if (migrations.hasNeverStopped()) {
            excused.addAll(loop.progress().membership().learners());
        }
        return Collections.unmodifiableSet(excused);
    }

    /** A migration without rows, such as that of a new group, has no result that a member could misread. */
    private boolean needsConsent(MigrationPart part) {
        long rows = part.getRows()
                + migrations.status().map(MigrationStatus::rowsDone).orElse(0L);
        return part.getRowsLeft() == 0 && (rows > 0 || !migrations.hasNeverStopped());
    }

    private void ask(CheckRound open) {
        long now = context.host().nanoTime();
        open.ask(question -> ownCheck.ask(question, answer -> open.answered(context.self(), answer), now), now);
    }

    /** Continues the round, and stops the migration if it has failed. */
    private boolean haveMembersAgreed() {
        CheckRound open = Objects.requireNonNull(round);
        if (!open.isOver(context.host().nanoTime())) {
            ask(open);
            return false;
        }
        Optional<String> obstacle = open.obstacle(!migrations.hasNeverStopped()).map(ForeignText::line);
        awaitsMembers = obstacle.isPresent() || (awaitsMembers && stage == Stage.CHECKING);
        silent = open.undecided();
        if (obstacle.isPresent()) {
            if (!obstacle.equals(failure)) {
                LOG.warn(
                        "{}: the migration to version {} cannot end yet: {}",
                        context.name(),
                        migrations.target(),
                        obstacle.get());
            }
            stop(obstacle.get(), ASK_AGAIN_NANOS);
        }
        return obstacle.isEmpty();
    }

    private void propose(MigrationPart part) {
        if (failure.isPresent() && !awaitsMembers) {
            LOG.info("{}: the migration to version {} continues", context.name(), part.getVersion());
            clearFailure();
        }
        if (part.getRowsLeft() == 0) {
            silent = null;
        }
        areCommandsNext = pace.allowsCommandsAfter(
                part.getRows(), part.getRowsLeft(), context.host().nanoTime() - heldSinceNanos);
        append(part.toBuilder());
    }

    private void append(MigrationPart.Builder part) {
        failure.ifPresent(part::setProblem);
        partIndex = tail.lastIndex() + 1;
        enter(Stage.PROPOSED);
        entries.append(EntryKind.MIGRATION, EntryHeader.newBuilder().setMigration(part));
    }

    private void fail(Throwable cause) {
        String text = ForeignText.line(context.describe(cause));
        if (!Optional.of(text).equals(failure)) {
            LOG.error(
                    "{}: the migration to version {} has stopped, and the group keeps the earlier version; nothing is"
                            + " lost, and a corrected build continues it",
                    context.name(),
                    migrations.target(),
                    cause);
        } else {
            // An administrator may have turned this logger on since the first failure.
            UserData.log("{}: the migration to version {} fails again", context.name(), migrations.target(), cause);
        }
        awaitsMembers = false;
        stop(text, retry.pauseNanos());
        retry.grow();
    }

    /** Pauses, and tells all members why. A part without a base carries only its problem. */
    private void stop(String problem, long pauseNanos) {
        failure = Optional.of(problem);
        migrations.setFailure(failure);
        silent = null;
        pace.reset();
        pause(pauseNanos);
        if (!failure.map(ForeignText::line).equals(migrations.loggedProblem())) {
            areCommandsNext = true;
            append(MigrationPart.newBuilder().setVersion(migrations.target()));
        }
    }

    @Override
    protected boolean handles(Envelope.Kind kind) {
        return kind == Envelope.Kind.MIGRATION_ANSWER;
    }

    @Override
    protected void receive(PeerId from, Envelope envelope, long nowNanos) throws MalformedFrameException {
        if (round != null) {
            round.answered(
                    from,
                    Headers.parse(envelope.content(), MigrationAnswer.parser()).header());
        }
    }

    /** The member may return with another build, and commands should not wait for it meanwhile. */
    @Override
    protected void onDisconnect(PeerId peer, long nowNanos) {
        if (silent != null
                && !silent.contains(peer)
                && loop.progress().membership().contains(peer)) {
            silent = null;
        }
        if (round != null) {
            round.forget(peer);
        }
    }

    private void clearFailure() {
        awaitsMembers = false;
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
        round = null;
        boolean isTurn = next != Stage.IDLE && next != Stage.COMMANDS && next != Stage.CHECKING;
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
            silent = null;
            clearFailure();
            pace.reset();
            notBeforeNanos = Long.MIN_VALUE;
        }
    }

    @Override
    protected State state() {
        boolean isDue = loop.isLeader() && migrations.isDue();
        if (isDue && !entries.mayAppend(EntryKind.MIGRATION)) {
            // The leader may need a new comparison of the members' clocks, which it does not make while it sleeps.
            return State.BUSY;
        }
        return isActive() || isDue ? State.WATCHING : State.IDLE;
    }

    @Override
    protected void onLeader(Progress before, Progress after) {
        reset();
    }
}
