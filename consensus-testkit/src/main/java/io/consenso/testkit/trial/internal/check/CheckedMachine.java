// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.ConsensusException.Rejected;
import io.consenso.DecidingStateMachine;
import io.consenso.DiskState;
import io.consenso.EffectSource;
import io.consenso.MigratingState;
import io.consenso.PeerId;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.ReplicatedState.Snapshot;
import io.consenso.StateMachine;
import io.consenso.StateView;
import io.consenso.ViewableState;
import io.consenso.internal.disk.PresumedDiskError;
import io.consenso.testkit.history.History;
import io.consenso.testkit.trial.internal.environment.Application;
import io.consenso.testkit.trial.internal.environment.Environment;
import io.consenso.testkit.trial.internal.environment.StateDisks;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Reports everything that the user's state machine applies to the {@link AgreementCheck} and the {@link EffectsCheck}. */
public final class CheckedMachine<S extends ReplicatedState> {
    /** A query that only takes memory. The user's state machine does not see it. */
    public static final Bytes BALLAST = Bytes.ofUtf8("a trial's ballast ".repeat(256));

    /** The file that the trial adds to a snapshot that is a directory. */
    private static final String HEADER = "trial-header";

    private static final Bytes CORRUPTION = Bytes.ofUtf8("corrupted by the trial");

    private final PeerId peer;
    private final S machine;
    private final Checks<S> checks;
    private final AgreementCheck agreement;
    private final StateDisks.Disk disk;
    private final CheckedEffects effects;
    private final IntConsumer raised;
    private int applied;
    private int version = 1;
    private @Nullable LongConsumer corruptsReply;
    private boolean corruptsState;
    private LoadFault loadFault = () -> {};

    /** Runs before a snapshot is restored or the files of a state are opened. It may block. */
    public interface LoadFault {
        void inject() throws IOException;
    }

    /**
     * What all state machines of a group share.
     *
     * @param digest runs the checks of the state, and returns the value that replicas compare
     * @param size the bytes to add to snapshots and replies, to simulate a larger state
     */
    public record Checks<S>(
            AgreementCheck agreement,
            EffectsCheck effects,
            ToLongFunction<S> digest,
            Environment.StateSize size,
            Application application) {}

    /**
     * Wraps a new state machine.
     *
     * @param raised receives each new version of the group
     */
    public CheckedMachine(PeerId peer, S machine, Checks<S> checks, StateDisks.Disk disk, IntConsumer raised) {
        this.peer = peer;
        this.machine = machine;
        this.checks = checks;
        this.disk = disk;
        this.raised = raised;
        agreement = checks.agreement();
        effects = new CheckedEffects(peer, checks.effects());
    }

    /** Gives the replica a wrong reply to the next command of a client, and reports the index of its entry. */
    public void corruptReply(LongConsumer index) {
        corruptsReply = index;
    }

    /** Makes the bytes wrong by which the replica digests its whole state. */
    public void corruptState() {
        corruptsState = true;
    }

    public void beforeLoad(LoadFault fault) {
        loadFault = fault;
    }

    public S machine() {
        return machine;
    }

    public int applied() {
        return applied;
    }

    public ReplicatedState asReplicated() {
        return switch (machine) {
            case DecidingStateMachine deciding -> new Deciding(deciding);
            case PrimaryStateMachine primary -> new Primary(primary);
            case StateMachine active -> new Active(active);
        };
    }

    private void note(Command command, long tag, long operation, Bytes reply, boolean hasThrown) {
        disk.replies();
        agreement.applied(
                peer, applied++, command, operation, reply, checks.digest().applyAsLong(machine) + version);
        effects.endStep(Optional.of(new EffectsCheck.Cause(command, tag, operation)), hasThrown);
    }

    /** Applies a command and reports the reply, or the exception, which must be the same on every replica, too. */
    private Bytes noted(Command command, long tag, Supplier<Bytes> application) {
        long operation = checks.effects().operation(tag);
        effects.beginStep();
        Bytes reply;
        try {
            reply = disk.applying(command, application);
        } catch (Exception e) {
            if (!disk.haltsFor(e, machine)) {
                note(command, tag, operation, History.rejection(Rejected.by(e)), true);
            }
            throw e;
        }
        if (disk.halts(machine)) {
            return reply;
        }
        note(command, tag, operation, reply, false);
        if (corruptsReply == null || tag < 0) {
            return reply;
        }
        corruptsReply.accept(command.index());
        corruptsReply = null;
        return Bytes.concat(List.of(CORRUPTION, reply));
    }

