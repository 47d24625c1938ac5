// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ReplicatedState;
import io.consenso.testkit.engine.TestedEngine;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.machine.DecidingRegisterMachine;
import io.consenso.testkit.machine.PrimaryRegisterMachine;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.trial.Campaign;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.TrialReport;
import io.consenso.testkit.trial.Workload;
import java.time.Duration;
import java.util.Collections;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests an engine under load and faults. Checks the invariants of all engines and of the protocol, and that the history
 * of all clients is linearizable. The system properties of {@link Trial#run} choose the seeds.
 */
public abstract class TrialContract {
    private static final int SEEDS = 30;

    /** One run in eight has several groups. From five on, the timers of followers slow down even without a leader. */
    private static final Integer[] GROUPS = Stream.concat(Collections.nCopies(21, 1).stream(), Stream.of(2, 3, 5))
            .toArray(Integer[]::new);

    /** For subclasses. */
    protected TrialContract() {}

    /** Returns the engine under test. */
    protected abstract TestedEngine<?> engine();

    /** Returns a trial of the engine with registers as the state machine. */
    protected final Trial<RegisterMachine> trial() {
        return trial(engine()).replayedIn(getClass());
    }

    /** Returns a trial of an engine with registers as the state machine. */
    public static <M> Trial<RegisterMachine> trial(TestedEngine<M> engine) {
        return trial(engine, RegisterMachine::new);
    }

    /** Returns a trial of an engine with registers of any style of replication. */
    public static <M, S extends ReplicatedState> Trial<S> trial(TestedEngine<M> engine, Supplier<S> registers) {
        return configured(engine, Trial.of(engine.factory(), registers));
    }

    /** Gives a trial of registers the load, the groups and the observers for this engine. */
    public static <M, S extends ReplicatedState> Trial<S> configured(TestedEngine<M> engine, Trial<S> ofRegisters) {
        return ofRegisters
                .workload(Workload.registers(6))
                .groups(GROUPS)
                .electionTimeout(engine.timeout())
                .engines(engine::factory)
                .wrongEngine(engine::withOtherSettings)
                .observe(engine.protocol()::watching)
                .quorum(engine.protocol()::isQuorum);
    }

    @Test
    void survivesEveryFault() {
        TrialReport report = trial().run(SEEDS);
        assertThat(report.acknowledged()).isPositive();
    }

    @Test
    void survivesEveryFaultWhenTheLeaderDecides() {
        TrialReport report = trial(engine(), DecidingRegisterMachine::new)
                .replayedIn(getClass())
                .run(SEEDS / 2);
        assertThat(report.acknowledged()).isPositive();
    }

    @Test
    void survivesEveryFaultWhenThePrimaryExecutes() {
        TrialReport report = trial(engine(), PrimaryRegisterMachine::new)
                .replayedIn(getClass())
                .run(SEEDS / 2);
        assertThat(report.acknowledged()).isPositive();
    }

    @Test
    void membersLeaveAndReturnWithTheirDiskOrWithANewOne() {
        FaultSchedule schedule =
                FaultSchedule.parse("2s leave leader 2s; 7s leave n1 3s; 8s kill n1 1s; 14s lost-disk n2 1s");
        TrialReport report = trial().schedule(schedule).run(5);
        assertThat(report.faults()).containsKey(FaultKind.LEAVE);
        assertThat(report.effects()).containsKey("changes of the voters");
    }

    @Test
    void groupsOnTheSameNodesSurviveTheLossOfTheirDisk() {
        FaultSchedule schedule = FaultSchedule.parse("8s lost-disk n2 1s");

        TrialReport report = trial().replicas(3)
                .clients(2)
                .groups(3)
                .schedule(schedule)
                .faultyFor(Duration.ofSeconds(10))
                .run(2);

        assertThat(report.effects()).containsEntry("further groups", 2 * report.runs());
        assertThat(report.faults()).containsKey(FaultKind.LOST_DISK);
    }

    /** Uses fixed seeds, so that every case occurs. */
    @Tag("long")
    @Test
    void everyLoadAndEveryBehaviorOfTheApplicationOccurs() {
        Campaign.Outcome outcome = new Campaign(trial()).seeds(1, 40).run();
        assertThat(outcome.failures()).isEmpty();
        assertThat(outcome.report().effects())
                .containsKeys("requests of reads", "requests of writes", "requests of bursts", "overloaded")
                .containsKeys("callback blocks", "listener blocks", "listener throws", "snapshot throws");
    }

    @Test
    void theSameSeedGivesTheSameRunOnAnyThread() {
        TrialReport alone = run(1);
        TrialReport together = run(2);
        assertThat(together.traceHash()).isEqualTo(alone.traceHash());
        assertThat(together.acknowledged()).isEqualTo(alone.acknowledged()).isPositive();
        assertThat(together.faults()).isEqualTo(alone.faults());
    }

    private TrialReport run(int threads) {
        return new Campaign(trial()).seeds(7, 4).threads(threads).run().report();
    }
}
