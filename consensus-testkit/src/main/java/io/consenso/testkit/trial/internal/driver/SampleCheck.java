// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.driver;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.DiskState;
import io.consenso.engine.EngineFactory;
import io.consenso.spi.Entry;
import io.consenso.testkit.trial.internal.check.Call;
import io.consenso.testkit.trial.internal.check.Decoding;
import io.consenso.testkit.trial.internal.check.Outcome;
import io.consenso.testkit.trial.internal.check.Outcomes;
import io.consenso.testkit.trial.internal.environment.Build;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Starts a build on the data of samples. The methods throw {@link AssertionError} if it does not read them as they were
 * recorded.
 *
 * @param mayChange tells the queries whose replies may differ
 * @param decodeRows decodes all rows, and returns their number
 */
public record SampleCheck(
        EngineFactory<?> engine, Build build, Predicate<Bytes> mayChange, ToLongFunction<SoleReplica> decodeRows) {
    private static final Outcomes.Source RECORDED = new Outcomes.Source("the sample", Decoding.NONE);
    private static final String THIS_BUILD = "this build";

    /**
     * Runs a script on an empty replica, checks that this build reads the result, and returns the text of the sample.
     */
    public String record(Consumer<SoleReplica> script) throws IOException {
        String text;
        try (SoleReplica replica = new SoleReplica(engine, build, THIS_BUILD)) {
            replica.start();
            script.accept(replica);
            text = SampleFile.write(Sample.of(engine.name(), replica));
        }
        verify("the new sample", text);
        return text;
    }

    /** Checks the sample with this text. */
    public void verify(String name, String text) throws IOException {
        Sample sample = parse(name, text);
        step(name, "its log", () -> {
            try (SoleReplica replica = start(
                    sample, false, sample.before().entries(), sample.before().calls())) {
                requireSameState(sample, replica);
            }
        });
        List<Entry> all = Stream.concat(sample.before().entries().stream(), sample.after().entries().stream())
                .toList();
        step(name, "its snapshot", () -> {
            try (SoleReplica replica = start(sample, true, sample.before().entries(), List.of())) {
                requireSameState(sample, replica);
            }
        });
        step(name, "the log after its snapshot", () -> {
            try (SoleReplica replica = start(sample, true, all, sample.after().calls())) {
                replica.awaitReady();
            }
        });
    }

    private Sample parse(String name, String text) {
        Sample sample;
        try {
            sample = SampleFile.read(text);
        } catch (IllegalArgumentException e) {
            throw new AssertionError(name + " cannot be read: " + e.getMessage(), e);
        }
        if (!sample.engine().equals(engine.name())) {
            throw new AssertionError(name + " needs the engine " + sample.engine() + ", not " + engine.name());
        } else if (sample.version() > build.version()) {
            throw new AssertionError(
                    name + " has version " + sample.version() + ", but this build declares only " + build.version());
        }
        return sample;
    }

    private interface Step {
        void run() throws IOException;
    }

    private static void step(String name, String part, Step step) throws IOException {
        try {
            step.run();
        } catch (AssertionError e) {
            throw new AssertionError(name + ", " + part + ": " + e.getMessage(), e);
        }
    }

    /** Starts the build at the version of the sample, and lets it make the expected calls. */
    private SoleReplica start(Sample sample, boolean hasSnapshot, List<Entry> log, List<Call> expected)
            throws IOException {
        SoleReplica replica = new SoleReplica(engine, build.heldAt(sample.version()), THIS_BUILD, 2);
        try {
            sample.stored().writeLog(replica.cluster(), log);
            if (hasSnapshot) {
                sample.stored().writeSnapshot(replica.cluster());
                replica.expectSnapshot(sample.version());
            }
            replica.setClock(sample.timeMillis());
            replica.expect(RECORDED, expected);
            replica.replay();
            requireAll(expected, replica.calls());
            return replica;
        } catch (Throwable t) {
            replica.close();
            throw t;
        }
    }

    private static void requireAll(List<Call> expected, List<Call> made) {
        Set<String> places = made.stream().map(Call::place).collect(Collectors.toSet());
        for (Call call : expected) {
            if (!places.contains(call.place())) {
                throw new AssertionError("this build has not applied " + call.place() + ":" + RECORDED.describe(call));
            }
        }
    }

    private void requireSameState(Sample sample, SoleReplica replica) {
        requireSameRows(sample.rows(), StoredRow.allOf(replica), replica);
        replica.awaitReady();
        requireReadable(sample, replica, THIS_BUILD);
        if (build.version() > sample.version()) {
            String raised = THIS_BUILD + " at version " + build.version();
            replica.restart(build, raised);
            requireReadable(sample, replica, raised);
            replica.restart();
            requireReadable(sample, replica, raised + ", after a restart,");
            requireWorkingTimers(sample, replica, raised);
        }
    }

    /** A timer may have another outcome at a new version, even a rejection. It must not begin to throw anything else. */
    private static void requireWorkingTimers(Sample sample, SoleReplica replica, String name) {
        Set<Bytes> failedBefore = sample.after().calls().stream()
                .filter(SampleCheck::hasFailed)
                .flatMap(call -> call.command().stream())
                .map(Command::payload)
                .collect(Collectors.toSet());
        int before = replica.calls().size();
        replica.fireWaitingTimers();
        List<Call> calls = replica.calls();
        for (Call call : calls.subList(before, calls.size())) {
            if (hasFailed(call)
                    && call.command()
                            .filter(fired -> !failedBefore.contains(fired.payload()))
                            .isPresent()) {
                throw new AssertionError("a timer of version " + sample.version() + " fails in " + name + ":"
                        + replica.machine().source().describe(call));
            }
        }
    }

    private static boolean hasFailed(Call call) {
        return call.outcome().reply().isEmpty()
                && !call.outcome().thrown().startsWith(ConsensusException.Rejected.class.getName());
    }

    private static void requireSameRows(List<StoredRow> recorded, List<StoredRow> actual, SoleReplica replica) {
        // The state may have moved to the disk, or into the heap.
        if (recorded.isEmpty() || replica.machine().feature(DiskState.class).isEmpty() || recorded.equals(actual)) {
            return;
        }
        int first = 0;
        while (first < Math.min(recorded.size(), actual.size())
                && recorded.get(first).equals(actual.get(first))) {
            first++;
        }
        throw new AssertionError("the rows differ:" + RECORDED.describe(row(recorded, first))
                + replica.machine().source().describe(row(actual, first)));
    }

    private static List<String> row(List<StoredRow> rows, int index) {
        return List.of("has " + (index < rows.size() ? rows.get(index) : "no further row"));
    }

    private void requireReadable(Sample sample, SoleReplica replica, String name) {
        requireDecodedRows(replica, name);
        Decoding decoding = replica.machine().source().decoding();
        sample.answers().forEach((query, recorded) -> {
            Outcome actual = Sample.outcome(() -> replica.query(query));
            if (!actual.matches(recorded) && !(actual.reply().isPresent() && mayChange.test(query))) {
                throw new AssertionError("the query " + decoding.query(query) + " has another answer:"
                        + RECORDED.describe(recorded.describe(Decoding.NONE))
                        + new Outcomes.Source(name, decoding).describe(actual.describe(decoding)));
            }
        });
    }

    private void requireDecodedRows(SoleReplica replica, String name) {
        List<StoredRow> rows = StoredRow.allOf(replica);
        long decoded;
        try {
            decoded = decodeRows.applyAsLong(replica);
        } catch (RuntimeException e) {
            throw new AssertionError(name + " cannot decode a row: " + Decoding.withCauses(e), e);
        }
        if (decoded < rows.size()) {
            throw new AssertionError(name + " reads only " + decoded + " of the " + rows.size() + " rows in the tables "
                    + rows.stream()
                            .collect(Collectors.groupingBy(StoredRow::table, TreeMap::new, Collectors.counting()))
                    + "; scan every table in ReleaseSamples.withRows, or delete the rows of an unused one");
        }
    }
}
