// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.change;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.consenso.examples.Protocol;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.processes.change.Changes.Change;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Rolls out each of the {@link Changes}. The group must either give the right answers, or refuse the build and run
 * again with the former one, with nothing lost. It must not refuse a change that follows the guide.
 *
 * <p>Any four consecutive seeds try a change on both engines, with and without commands during the rollout. {@code
 * -Dconsenso.change=REGEX} selects changes by name, and {@code -Dconsenso.seed} and {@code -Dconsenso.seeds} the seeds.
 * A rollout costs over a second, so {@code .ci/run} tries only every fifth change, with one seed.
 */
@Tag("slow")
class BuildPairsTest {
    private final BuildCompiler compiler = new BuildCompiler();

    @AfterEach
    void closeCompiler() throws IOException {
        compiler.close();
    }

    @TestFactory
    Stream<DynamicTest> aChangeWorksOrIsRefusedWithoutLoss() {
        List<Change> changes = named(System.getProperty("consenso.change", ".*"));
        long first = Long.getLong("consenso.seed", 1);
        int seeds = Integer.getInteger("consenso.seeds", Seeds.share(4));
        return IntStream.iterate(0, i -> i < changes.size(), i -> i + Seeds.stride())
                .mapToObj(changes::get)
                .map(change -> dynamicTest(change.name(), () -> rollOut(change, first, seeds)));
    }

    /** With this seed, no member stops cleanly, so only the log shows that the step is late. */
    @Test
    void aLateStepIsRefusedWithoutASnapshot() {
        rollOut(named("add an index to a past version carelessly").getFirst(), 3, 1);
    }

    private static List<Change> named(String pattern) {
        return Changes.all().stream()
                .filter(change -> change.name().matches(pattern))
                .toList();
    }

    private void rollOut(Change change, long first, int seeds) {
        for (long seed = first; seed < first + seeds; seed++) {
            try (var simulation = new Simulation(seed)) {
                Rollout.Plan plan = plan(change, simulation);
                try {
                    boolean isAccepted = new Rollout(simulation, compiler, change, plan).run();
                    System.out.println(change.name() + (isAccepted ? ": accepted, " : ": refused, ") + plan);
                } catch (AssertionError | RuntimeException e) {
                    String replay = "-Dconsenso.change='" + change.name() + "' -Dconsenso.seed=" + seed;
                    throw new AssertionError(replay + ": " + e.getMessage() + "\n" + plan, e);
                }
            }
        }
    }

    private static Rollout.Plan plan(Change change, Simulation simulation) {
        var random = simulation.random("plan/" + change.name());
        int combination = Math.floorMod(simulation.seed() + change.name().hashCode(), 4);
        // Most stops are clean, because a replay of the log would reveal many mistakes by itself.
        boolean stopsCleanly = simulation.seed() % 3 != 0;
        return new Rollout.Plan(
                combination % 2 == 0 ? Protocol.RAFT : Protocol.PAXOS,
                combination >= 2,
                stopsCleanly,
                random.nextBoolean());
    }
}
