// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.runtime.Backup;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.HistoryWriter;
import io.consenso.tests.runtime.fixture.Restores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests a group whose archive has another history of the same name. */
class TwoHistoriesTest extends ArchivingTest {
    private static final String ADVICE = "two histories of this group are live";
    private static final GroupIdentity OTHER = new GroupIdentity(7, 8);

    private HistoryWriter other(PeerId peer) throws IOException {
        return new Archive(store).writer(GROUP, OTHER, now(peer), Duration.ofDays(1));
    }

    private long now(PeerId peer) {
        return node(peer).host().wallMillis();
    }

    private void runBeside(HistoryWriter other, PeerId leader, int minutes) throws IOException {
        for (int i = 0; i < minutes; i++) {
            other.heartbeat(1, now(leader));
            run(60_000);
        }
    }

    @Test
    void aBusyLeaderAdvisesWithinAMinuteUntilTheOtherStops() throws IOException {
        PeerId leader = startArchived();
        propose(leader, "busy");
        runBeside(other(leader), leader, 1);
        assertThat(advice(leader)).contains(ADVICE, OTHER.toString(), "stop one of them");
        assertThat(replica(leader).health().isReady()).isTrue();
        propose(leader, "nobody is stopped");
        run(301_000);
        assertThat(cluster.peers()).allMatch(peer -> advice(peer).isEmpty());
        assertThat(warnings.take()).singleElement().asString().contains(ADVICE);
    }

    @Test
    void anIdleLeaderAdvisesWithinTenMinutesAndItsSuccessorAtOnce() throws IOException {
        PeerId leader = startArchived();
        run(120_000);
        runBeside(other(leader), leader, 10);
        assertThat(advice(leader)).contains(ADVICE);
        PeerId next = others(leader).getFirst();
        lead(next);
        run(1_000);
        assertThat(advice(next)).contains(ADVICE);
        assertThat(advice(leader)).isEmpty();
    }

    @Test
    void aTimeInTheFutureIsNoSignOfLife() throws IOException {
        PeerId leader = startArchived();
        other(leader).heartbeat(1, now(leader) + Duration.ofDays(1).toMillis());
        run(660_000);
        assertThat(warnings.take()).isEmpty();
    }

    /** Stops the group, and restores its archive at once on a machine with the same clock. */
    private PeerId restore(boolean isTakeOver) {
        PeerId only = start(1);
        proposeMany(only, 10, "c");
        run(2_000);
        long stoppedAt = simulation.now();
        prepare(1, 2);
        simulation.run(Duration.ofNanos(stoppedAt).plusSeconds(1));
        AtomicBoolean isRestored = new AtomicBoolean();
        cluster.storage((node, storage) -> {
            if (!isRestored.get()) {
                Restores.restore(store, "latest", storage, node.peer());
                try {
                    if (isTakeOver) {
                        Backup.declareTakeOver(storage, GROUP);
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                isRestored.set(true);
            }
            return storage;
        });
        cluster.start();
        runUntil(isRestored::get);
        return cluster.peer(1);
    }

    @Test
    void anOrdinaryRestoreCausesNoAdviceAndEndsNothing() {
        PeerId only = restore(false);
        cluster.awaitLeader(SOON);
        propose(only, "new");
        run(660_000);
        assertThat(warnings.take()).isEmpty();
        assertThat(store.keys("/ended")).isEmpty();
    }

    @Test
    void aDeclaredTakeOverSurvivesCrashesDuringTheFirstStart() {
        for (int micros = 0; micros < 400_000; micros = 2 * micros + 100) {
            store.objects().clear();
            PeerId only = restore(true);
            simulation.run(Duration.ofNanos(1_000L * micros));
            cluster.crash(only);
            restart(only);
            cluster.awaitLeader(SOON);
            propose(only, "new");
            run(11_000);
            assertThat(store.keys("/ended"))
                    .as("after %d microseconds", micros)
                    .singleElement()
                    .asString()
                    .endsWith("-0/ended");
        }
    }

    @Test
    void theRetentionKeepsTheRecordOfATakeOver() {
        options.archiveRetention(Duration.ofMinutes(1));
        PeerId only = restore(true);
        cluster.awaitLeader(SOON);
        for (int i = 0; i < 20; i++) {
            propose(only, "c" + i);
            checkpoint(only);
            run(20_000);
        }
        assertThat(store.keys("/snapshots/")).as("some have expired").hasSizeBetween(2, 10);
        assertThat(store.keys("/ended")).hasSize(1);
    }
}
