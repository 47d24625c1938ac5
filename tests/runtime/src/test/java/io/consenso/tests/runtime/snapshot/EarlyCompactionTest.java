// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.EngineFactory;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Storage.CompactionAdvice;
import io.consenso.testkit.engine.ForwardingEngine;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how a replica follows the advice of its storage to compact the log. */
class EarlyCompactionTest extends ReplicaTest {
    private final Map<PeerId, Consumer<CompactionAdvice>> listeners = new HashMap<>();

    private PeerId startAdvised(long seed, PeerId... witnesses) {
        prepare(3, seed, strict(engine()));
        cluster.witnesses(witnesses).storage((node, storage) -> new ForwardingStorage(storage) {
            @Override
            public void onCompactionAdvised(Consumer<CompactionAdvice> listener) {
                listeners.put(node.peer(), listener);
            }
        });
        PeerId leader = cluster.start().awaitLeader(SOON);
        write(leader, 30);
        return leader;
    }

    /** An engine of a user may compact as far as it is told. */
    private static <M> EngineFactory<M> strict(EngineFactory<M> factory) {
        return ForwardingEngine.around(factory, (_, engine) -> new ForwardingEngine<M>(engine) {
            @Override
            public void snapshotTaken(SnapshotMeta meta, long compactTo) {
                assertThat(compactTo).isLessThanOrEqualTo(meta.index());
                super.snapshotTaken(meta, compactTo);
            }
        });
    }

    private void write(PeerId leader, int entries) {
        for (int i = 0; i < entries; i++) {
            propose(leader, "x");
        }
        run(100);
    }

    private void advise(PeerId peer, long index, long snapshotBytesMax) {
        Consumer<CompactionAdvice> listener = Objects.requireNonNull(listeners.get(peer));
        node(peer).run(() -> listener.accept(new CompactionAdvice(GROUP, index, snapshotBytesMax)));
    }

    private void advise(PeerId peer, long index) {
        advise(peer, index, Long.MAX_VALUE);
        run(200);
    }

    private long floor(PeerId peer) {
        return log(peer).floor().index();
    }

    @Test
    void oneSnapshotServesAllAdviceUpToItsIndexAndOnlyAdvisedEntriesGo() {
        PeerId leader = startAdvised(1);
        for (PeerId peer : cluster.peers()) {
            for (long index = 5; index <= 25; index += 10) {
                advise(peer, index);
                assertThat(floor(peer)).isEqualTo(index);
            }
            assertThat(hooks(peer).snapshots).isEqualTo(1);
        }
        write(leader, 30);
        advise(leader, 45);

        assertThat(floor(leader)).isEqualTo(45);
        assertThat(hooks(leader).snapshots).isEqualTo(2);
    }

    @Test
    void aStateThatTurnsOutToBeLargeTakesNoFurtherSnapshotAndKeepsItsLog() {
        PeerId leader = startAdvised(1);
        for (long index = 5; index < 100; index += 20) {
            advise(leader, index, 50);
            write(leader, 20);
        }

        assertThat(hooks(leader).snapshots).isEqualTo(1);
        assertThat(floor(leader)).isEqualTo(5);
    }

    @Test
    void aLeaderKeepsWhatAnAbsentMemberLacks() {
        PeerId leader = startAdvised(1);
        PeerId absent = others(leader).getFirst();
        advise(leader, 5);
        long stored = log(absent).lastIndex();
        cluster.crash(absent);
        write(leader, 30);
        checkpoint(leader);
        write(leader, 30);
        advise(leader, 70);
        assertThat(floor(leader)).isBetween(stored - 1, stored);
        assertThat(hooks(leader).snapshots).isEqualTo(2);

        restart(absent);
        assertAllAgree();
        assertThat(hooks(absent).restores).isZero();
        run(1_000);
        advise(leader, 70);
        assertThat(floor(leader)).isEqualTo(70);
    }

    @Test
    void aReplicaThatLeadsWhenItsEarlySnapshotEndsKeepsWhatAnAbsentMemberLacks() {
        PeerId leader = startAdvised(1);
        PeerId absent = others(leader).get(0);
        PeerId next = others(leader).get(1);
        cluster.crash(absent);
        write(leader, 30);
        hooks(next).writing = () -> node(next).takes(Duration.ofSeconds(3));
        advise(next, 55);
        cluster.await(cluster.transferLeadership(leader, next), SOON);
        runUntil(() -> cluster.status(next).snapshotIndex() > 0);
        run(100);
        restart(absent);
        assertAllAgree();

        assertThat(hooks(absent).restores).isZero();
    }

    @Test
    @Tag("long")
    void aPeerThatFetchesKeepsItsSnapshotAndTheLogAfterIt() {
        options.snapshotChunkBytes(16).snapshotBytesPerSecond(200);
        PeerId leader = startAdvised(1);
        PeerId late = others(leader).getFirst();
        cluster.crash(late);
        write(leader, 5);
        for (int i = 0; i < 1_010; i++) {
            propose(leader, "");
        }
        run(100);
        long fetched = checkpoint(leader).index();
        restart(late);
        run(2_000);
        write(leader, 30);
        advise(leader, fetched + 5);

        assertThat(hooks(late).restores).isZero();
        assertThat(cluster.status(leader).snapshotIndex()).isEqualTo(fetched);
        assertThat(floor(leader)).isEqualTo(fetched);
    }

