// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.testkit.simulation.SimulatedDisk;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a group continues after a repair if its running members have all that it needs. */
class RepairProgressTest extends ReplicaTest {
    private SimulatedDisk disk(PeerId peer) {
        return node(peer).disk();
    }

    private void write(PeerId peer, int entries) {
        for (int i = 0; i < entries; i++) {
            propose(peer, "at " + simulation.now());
        }
        run(100);
    }

    private void restart(PeerId peer, Consumer<SimulatedDisk> damage) {
        node(peer).kill();
        damage.accept(disk(peer));
        restart(peer);
    }

    private void awaitRepair(PeerId peer) {
        runUntil(() ->
                !disk(peer).hasRepairableDamage() && replica(peer).damage().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLeaderReplacesADamagedEntryThatItHasApplied(int beforeLast) {
        options.cacheBytes(1);
        PeerId leader = start(3);
        PeerId behind = others(leader).getFirst();
        write(leader, 3);
        cluster.crash(behind);
        write(leader, 10);
        cluster.crash(others(leader, behind).getFirst());
        var _ = send(leader, "waits for a quorum");
        run(50);
        disk(leader).damageEntryRepairably(GROUP, cluster.status(leader).appliedIndex() - beforeLast);

        restart(behind);
        run(20_000);

        assertThat(replica(leader).damage()).isEmpty();
        assertThat(texts(behind)).hasSizeGreaterThanOrEqualTo(13);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRepairedWitnessAndARestartedMemberAreAQuorum(boolean isDamaged) {
        options.trailingEntries(0);
        prepare(3, 1);
        PeerId witness = cluster.peer(3);
        cluster.witnesses(witness).start();
        PeerId leader = cluster.awaitLeader(SOON);
        PeerId member = others(leader, witness).getFirst();
        write(leader, 5);
        run(1_000);
        checkpoint(witness);
        run(100);
        node(member).kill();

        restart(witness, disk -> {
            if (isDamaged) {
                disk.damageSnapshot(GROUP);
            }
        });
        awaitRepair(witness);
        cluster.crash(leader);
        restart(member);

        runUntil(() -> cluster.leader().isPresent());
        assertThat(propose(member, "new")).isEqualTo(6);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    @Tag("slow")
    void aReplicaThatHasLostItsMembersIsRepairedAfterDisksWereReplaced(int replaced) {
        options.trailingEntries(0);
        write(start(3), 3);
        PeerId damaged = cluster.peer(1);
        for (PeerId lost : List.of(cluster.peer(2), cluster.peer(3), damaged).subList(0, replaced)) {
            cluster.loseDisk(lost);
            runUntil(() -> cluster.leader().filter(peer -> !peer.equals(lost)).isPresent());
            cluster.await(cluster.replaceStorage(cluster.leader().orElseThrow(), lost), SOON.multipliedBy(3));
            write(damaged, 2);
        }
        run(1_000);
        checkpoint(damaged);
        write(damaged, 2);

        restart(damaged, disk -> disk.damageSnapshotDescription(GROUP));

        awaitRepair(damaged);
        propose(damaged, "new");
        assertAllAgree();
    }
}