    /** Returns what a snapshot must keep of this object. */
    private Bytes header() {
        return Bytes.wrap(ByteBuffer.allocate(
                        Integer.BYTES + 2 * Long.BYTES + checks.size().bytes())
                .putInt(applied)
                .putLong(agreement.chainOf(applied))
                .putLong(effects.position())
                .array());
    }

    private void restoreHeader(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        applied = data.readInt();
        agreement.restored(peer, applied, data.readLong());
        effects.restore(data.readLong());
        data.skipNBytes(checks.size().bytes());
        disk.hasSnapshot();
    }

    private void mayCorrupt(OutputStream out) throws IOException {
        if (corruptsState) {
            CORRUPTION.writeTo(out);
        }
    }

    /** The methods that all styles of replication share. */
    abstract class Shared {
        public void versionRaised(int to) {
            if (to <= version) {
                throw new AssertionError("the version sinks from " + version + " to " + to);
            }
            version = to;
            raised.accept(to);
            Notice rise = new Notice.Rise(to);
            agreement.noticed(applied, rise);
            effects.beginStep();
            machine.versionRaised(to);
            if (!disk.halts(machine)) {
                effects.endRise(rise);
            }
        }

        public void historyBegan(long timeMillis) {
            step(new Notice.HistoryStart(timeMillis), () -> machine.historyBegan(timeMillis));
        }

        public void sessionExpired(long session, long timeMillis) {
            step(new Notice.Expiry(session, timeMillis), () -> machine.sessionExpired(session, timeMillis));
        }

        private void step(Notice notice, Runnable call) {
            agreement.noticed(applied, notice);
            try {
                step(call);
            } finally {
                effects.keepCalls(notice);
            }
        }

        private void step(Runnable call) {
            effects.beginStep();
            try {
                call.run();
            } catch (Exception e) {
                if (!disk.haltsFor(e, machine)) {
                    effects.endStep(Optional.empty(), true);
                }
                throw e;
            }
            if (!disk.halts(machine)) {
                effects.endStep(Optional.empty(), false);
            }
        }

        public <T> Optional<T> feature(Class<T> type) {
            return machine.feature(type).map(found -> type.cast(checked(type, found)));
        }

        private Object checked(Class<?> type, Object feature) {
            if (type == DiskState.class) {
                DiskState files = (DiskState) feature;
                return PresumedDiskError.isReportedBy(files) ? new ReportingFiles(files) : new CheckedFiles(files);
            }
            if (type == ViewableState.class) {
                return (ViewableState) index -> new SlowView(((ViewableState) feature).view(index));
            }
            if (type == MigratingState.class) {
                return new CheckedMigration((MigratingState) feature, this::step);
            }
            return type == EffectSource.class ? effects.attaching((EffectSource) feature) : feature;
        }

        public Bytes query(Bytes query) {
            return query.equals(BALLAST) ? Bytes.EMPTY : machine.query(query);
        }

        public Snapshot snapshot() {
            checks.application().captures();
            disk.hasSnapshot();
            Snapshot captured = machine.snapshot();
            Bytes header = header();
            return new Snapshot() {
                @Override
                public void writeTo(OutputStream out) throws IOException {
                    header.writeTo(out);
                    captured.writeTo(out);
                    mayCorrupt(out);
                }

                @Override
                public void release() {
                    captured.release();
                }
            };
        }

        public void restore(InputStream in) throws IOException {
            loadFault.inject();
            restoreHeader(in);
            machine.restore(in);
        }
    }

    private final class ReportingFiles extends CheckedFiles {
        ReportingFiles(DiskState files) {
            super(files);
        }

        @Override
        public Optional<IOException> diskError() {
            return files.diskError();
        }
    }

    private class CheckedFiles implements DiskState {
        final DiskState files;

        CheckedFiles(DiskState files) {
            this.files = files;
        }

