// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import java.io.InputStream;

/** A state machine for tests that need only the log and the members. */
final class NoState implements StateMachine {
    @Override
    public Bytes apply(Command command) {
        return Bytes.EMPTY;
    }

    @Override
    public Bytes query(Bytes query) {
        return Bytes.EMPTY;
    }

    @Override
    public Snapshot snapshot() {
        return _ -> {};
    }

    @Override
    public void restore(InputStream in) {}
}
