// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination.trial;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import io.consenso.coordination.service.CoordinationMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A {@link CoordinationMachine} that compares its state with the other replicas before every fourth entry of the log.
 */
final class ComparedMachine implements StateMachine {
    private static final int COMPARED_EVERY = 4;

    final CoordinationMachine machine = new CoordinationMachine();
    private final Map<Long, Integer> states;
    private final Guarantees guarantees;
    private final BooleanSupplier forgetsEvents;
    private long index;

    /**
     * @param states the checksum of the state before each compared entry; all replicas share this map
     * @param forgetsEvents whether it restores its own snapshot before the next entry, which leaves a gap in its events
     */
    ComparedMachine(Map<Long, Integer> states, Guarantees guarantees, BooleanSupplier forgetsEvents) {
        this.forgetsEvents = forgetsEvents;
        this.states = states;
        this.guarantees = guarantees;
    }

    @Override
    public Bytes apply(Command command) {
        if (command.index() != index && command.index() % COMPARED_EVERY == 0) {
            int state = Bytes.wrap(state()).crc32c();
            Integer other = states.putIfAbsent(command.index(), state);
            if (other != null && other != state) {
                guarantees.find("replicas differ before entry " + command.index());
            }
        }
        if (command.index() != index && forgetsEvents.getAsBoolean()) {
            restoreOwnState();
        }
        index = command.index();
        return machine.apply(command);
    }

    private void restoreOwnState() {
        try {
            machine.restore(new ByteArrayInputStream(state()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private byte[] state() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            machine.snapshot().writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    @Override
    public void historyBegan(long timeMillis) {
        machine.historyBegan(timeMillis);
    }

    @Override
    public <T> Optional<T> feature(Class<T> type) {
        return machine.feature(type);
    }

    @Override
    public Bytes query(Bytes query) {
        return machine.query(query);
    }

    @Override
    public Snapshot snapshot() {
        return machine.snapshot();
    }

    @Override
    public void restore(InputStream in) throws IOException {
        machine.restore(in);
    }
}
