// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.DecidingStateMachine;
import io.consenso.DiskState;
import io.consenso.Effects;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.ReplicatedState.Snapshot;
import io.consenso.StateMachine;
import io.consenso.testkit.history.History;
import io.consenso.testkit.history.Model;
import io.consenso.testkit.history.Operation;
import io.consenso.testkit.machine.Standalone;
import io.consenso.testkit.simulation.TemporaryFiles;
import io.consenso.testkit.trial.internal.environment.Build;
import io.consenso.testkit.trial.internal.environment.Machines;
import io.consenso.testkit.trial.internal.environment.Rollout;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The application's state machine as a model that only moves forward, so it needs no snapshots. A state is the number of
 * commands since {@link #initial}, which starts a new state machine.
 *
 * <p>In an upgrade, the new build is the model. The old one runs beside it until the version rises. It may answer a
 * query in another way, but each command must have the same outcome, also one that snapshots have kept from the other
 * build. From time to time, each restores a snapshot of the other one.
 */
final class ReplayedMachine implements Model<Integer>, AutoCloseable {
    private static final int COMMANDS_BEFORE_EXCHANGE = 8;

    private final Machines<?> machines;
    private final Optional<Rollout> rollout;
    private final AgreementCheck agreement;
    private final EffectsCheck effects;
    private final TemporaryFiles files = new TemporaryFiles();
    private final Deque<EffectCall> expected = new ArrayDeque<>();
    private final Deque<Map.Entry<Notice, Integer>> notices = new ArrayDeque<>();

    /** The last reply of the model to each operation that it does not explain. */
    private final Map<Long, Bytes> otherReplies = new HashMap<>();

    /** The model is the last one. */
    private final List<Running> running = new ArrayList<>();

    private int commands;
    private long index;
    private int version;

    private record Running(ReplicatedState state, Standalone driver, int versionMax) {}

    ReplayedMachine(Machines<?> machines, Optional<Rollout> rollout, AgreementCheck agreement, EffectsCheck effects) {
        this.machines = machines;
        this.rollout = rollout;
        this.agreement = agreement;
        this.effects = effects;
    }

    @Override
    public Integer initial() {
        close();
        if (rollout.isEmpty()) {
            start(machines.factory().apply(() -> TemporaryFiles.create(files.newPath())), Integer.MAX_VALUE);
        } else {
            Comparison both = new Comparison();
            Build old = rollout.get().old();
            start(new RecordingMachine(old.machines().get(), "the old build alone", both), old.version());
            start(
                    new RecordingMachine(rollout.get().next().machines().get(), "the new build alone", both),
                    Integer.MAX_VALUE);
        }
        notices.clear();
        notices.addAll(agreement.notices().entrySet());
        commands = 0;
        index = 0;
        version = 1;
        return commands;
    }

    private void start(ReplicatedState state, int versionMax) {
        Standalone driver = new Standalone(state, new RecordedEffects());
        running.add(new Running(state, driver, versionMax));
        driver.open(files::newPath);
    }

    /** Takes the next notice that the group had before the command at this place. Returns false if there is none. */
    boolean takesNotice(int place) {
        if (notices.isEmpty() || notices.getFirst().getValue() > place) {
            return false;
        }
        Notice notice = notices.removeFirst().getKey();
        if (notice instanceof Notice.Rise rise) {
            version = rise.version();
            if (version > running.getFirst().versionMax()) {
                running.removeFirst().driver().close();
            }
        }
        running.forEach(each -> tell(each, notice));
        return true;
    }

    private void tell(Running on, Notice notice) {
        expected.clear();
        expected.addAll(effects.callsOf(notice));
        try {
            switch (notice) {
                case Notice.Rise(int raised) -> on.driver().raise(raised);
                case Notice.Expiry(long session, long timeMillis) -> on.state().sessionExpired(session, timeMillis);
                case Notice.HistoryStart(long timeMillis) -> on.state().historyBegan(timeMillis);
            }
        } catch (RuntimeException _) {
            // The replicas have met the same exception, and have continued.
        }
        on.driver().entryApplied();
    }

    /**
     * Lets each build restore a snapshot of the other one, after 8, 16, 32 and so on commands. Only some runs make the
     * replicas do that.
     */
    private void mayExchangeSnapshots() {
        boolean isDue = commands >= COMMANDS_BEFORE_EXCHANGE && Integer.bitCount(commands) == 1;
        if (isDue && running.size() == 2 && running.stream().allMatch(this::writesStreams)) {
            try {
                Bytes ofOld = snapshot(running.get(0));
                Bytes ofNew = snapshot(running.get(1));
                running.get(0).state().restore(new ByteArrayInputStream(ofNew.toArray()));
                running.get(1).state().restore(new ByteArrayInputStream(ofOld.toArray()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private boolean writesStreams(Running build) {
        return build.state()
                .feature(DiskState.class)
                .map(disk -> version < disk.directoriesFrom())
                .orElse(true);
    }

    private static Bytes snapshot(Running of) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Snapshot captured = of.state().snapshot();
        try {
            captured.writeTo(out);
        } finally {
            captured.release();
        }
        return Bytes.wrap(out.toByteArray());
    }

    @Override
    public Step<Integer> step(Integer state, Operation operation) {
        if (running.isEmpty() || state != commands) {
            throw new IllegalStateException("the state machine cannot go back");
        }
        boolean isCommand = operation.kind() == Operation.Kind.COMMAND;
        List<Bytes> replies = new ArrayList<>();
        running.forEach(each -> replies.add(isCommand ? applyEntry(each, operation) : query(each, operation)));
        Bytes own = replies.getLast();
        Optional<Bytes> fitting = (isCommand ? List.of(own) : replies)
                .stream().filter(reply -> explains(operation, reply)).findFirst();
        if (fitting.isEmpty()) {
            otherReplies.put(operation.id(), own);
        }
        if (isCommand) {
            commands++;
            mayExchangeSnapshots();
        }
        return Step.of(commands, fitting.orElse(own));
    }

    /** A new build may word a rejection differently. */
    @Override
    public boolean explains(Operation operation, Bytes modelReply) {
        return operation.reply().equals(modelReply)
                || (rollout.isPresent() && operation.isRejected() && isRejection(modelReply));
    }

    private static boolean isRejection(Bytes reply) {
        return reply.toUtf8()
                .startsWith(
                        History.rejection(new ConsensusException.Rejected("")).toUtf8());
    }

    /** Returns lines with the request and both replies in full, if the model has given another reply than the group. */
    String describeReplies(Operation operation) {
        Bytes own = otherReplies.get(operation.id());
        if (own == null || operation.outcome() != Operation.Outcome.OK) {
            return "";
        }
        Decoding decoding = Decoding.of(running.getLast().state());
        String request = operation.kind() == Operation.Kind.COMMAND
                ? "applies " + decoding.command(operation.asked())
                : "is asked " + decoding.query(operation.asked());
        Function<Bytes, List<String>> lines =
                reply -> List.of(request, "replies " + (isRejection(reply) ? Decoding.NONE : decoding).reply(reply));
        return new Outcomes.Source("the group", decoding).describe(lines.apply(operation.reply()))
                + new Outcomes.Source(rollout.isPresent() ? "the new build alone" : "the state machine alone", decoding)
                        .describe(lines.apply(own));
    }

    private Bytes query(Running on, Operation operation) {
        try {
            return on.driver().query(operation.asked(), index);
        } catch (Exception e) {
            return History.rejection(ConsensusException.Rejected.by(e));
        }
    }

    private Bytes applyEntry(Running on, Operation operation) {
        Bytes reply = apply(on.state(), operation);
        on.driver().entryApplied();
        return reply;
    }

    private Bytes apply(ReplicatedState state, Operation operation) {
        Applied applied = agreement.appliedAs(operation.id()).orElseThrow();
        Command command = Tagged.with(applied.command(), operation.asked());
        index = command.index();
        expected.clear();
        expected.addAll(effects.callsOf(operation.id()));
        try {
            return switch (state) {
                case DecidingStateMachine deciding ->
                    deciding.apply(command, applied.decision().orElseThrow());
                case PrimaryStateMachine primary -> {
                    PrimaryStateMachine.Executed executed = primary.execute(command);
                    if (!executed.update().isEmpty()) {
                        primary.applyUpdate(executed.update());
                    }
                    yield executed.reply();
                }
                case StateMachine active -> active.apply(command);
            };
        } catch (Exception e) {
            return History.rejection(ConsensusException.Rejected.by(e));
        }
    }

    @Override
    public void close() {
        try (files) {
            running.forEach(each -> each.driver().close());
        } finally {
            running.clear();
        }
    }

    /** Throws {@link AssertionError} from the call in which two builds differ. */
    private static final class Comparison implements RecordingMachine.Listener {
        private final Outcomes outcomes = new Outcomes(this::failed);

        @Override
        public void ended(Outcomes.Source source, Call call) {
            outcomes.add(source, call);
        }

        @Override
        public boolean reaches(int version) {
            return outcomes.reaches(version);
        }

        @Override
        public void failed(AssertionError error) {
            throw error;
        }
    }

    /** Ends each call as it ended in the group, where {@link EffectsCheck} has checked it. */
    private final class RecordedEffects implements Effects {
        @Override
        public void emit(Bytes event) {
            next(EffectCall.Emit.class);
        }

        @Override
        public void schedule(String name, long atMillis, Bytes command) {
            next(EffectCall.Schedule.class);
        }

        @Override
        public void scheduleLease(String name, long leaseMillis, Bytes command) {
            next(EffectCall.Schedule.class);
        }

        @Override
        public boolean cancel(String name) {
            return next(EffectCall.Cancel.class);
        }

        @Override
        public void digest(Bytes change) {}

        /** Another build may have made the calls of different kinds in another order. */
        private boolean next(Class<? extends EffectCall> kind) {
            EffectCall call = expected.stream()
                    .filter(made -> kind.isInstance(made) || made instanceof EffectCall.Refused)
                    .findFirst()
                    .orElse(null);
            expected.remove(call);
            if (call instanceof EffectCall.Refused refused) {
                throw refused.thrown();
            }
            return call instanceof EffectCall.Cancel cancel && cancel.wasSet();
        }
    }
}
