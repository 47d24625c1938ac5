// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.migration;

import io.consenso.Bytes;
import io.consenso.DiskState;
import io.consenso.ForeignText;
import io.consenso.MigratingState;
import io.consenso.MigrationStatus;
import io.consenso.ReplicatedState;
import io.consenso.Version;
import io.consenso.engine.InvariantViolation;
import io.consenso.internal.disk.PresumedDiskError;
import io.consenso.runtime.internal.core.apply.ReplicationStyle;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.core.apply.StatePart;
import io.consenso.runtime.internal.effects.CommandEffects;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.outcome.divergence.CallDigest;
import io.consenso.runtime.internal.outcome.divergence.Outcomes;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.internal.wire.LegacyRule;
import io.consenso.runtime.internal.wire.MigrationCodec;
import io.consenso.runtime.proto.MigrationPart;
import io.consenso.runtime.proto.MigrationProgress;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Entry;
import io.consenso.spi.MalformedFrameException;
import java.io.IOError;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets the versions of the application take effect. The <em>logged</em> version locks older builds out. The version <em>in
 * effect</em> follows it at once, or after the last part of a migration. Apply lane only, except the methods that report the status.
 */
public final class Migrations implements StatePart {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.apply.Migrations");

    private final ReplicaContext context;
    private final StateAccess apply;
    private final ReplicatedState machine;
    private final Outcomes outcomes;
    private final @Nullable CommandEffects effects;
    private final @Nullable MigratingState state;
    private final NavigableSet<Integer> declared;
    private final PartPlanner planner;

    /** The versions whose migration has ended, also those that this build no longer declares. */
    private final Set<Integer> migrated = new TreeSet<>();

    private volatile Version logged = Version.FIRST;
    private volatile int inEffect = Version.FIRST.application();

    /** Null unless the logged version is ahead of the one in effect. */
    private volatile @Nullable MigrationStatus running;

    private volatile Optional<String> failure = Optional.empty();
    private volatile boolean hasNeverStopped;
    private boolean isRestored;

    public Migrations(ReplicaContext context, StateAccess apply, Outcomes outcomes, @Nullable CommandEffects effects) {
        ReplicationStyle replication = apply.replication();
        this.apply = apply;
        this.outcomes = outcomes;
        this.context = context;
        this.effects = effects;
        machine = replication.state();
        state = machine.feature(MigratingState.class).orElse(null);
        declared = new TreeSet<>(state == null ? Set.of() : state.migrationVersions());
        planner = new PartPlanner(context, replication.entryBytesMax(context.options()));
        if (!declared.isEmpty() && declared.first() <= Version.FIRST.application()) {
            throw new IllegalArgumentException(
                    "a migration leads to version 2 or higher, but the state machine declares " + declared);
        } else if (!declared.isEmpty() && declared.last() > context.version().application()) {
            LOG.warn(
                    "{}: the migration to version {} will not run, because the option version is {}",
                    context.name(),
                    declared.last(),
                    context.version().application());
        }
    }

    /** Returns the version of the group as the application sees it. */
    public Version inEffect() {
        // In this order, because the library's version is logged first.
        int application = inEffect;
        return new Version(logged.library(), application);
    }

    /** Returns whether a leader must log parts. */
    public boolean isDue() {
        return running != null && Format.BASE.isPartOf(logged);
    }

    /** Returns the migration that runs. */
    public Optional<MigrationStatus> status() {
        return Optional.ofNullable(running)
                .map(now ->
                        new MigrationStatus(now.version(), now.rowsDone(), now.rowsLeft(), failure.or(now::problem)));
    }

    /** Returns a line for operators while a migration that has begun is stopped. */
    public Optional<String> advice() {
        return status().filter(now -> isDue() && now.problem().isPresent()).map(MigrationStatus::toString);
    }

    /** Returns the problem of the running migration that all members know from the log. */
    Optional<String> loggedProblem() {
        return Optional.ofNullable(running).flatMap(MigrationStatus::problem);
    }

