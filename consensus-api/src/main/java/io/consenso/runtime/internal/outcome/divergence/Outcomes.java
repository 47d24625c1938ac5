// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DiskState;
import io.consenso.EffectSource;
import io.consenso.ForeignText;
import io.consenso.MigratingState;
import io.consenso.ReplicatedState;
import io.consenso.UserData;
import io.consenso.Version;
import io.consenso.ViewableState;
import io.consenso.internal.calls.Leases;
import io.consenso.internal.disk.PresumedDiskError;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.core.apply.StatePart;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.core.request.Admission;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.outcome.divergence.DivergenceGuard.Tolerance;
import io.consenso.runtime.internal.snapshot.StateTrust;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.LegacyRule;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Entry;
import io.consenso.spi.LogView;
import io.consenso.spi.MalformedFrameException;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes the outcomes of the applied entries to the running digest and the seals, as the version of the group demands. Apply
 * lane only, except the methods that return its parts.
 */
public final class Outcomes implements StatePart, StateTrust {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.digest.Outcomes");

    private final ReplicaContext context;
    private final StateAccess apply;
    private final LogView log;
    private final DigestComparison comparison;
    private final boolean hasAdmission;
    private final RunningDigest digest = new RunningDigest();
    private final OutcomeRecorder recorder = new OutcomeRecorder(digest);
    private final DivergenceGuard guard;
    private final Replay replay;
    private final Seals seals;
    private final SealPreview preview;
    private CallDigest calls = new LegacyCallDigest(digest);
    private @Nullable OutcomeObserver observer;
    private boolean hasSeals;
    private boolean hasBegun;
    private boolean isFirstEntry;
    private boolean hasWarned;
    private boolean hasUnreadableLog;
    private volatile boolean hasEarlierOutcomes;

    Outcomes(TaskContext loop, StateAccess apply, Replay replay, DigestComparison comparison) {
        this.replay = replay;
        this.comparison = comparison;
        context = loop.context();
        this.apply = apply;
        log = loop.tail();
        hasAdmission = apply.replication().newAdmission(context.name()).isPresent();
        guard = new DivergenceGuard(
                tolerance(context.options(), isPlain() && !context.implied().countsOnSeals()));
        seals = new Seals(context, apply, guard, replay, comparison::mismatchChanged);
        preview = new SealPreview(context.name(), digest, replay, seals);
    }

    /** Returns whether the state machine has none of the features that need deterministic replies. */
    private boolean isPlain() {
        ReplicatedState machine = apply.replication().state();
        return !hasFeatures()
                && !hasAdmission
                && machine.feature(MigratingState.class).isEmpty()
                && machine.feature(Leases.class).isEmpty();
    }

    /** Returns whether the state machine has effects, views or files. Any thread. */
    boolean hasFeatures() {
        ReplicatedState machine = apply.replication().state();
        return machine.feature(EffectSource.class).isPresent()
                || machine.feature(ViewableState.class).isPresent()
                || machine.feature(DiskState.class).isPresent();
    }

    private static Tolerance tolerance(ReplicaOptions options, boolean mayRepliesDiffer) {
        return options.haltOnDivergence()
                .map(halts -> halts ? Tolerance.NONE : Tolerance.ALL)
                .orElse(mayRepliesDiffer ? Tolerance.REPLIES : Tolerance.NONE);
    }

    /** Returns whether the state depends on a command or a snapshot from before the start of this replica. Any thread. */
    boolean hasEarlierOutcomes() {
        return hasEarlierOutcomes;
    }

    public RunningDigest digest() {
        return digest;
    }

    public Seals seals() {
        return seals;
    }

    public DivergenceGuard guard() {
        return guard;
    }

    public Replay replay() {
        return replay;
    }

    /** Shows all later calls and seals to the observer. Call it at most once. */
    public void observe(OutcomeObserver added) {
        observer = added;
        calls = added.around(calls);
        seals.observe(added);
    }

