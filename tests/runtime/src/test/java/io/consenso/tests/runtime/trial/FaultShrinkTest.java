// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Ready;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.engine.ForwardingEngine;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultOptions;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.faults.FaultSchedules;
import io.consenso.testkit.faults.Faults;
import io.consenso.testkit.machine.JournalMachine;
import io.consenso.testkit.simulation.DiskOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.EngineTest;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a long schedule that finds a planted bug is reduced to a short one. */
class FaultShrinkTest extends EngineTest {
    private static final Duration LENGTH = Duration.ofSeconds(6);
    private static final int SEEDS_MAX = 2000;
    private static final int RUNS_MAX = 200;
    private static final int SCHEDULES_MAX = 4;
    private static final Set<FaultKind> KINDS = FaultOptions.everything(1).kinds().stream()
            .filter(kind -> kind.part() != FaultKind.Part.DISK)
            // All replicas of these clusters have the same configuration.
            .filter(kind ->
                    kind != FaultKind.OTHER_VOTERS && kind != FaultKind.OTHER_SETTINGS && kind != FaultKind.LEAVE)
            .collect(Collectors.toSet());

    /** Creates schedules with a few dozen faults that need no operator. */
    private static final FaultOptions OPTIONS = FaultOptions.everything(1)
            .withPace(Duration.ofMillis(150), Duration.ofMillis(500))
            .withKinds(KINDS)
            .withSwarm(false);

    @Tag("long")
    @Test
    void aStateMachineThatForgetsWhenItIsRestoredShowsAfterOneRestart() {
        assertThatShrinks(this::diverges, 1);
    }

    @Tag("long")
    @Test
    void anEngineThatPromisesWhatIsNotOnDiskShowsAfterAFewPowerFailures() {
        FaultSchedule smallest = assertThatShrinks(schedule -> breaksPromises(hasty(engine()), schedule), 3);
        assertThat(breaksPromises(engine(), smallest)).as("without the bug").isFalse();
    }

    /**
     * Checks that at least one of several schedules becomes short. If a bug depends on timing, a schedule may keep
     * faults that only delay others. Returns the short one.
     */
    private static FaultSchedule assertThatShrinks(Predicate<FaultSchedule> fails, int stepsMax) {
        List<FaultSchedule> tried = new ArrayList<>();
        boolean isShort = false;
        for (long seed = 1; !isShort && tried.size() < SCHEDULES_MAX && seed <= SEEDS_MAX; seed++) {
            FaultSchedule schedule = FaultSchedule.draw(new SplittableRandom(seed), OPTIONS, 3, LENGTH);
            if (fails.test(schedule)) {
                assertThat(schedule.size()).isGreaterThan(20);
                FaultSchedule smallest = FaultSchedules.shrink(schedule, fails, RUNS_MAX);
                assertThat(smallest.size()).as(smallest.text()).isBetween(1, schedule.size() / 2);
                assertThat(FaultSchedule.parse(smallest.text()))
                        .as(smallest.text())
                        .matches(fails);
                tried.add(smallest);
                isShort = smallest.size() <= stepsMax;
            }
        }
        assertThat(isShort).as("one of %s", tried).isTrue();
        return tried.getLast();
    }

    private boolean diverges(FaultSchedule schedule) {
        try (Simulation simulation = new Simulation(1)) {
            SimulatedCluster<ForgetfulMachine> cluster =
                    SimulatedCluster.of(simulation, engine(), 3, ForgetfulMachine::new);
            run(cluster, schedule);
            return cluster.peers().stream()
                            .map(peer -> cluster.machine(peer).first)
                            .distinct()
                            .count()
                    > 1;
        }
    }

    private static boolean breaksPromises(EngineFactory<?> engine, FaultSchedule schedule) {
        try (Simulation simulation = new Simulation(1)) {
            SimulatedCluster<JournalMachine> cluster = SimulatedCluster.of(simulation, engine, 3, JournalMachine::new);
            // Slow syncs, so that messages often leave before the data is on disk.
            cluster.nodes()
                    .forEach(node -> node.disk()
                            .options(DiskOptions.ssd().withSync(Duration.ofMillis(20), Duration.ofMillis(80))));
            Set<Long> acknowledged = run(cluster, schedule);
            // No disk fails here, so only the bug can make a replica halt.
            return !cluster.halted().isEmpty()
                    || differ(cluster)
                    || !applied(cluster).containsAll(acknowledged);
        }
    }

    private static Set<Long> applied(SimulatedCluster<JournalMachine> cluster) {
        return cluster.peers().stream()
                .flatMap(peer -> cluster.machine(peer).commands().stream())
                .map(command -> command.payload().toLong())
                .collect(Collectors.toSet());
    }

    private static boolean differ(SimulatedCluster<JournalMachine> cluster) {
        JournalMachine first = cluster.machine(cluster.peers().getFirst());
        return cluster.peers().stream().anyMatch(peer -> !cluster.machine(peer).agreesWith(first));
    }

    private static <M> EngineFactory<M> hasty(EngineFactory<M> careful) {
        return ForwardingEngine.around(careful, (_, engine) -> new Hasty<>(engine));
    }

    /** Returns the acknowledged numbers. */
    private static Set<Long> run(SimulatedCluster<?> cluster, FaultSchedule schedule) {
        Simulation simulation = cluster.simulation();
        cluster.options(ReplicaOptions.builder()
                        .requestTimeout(Duration.ofSeconds(2))
                        .snapshotEvery(20, 1 << 20, Duration.ofHours(1))
                        .trailingEntries(0)
                        .build())
                .start();
        Client client = new Client(cluster);
        Faults faults = schedule.applyTo(cluster);
        client.act();
        simulation.run(LENGTH);
        faults.stopAndMend();
        simulation.run(Duration.ofSeconds(2));
        return client.acknowledged;
    }

    /** Proposes numbers, one after the other. */
    private static final class Client {
        private final SimulatedCluster<?> cluster;
        private final RandomGenerator random;
        private final Set<Long> acknowledged = new HashSet<>();
        private long next = 1;

        Client(SimulatedCluster<?> cluster) {
            this.cluster = cluster;
            random = cluster.simulation().random("client");
        }

        void act() {
            long id = next++;
            PeerId peer = cluster.peers().get(random.nextInt(cluster.peers().size()));
            var _ = cluster.propose(peer, Bytes.ofLong(id)).thenRun(() -> acknowledged.add(id));
            if (next < 300) {
                cluster.simulation().after(Duration.ofMillis(20), this::act);
            }
        }
    }

    /** The planted bug: the snapshot does not contain what the machine stored about the first command. */
    private static final class ForgetfulMachine implements StateMachine {
        private long first;
        private long count;

        @Override
        public Bytes apply(Command command) {
            first = first == 0 ? command.payload().toLong() : first;
            return Bytes.ofLong(++count);
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.ofLong(count);
        }

        @Override
        public Snapshot snapshot() {
            long captured = count;
            return out -> new DataOutputStream(out).writeLong(captured);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            first = 0;
            count = new DataInputStream(in).readLong();
        }
    }

    /** The planted bug: messages that must wait for the disk are sent immediately. */
    private static final class Hasty<M> extends ForwardingEngine<M> {
        Hasty(Engine<M> careful) {
            super(careful);
        }

        @Override
        public Ready<M> poll() {
            Ready<M> ready = super.poll();
            List<Ready.Send<M>> all = new ArrayList<>(ready.sendNow());
            all.addAll(ready.sendAfterPersist());
            return new Ready<>(ready.batch(), ready.persist(), all, List.of(), ready.progress(), ready.wakeAtNanos());
        }
    }
}
