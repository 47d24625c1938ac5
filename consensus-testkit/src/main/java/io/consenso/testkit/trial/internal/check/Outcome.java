// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.Bytes;
import io.consenso.Effects;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * What a call of a state machine has returned and left behind.
 *
 * @param reply empty if the call threw
 * @param thrown the exception, for readers; a new build may word it differently
 * @param timers the timers that it has set, or else cancelled, by name
 * @param writes what it has passed to {@link Effects#digest}, as text; empty if that is unknown
 */
public record Outcome(
        Optional<Bytes> reply,
        String thrown,
        List<Bytes> events,
        SortedMap<String, Optional<Timer>> timers,
        Optional<List<String>> writes) {

    /** The time of a timer or the length of a lease, and its command. */
    public record Timer(long millis, Bytes command, boolean isLease) {}

    /** Returns a reply without effects. */
    public static Outcome of(Bytes reply) {
        return new Outcome(Optional.of(reply), "", List.of(), Collections.emptySortedMap(), Optional.empty());
    }

    /** Returns the outcome of a call that threw. Its effects are undone. */
    public static Outcome ofThrown(String thrown) {
        return new Outcome(Optional.empty(), thrown, List.of(), Collections.emptySortedMap(), Optional.empty());
    }

    /** Returns whether replicas with these two outcomes agree. The order of the writes does not matter. */
    public boolean matches(Outcome other) {
        return reply.equals(other.reply)
                && events.equals(other.events)
                && timers.equals(other.timers)
                && (writes.isEmpty()
                        || other.writes.isEmpty()
                        || counted(writes.get()).equals(counted(other.writes.get())));
    }

    private static Map<String, Long> counted(List<String> values) {
        return values.stream().collect(Collectors.groupingBy(value -> value, Collectors.counting()));
    }

    /** Returns a line for the reply and for each effect. */
    public List<String> describe(Decoding decoding) {
        List<String> lines = new ArrayList<>();
        lines.add(reply.map(bytes -> "replies " + decoding.reply(bytes)).orElse("throws " + thrown));
        events.forEach(event -> lines.add("emits " + decoding.event(event)));
        timers.forEach((name, timer) ->
                lines.add(timer.map(set -> (set.isLease() ? "sets the lease timer \"" : "sets the timer \"") + name
                                + "\" for " + set.millis() + " to " + decoding.command(set.command()))
                        .orElse("cancels the timer \"" + name + "\"")));
        writes.filter(all -> !all.isEmpty()).ifPresent(all -> lines.add("writes " + String.join(", ", all)));
        return lines;
    }
}
