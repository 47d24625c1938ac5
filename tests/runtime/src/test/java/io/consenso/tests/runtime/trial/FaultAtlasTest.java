// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.faults.Faults;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Injects disk faults that a group must survive. Only the affected replica may halt, and an operator can bring all
 * replicas back.
 */
@Tag("slow")
class FaultAtlasTest extends ReplicaTest {
    private static final PeerId N2 = PeerId.of("n2");
    private static final PeerId N3 = PeerId.of("n3");

    private final Set<Long> acknowledged = new HashSet<>();
    private long next = 1;

    @Test
    void aReplicaHaltsWhenAWriteFailsAndIsBackAfterARestart() {
        haltsAndIsBack("failed-write");
    }

    @Test
    void aReplicaHaltsWhenASyncFailsAndIsBackAfterARestart() {
        haltsAndIsBack("failed-sync");
    }

    @Test
    void aReplicaHaltsWhenItsDiskIsFullAndIsBackAfterARestart() {
        haltsAndIsBack("full-disk");
    }

    private void haltsAndIsBack(String kind) {
        Faults faults = apply("1s " + kind + " n2 2s");
        load(2_000);
        assertThat(cluster.halted()).containsOnlyKeys(N2);
        assertThat(faults.mayBeHalted()).containsExactly(N2);
        load(2_000);
        assertThat(faults.mayBeHalted()).isEmpty();
        assertThat(faults.mayHaveHalted()).containsExactly(N2);
        assertThat(faults.replaced()).isEmpty();
        assertThatAllIsWell();
    }

    @Test
    void aReplicaWithADamagedEntryDoesNotStartUntilTheDiskIsReplaced() {
        isReplaced("rot-entry n2 4s =999");
    }

    @Test
    void aReplicaWithADamagedVoteDoesNotStartUntilTheDiskIsReplaced() {
        isReplaced("rot-vote n2 4s");
    }

    @Test
    void aReplicaRepairsADamagedSnapshotAndADamagedEntryWithoutAnOperator() {
        Faults faults = apply("1.499s rot-snapshot n2 1s; 1.5s crash n2 0.5s; 4s rot-entry n2 1s =998");
        load(7_000);
        assertThat(faults.effects()).containsEntry("damage repaired by the replica", 2L);
        assertThat(faults.isRepairing()).isFalse();
        assertThat(faults.mayHaveHalted()).isEmpty();
        assertThat(faults.replaced()).isEmpty();
        assertThat(cluster.halted()).isEmpty();
        assertThatAllIsWell();
    }

    @Test
    void anEngineThatCannotRepairGetsANewDiskForADamagedEntry() {
        isReplacedWithoutRepair("rot-entry n2 4s =998");
    }

    @Test
    void anEngineThatCannotRepairGetsANewDiskForADamagedSnapshot() {
        isReplacedWithoutRepair("rot-snapshot n2 4s");
    }

    private void isReplacedWithoutRepair(String rot) {
        Faults faults = apply("1.499s " + rot + "; 1.5s crash n2 0.5s");
        EngineFactory<?> engine = engine();
        cluster.engine(_ -> (EngineFactory<?>) Proxy.newProxyInstance(
                EngineFactory.class.getClassLoader(),
                new Class<?>[] {EngineFactory.class},
                (_, method, arguments) ->
                        method.getName().equals("canRepair") ? false : method.invoke(engine, arguments)));
        load(7_000);
        assertThat(faults.isRepairing()).isFalse();
        assertThat(faults.replaced()).containsExactly(N2);
        assertThatAllIsWell();
    }

    private void isReplaced(String rot) {
        // Restart soon, so that no newer data replaces the damaged data.
        Faults faults = apply("1.499s " + rot + "; 1.5s crash n2 0.5s");
        load(3_000);
        assertThat(cluster.halted()).containsOnlyKeys(N2);
        assertThat(faults.mayBeHalted()).containsExactly(N2);
        assertThat(faults.replaced()).isEmpty();
        load(4_000);
        assertThat(faults.mayBeHalted()).isEmpty();
        assertThat(faults.replaced()).containsExactly(N2);
        assertThatAllIsWell();
    }

