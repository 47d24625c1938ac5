// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.simulate;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import io.consenso.coordination.service.CoordinationMachine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;

/**
 * A {@link CoordinationMachine} that compares its state with the other replicas before every fourth entry of the log.
 */
final class ComparedMachine implements StateMachine {
    private static final int COMPARED_EVERY = 4;

    final CoordinationMachine machine = new CoordinationMachine();
    private final Map<Long, Integer> states;
    private final Guarantees guarantees;
    private final boolean isOlderBuild;
    private long index;

    /**
     * @param states the checksum of the state before each compared entry; all replicas share this map
     * @param isOlderBuild whether it answers only the {@link ReleasedQueries}
     */
    ComparedMachine(Map<Long, Integer> states, Guarantees guarantees, boolean isOlderBuild) {
        this.states = states;
        this.guarantees = guarantees;
        this.isOlderBuild = isOlderBuild;
    }

    @Override
    public Bytes apply(Command command) {
        if (command.index() != index && command.index() % COMPARED_EVERY == 0) {
            int state = checksum();
            Integer other = states.putIfAbsent(command.index(), state);
            if (other != null && other != state) {
                guarantees.find("replicas differ before entry " + command.index());
            }
        }
        index = command.index();
        return machine.apply(command);
    }

    private int checksum() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            machine.snapshot().writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.wrap(out.toByteArray()).crc32c();
    }

    @Override
    public <T> Optional<T> feature(Class<T> type) {
        return machine.feature(type);
    }

    @Override
    public Bytes query(Bytes query) {
        return machine.query(isOlderBuild ? ReleasedQueries.knownPart(query) : query);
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
