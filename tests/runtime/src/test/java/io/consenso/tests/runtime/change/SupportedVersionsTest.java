// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.MigratingState;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.runtime.Backup;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests at which version a group starts, and builds without the code for version 1. */
class SupportedVersionsTest extends ClusterTest<SupportedVersionsTest.Counter> {
    private Set<Integer> steps = Set.of();
    private boolean isStepBroken;

    /** Adds the version for each command. Its migration multiplies the sum by 100. */
    final class Counter implements StateMachine, MigratingState {
        private int version = 1;
        private long sum;

        @Override
        public Bytes apply(Command command) {
            sum += version;
            return Bytes.ofLong(sum);
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.ofLong(sum);
        }

        @Override
        public void versionRaised(int raised) {
            version = raised;
        }

        @Override
        public Set<Integer> migrationVersions() {
            return steps;
        }

        @Override
        public Part planPart(int to, int rowsMax) {
            if (isStepBroken) {
                throw new IllegalStateException("broken");
            }
            return new Part(Bytes.ofLong(100 * sum), 1, 0);
        }

        @Override
        public void applyPart(int to, Bytes changes) {
            sum = changes.toLong();
        }

        @Override
        public Snapshot snapshot() {
            Bytes now = Bytes.ofLong(sum);
            return out -> out.write(now.toArray());
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = Bytes.wrap(in.readAllBytes()).toLong();
        }
    }

    @Override
    public Counter machine(PeerId peer) {
        return new Counter();
    }

    @Override
    public void forget() {}

    private void useBuild(int oldest, int version) {
        options.oldestVersion(oldest).version(version);
        steps = oldest < version ? Set.of(version) : Set.of();
    }

    private void restartAll(int oldest, int version) {
        useBuild(oldest, version);
        cluster.options(options.build());
        cluster.peers().stream().filter(peer -> node(peer).isUp()).forEach(cluster::crash);
        cluster.peers().forEach(cluster::restart);
        run(6_000);
    }

    private long count() {
        long sum = cluster.await(send(cluster.peer(1), "x"), SOON).toLong();
        run(500);
        return sum;
    }

    private boolean isReady(PeerId peer) {
        return cluster.replica(peer)
                .filter(replica -> replica.health().isReady())
                .isPresent();
    }

    private void assertAllRefuse(String what) {
        assertThat(cluster.halted().values())
                .hasSameSizeAs(cluster.peers())
                .allSatisfy(fault -> assertThat(fault)
                        .hasMessageContainingAll(what, "has version 1", "oldestVersion of this build is 2"));
    }

    private void assertNewDiskGets(long sum) {
        PeerId peer = cluster.peer(2);
        cluster.replaceDisk(peer);
        run(15_000);
        assertThat(cluster.peers()).allMatch(this::isReady);
        assertThat(cluster.machine(peer).sum).isEqualTo(sum);
    }

    @Test
    void aNewGroupHasItsVersionBeforeItIsReadyAndBeforeItsFirstCommand() {
        for (int seed = 0; seed < 8; seed++) {
            useBuild(1 + seed % 2, 2);
            options.autoRaiseVersion(seed % 4 < 2);
            prepare(seed < 4 ? 1 : 3, seed);
            cluster.start();
            run(1);
            var first = send(cluster.peer(1), "x");
            runUntil(() -> {
                List<PeerId> ready =
                        cluster.peers().stream().filter(this::isReady).toList();
                assertThat(ready)
                        .allMatch(peer -> cluster.status(peer).version().application() == 2);
                return ready.equals(cluster.peers());
            });
            assertThat(cluster.await(first, SOON).toLong()).isEqualTo(2);
        }
        restartAll(2, 2);
        assertNewDiskGets(2);
    }

    @Test
    void mixedFoundersStartAtTheLowestVersionWithoutADelay() {
        for (int seed : List.of(1, 4)) {
            prepare(3, seed);
            cluster.options(peer ->
                    options.version(peer.equals(cluster.peer(3)) ? 1 : 2).build());
            cluster.start().awaitLeader(SOON);
            run(1_000);
            assertThat(cluster.peers()).allMatch(this::isReady);
            assertThat(count()).isEqualTo(1);
        }
    }

    @Test
    void aGroupThatIsFormedWithoutAFounderServesAtOnce() {
        assertServesWithoutAFounder(1);
    }

    @Test
    void aMissingFounderIsTakenToSupportTheOldestVersion() {
        assertServesWithoutAFounder(2);
    }

