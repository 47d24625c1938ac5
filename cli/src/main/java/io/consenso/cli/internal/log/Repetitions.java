// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal.log;

import io.consenso.runtime.internal.history.commandlog.LoggedCommand;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Finds the commands that have the same bytes as an earlier one. If they have an idempotency key, they are retries, which
 * the state machine has not applied again. Only the application knows the keys.
 */
public final class Repetitions {
    private static final int COMMANDS_MAX = 500_000;

    /** The first entry of each recent command, by its hash. The oldest comes first. */
    private final Map<UUID, Long> firstEntries = new LinkedHashMap<>();

    /** Records the next command of the log, and returns the entry of the one that it repeats. */
    public OptionalLong add(LoggedCommand command) {
        if (command.kind().isPresent()) {
            return OptionalLong.empty();
        }
        Long first = firstEntries.putIfAbsent(
                UUID.nameUUIDFromBytes(command.payload().toArray()), command.index());
        if (firstEntries.size() > COMMANDS_MAX) {
            firstEntries.remove(firstEntries.keySet().iterator().next());
        }
        return first == null ? OptionalLong.empty() : OptionalLong.of(first);
    }
}
