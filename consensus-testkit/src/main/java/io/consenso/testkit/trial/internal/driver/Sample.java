// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.driver;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.spi.Entry;
import io.consenso.testkit.trial.internal.check.Call;
import io.consenso.testkit.trial.internal.check.Outcome;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * What a build has stored and computed.
 *
 * @param version the version of the group
 * @param timeMillis the wall clock at the snapshot
 * @param before the log up to the snapshot
 * @param answers the outcomes of the queries at the snapshot
 * @param rows the rows at the snapshot
 * @param after the rest of the log
 */
record Sample(
        String engine,
        int version,
        long timeMillis,
        StoredReplica stored,
        Part before,
        Map<Bytes, Outcome> answers,
        List<StoredRow> rows,
        Part after) {

    /** Log entries, and the calls of the state machine that they have caused. */
    record Part(List<Entry> entries, List<Call> calls) {}

    /**
     * Takes a snapshot of a replica. Then it repeats the commands so far and lets the timers fire, so that a later
     * build must also continue from the snapshot.
     */
    static Sample of(String engine, SoleReplica replica) throws IOException {
        List<Command> commands = replica.calls().stream()
                .filter(call -> call.outcome().reply().isPresent())
                .flatMap(call -> call.command().stream())
                .filter(command -> command.session() != 0)
                .toList();
        if (commands.isEmpty()) {
            throw new IllegalArgumentException("a sample needs at least one command that the state machine accepts");
        }
        replica.checkpoint();
        long timeMillis = replica.timeMillis();
        StoredReplica stored = StoredReplica.of(replica.cluster());
        Part before = since(new Part(List.of(), List.of()), replica);
        Map<Bytes, Outcome> answers = new LinkedHashMap<>();
        replica.queries().forEach(query -> answers.put(query, outcome(() -> replica.query(query))));
        List<StoredRow> rows = StoredRow.allOf(replica);
        commands.forEach(command -> outcome(() -> replica.propose(command.payload())));
        replica.jumpToLastTimer();
        // Only a seal tells the writes after the snapshot.
        replica.rest();
        return new Sample(
                engine, replica.machine().version(), timeMillis, stored, before, answers, rows, since(before, replica));
    }

    private static Part since(Part first, SoleReplica replica) {
        List<Entry> log = replica.log();
        List<Call> calls = replica.calls();
        return new Part(
                log.subList(first.entries().size(), log.size()),
                calls.subList(first.calls().size(), calls.size()));
    }

    static Outcome outcome(Supplier<Bytes> request) {
        try {
            return Outcome.of(request.get());
        } catch (RuntimeException e) {
            return Outcome.ofThrown(e.toString());
        }
    }
}
