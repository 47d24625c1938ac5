// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.paxos.TestedPaxos;
import io.consenso.raft.TestedRaft;
import io.consenso.testkit.TrialContract;
import io.consenso.testkit.engine.TestedEngine;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The steps that the loop skips must have no effect: a build that also calls the idle tasks has the same traces. A
 * difference shows work that a task has neither announced nor reported in its state, so the simulator's audit cannot see
 * it. A task that waits for its {@code dueAt} stays idle, because it postpones its work on purpose.
 */
class IdleTasksTest {
    private static final int SEEDS = Integer.getInteger("consenso.seeds", 50);

    private static final Mutant SKIPS_NOTHING = new Mutant(
            "skips-nothing", "none", "consensus-api/LoopTasks.java", "void activateDue(long nowNanos) {", """
            void activateDue(long nowNanos) {
                for (LoopTask skipped : all) {
                    activate(skipped.dueAt(nowNanos) == LoopTask.NEVER ? skipped.bit : 0);
                }""");

    /** The task misses the versions of its peers, and its state does not show that. */
    private static final Mutant HIDES_WORK = new Mutant(
            "hides-work", "a task announces its work", "consensus-api/VersionProposals.java", "activate();", "");

    private final MutantLoader loader = new MutantLoader();

    /** Returns the hash of the trace of a seed. Even seeds run Raft. */
    static final class Hash implements Function<String, String> {
        @Override
        public String apply(String text) {
            long seed = Long.parseLong(text);
            TestedEngine<?> engine = seed % 2 == 0 ? new TestedRaft() : new TestedPaxos();
            return Long.toHexString(TrialContract.trial(engine)
                    .faultyFor(Duration.ofSeconds(15))
                    .runOnce(seed)
                    .traceHash());
        }
    }

    @Test
    void thePatchesFitTheSource() {
        assertThat(loader.mutatedSource(HIDES_WORK)).doesNotContain(HIDES_WORK.original());
        assertThat(loader.mutatedSource(SKIPS_NOTHING)).contains(SKIPS_NOTHING.replacement());
    }

    @Tag("long")
    @Test
    void skippingChangesNoTrace() {
        Function<String, String> full = MutantLoader.namesake(loader.load(SKIPS_NOTHING), Hash.class);
        for (int seed = 1; seed <= SEEDS; seed++) {
            String text = String.valueOf(seed);
            assertThat(new Hash().apply(text)).as("seed %s", seed).isEqualTo(full.apply(text));
        }
    }

    @Tag("long")
    @Test
    void unannouncedWorkChangesATrace() {
        Function<String, String> skipping = MutantLoader.namesake(loader.load(HIDES_WORK), Hash.class);
        Function<String, String> full =
                MutantLoader.namesake(loader.load(List.of(HIDES_WORK, SKIPS_NOTHING)), Hash.class);

        assertThat(IntStream.rangeClosed(1, SEEDS)
                        .mapToObj(String::valueOf)
                        .anyMatch(seed -> !skipping.apply(seed).equals(full.apply(seed))))
                .as("a trace differs")
                .isTrue();
    }
}