    @Test
    void aFetchedSnapshotReplacesNoEntriesBeforeItIsInstalled() {
        PeerId leader = startAdvised(1);
        PeerId late = others(leader).get(0);
        cluster.crash(late);
        write(leader, 5);
        // A follower does not know what the absent member lacks, and drops it.
        PeerId next = others(leader).get(1);
        long fetched = checkpoint(next).index();
        advise(next, fetched);
        cluster.await(cluster.transferLeadership(leader, next), SOON);
        hooks(late).restore = () -> node(late).takes(Duration.ofSeconds(3));
        restart(late);
        runUntil(() -> snapshots(late).latest().isPresent());
        advise(late, 20);
        assertThat(cluster.status(late).appliedIndex()).isLessThan(fetched);
        assertThat(floor(late)).isZero();

        assertAllAgree();
        assertThat(hooks(late).restores).isEqualTo(1);
    }

    @Test
    void aFailedSnapshotKeepsTheLogAndIsRepeatedOnlyAfterItsPause() {
        PeerId leader = startAdvised(1);
        hooks(leader).writing = () -> {
            throw new IOException("no space");
        };
        for (long index = 5; index < 10; index++) {
            advise(leader, index);
        }
        assertThat(hooks(leader).snapshots).isEqualTo(1);
        assertThat(floor(leader)).isZero();

        hooks(leader).writing = () -> {};
        run(10_000);
        assertThat(hooks(leader).snapshots).isEqualTo(2);
        assertThat(floor(leader)).isEqualTo(9);
    }

    @Test
    void aSnapshotThatHangsKeepsTheLogAndStopsNoCommand() {
        PeerId leader = startAdvised(1);
        hooks(leader).writing = () -> node(leader).takes(Duration.ofHours(1));
        for (long index = 5; index < 50; index += 10) {
            advise(leader, index);
            write(leader, 10);
        }

        assertThat(hooks(leader).snapshots).isEqualTo(1);
        assertThat(floor(leader)).isZero();
    }

    @Test
    void aReplicaThatAppliesSlowlyTakesNoSnapshotThatWouldBeOutdatedAtOnce() {
        PeerId leader = startAdvised(1);
        PeerId slow = others(leader).getFirst();
        hooks(slow).apply = _ -> node(slow).takes(Duration.ofSeconds(1));
        write(leader, 30);
        advise(slow, 25);
        advise(slow, 1_000);
        hooks(slow).apply = _ -> {};
        assertAllAgree();

        assertThat(hooks(slow).snapshots).isZero();
        assertThat(floor(slow)).isZero();
    }

    @Test
    void aWitnessCompactsAndStillCounts() {
        PeerId witness = PeerId.of("n3");
        PeerId leader = startAdvised(1, witness);
        run(2_000);
        advise(witness, 10);
        assertThat(floor(witness)).isEqualTo(10);

        cluster.crash(leader);
        assertThat(propose(others(leader, witness).getFirst(), "y")).isEqualTo(31);
    }

    @Test
    void aSleepingGroupCompactsWithoutWaking() {
        options.sleepAfter(Duration.ofSeconds(1));
        startAdvised(1);
        run(20_000);
        List<PeerId> senders = new ArrayList<>();
        simulation.network().filter((from, _, _, _) -> {
            senders.add(from);
            return Verdict.DELIVER;
        });
        for (PeerId peer : cluster.peers()) {
            advise(peer, 10);
            assertThat(floor(peer)).isEqualTo(10);
        }

        assertThat(senders).isEmpty();
    }

    @Test
    void optionsThatAskForALongerLogCount() {
        List<Runnable> choices = List.of(
                () -> options.trailingEntries(1_000),
                () -> options.snapshotEvery(Long.MAX_VALUE, 1 << 20, Duration.ofHours(1)),
                () -> options.snapshotEvery(1_000, Long.MAX_VALUE, Duration.ofHours(1)));
        for (Runnable choice : choices) {
            options = ReplicaOptions.builder();
            choice.run();
            PeerId leader = startAdvised(1);
            advise(leader, 5);
            assertThat(hooks(leader).snapshots).isZero();
        }
    }

    @Test
    void anyAdviceBetweenCrashesLosesNoCommand() {
        for (long seed = 1; seed <= Seeds.share(20); seed++) {
            Random random = new Random(seed);
            startAdvised(seed);
            for (int step = 0; step < 12; step++) {
                PeerId victim = cluster.peers().get(random.nextInt(3));
                cluster.crash(victim);
                write(others(victim).getFirst(), 3);
                restart(victim);
                for (int i = 0; i < 6; i++) {
                    PeerId peer = cluster.peers().get(random.nextInt(3));
                    advise(peer, log(peer).lastIndex() + 2 - random.nextInt(12), Long.MAX_VALUE);
                    run(random.nextInt(40));
                }
            }
            assertAllAgree();
            assertThat(texts(cluster.peers().getFirst())).hasSize(30 + 12 * 3);
            assertThat(cluster.peers()).allMatch(peer -> floor(peer) > 0);
        }
    }
}