    /** Returns whether the log shows that the running migration has given no reason to roll out another build. */
    boolean hasNeverStopped() {
        return hasNeverStopped;
    }

    /** Sets or clears why this leader cannot plan the next part. */
    void setFailure(Optional<String> text) {
        failure = text;
    }

    @Override
    public void onVersion(Entry entry, Version before, Version group) throws MalformedFrameException {
        logged = group;
        advance(entry.index());
        MigrationPart part = MigrationCodec.decodeEntry(entry.payload()).orElse(null);
        // Another entry in between may have changed the state on which the part was planned.
        if (part != null && part.getBase() == entry.index() - 1) {
            applyPart(part, entry.index());
        }
        MigrationStatus now = running;
        if (part != null && part.hasProblem() && now != null && now.version() == part.getVersion()) {
            hasNeverStopped = false;
            running = new MigrationStatus(now.version(), now.rowsDone(), now.rowsLeft(), problemOf(part));
        }
    }

    private static Optional<String> problemOf(MigrationPart part) {
        return part.hasProblem() ? Optional.of(ForeignText.line(part.getProblem())) : Optional.empty();
    }

    /** Lets the logged version take effect, up to the next migration, and begins that. */
    private void advance(long index) {
        if (running != null) {
            return;
        }
        Integer next = declared.higher(inEffect);
        boolean migrates = next != null && next <= logged.application();
        takeEffect(next != null && migrates ? next - 1 : logged.application(), index);
        if (migrates) {
            LOG.info("{}: the migration to version {} begins at entry {}", context.name(), next, index);
            hasNeverStopped = !LegacyRule.UNCHECKED_MIGRATIONS.appliesTo(logged);
            begin(new MigrationStatus(inEffect + 1, 0, 0, Optional.empty()), index);
            if (!LegacyRule.UNCHECKED_MIGRATIONS.appliesTo(logged)) {
                outcomes.migrationBegan(target());
            }
        }
    }

    private void begin(MigrationStatus progress, long index) {
        MigrationStatus before = running;
        if (before == null || before.version() != progress.version()) {
            try {
                state().migrationBegan(progress.version());
            } catch (Exception e) {
                throw halting("migrationBegan", progress.version(), index, "correct it", e);
            }
        }
        running = progress;
    }

    private void applyPart(MigrationPart part, long index) {
        int version = part.getVersion();
        MigrationStatus before = running;
        if (state == null || before == null || before.version() != version) {
            throw undeclared("entry " + index, version);
        }
        long start = context.host().nanoTime();
        MigratingState target = state;
        try {
            withEffects(
                    calls -> calls.endHidden("applyPart"),
                    () -> target.applyPart(version, Bytes.wrap(part.getChanges().toByteArray())));
        } catch (Exception e) {
            throw halting("applyPart", version, index, "correct it", e);
        }
        planner.applied(context.host().nanoTime() - start);
        running = new MigrationStatus(version, before.rowsDone() + part.getRows(), part.getRowsLeft(), problemOf(part));
        if (part.getRowsLeft() == 0) {
            takeEffect(version, index);
            migrated.add(version);
            running = null;
            advance(index);
        }
    }

    private void takeEffect(int version, long index) {
        if (version <= inEffect) {
            return;
        }
        boolean isEmpty = !isRestored && apply.changes() == 0;
        try {
            if (LegacyRule.UNCHECKED_VERSION_CALL.appliesTo(logged)) {
                machine.versionRaised(version);
            } else {
                withEffects(CallDigest::endVersionRaised, () -> machine.versionRaised(version));
            }
        } catch (Exception e) {
            // An old log goes on after an exception, and an empty state has nothing that could stay unconverted.
            if (e instanceof InvariantViolation || (!LegacyRule.UNCHECKED_VERSION_CALL.appliesTo(logged) && !isEmpty)) {
                throw halting("versionRaised", version, index, "correct it, or declare its work as a migration", e);
            }
            LOG.warn("{}: the state machine's versionRaised() threw at entry {}", context.name(), index, e);
        }
        inEffect = version;
        LOG.info("{}: the group has version {} of the application from entry {} on", context.name(), version, index);
    }

