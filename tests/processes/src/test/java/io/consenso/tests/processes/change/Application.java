// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.change;

import io.consenso.Bytes;
import io.consenso.StateMachine;

/** The part of {@link Shop} that all builds share. It is public because each build has its own class loader. */
public interface Application extends StateMachine {
    /** All orders have a lower id. */
    int IDS = 64;

    /** Returns the command that a caller with this build sends. */
    Bytes encode(Request request);

    /** What a request does to an order. Repeating a request has no further effect. */
    enum Action {
        PLACE,
        MOVE,
        CANCEL
    }

    /** A command in a form that no build changes. The kind is 0, 1 or 2, and selects a constant of each enum. */
    record Request(Action action, int id, int kind, int price, long delayMillis) {}
}
