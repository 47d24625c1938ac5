// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal.log;

import io.consenso.runtime.internal.history.commandlog.LoggedCommand;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Finds the commands that have the same bytes as an earlier one. If they have an idempotency key that had not expired,
 * they are retries, which the state machine has not applied again. Only the application knows the keys and their retention.
 */
public final class Repetitions {
    private static final int COMMANDS_MAX = 500_000;

    /** The last occurrence of each recent command, by its hash. The oldest comes first. */
    private final Map<UUID, Earlier> latest = new LinkedHashMap<>();

    /** A command that a later one repeats. */
    public record Earlier(long index, long timeMillis) {}

    /** Records the next command of the log, and returns the one that it repeats. */
    public Optional<Earlier> add(LoggedCommand command) {
        if (command.kind().isPresent()) {
            return Optional.empty();
        }
        UUID hash = UUID.nameUUIDFromBytes(command.payload().toArray());
        Earlier earlier = latest.remove(hash);
        latest.put(hash, new Earlier(command.index(), command.timeMillis()));
        if (latest.size() > COMMANDS_MAX) {
            latest.remove(latest.keySet().iterator().next());
        }
        return Optional.ofNullable(earlier);
    }
}
