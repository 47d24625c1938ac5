// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.Command;
import java.util.Optional;

/**
 * A call that has changed a state machine.
 *
 * @param place names the call equally on all replicas and in every replay
 * @param command empty for a method without a reply, such as {@code sessionExpired}
 */
public record Call(String place, Optional<Command> command, Outcome outcome) {
    public static Call of(Command command, Outcome outcome) {
        return new Call("command " + command.ordinal() + " of entry " + command.index(), Optional.of(command), outcome);
    }

    /** Returns the place, and what the state machine has received besides the payload. */
    String circumstances() {
        return place
                + command.map(given -> " (" + (given.session() == 0 ? "a timer" : "session " + given.session())
                                + ", time " + given.timeMillis() + ", seed " + given.seed() + ")")
                        .orElse("");
    }
}
