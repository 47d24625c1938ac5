// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.archivetrial;

import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.Schema;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/**
 * The commands of the trial's application, and a record of every state that they have led to. Each state has a hash and knows
 * the state before it, so the histories form a tree. The record uses neither the log nor the archive.
 *
 * <p>A command changes a row or a timer at random, and emits the hash of the new state. Each timer has a row with its command.
 */
final class Chronicle {
    static final Schema<String, String, String, String> SCHEMA =
            Schema.of(Codec.UTF8, Codec.UTF8).withQueries(Codec.UTF8).withEvents(Codec.UTF8);
    static final String REJECTED = "rejected";
    private static final String HASH = "hash";
    private static final String TIMER = "timer/";

    private final Map<String, State> states = new HashMap<>();
    private final List<String> mistakes = new ArrayList<>();
    private Optional<State> restored = Optional.empty();
    private long firedTimers;

    /** The rows after the command with this index and time. */
    record State(long index, long timeMillis, int version, Map<String, String> rows, String before) {
        static final State EMPTY = new State(0, 0, 1, Map.of(), "");

        String hash() {
            return rows.getOrDefault(HASH, "");
        }

        /** Returns the timers in the order of their names, as {@link Chronicle#text} shows them. */
        List<String> timers() {
            return rows.values().stream()
                    .filter(value -> value.startsWith(TIMER))
                    .toList();
        }
    }

    /** The rows of a state machine. Each value begins with the version, which a migration replaces. */
    record Stored(int version, Map<String, String> rows, BiConsumer<String, Optional<String>> write) {}

    static String convert(String value, int version) {
        return version + value.substring(1);
    }

    static String text(String timer, boolean isLease, long millis) {
        return timer + (isLease ? " after " : " at ") + millis;
    }

    String apply(String command, Stored stored, CommandContext<String, String> context) {
        if (command.equals(REJECTED)) {
            context.emit(command);
            throw new ConsensusException.Rejected(command);
        }
        Map<String, String> rows = read(stored);
        String before = rows.getOrDefault(HASH, "");
        String key = command.startsWith(TIMER) ? fire(command, rows) : change(command, rows, context);
        long index = context.command().index();
        String all = rows + " " + context.timeMillis() + " " + context.random().nextLong();
        String hash = index + ":" + Integer.toHexString(all.hashCode());
        rows.put(HASH, hash);
        for (String changed : List.of(key, HASH)) {
            stored.write()
                    .accept(changed, Optional.ofNullable(rows.get(changed)).map(value -> stored.version() + value));
        }
        context.emit(hash);
        states.putIfAbsent(hash, new State(index, context.timeMillis(), stored.version(), rows, before));
        return hash;
    }

    private String fire(String command, Map<String, String> rows) {
        String name = command.substring(0, command.indexOf(' '));
        firedTimers++;
        if (!rows.remove(name, command)) {
            mistakes.add(command + " fires, but does not wait");
        }
        return name;
    }

    private static String change(String command, Map<String, String> rows, CommandContext<String, String> context) {
        RandomGenerator random = context.random();
        int kind = random.nextInt(8);
        String key = kind < 4 ? TIMER + random.nextInt(10) : "row/" + random.nextInt(30);
        long delay = 1L << random.nextInt(6, 24);
        rows.remove(key);
        switch (kind) {
            case 0 -> context.cancel(key);
            case 1 -> context.scheduleLease(key, delay, rows.computeIfAbsent(key, name -> text(name, true, delay)));
            case 2, 3 -> {
                long due = context.timeMillis() + delay;
                context.schedule(key, due, rows.computeIfAbsent(key, name -> text(name, false, due)));
            }
            case 4 -> {}
            default -> rows.put(key, command.strip());
        }
        return key;
    }

    private Map<String, String> read(Stored stored) {
        Map<String, String> rows = new TreeMap<>();
        stored.rows().forEach((key, value) -> {
            if (value.charAt(0) != '0' + stored.version()) {
                mistakes.add(key + " is " + value + " in version " + stored.version());
            }
            rows.put(key, value.substring(1));
        });
        State known = states.getOrDefault(rows.getOrDefault(HASH, ""), State.EMPTY);
        if (!rows.equals(known.rows())) {
            mistakes.add(rows + " differ from " + known);
        }
        return rows;
    }

    /** Answers a query with the hash of the state. */
    String answer(Stored stored) {
        return read(stored).getOrDefault(HASH, "");
    }

    void historyBegan(Stored stored) {
        restored = Optional.of(new State(0, 0, stored.version(), read(stored), ""));
    }

    /** Returns the rows and the version with which a history has last begun, and forgets them. */
    Optional<State> takeRestored() {
        Optional<State> last = restored;
        restored = Optional.empty();
        return last;
    }

    State state(String hash) {
        return hash.isEmpty() ? State.EMPTY : Objects.requireNonNull(states.get(hash), hash);
    }

    /** Returns the states from the first command to this hash. */
    List<State> pathTo(String hash) {
        List<State> path = new ArrayList<>();
        for (String at = hash; !at.isEmpty(); at = state(at).before()) {
            path.add(state(at));
        }
        Collections.reverse(path);
        return path;
    }

    long firedTimers() {
        return firedTimers;
    }

    List<String> mistakes() {
        return mistakes;
    }
}
