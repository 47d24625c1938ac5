// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException.Rejected;
import io.consenso.DecidingStateMachine;
import io.consenso.PeerId;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.ReplicatedState.Snapshot;
import io.consenso.StateMachine;
import io.consenso.testkit.history.History;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Reports everything that the user's state machine applies to the {@link AgreementCheck}. */
final class CheckedMachine<S extends ReplicatedState> {
    private final PeerId peer;
    private final S machine;
    private final AgreementCheck agreement;
    private final ToLongFunction<? super S> digest;
    private final Environment.StateSize size;
    private final Runnable capturing;
    private final IntConsumer raised;
    private int applied;
    private int version = 1;

    /**
     * Wraps a new state machine.
     *
     * @param size the bytes to add to snapshots and replies, to simulate a larger state
     * @param capturing runs before each snapshot and may throw
     * @param raised receives each new version of the group
     */
    CheckedMachine(
            PeerId peer,
            S machine,
            AgreementCheck agreement,
            ToLongFunction<? super S> digest,
            Environment.StateSize size,
            Runnable capturing,
            IntConsumer raised) {
        this.peer = peer;
        this.machine = machine;
        this.agreement = agreement;
        this.digest = digest;
        this.size = size;
        this.capturing = capturing;
        this.raised = raised;
    }

    S machine() {
        return machine;
    }

    int applied() {
        return applied;
    }

    ReplicatedState asReplicated() {
        if (machine instanceof DecidingStateMachine deciding) {
            return new Deciding(deciding);
        }
        if (machine instanceof PrimaryStateMachine primary) {
            return new Primary(primary);
        }
        return new Active((StateMachine) machine);
    }

    private void note(Command command, long operation, Bytes reply) {
        agreement.applied(peer, applied++, command, operation, reply, digest.applyAsLong(machine) + version);
    }

    /** Applies a command and reports the reply, or the exception, which must be the same on every replica, too. */
    private Bytes noted(Command command, long operation, Supplier<Bytes> application) {
        try {
            Bytes reply = application.get();
            note(command, operation, reply);
            return reply;
        } catch (Exception e) {
            note(command, operation, History.rejection(Rejected.by(e)));
            throw e;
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
            machine.versionRaised(to);
        }

        public void historyBegan(long timeMillis) {
            machine.historyBegan(timeMillis);
        }

        public void sessionExpired(long session, long timeMillis) {
            machine.sessionExpired(session, timeMillis);
        }

        public <T> Optional<T> feature(Class<T> type) {
            return machine.feature(type);
        }

        public Bytes query(Bytes query) {
            return machine.query(query);
        }

        public Snapshot snapshot() {
            capturing.run();
            Snapshot captured = machine.snapshot();
            int held = applied;
            long chain = agreement.chainOf(held);
            return new Snapshot() {
                @Override
                public void writeTo(OutputStream out) throws IOException {
                    DataOutputStream data = new DataOutputStream(out);
                    data.writeInt(held);
                    data.writeLong(chain);
                    data.write(new byte[size.bytes()]);
                    data.flush();
                    captured.writeTo(out);
                }

                @Override
                public void release() {
                    captured.release();
                }
            };
        }

        public void restore(InputStream in) throws IOException {
            DataInputStream data = new DataInputStream(in);
            int held = data.readInt();
            long chain = data.readLong();
            data.skipNBytes(size.bytes());
            machine.restore(in);
            applied = held;
            agreement.restored(peer, held, chain);
        }
    }

    private final class Active extends Shared implements StateMachine {
        private final StateMachine inner;

        Active(StateMachine inner) {
            this.inner = inner;
        }

        @Override
        public Bytes apply(Command command) {
            return size.padded(
                    noted(command, Tagged.operation(command.payload()), () -> inner.apply(Tagged.untagged(command))));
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