    /** Returns where the next call of the state machine reports. */
    public CallDigest calls() {
        return calls;
    }

    @Override
    public boolean seesCommands() {
        return true;
    }

    /** Checks the seal. A replica that may not serve applies no entry whose replies a caller awaits here. */
    @Override
    public boolean mayApply(EntryCodec.Batch batch) throws MalformedFrameException {
        if (!batch.seal().isEmpty()) {
            seals.check(batch.seal());
        }
        recorder.beginEntry(seals.roomBytes());
        boolean stalls = !guard.mayServe() && apply.isAwaited(batch);
        guard.setStalled(stalls);
        return !stalls;
    }

    @Override
    public void beforeCall() {
        calls.begin();
    }

    @Override
    public void onReply(Command command, Reply reply) {
        calls.end(command.payload(), reply);
        if (observer != null) {
            observer.onReply(command, reply);
        }
        // The command of a timer has no session, and is not in the log.
        if (reply.isRejection()
                && command.session() != 0
                && reply.bytes().equals(Admission.REFUSAL)
                && replay.covers(command.index(), command.timeMillis())) {
            hasUnreadableLog = true;
            if (hasAdmission) {
                undecodable(command);
            }
        }
    }

    @Override
    public void onNotified(String method, @Nullable Exception thrown) {
        if (thrown == null) {
            calls.end(method);
        } else {
            calls.fail(method, thrown);
        }
    }

    @Override
    public boolean hasUnreadableLog() {
        return hasUnreadableLog;
    }

    /** Reports a command that this build cannot decode, although it lets no such command enter the log. */
    private void undecodable(Command command) {
        String quoted = "the command " + DifferenceText.show(command.payload());
        String problem =
                " in entry " + command.index() + " has entered the log, but " + context.self() + " cannot decode it";
        UserData.log("{}: {}{}", context.name(), quoted, problem);
        String text = (context.host().showsUserData() ? quoted : "a command") + problem;
        if (hasSeals) {
            seals.suspect(new Mismatch(command.index(), true, true, text));
        } else if (!hasWarned) {
            hasWarned = true;
            LOG.error("{}: {}. If the former build could, stop now and go back to it", context.name(), text);
        }
    }

    /** Holds the replica until a seal confirms the failure of a call. Returns false unless the entry may have a seal. */
    @Override
    public boolean verifiesLater(long index, long timeMillis, PresumedDiskError failure) {
        if (!hasSeals || guard.acceptsDifferences() || !replay.covers(index, timeMillis)) {
            return false;
        }
        UserData.log("{}: entry {} fails", context.name(), index, failure);
        String text = context.host().showsUserData()
                ? "entry " + index + " fails on " + context.self() + " with " + failure.getMessage()
                : "a call in entry " + index + " fails on " + context.self() + " with " + UserData.reason(failure);
        seals.suspect(new Mismatch(index, true, true, ForeignText.line(text)));
        return true;
    }

    @Override
    public void onVersion(Entry entry, Version before, Version raised) {
        // Builds of the application may have given different replies while they were mixed.
        boolean isNewBuild = raised.application() > before.application();
        Mismatch known = guard.mismatch();
        if (isNewBuild && known != null && guard.acceptsDifferences()) {
            LOG.warn(
                    "{}: the comparison begins anew with version {}, and no longer reports that {}. Run consenso check to"
                            + " find out whether the states differ",
                    context.name(),
                    raised.application(),
                    known.text());
        }
        isFirstEntry = LegacyRule.NO_DIGEST.appliesTo(before);
        // A seal must not cover the digest of version 3, in which the order of writes counts.
        hasBegun = !LegacyRule.NO_SEALS.appliesTo(raised) && (isNewBuild || !hasSeals);
        if (hasBegun || (!LegacyRule.NO_DIGEST.appliesTo(raised) && (isNewBuild || isFirstEntry))) {
            digest.begin();
        }
        useVersion(raised);
        if (isNewBuild) {
            comparison.versionRaised();
        }
    }

