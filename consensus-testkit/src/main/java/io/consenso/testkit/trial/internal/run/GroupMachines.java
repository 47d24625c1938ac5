// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.testkit.simulation.MemberSetup;
import io.consenso.testkit.trial.internal.check.Call;
import io.consenso.testkit.trial.internal.check.Outcomes;
import io.consenso.testkit.trial.internal.check.RecordingMachine;
import io.consenso.testkit.trial.internal.check.VersionCheck;
import io.consenso.testkit.trial.internal.environment.Machines;
import io.consenso.testkit.trial.internal.environment.Rollout;
import io.consenso.testkit.trial.internal.environment.StateDisks;
import io.consenso.testkit.trial.internal.environment.Verdict;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Creates the state machines of a group, each of the build and with the version that its process has. */
public final class GroupMachines<S extends ReplicatedState> {
    private final MachinePlan<S> plan;
    private final Machines<S> kind;
    private final Optional<Rollout> upgrade;
    private final Verdict verdict;
    private final Outcomes outcomes;
    private final Map<String, Long> digests = new HashMap<>();
    private final Map<PeerId, S> states = new HashMap<>();
    private final Map<PeerId, RecordingMachine> recordings = new HashMap<>();
    private boolean hasOldAccepted;

    /**
     * A new state machine.
     *
     * @param digest runs the checks of the state, and returns the value that all replicas compare
     */
    public record Started(ReplicatedState state, StateDisks.Disk disk, LongSupplier digest) {}

    public GroupMachines(MachinePlan<S> plan, Machines<S> kind, Optional<Rollout> upgrade, Verdict verdict) {
        this.plan = plan;
        this.kind = kind;
        this.upgrade = upgrade;
        this.verdict = verdict;
        outcomes = new Outcomes(verdict::found);
    }

    /** Returns the version that a replica supports if it starts now. */
    int version(PeerId peer, MemberSetup setup, long nowNanos) {
        long behind = setup.kind() == MemberSetup.Kind.OLDER_BUILD ? setup.number() : 0;
        return upgrade.map(rollout -> startsOld(peer, setup) ? rollout.old().version() : rollout.declaredVersion())
                .orElseGet(() -> VersionCheck.at(nowNanos, behind));
    }

    boolean startsOld(PeerId peer, MemberSetup setup) {
        return upgrade.filter(rollout -> setup.kind() == MemberSetup.Kind.OLDER_BUILD
                        || !rollout.steps().startsNew(peer))
                .isPresent();
    }

    /** Creates the state machine of a process that starts now. The function starts its disk. */
    public Started start(PeerId peer, boolean isOld, Function<Machines<?>, StateDisks.Disk> disks) {
        if (isOld) {
            Rollout rollout = upgrade.orElseThrow();
            StateDisks.Disk disk = disks.apply(rollout.oldMachines());
            states.remove(peer);
            return new Started(recording(peer, "old", rollout.old().machines().get(), disk), disk, () -> 0);
        }
        StateDisks.Disk disk = disks.apply(kind);
        S state = kind.factory().apply(disk::ownDirectory);
        disk.onFailure(() -> plan.onDiskFailure().accept(state));
        states.put(peer, state);
        if (upgrade.isEmpty()) {
            return new Started(state, disk, () -> plan.checkAndDigest(state));
        }
        RecordingMachine recording = recording(peer, "new", (StateMachine) state, disk);
        return new Started(recording, disk, () -> {
            compareInNewBuild(recording, plan.checkAndDigest(state));
            return 0;
        });
    }

    /** The checks of the plan do not fit the old build. */
    private void compareInNewBuild(RecordingMachine machine, long digest) {
        Call call = machine.last().orElseThrow();
        Long first = digests.putIfAbsent(call.place(), digest);
        if (first != null && first != digest) {
            verdict.found(
                    new AssertionError("replicas differ in the digest of their states, " + first + " and " + digest
                            + ", after " + call.place() + ":" + machine.source().describe(call)));
        }
    }

    private RecordingMachine recording(PeerId peer, String build, StateMachine state, StateDisks.Disk disk) {
        RecordingMachine.Listener listener = new RecordingMachine.Listener() {
            @Override
            public void ended(Outcomes.Source source, Call call) {
                if (!disk.hasFailed()) {
                    outcomes.add(source, call);
                    hasOldAccepted |= build.equals("old")
                            && call.command().isPresent()
                            && call.outcome().reply().isPresent();
                }
            }

            @Override
            public boolean reaches(int version) {
                return outcomes.reaches(version);
            }

            @Override
            public void failed(AssertionError error) {
                if (!disk.hasFailed()) {
                    verdict.found(error);
                }
            }
        };
        RecordingMachine recording = new RecordingMachine(state, "the " + build + " build on " + peer, listener);
        recordings.put(peer, recording);
        return recording;
    }

    /**
     * Returns whether the old build of an upgrade has halted at the version of the new one. A leader may raise the
     * version before it learns that a member has gone back. All later processes then have the new build.
     */
    boolean hasMetNewVersion(PeerId peer, Throwable cause) {
        Optional<Rollout> overtaken = upgrade.filter(rollout -> !states.containsKey(peer)
                && rollout.next().version() > rollout.old().version()
                && String.valueOf(cause.getMessage())
                        .contains("uses version " + rollout.next().version() + " of the application"));
        overtaken.ifPresent(rollout -> rollout.reached(rollout.next().version()));
        return overtaken.isPresent();
    }

    /** Returns whether the old build of an upgrade has applied a command without a rejection. */
    public boolean hasOldAccepted() {
        return hasOldAccepted;
    }

    /** Returns lines that may explain why this member has halted. */
    public String lastFailure(PeerId peer) {
        return Optional.ofNullable(recordings.get(peer))
                .map(RecordingMachine::lastFailure)
                .orElse("");
    }

    public void checkAtEnd(PeerId peer) {
        plan.checkAtEnd(Objects.requireNonNull(states.get(peer), "a machine of the old build, or none"));
    }
}