        @Override
        public void open(Path live) throws IOException {
            loadFault.inject();
            applied = 0;
            effects.restore(0);
            Path header = live.resolve(HEADER);
            if (Files.exists(header)) {
                restoreHeader(new ByteArrayInputStream(Files.readAllBytes(header)));
                Files.delete(header);
            }
            disk.opened(live);
            files.open(live);
        }

        @Override
        public void capture(Path target) throws IOException {
            checks.application().captures();
            disk.hasSnapshot();
            files.capture(target);
            Files.write(target.resolve(HEADER), header().toArray());
        }

        @Override
        public boolean isImmutable(String name) {
            return !name.equals(HEADER) && files.isImmutable(name);
        }

        @Override
        public boolean isIntact(String name, Path file) throws IOException {
            return name.equals(HEADER) || files.isIntact(name, file);
        }

        @Override
        public boolean prepareCapture() throws IOException {
            return files.prepareCapture();
        }

        @Override
        public void entryApplied() throws IOException {
            disk.entryApplied(files);
        }

        @Override
        public int directoriesFrom() {
            return files.directoriesFrom();
        }

        @Override
        public void close() throws IOException {
            files.close();
        }
    }

    /** A view whose queries sometimes take long, so that commands, installations and the end of the replica meet them. */
    private final class SlowView implements StateView {
        private final StateView view;

        SlowView(StateView view) {
            this.view = view;
        }

        @Override
        public Bytes query(Bytes query) {
            checks.application().scans(peer);
            return query.equals(BALLAST) ? Bytes.EMPTY : view.query(query);
        }

        @Override
        public boolean writeTo(OutputStream out) throws IOException {
            boolean isWritten = view.writeTo(out);
            if (isWritten) {
                mayCorrupt(out);
            }
            return isWritten;
        }

        @Override
        public <T> Optional<T> feature(Class<T> type) {
            return view.feature(type);
        }

        @Override
        public void release() {
            view.release();
        }
    }

    private final class Active extends Shared implements StateMachine {
        private final StateMachine inner;

        Active(StateMachine inner) {
            this.inner = inner;
        }

        @Override
        public Bytes apply(Command command) {
            return checks.size()
                    .padded(noted(
                            command, Tagged.operation(command.payload()), () -> inner.apply(Tagged.untagged(command))));
        }

        @Override
        public Optional<Codec<?>> admissionCodec() {
            return inner.admissionCodec().map(Tagged::codec);
        }
    }

    private final class Deciding extends Shared implements DecidingStateMachine {
        private final DecidingStateMachine inner;

        Deciding(DecidingStateMachine inner) {
            this.inner = inner;
        }

        @Override
        public Bytes decide(Bytes command) {
            return inner.decide(Tagged.content(command));
        }

        @Override
        public Bytes apply(Command command, Bytes decision) {
            long operation = Tagged.operation(command.payload());
            agreement.decided(peer, operation, decision);
            return noted(command, operation, () -> inner.apply(Tagged.untagged(command), decision));
        }
    }

    private final class Primary extends Shared implements PrimaryStateMachine {
        private final PrimaryStateMachine inner;

        Primary(PrimaryStateMachine inner) {
            this.inner = inner;
        }

        @Override
        public Executed execute(Command request) {
            return tagged(request, inner.execute(Tagged.untagged(request)));
        }

        @Override
        public List<Executed> execute(List<Command> requests) {
            List<Executed> outcomes =
                    inner.execute(requests.stream().map(Tagged::untagged).toList());
            List<Executed> tagged = new ArrayList<>();
            for (int i = 0; i < outcomes.size(); i++) {
                tagged.add(tagged(requests.get(i), outcomes.get(i)));
            }
            return tagged;
        }

        /** Returns an update that is never empty, so that the check sees every request. */
        private static Executed tagged(Command request, Executed executed) {
            return new Executed(Tagged.update(request, executed.update(), executed.reply()), executed.reply());
        }

        @Override
        public void applyUpdate(Bytes update) {
            Tagged.Update tagged = Tagged.Update.of(update);
            noted(tagged.asCommand(), tagged.operation(), () -> {
                if (!tagged.update().isEmpty()) {
                    inner.applyUpdate(tagged.update());
                }
                return tagged.reply();
            });
        }
    }
}
