// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.machine;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DecidingStateMachine;
import java.io.IOException;
import java.io.InputStream;

/**
 * The registers of {@link RegisterMachine} with semi-active replication. The leader decides a suffix for each appended
 * tag. Each replica counts its own decisions, so no two replicas decide the same.
 */
public final class DecidingRegisterMachine implements DecidingStateMachine {
    private final RegisterMachine registers = new RegisterMachine();
    private int decisions;

    /** Creates empty registers. */
    public DecidingRegisterMachine() {}

    @Override
    public Bytes decide(Bytes command) {
        return Bytes.ofUtf8(Integer.toString(++decisions));
    }

    @Override
    public Bytes apply(Command command, Bytes decision) {
        String text = command.payload().toUtf8();
        return registers.apply(text.startsWith("append ") ? decided(command, decision) : command);
    }

    RegisterMachine registers() {
        return registers;
    }

    private static Command decided(Command command, Bytes decision) {
        return new Command(
                command.index(),
                command.ordinal(),
                command.timeMillis(),
                command.seed(),
                command.session(),
                Bytes.ofUtf8(command.payload().toUtf8() + "/" + decision.toUtf8()));
    }

    @Override
    public Bytes query(Bytes query) {
        return registers.query(query);
    }

    @Override
    public Snapshot snapshot() {
        return registers.snapshot();
    }

    @Override
    public void restore(InputStream in) throws IOException {
        registers.restore(in);
    }

    /** Returns all registers in the order of their names. */
    @Override
    public String toString() {
        return registers.toString();
    }
}
