// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DecidingStateMachine;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.spi.Surroundings;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/**
 * Makes each call of an application's state in the {@link Surroundings} of the thread that has created this object.
 *
 * @param <S> the style
 */
abstract class SurroundedState<S extends ReplicatedState> {
    final S state;
    final Surroundings surroundings = Surroundings.capture();

    private SurroundedState(S state) {
        this.state = state;
    }

    public void sessionExpired(long session, long timeMillis) {
        surroundings.run(() -> state.sessionExpired(session, timeMillis));
    }

    /** {@code start()} calls this method and {@link #restore} on the thread of the application. */
    public void versionRaised(int version) {
        surroundings.runKeepingInterrupt(() -> state.versionRaised(version));
    }

    public void historyBegan(long timeMillis) {
        surroundings.run(() -> state.historyBegan(timeMillis));
    }

    public Bytes query(Bytes query) {
        return surroundings.call(() -> state.query(query));
    }

    public ReplicatedState.Snapshot snapshot() {
        ReplicatedState.Snapshot captured = surroundings.call(state::snapshot);
        return new ReplicatedState.Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                surroundings.run(() -> captured.writeTo(out));
            }

            @Override
            public void release() {
                surroundings.run(() -> captured.release());
            }
        };
    }

    public void restore(InputStream in) throws IOException {
        surroundings.runKeepingInterrupt(() -> state.restore(in));
    }

    /** For active replication. */
    static final class Active extends SurroundedState<StateMachine> implements StateMachine {
        Active(StateMachine state) {
            super(state);
        }

        @Override
        public Bytes apply(Command command) {
            return surroundings.call(() -> state.apply(command));
        }
    }

    /** For semi-active replication. */
    static final class Deciding extends SurroundedState<DecidingStateMachine> implements DecidingStateMachine {
        Deciding(DecidingStateMachine state) {
            super(state);
        }

        @Override
        public Bytes decide(Bytes command) {
            return surroundings.call(() -> state.decide(command));
        }

        @Override
        public Bytes apply(Command command, Bytes decision) {
            return surroundings.call(() -> state.apply(command, decision));
        }
    }

    /** For passive replication. */
    static final class Primary extends SurroundedState<PrimaryStateMachine> implements PrimaryStateMachine {
        Primary(PrimaryStateMachine state) {
            super(state);
        }

        @Override
        public Executed execute(Command request) {
            return surroundings.call(() -> state.execute(request));
        }

        @Override
        public List<Executed> execute(List<Command> requests) {
            return surroundings.call(() -> state.execute(requests));
        }

        @Override
        public void applyUpdate(Bytes update) {
            surroundings.run(() -> state.applyUpdate(update));
        }
    }
}