    /** Runs a call whose effects and writes enter the digest, unless it throws. */
    private void withEffects(Consumer<CallDigest> end, Runnable call) {
        if (effects == null) {
            call.run();
            return;
        }
        effects.begin();
        boolean hasReturned = false;
        try {
            call.run();
            hasReturned = true;
        } finally {
            effects.end(hasReturned);
        }
        outcomes.endUpgrade(end);
    }

    /** Returns whether a migration runs, and its state may be read now. */
    boolean isReadable() {
        return apply.mayRead() && !apply.isEnding() && isDue();
    }

    /** Returns the version to which the running migration leads. */
    int target() {
        return inEffect + 1;
    }

    MigratingState state() {
        return Objects.requireNonNull(state);
    }

    /**
     * Halts the replica if its disk has failed, and returns whether it has. No other failure of a plan or a check halts it,
     * because these change nothing, and would fail on every member.
     */
    boolean haltIfDiskFailed() {
        Optional<IOException> error = machine.feature(DiskState.class).flatMap(DiskState::diskError);
        error.ifPresent(cause -> apply.fail(new IOError(cause)));
        return error.isPresent();
    }

    /** Computes the part that may follow this entry. Throws what the application throws. */
    MigrationPart plan(long index) {
        return planner.plan(state(), target()).setBase(index).build();
    }

    @Override
    public void capture(SnapshotHeader.Builder header) {
        header.addAllMigrated(migrated);
        MigrationStatus now = running;
        if (now != null) {
            header.setMigration(MigrationCodec.encode(now).toBuilder().setHasNeverStopped(hasNeverStopped));
        }
    }

    @Override
    public void restore(SnapshotHeader header, Version group, long index) {
        MigrationProgress progress = header.getMigration();
        if (header.hasMigration() && !declared.contains(progress.getVersion())) {
            throw undeclared("the snapshot at " + index, progress.getVersion());
        }
        int version = header.hasMigration() ? progress.getVersion() - 1 : group.application();
        for (int due : declared.headSet(version, true)) {
            if (!header.getMigratedList().contains(due)) {
                throw new IllegalArgumentException("the snapshot at " + index + " has reached version " + due
                        + " without the migration that this build declares, so that migration does not take effect;"
                        + " declare it for a higher version, and raise the option version");
            }
        }
        migrated.addAll(header.getMigratedList());
        logged = group;
        isRestored = true;
        if (version > inEffect) {
            restoreVersion(version, index);
        }
        if (header.hasMigration()) {
            hasNeverStopped = progress.getHasNeverStopped();
            begin(MigrationCodec.decode(progress), index);
        } else {
            running = null;
        }
    }

    /**
     * Tells the state machine the version of a snapshot. It may cause effects in that call, as it may for a log entry.
     * They are dropped, because the snapshot already contains them.
     */
    private void restoreVersion(int version, long index) {
        if (effects != null) {
            outcomes.calls().begin();
            effects.begin();
        }
        try {
            machine.versionRaised(version);
        } catch (Exception | PresumedDiskError e) {
            // The version has taken effect in the snapshot. Released programs may throw here, on their empty state.
            LOG.warn(
                    "{}: the state machine's versionRaised() threw on a state that the snapshot at {} replaces",
                    context.name(),
                    index,
                    e);
        } finally {
            if (effects != null) {
                effects.end(false);
            }
        }
        inEffect = version;
        LOG.info("{}: the snapshot at {} has version {} of the application", context.name(), index, version);
    }

    private static IllegalStateException halting(String method, int version, long index, String remedy, Exception e) {
        return new IllegalStateException(
                "the state machine's " + method + "() threw at entry " + index + ", so version " + version
                        + " does not take effect; " + remedy + ", and start that build on the same data: " + e,
                e);
    }

    private IllegalArgumentException undeclared(String what, int version) {
        return new IllegalArgumentException(what + " belongs to a migration to version " + version
                + ", but this build declares migrations to " + declared
                + "; start this replica with a build that declares those of the group");
    }
}
