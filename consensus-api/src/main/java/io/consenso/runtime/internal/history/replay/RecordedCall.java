// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.replay;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.ForeignText;
import io.consenso.Schema;
import io.consenso.WaitingTimer;
import io.consenso.runtime.internal.outcome.divergence.OutcomeObserver;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One call of the state machine, and what it has left behind.
 *
 * @param version the version of the application after the call
 * @param arguments what the description shows after the method, if the call has no command
 * @param rows the last value of each written row, by table and key; empty for a deletion
 * @param timers the last value of each timer; empty for a cancelled one
 * @param changes how often {@code Effects.digest} has got each value
 */
public record RecordedCall(
        long index,
        long timeMillis,
        int version,
        String method,
        String arguments,
        Optional<Command> command,
        Optional<String> firedTimer,
        Optional<Bytes> reply,
        Optional<String> rejection,
        Map<String, Map<Bytes, Optional<Bytes>>> rows,
        Map<String, Optional<WaitingTimer>> timers,
        List<Bytes> events,
        Map<Bytes, Integer> changes) {
    /** Describes how another call differs. As in a seal, the text of a rejection and the order of writes do not count. */
    Optional<String> differenceTo(RecordedCall other) {
        if (index != other.index
                || !method.equals(other.method)
                || !command.equals(other.command)
                || !reply.equals(other.reply)
                || rejection.isPresent() != other.rejection.isPresent()) {
            return Optional.of(this + ", but the other build has " + other);
        } else if (rows.equals(other.rows)
                && timers.equals(other.timers)
                && events.equals(other.events)
                && changes.equals(other.changes)) {
            return Optional.empty();
        }
        Map<Object, String> own = effects();
        Map<Object, String> others = other.effects();
        return Optional.of(this + "; only this build has " + firstOnlyIn(own, others) + ", and only the other one has "
                + firstOnlyIn(others, own));
    }

    private static String firstOnlyIn(Map<Object, String> effects, Map<Object, String> others) {
        return effects.keySet().stream()
                .filter(effect -> !others.containsKey(effect))
                .map(effects::get)
                .findFirst()
                .orElse("nothing");
    }

    /** Returns each effect with its description, which may be shortened. */
    private Map<Object, String> effects() {
        Map<Object, String> all = new LinkedHashMap<>();
        rows.forEach((table, written) -> written.forEach((key, value) -> all.put(
                List.of(table, key, value),
                "the row " + OutcomeObserver.showKey(key) + " of " + table + " = "
                        + value.map(RecordedCall::show).orElse("none"))));
        timers.forEach((name, timer) -> all.put(
                List.of(name, timer),
                "the timer " + ForeignText.quoted(name) + " = "
                        + timer.map(set -> show(set.command()) + " at " + set.millis())
                                .orElse("none")));
        for (int i = 0; i < events.size(); i++) {
            all.put(List.of(i, events.get(i)), "the event " + show(events.get(i)));
        }
        changes.forEach((change, count) -> all.put(List.of(change, count), "the change " + show(change)));
        return all;
    }

    private static String show(Bytes bytes) {
        return OutcomeObserver.show(bytes);
    }

    /** Returns one line. Shows the bytes of what the codecs cannot decode. */
    public String describe(Schema<?, ?, ?, ?> schema) {
        return "entry " + index + " at " + Instant.ofEpochMilli(timeMillis) + ": "
                + firedTimer
                        .map(name -> "timer " + ForeignText.quoted(name) + ": ")
                        .orElse("")
                + command.map(given -> show(schema.commands(), given.payload())).orElse(method + "(" + arguments + ")")
                + reply.map(bytes -> " -> " + show(schema.replies(), bytes)).orElse("")
                + rejection.map(text -> " rejected: " + ForeignText.line(text)).orElse("");
    }

    private static String show(Codec<?> codec, Bytes bytes) {
        try {
            Object value = codec.decode(bytes);
            return value instanceof Bytes ? show(bytes) : ForeignText.line(String.valueOf(value));
        } catch (RuntimeException _) {
            return show(bytes);
        }
    }

    @Override
    public String toString() {
        return describe(Schema.of(Codec.BYTES, Codec.BYTES));
    }
}
