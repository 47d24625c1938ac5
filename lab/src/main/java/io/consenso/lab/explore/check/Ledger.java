// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore.check;

import io.consenso.PeerId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The one order of the commands of a history, as its replicas have applied them. A command is a unique number, and the
 * state is the number of commands. So every check of an answer takes constant time.
 */
public final class Ledger {
    private final Map<Long, Integer> firstHistories = new HashMap<>();
    private final Consumer<Violation> violations;
    private final Map<Long, Long> commandAt = new HashMap<>();
    private final Map<Long, Long> positionOf = new HashMap<>();
    private final Set<Long> refused = new HashSet<>();
    private final Map<Long, Long> timers = new HashMap<>();
    private long seen;

    public Ledger(Consumer<Violation> violations) {
        this.violations = violations;
    }

    /** Returns the highest position that a client has seen. Requests that begin now must not see less. */
    public long seen() {
        return seen;
    }

    /** Checks a command that a replica has applied, or that is the last one in a snapshot that it has restored. */
    void applied(PeerId peer, long position, long command) {
        long known = commandAt.computeIfAbsent(position, _ -> command);
        long first = positionOf.computeIfAbsent(command, _ -> position);
        if (known != command) {
            violate(
                    Violation.Promise.DURABILITY,
                    peer + " has command " + command + " at position " + position + ", another replica had " + known);
        } else if (first != position) {
            violate(
                    Violation.Promise.EXACTLY_ONCE,
                    peer + " has command " + command + " at the positions " + first + " and " + position);
        }
        checkRefusal(command);
    }

    /** Checks the reply to a command. {@code seenBefore} is {@link #seen} at the time of the call. */
    public void written(PeerId peer, long command, long seenBefore, long position) {
        if (position <= seenBefore || !Objects.equals(commandAt.get(position), command)) {
            violate(
                    Violation.Promise.LINEARIZABILITY,
                    "command " + command + " on " + peer + " got position " + position + " after a client had seen "
                            + seenBefore);
        }
        seen = Math.max(seen, position);
    }

    /** Checks the reply to a query. */
    public void read(PeerId peer, String mode, long seenBefore, long position) {
        if (position < seenBefore) {
            violate(
                    Violation.Promise.LINEARIZABILITY,
                    "a " + mode + " read on " + peer + " saw " + position + " commands after a client had seen "
                            + seenBefore);
        }
        seen = Math.max(seen, position);
    }

    /** Records that a command has failed with an error that says that it is never applied. */
    public void refused(long command) {
        refused.add(command);
        checkRefusal(command);
    }

    /** Records that a replica has set a timer with this command. */
    void scheduled(long command, long atMillis) {
        timers.put(command, atMillis);
    }

    /** Checks the time at which a replica applies the command of a timer. One of a restored backup is unknown. */
    void fires(PeerId peer, long command, long timeMillis) {
        if (timeMillis < timers.getOrDefault(command, timeMillis)) {
            violate(Violation.Promise.TIMERS, "timer " + command + " fires early on " + peer);
        }
    }

    /** Returns the commands of the timers that have not fired. */
    public List<Long> unfired() {
        return timers.keySet().stream()
                .filter(command -> !isApplied(command))
                .sorted()
                .toList();
    }

    public boolean isApplied(long command) {
        return positionOf.containsKey(command);
    }

    private void checkRefusal(long command) {
        if (refused.contains(command) && positionOf.containsKey(command)) {
            violate(Violation.Promise.EXACTLY_ONCE, "command " + command + " was refused, but is applied");
        }
    }

    private void violate(Violation.Promise promise, String details) {
        violations.accept(new Violation(promise, details));
    }

    /**
     * Returns the history for the reply to a command that a replica of this history applies. It is the earlier one if the
     * replica applies the command again after a recovery, because it must then give the same reply.
     */
    public int historyOfReply(long command, int history) {
        return Math.min(history, firstHistories.computeIfAbsent(command, _ -> history));
    }
}