    private void assertServesWithoutAFounder(int oldest) {
        useBuild(oldest, 3);
        prepare(3, 1);
        PeerId late = cluster.peer(3);
        simulation.network().isolate(late);
        cluster.formWithout(late).start().awaitLeader(SOON);
        run(500);
        assertThat(others(late)).allMatch(this::isReady);
        assertThat(count()).isEqualTo(oldest);

        simulation.network().heal();
        run(15_000);
        assertThat(count()).isEqualTo(100L * oldest + 3);
        assertNewDiskGets(100L * oldest + 3);
    }

    @Test
    @Tag("slow")
    void aNewGroupServesIfItsFirstLeaderFailsForGood() {
        for (int step = 0; step < 24; step++) {
            useBuild(1 + step % 2, 2);
            prepare(3, step);
            delayMessages(2, 2);
            PeerId first = cluster.start().awaitLeader(SOON);
            run(step);
            cluster.crash(first);
            cluster.awaitLeader(SOON);
            // The migration waits two election timeouts for the silent member.
            run(4_000);
            assertThat(others(first)).as(() -> cluster.describe()).allMatch(this::isReady);
            assertThat(cluster.await(send(others(first).getFirst(), "x"), SOON).toLong())
                    .isEqualTo(2);
        }
    }

    @Test
    void aNewDiskRefusesTheOldLogOfTheFormerBuildUntilTheAdviceIsFollowed() {
        start(3, 1);
        count();
        restartAll(1, 2);
        PeerId early = others(cluster.awaitLeader(SOON)).getFirst();
        useBuild(2, 2);
        cluster.options(options.build()).replaceDisk(early);
        run(15_000);
        assertThat(cluster.halted().get(early)).hasMessageContaining("oldestVersion");

        restartAll(1, 2);
        run(15_000);
        cluster.peers().forEach(this::checkpoint);
        restartAll(2, 2);
        assertNewDiskGets(100);
    }

    @Test
    void aNewDiskGetsNoOldLogThatOnlyWaitsForTheArchive() {
        MemoryArchiveStore store = new MemoryArchiveStore();
        store.setFailing(true);
        options.archive(store);
        start(3, 1);
        count();
        restartAll(1, 2);
        cluster.peers().forEach(this::checkpoint);
        restartAll(2, 2);
        assertNewDiskGets(100);
    }

    @Test
    void aNewGroupServesAlthoughItsMigrationStops() {
        isStepBroken = true;
        useBuild(1, 2);
        start(3, 1);
        run(1_000);
        assertThat(cluster.peers()).allMatch(this::isReady);
        assertThat(count()).isEqualTo(1);
    }

    @Test
    void oldDataIsRefusedUntilTheFormerBuildHasTakenASnapshot() {
        start(3, 1);
        count();
        restartAll(2, 2);
        assertAllRefuse("the stored data");
        restartAll(1, 1);
        assertThat(count()).isEqualTo(2);
        restartAll(1, 2);
        assertThat(count()).isEqualTo(202);
        restartAll(2, 2);
        assertThat(cluster.peers())
                .noneMatch(this::isReady)
                .filteredOn(cluster::isHalted)
                .isNotEmpty()
                .allSatisfy(peer -> assertThat(cluster.halted().get(peer))
                        .hasMessageContainingAll("of the log has version 1", "consenso snapshot"));

        restartAll(1, 2);
        cluster.peers().forEach(this::checkpoint);
        restartAll(2, 2);
        assertThat(count()).isEqualTo(204);
        assertNewDiskGets(204);
        restartAll(2, 2);
        assertThat(count()).isEqualTo(206);
    }

    @Test
    void aRestoredBackupIsNoNewGroup() {
        options.servesClients(true);
        start(1, 1);
        count();
        var backup = new ByteArrayOutputStream();
        var remote = node(PeerId.of("remote"));
        remote.start();
        run(1);
        cluster.await(
                remote.call(() -> Client.open(remote.transport(), GROUP, ClientOptions.defaults(), remote.host())
                        .admin()
                        .backup(backup)),
                SOON);

        useBuild(2, 2);
        prepare(1, 2);
        cluster.storage((node, storage) -> {
            try {
                Backup.restore(new ByteArrayInputStream(backup.toByteArray()), storage, GROUP, node.peer());
                return storage;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        cluster.start();
        run(1_000);
        assertAllRefuse("backup");

        cluster.storage((_, storage) -> storage);
        options.autoRaiseVersion(false);
        restartAll(1, 2);
        assertThat(count()).isEqualTo(2);
    }

    @Test
    void theOldestVersionCannotExceedTheVersion() {
        assertThatThrownBy(() -> options.oldestVersion(2).build()).hasMessageContaining("oldestVersion must be");
    }
}