    @Test
    void aLostDiskIsReplacedWhenTheOthersRunAgain() {
        Faults faults = apply("1s lost-disk n2 1s; 1.5s crash n3 2s");
        load(3_400);
        assertThat(faults.areAllMembers()).isFalse();
        load(5_000);
        assertThat(faults.areAllMembers()).isTrue();
        assertThat(faults.replaced()).containsExactly(N2);
        assertThat(cluster.halted()).isEmpty();
        assertThatAllIsWell();
    }

    @Test
    void withFixedMembersEveryDiskCanBeDamagedButOnlyOneAtATime() {
        Faults faults = apply("1s lost-disk n2 1s; 1.5s lost-disk n3 1s; 5s rot-vote n3 0.5s; 9s lost-disk n1 0.5s");
        load(12_000);
        assertThat(faults.skipped()).containsOnly(Map.entry(FaultKind.LOST_DISK, 1L));
        assertThat(faults.replaced()).containsExactlyElementsOf(cluster.peers());
        assertThatAllIsWell();
    }

    @Test
    void theDisksOfRemovedMembersCanBeLostTogetherButNotThatOfTheLastVoter() {
        Faults faults =
                apply("1s leave n2 5s; 1s leave n3 5s; 4s lost-disk n1 1s; 4s lost-disk n2 1s; 4s wiped-disk n3 1s");
        load(9_000);
        assertThat(faults.skipped()).containsOnly(Map.entry(FaultKind.LOST_DISK, 1L));
        assertThat(faults.replaced()).containsExactly(N2, N3);
        assertThat(faults.areAllMembers()).isTrue();
        assertThatAllIsWell();
    }

    @Test
    void oneRequestReplacesAllVoters() {
        Faults faults = apply("1s leave n2 2s; 1s leave n3 2s; 3.001s leave n1 2s");
        load(7_000);
        assertThat(faults.effects()).containsEntry("all voters replaced", 1L);
        assertThatAllIsWell();
    }

    @Test
    void mendingEverythingReplacesTheDiskToo() {
        Faults faults = apply("1s lost-disk n2 100s; 1s full-disk n3 100s");
        load(2_000);
        faults.stopAndMend();
        load(4_000);
        assertThat(faults.mayBeHalted()).isEmpty();
        assertThat(faults.mayHaveHalted()).containsExactly(N2, N3);
        assertThat(faults.replaced()).containsExactly(N2);
        assertThatAllIsWell();
    }

    private Faults apply(String schedule) {
        options.requestTimeout(Duration.ofSeconds(2)).snapshotEvery(20, 1 << 20, Duration.ofHours(1));
        start(3);
        return FaultSchedule.parse(schedule).applyTo(cluster);
    }

    /** Runs the simulation and proposes a command on each replica every few milliseconds. */
    private void load(int millis) {
        for (int passed = 0; passed < millis; passed += 10) {
            long id = next++;
            PeerId peer = cluster.peers().get((int) (id % cluster.peers().size()));
            var _ = cluster.propose(peer, Bytes.ofLong(id)).thenAccept(_ -> acknowledged.add(id));
            run(10);
        }
    }

    private void assertThatAllIsWell() {
        simulation.run(Duration.ofSeconds(3));
        cluster.awaitConverged(Duration.ofSeconds(10));
        assertThat(acknowledged).hasSizeGreaterThan(100);
        for (PeerId peer : cluster.peers()) {
            Set<Long> applied = new HashSet<>();
            cluster.machine(peer)
                    .journal()
                    .commands()
                    .forEach(command -> applied.add(command.payload().toLong()));
            assertThat(applied).containsAll(acknowledged);
        }
    }
}
