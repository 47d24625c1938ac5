// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/**
 * Commands in the order of the log, with expiries of sessions before them and queries after them. The same seed gives
 * the same workload in any process.
 *
 * @param seed the seed of everything else
 * @param commands the commands
 * @param expired for each command the session that expires just before it, or 0
 * @param queries for each command the queries after it
 */
record Workload(long seed, List<Command> commands, List<Long> expired, List<List<Bytes>> queries) {
    private static final int QUERIES_MAX = 2;
    private static final int SESSIONS = 4;
    private static final int COMMANDS_PER_EXPIRY = 16;

    static Workload of(
            long seed,
            int size,
            Function<RandomGenerator, Bytes> newCommand,
            Function<RandomGenerator, Bytes> newQuery) {
        RandomGenerator random = new SplittableRandom(seed);
        List<Command> commands = new ArrayList<>();
        List<Long> expired = new ArrayList<>();
        List<List<Bytes>> queries = new ArrayList<>();
        long[] sessions = LongStream.rangeClosed(1, SESSIONS).toArray();
        long newestSession = SESSIONS;
        long index = 1;
        int ordinal = 0;
        long timeMillis = 1_700_000_000_000L;
        for (int i = 0; i < size; i++) {
            boolean isNewEntry = random.nextInt(3) == 0;
            index += isNewEntry ? 1 + random.nextInt(2) : 0;
            ordinal = isNewEntry ? 0 : ordinal + 1;
            timeMillis += isNewEntry ? random.nextInt(50) : 0;
            int owner = random.nextInt(SESSIONS);
            boolean isExpiring = random.nextInt(COMMANDS_PER_EXPIRY) == 0;
            expired.add(isExpiring ? sessions[owner] : 0);
            sessions[owner] = isExpiring ? ++newestSession : sessions[owner];
            commands.add(new Command(
                    index, ordinal, timeMillis, random.nextLong(), sessions[owner], newCommand.apply(random)));
            queries.add(queries(random.nextInt(QUERIES_MAX + 1), random, newQuery));
        }
        return new Workload(seed, commands, expired, queries);
    }

    private static List<Bytes> queries(int count, RandomGenerator random, Function<RandomGenerator, Bytes> newQuery) {
        List<Bytes> queries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            queries.add(newQuery.apply(random));
        }
        return queries;
    }

    int size() {
        return commands.size();
    }

    long digest() {
        return (commands.hashCode() * 31L + expired.hashCode()) * 31L + queries.hashCode();
    }

    /** Expires the session that belongs before the command at this position, if any. */
    void expireBefore(int position, StateMachine machine) {
        if (expired.get(position) != 0) {
            machine.sessionExpired(expired.get(position), commands.get(position).timeMillis());
        }
    }

    /** Applies the command at this position, after the expiry that belongs before it. */
    Answer apply(int position, StateMachine machine) {
        expireBefore(position, machine);
        return Answer.toCommand(machine::apply, commands.get(position), position + 1);
    }

    /** Applies the commands from {@code from} (inclusive) to {@code toExclusive} and ignores the replies. */
    void applyTo(StateMachine machine, int from, int toExclusive) {
        for (int i = from; i < toExclusive; i++) {
            apply(i, machine);
        }
    }

    /** Asks earlier queries, then applies the remaining commands with their queries. Returns all answers. */
    List<Answer> answersFrom(int from, StateMachine machine) {
        List<Answer> answers = new ArrayList<>();
        for (int i = Math.max(0, from - 20); i < from; i++) {
            for (Bytes query : queries.get(i)) {
                answers.add(Answer.toQuery(machine, query, from));
            }
        }
        for (int i = from; i < size(); i++) {
            answers.add(apply(i, machine));
            for (Bytes query : queries.get(i)) {
                answers.add(Answer.toQuery(machine, query, i + 1));
            }
        }
        return answers;
    }
}