    /** Ends a call for a version. The comparison begins after the call in the entry that begins the first digest. */
    public void endUpgrade(Consumer<CallDigest> end) {
        if (isFirstEntry) {
            calls.discard();
        }
        end.accept(calls);
    }

    /** Lets the seals refute a build that declares a migration to a version that the group has reached without one. */
    public void migrationBegan(int version) {
        calls.begin();
        calls.change(Bytes.ofUtf8("migration to version " + version));
        calls.endHidden("migrationBegan");
    }

    private void useVersion(Version group) {
        hasSeals = !LegacyRule.NO_SEALS.appliesTo(group);
        if (hasSeals) {
            calls = observer == null ? recorder : observer.around(recorder);
        }
    }

    @Override
    public void onApplied(Entry entry, long nowNanos) {
        digest.reached(entry.index(), nowNanos);
    }

    @Override
    public void afterEntry(Entry entry, EntryCodec.Batch batch, long timeMillis) {
        long index = entry.index();
        EntryOutcome outcome = recorder.endEntry(index, timeMillis);
        if (outcome != null && !hasEarlierOutcomes && replay.covers(index, timeMillis)) {
            hasEarlierOutcomes = true;
        }
        if (hasBegun) {
            hasBegun = false;
            seals.begin(index, timeMillis, (int) digest.mark(), outcome);
        } else if (outcome != null) {
            seals.add(outcome);
        }
    }

    /** Compares the state with the seals in the rest of the stored log. */
    @Override
    public void afterEntries(long appliedIndex) {
        if (hasSeals && guard.tolerance() != Tolerance.ALL) {
            preview.readTo(appliedIndex, log);
        }
    }

    /** Returns whether queries and subscribers may see the state at this index. */
    @Override
    public boolean mayShow(long appliedIndex) {
        return guard.mayServe() && !preview.refutes(appliedIndex);
    }

    /** A replay ends only with the seal of its last outcome. */
    @Override
    public boolean isSuspect(long index, long commitIndex) {
        boolean isReplaying = hasSeals && index < Math.min(commitIndex, replay.lastIndex());
        return isReplaying || !mayShow(index) || !guard.mayTakeSnapshot();
    }

    @Override
    public boolean isUnconfirmed() {
        return !guard.isUndisputed() || seals.hasUnsealedReplay();
    }

    /** Returns whether a reply needs no majority, because the outcomes of this replica hold although peers differ. */
    public boolean holdsWithoutMajority() {
        return guard.acceptsDifferences()
                || switch (guard.decision().state()) {
                    case OLD_BUILD -> true;
                    // The replies of a plain state machine may differ on each replica, and then never have a majority.
                    case UNDECIDED ->
                        isPlain() && context.options().haltOnDivergence().isEmpty();
                    default -> false;
                };
    }

    @Override
    public boolean mayTakeSnapshot() {
        return guard.mayTakeSnapshot();
    }

    @Override
    public boolean mayShareState() {
        return guard.isUndisputed();
    }

    @Override
    public boolean awaitsSeal(long index) {
        return guard.tolerance() != Tolerance.ALL && seals.hasUnsealedUpTo(index);
    }

    @Override
    public void capture(SnapshotHeader.Builder header) {
        digest.capture().ifPresent(header::setDigest);
    }

    @Override
    public void restore(SnapshotHeader header, Version group, long index) {
        digest.restore(header.hasDigest() ? OptionalLong.of(header.getDigest()) : OptionalLong.empty());
        if (replay.covers(index, Long.MIN_VALUE)) {
            hasEarlierOutcomes = true;
        }
        useVersion(group);
        guard.setStalled(false);
        if (hasSeals) {
            seals.restore(index, (int) digest.mark());
        }
    }

    @Override
    public void afterRestore(long index, boolean isFetched) {
        digest.reached(index, context.host().nanoTime());
        if (isFetched) {
            comparison.copied(index);
        }
    }
}
