// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.PeerId;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Crosses timers on disk with other features. */
@Tag("long")
class DiskTimersCrossingTest extends RemindersTest {
    private final List<String> mistakes = new ArrayList<>();

    DiskTimersCrossingTest() {
        machines = _ -> new Alarms(mistakes::add);
        options.feedBytesMax(256);
    }

    private void change(PeerId peer, int rounds) {
        for (int i = 0; i < rounds; i++) {
            execute(peer, "change 30");
            assertThatThrownBy(() -> execute(peer, "fail 30")).isInstanceOf(ConsensusException.Rejected.class);
            run(1_000);
        }
    }

    private void restart(PeerId peer) {
        node(peer).kill();
        cluster.restart(peer);
        run(1);
    }

    /** Lets all timers fire. Each has done so once, and in the same order on all members. */
    private void assertAllFire() {
        List<PeerId> members = cluster.peersWithData();
        PeerId first = members.getFirst();
        run(5_000);
        execute(first, "change 0");
        for (int round = 0; round < 8 && !timers(first, "").isEmpty(); round++) {
            run(Alarms.DELAY_MILLIS_MAX);
        }
        assertThat(execute(first, "count")).isEqualTo("0");
        List<String> fired = subscribe(first, EventPosition.FIRST).texts;
        assertThat(fired).hasSizeGreaterThan(50);
        for (PeerId peer : members) {
            assertThat(timers(peer, "")).isEmpty();
            assertThat(subscribe(peer, EventPosition.FIRST).texts).isEqualTo(fired);
            assertThat(replica(peer).divergences()).isEmpty();
        }
        assertThat(mistakes).isEmpty();
        assertThat(cluster.peers()).noneMatch(cluster::isHalted);
    }

    private List<Path> storedFiles(PeerId peer) throws IOException {
        try (Stream<Path> files =
                Files.walk(node(peer).disk().stateDirectory(GROUP).resolve("files"))) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    @Test
    void aWitnessBridgesTheAbsenceOfEachMember() {
        prepare(3, 1);
        cluster.witnesses(cluster.peer(3)).start();
        runUntil(() -> cluster.leader().isPresent());
        for (PeerId away : cluster.peersWithData()) {
            PeerId other = others(away, cluster.peer(3)).getFirst();
            change(other, 2);
            node(away).kill();
            change(other, 4);
            checkpoint(other);
            restart(cluster.peer(3));
            cluster.restart(away);
            run(5_000);
        }
        assertAllFire();
    }

    @Test
    void aMigrationKeepsThemWhileItReplacesAndDropsTables() {
        PeerId leader = start(3);
        PeerId away = others(leader).getFirst();
        change(leader, 10);
        cluster.peers().forEach(this::checkpoint);
        cluster.options(options.version(2).build());
        cluster.peers().forEach(this::restart);
        runUntil(() -> cluster.status(away).version().application() == 2);
        restart(leader);
        node(away).kill();
        change(leader, 5);
        others(away).forEach(this::checkpoint);
        cluster.restart(away);

        assertAllFire();
    }

    @Test
    void aRepairReplacesThemWithTheDamagedState() throws IOException {
        PeerId leader = start(3);
        PeerId damaged = others(leader).getFirst();
        for (boolean isAtStart : List.of(false, true)) {
            change(leader, 5);
            checkpoint(damaged);
            change(leader, 1);
            for (Path file : storedFiles(damaged)) {
                Files.write(file, new byte[1], StandardOpenOption.APPEND);
            }
            if (isAtStart) {
                restart(damaged);
            } else {
                assertThatThrownBy(() -> checkpoint(damaged)).hasStackTraceContaining("has changed");
            }
            assertThat(replica(damaged).damage()).isPresent();
            runUntil(() -> replica(damaged).damage().isEmpty());
        }
        assertAllFire();
    }

    @Test
    void anErrorOfTheDiskHaltsTheMemberAlthoughTheCommandCatchesIt() throws IOException {
        PeerId leader = start(3);
        PeerId damaged = others(leader).getFirst();
        execute(leader, "change 300");
        run(1_000);
        checkpoint(damaged);
        restart(damaged);
        run(500);
        for (Path file : storedFiles(damaged)) {
            Files.write(file, new byte[(int) Files.size(file)], StandardOpenOption.WRITE);
        }
        assertThat(cluster.halted()).isEmpty();

        CompletableFuture<?> hidden = send(damaged, "hide 200");
        runUntil(() -> hidden.isDone() && cluster.halted().containsKey(damaged));

        assertThat(hidden).isCompletedExceptionally();
        assertThat(cluster.halted().get(damaged)).isInstanceOf(IOError.class);
        assertThat(mistakes).containsExactly("the disk has failed");
        mistakes.clear();
        restart(damaged);
        assertAllFire();
    }

    @Test
    void aRestoredGroupPassesThemToANewMember() {
        change(start(1), 10);

        PeerId restored = restore(backup(), 2);
        change(restored, 2);
        cluster.await(cluster.changeMembership(restored, members -> members.withVoter(cluster.peer(2), "")), SOON);

        assertAllFire();
    }
}
