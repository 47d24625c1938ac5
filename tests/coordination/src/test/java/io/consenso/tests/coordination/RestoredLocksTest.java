// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.Grant;
import io.consenso.coordination.service.LeaderLatch;
import io.consenso.coordination.service.MapChange;
import io.consenso.coordination.service.MapWatcher;
import io.consenso.runtime.Backup;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.runtime.fixture.Protocol;
import io.consenso.tests.runtime.fixture.Restores;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests remote processes with locks and watchers whose group is restored from an older backup. */
class RestoredLocksTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration LEASE = Duration.ofSeconds(8);
    private static final PeerId N1 = PeerId.of("n1");

    private final Simulation simulation = new Simulation(1);
    private final ByteArrayOutputStream backup = new ByteArrayOutputStream();
    private final MemoryArchiveStore archive = new MemoryArchiveStore();
    private final SimulatedCluster<CoordinationMachine> cluster = SimulatedCluster.of(
                    simulation, Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT), 1, CoordinationMachine::new)
            .options(ReplicaOptions.builder()
                    .servesClients(true)
                    .archive(archive)
                    .build())
            .storage((node, storage) -> node.incarnations() > 1 ? withBackup(storage) : storage)
            .start();

    /** A process that is not a member. */
    private final class Remote {
        private final SimulatedNode process;
        private final Client client;
        private final Coordination coordination;

        Remote(String name) {
            this(name, Duration.ofMinutes(1));
        }

        Remote(String name, Duration lease) {
            process = cluster.node(PeerId.of(name));
            process.start();
            simulation.run(Duration.ofMillis(1));
            client = await(process.call(() -> CompletableFuture.completedFuture(
                    Client.open(process.transport(), "default", ClientOptions.defaults(), process.host()))));
            CoordinationOptions options = CoordinationOptions.of(process.peer()).withLease(lease);
            coordination = await(process.call(
                    () -> CompletableFuture.completedFuture(Coordination.on(client, options, process.host()))));
        }

        <T> CompletableFuture<T> call(Function<Coordination, CompletableFuture<T>> call) {
            return process.call(() -> call.apply(coordination));
        }

        CompletableFuture<Grant> lock() {
            return call(open -> open.lock("file").acquire(LIMIT));
        }

        void backUp() {
            await(process.call(() -> client.admin().backup(backup)));
        }
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    private <T> T await(CompletableFuture<T> future) {
        return cluster.await(future, LIMIT);
    }

    private Remote following(String name) {
        Remote remote = new Remote(name, LEASE);
        remote.client.followNewHistories();
        return remote;
    }

    private Storage withBackup(Storage storage) {
        try {
            Backup.restore(new ByteArrayInputStream(backup.toByteArray()), storage, "default", N1);
            return storage;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void tokensGrowAlsoIfOneBackupIsRestoredTwice() {
        new Remote("operator").backUp();
        List<Long> tokens = new ArrayList<>();
        for (int history = 0; history < 3; history++) {
            Remote remote = new Remote("client" + history);
            for (int i = 0; i < 3; i++) {
                Grant grant = await(remote.lock());
                tokens.add(grant.token());
                await(remote.call(_ -> grant.release()));
            }
            cluster.loseDisk(N1);
        }
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aProcessOfTheOldHistoryLosesItsLockAndItsWatcherIsTold() {
        Remote old = new Remote("old");
        old.backUp();
        List<String> events = new ArrayList<>();
        Grant held = await(old.lock());
        CompletableFuture<Grant> waiting = new Remote("waiting").lock();
        old.process.run(() -> old.coordination.map("settings").watch("mode", new MapWatcher() {
            @Override
            public void onChange(MapChange change) {
                events.add(change.value().orElseThrow().toUtf8());
            }

            @Override
            public void onMissedChanges() {
                events.add("missed");
            }
        }));
        await(old.call(open -> open.map("settings").put("mode", Bytes.ofUtf8("lost"))));
        simulation.run(Duration.ofSeconds(1));

        cluster.loseDisk(N1);
        simulation.run(Duration.ofSeconds(3));
        assertThat(held.lost()).isDone();
        assertThat(waiting).isCompletedExceptionally();
        assertThat(events).containsExactly("lost", "missed");
        assertThat(await(new Remote("new").lock()).token()).isGreaterThan(held.token());
        assertThatThrownBy(() -> await(old.lock())).hasMessageContaining("was restored, recovered or formed again");
        assertThat(old.coordination.health().isLive()).isFalse();
        assertThat(old.coordination.health().problem().orElseThrow()).contains("was restored", "Open a new one");
    }

    @Test
    void aFollowingProcessGetsNoLockWhileAHolderOfTheOldHistoryReliesOnIt() {
        Remote follower = following("follower");
        follower.backUp();
        Remote cutOff = following("cut-off");
        Grant old = await(cutOff.lock());
        Grant own = await(follower.call(open -> open.lock("other").acquire(LIMIT)));
        CompletableFuture<Grant> waiting = follower.lock();
        simulation.run(Duration.ofMillis(100));
        simulation.network().clog(N1, cutOff.process.peer(), Duration.ofMinutes(1));

        cluster.loseDisk(N1);
        assertThat(simulation.runUntil(waiting::isCompletedExceptionally, LIMIT))
                .isTrue();
        assertThat(own.isHeld()).isFalse();
        assertThat(old.isHeld()).isTrue();
        assertThat(follower.coordination.health().problem().orElseThrow()).contains("new history");

        Grant next = await(follower.lock());
        assertThat(old.isHeld()).isFalse();
        assertThat(next.token()).isGreaterThan(old.token());
        simulation.run(LEASE.multipliedBy(2));
        assertThat(next.isHeld()).isTrue();
        assertThat(follower.coordination.health().isReady()).isTrue();
    }

    @Test
    void aFollowingProcessDoesNotRenewItsGrantsInTheBackup() {
        Remote follower = following("follower");
        Grant inBackup = await(follower.lock());
        follower.backUp();
        await(follower.call(_ -> inBackup.release()));
        Grant other = await(follower.call(open -> open.lock("other").acquire(LIMIT)));

        cluster.loseDisk(N1);
        await(other.lost());
        assertThat(await(follower.lock()).token()).isGreaterThan(other.token());
    }

    @Test
    void aFollowingCandidateLeadsAgainAndAWatcherContinues() {
        Remote follower = following("follower");
        follower.backUp();
        List<String> events = new ArrayList<>();
        List<Boolean> leads = new ArrayList<>();
        follower.process.run(() -> {
            LeaderLatch latch = follower.coordination.leaderLatch("boss");
            latch.listen(leader -> leads.add(leader.isPresent()));
            latch.campaign();
            follower.coordination.map("settings").watch("mode", new MapWatcher() {
                @Override
                public void onChange(MapChange change) {
                    events.add(change.value().orElseThrow().toUtf8());
                }

                @Override
                public void onMissedChanges() {
                    events.add("missed");
                }
            });
        });
        simulation.run(Duration.ofSeconds(1));
        // The second history replaces the first one while the candidate still waits.
        cluster.loseDisk(N1);
        simulation.run(Duration.ofSeconds(5));
        events.clear();
        cluster.loseDisk(N1);
        simulation.run(LIMIT);
        await(follower.call(open -> open.map("settings").put("mode", Bytes.ofUtf8("new"))));
        simulation.run(Duration.ofSeconds(1));

        assertThat(leads).containsExactly(false, true, false, true);
        assertThat(events).containsExactly("missed", "new");
    }

    @Test
    void aLockOfARestoredMomentLastsForOneLeaseAndTokensGrow() {
        Remote old = new Remote("old", LEASE);
        Grant held = await(old.lock());
        long index = cluster.status(N1).commitIndex();
        await(old.call(_ -> held.release()));
        Grant undone = await(old.lock());
        simulation.run(Duration.ofSeconds(3));

        cluster.storage((_, storage) -> {
            Restores.restore(archive, index, storage, N1);
            return storage;
        });
        cluster.loseDisk(N1);
        CompletableFuture<Grant> next = new Remote("new").lock();
        simulation.run(LEASE.minusSeconds(1));
        assertThat(cluster.halted()).isEmpty();
        assertThat(next).isNotDone();
        assertThat(await(next).token()).isGreaterThan(undone.token());
        assertThat(undone.isHeld()).isFalse();
    }
}
