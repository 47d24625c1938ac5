// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.runtime.Backup;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests that the version of the group selects the formats. All replicas ask for compressed snapshots. Those that are
 * held at version 1 of the library stand for an older build.
 */
class ReplicaFormatTest extends ReplicaTest {
    private static final PeerId FIRST = PeerId.of("n1");
    private static final PeerId LAST = PeerId.of("n3");

    /** A command that an uncompressed snapshot contains as it is. */
    private static final String TEXT = "text ".repeat(200);

    private final Set<PeerId> held = new HashSet<>();

    ReplicaFormatTest() {
        options.compressSnapshots(true).trailingEntries(0).snapshotChunkBytes(64);
    }

    @Test
    void aFormatThatTheOptionsDoNotAskForIsNotWritten() {
        options.compressSnapshots(false);
        PeerId leader = startHolding(1);
        awaitRise(cluster.peers());
        assertThat(writesCompressed(leader)).isFalse();
    }

    @Test
    void aRiseOfTheApplicationLeavesAHeldLibraryAlone() {
        options.version(2);
        PeerId leader = startHolding(1, LAST);
        run(5_000);
        assertThat(version(leader)).isEqualTo(new Version(1, 2));
    }

    @Test
    void theOldFormatIsWrittenWhileOneMemberIsOld() {
        for (long seed = 1; seed <= Seeds.share(3); seed++) {
            startHolding(seed, LAST);
            for (PeerId next : cluster.peers()) {
                makeLeader(next);
                catchUpBySnapshot(others(next).get(1));
                assertThat(cluster.peers()).noneMatch(this::isCompressed);
                assertThat(cluster.peers()).allMatch(peer -> version(peer).equals(Version.FIRST));
            }
        }
    }

    @Test
    void theNewFormatIsWrittenAfterTheLastMemberIsUpgraded() {
        for (long seed = 1; seed <= Seeds.share(3); seed++) {
            startHolding(seed, LAST);
            assertThat(cluster.peers()).noneMatch(this::writesCompressed);
            restartUpgraded(LAST);
            awaitRise(cluster.peers());

            // Each replica starts from a snapshot of the old format, and then from one of the new format.
            for (int round = 0; round < 2; round++) {
                cluster.peers().forEach(cluster::crash);
                cluster.peers().forEach(this::restart);
                propose(cluster.awaitLeader(SOON), "after a restart");
                assertAllAgree();
                assertThat(cluster.peers()).allMatch(this::writesCompressed);
            }
            PeerId leader = cluster.awaitLeader(SOON);
            catchUpBySnapshot(leader);
            assertThat(cluster.peers()).allMatch(this::isCompressed);
        }
    }

    @Test
    void aReplicaThatMissedTheRiseLearnsItFromASnapshot() {
        PeerId late = missTheRise();
        restartUpgraded(late);
        assertAllAgree();
        assertThat(hooks(late).restores).isPositive();
        assertThat(version(late).library()).isEqualTo(2);
        assertThat(isCompressed(late)).isTrue();
    }

    @Test
    void anOldReplicaThatMissedTheRiseHaltsBeforeItReadsTheSnapshot() {
        PeerId late = missTheRise();
        restartHeld(late);
        runUntil(() -> cluster.halted().containsKey(late));
        assertThat(cluster.halted().get(late)).hasMessageContaining("version 2 of the library");
        assertThat(hooks(late).restores).isZero();
        restartUpgraded(late);
        runUntil(() -> texts(late).equals(texts(LAST)));
    }

    /** Returns a replica that is down. It reported version 2, but the entry with the rise is only in snapshots. */
    private PeerId missTheRise() {
        held.add(LAST);
        prepareHolding(5, 1);
        cluster.start();
        makeLeader(FIRST);
        PeerId late = others(FIRST, LAST).get(0);
        deafen(late);
        restartUpgraded(LAST);
        awaitRise(others(late));
        assertThat(version(late)).isEqualTo(Version.FIRST);
        cluster.crash(late);
        simulation.network().heal();
        others(late).forEach(peer -> propose(peer, TEXT));
        others(late).forEach(this::checkpoint);
        return late;
    }

    @Test
    void aHeldReplicaDoesNotStartAfterTheRise() {
        PeerId leader = startHolding(1);
        awaitRise(cluster.peers());
        propose(leader, "after the rise");
        restartHeld(leader);
        assertThat(cluster.halted().get(leader))
                .hasMessage("the group uses version 1 of the application and version 2 of the library, but this build "
                        + "only supports version 1 of the application and version 1 of the library; start this "
                        + "replica with a build and a libraryVersion that support it");
    }

    @Test
    void aHeldProcessCannotBecomeAMemberAfterTheRise() {
        held.add(LAST);
        prepareHolding(3, 1);
        cluster.voters(peer -> others(LAST)).joining(List.of(LAST)).start();
        awaitRise(others(LAST));
        PeerId leader = cluster.leader().orElseThrow();
        assertThat(failureOf(cluster.changeMembership(leader, members -> members.withVoter(LAST, ""))))
                .isInstanceOf(ConsensusException.ChangeRefused.class)
                .hasMessageContaining("n3 only supports version 1 of the application and version 1 of the library");
    }

    @Test
    void compressionCanBeSwitchedOffAgain() {
        PeerId leader = startHolding(1);
        awaitRise(cluster.peers());
        assertThat(cluster.peers()).allMatch(this::writesCompressed);
        options.compressSnapshots(false);
        cluster.peers().forEach(this::restartUpgraded);
        propose(leader, "after the restart");
        assertAllAgree();
        assertThat(cluster.peers()).noneMatch(this::writesCompressed);
        assertThat(version(leader).library()).isEqualTo(2);
    }

    @Test
    void anOldWitnessHoldsTheVersion() {
        held.add(LAST);
        prepareHolding(3, 1);
        cluster.witnesses(LAST).start();
        PeerId leader = cluster.awaitLeader(SOON);
        run(5_000);
        assertThat(writesCompressed(leader)).isFalse();
        restartUpgraded(LAST);
        awaitRise(others(LAST));
        assertThat(writesCompressed(leader)).isTrue();
        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void aSleepingGroupRisesWithoutARequest() {
        PeerId leader = startHolding(1, FIRST, PeerId.of("n2"), LAST);
        restartUpgraded(leader);
        for (PeerId peer : others(leader)) {
            cluster.crash(peer);
            run(60_000);
            held.remove(peer);
            restart(peer);
            run(60_000);
        }
        assertThat(cluster.peers()).allMatch(peer -> version(peer).library() == 2);
        long sent = simulation.network().sent();
        run(60_000);
        assertThat(simulation.network().sent()).isEqualTo(sent);
    }

    @Test
    void aBackupKeepsItsFormatAndItsVersion() {
        options.servesClients(true);
        startHolding(1);
        awaitRise(cluster.peers());
        SimulatedNode remote = node(PeerId.of("remote"));
        remote.start();
        run(1);
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        cluster.await(
                remote.call(() -> Client.open(remote.transport(), GROUP, ClientOptions.defaults(), remote.host())
                        .admin()
                        .backup(file)),
                SOON);
        assertThat(file.toString(ISO_8859_1)).doesNotContain(TEXT);

        held.add(FIRST);
        prepareHolding(1, 2);
        cluster.storage((node, storage) -> node.incarnations() == 1 ? restore(file, storage) : storage)
                .start();
        run(100);
        assertThat(cluster.halted().get(FIRST)).hasMessageContaining("version 2 of the library");
        restartUpgraded(FIRST);
        propose(FIRST, "after the restore");
        assertThat(texts(FIRST)).containsExactly(TEXT, "after the restore");
    }

    private static Storage restore(ByteArrayOutputStream file, Storage storage) {
        try {
            Backup.restore(new ByteArrayInputStream(file.toByteArray()), storage, GROUP, FIRST);
            return storage;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aVersionThatThisBuildLacksIsRefused() {
        int newest = ReplicaOptions.defaults().libraryVersion();
        for (int version : List.of(0, newest + 1)) {
            assertThatThrownBy(options.libraryVersion(version)::build)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("libraryVersion must be from 1 to %d, is %d", newest, version);
        }
    }

    private void prepareHolding(int size, long seed) {
        prepare(size, seed);
        cluster.options(
                peer -> options.libraryVersion(held.contains(peer) ? 1 : 2).build());
    }

    /** Starts three replicas with {@link #TEXT} in their state, and returns the leader. */
    private PeerId startHolding(long seed, PeerId... old) {
        held.clear();
        held.addAll(List.of(old));
        prepareHolding(3, seed);
        cluster.start();
        PeerId leader = cluster.awaitLeader(SOON);
        propose(leader, TEXT);
        return leader;
    }

    /** Hands leadership to the replica, and lets it hear the versions of all members. */
    private void makeLeader(PeerId peer) {
        run(3_000);
        cluster.await(cluster.transferLeadership(cluster.awaitLeader(SOON), peer), SOON);
        run(1_000);
    }

    private void restartHeld(PeerId peer) {
        held.add(peer);
        node(peer).kill();
        restart(peer);
    }

    private void restartUpgraded(PeerId peer) {
        held.remove(peer);
        node(peer).kill();
        restart(peer);
    }

    private Version version(PeerId peer) {
        return cluster.status(peer).version();
    }

    private void awaitRise(List<PeerId> peers) {
        runUntil(() -> peers.stream().allMatch(peer -> version(peer).library() == 2));
    }

    /** Crashes the replica, compacts the logs of the others, and lets it return. */
    private void catchUpBySnapshot(PeerId lagging) {
        cluster.crash(lagging);
        // A log is kept for some seconds after a peer has fetched the snapshot before it.
        run(20_000);
        others(lagging).forEach(peer -> propose(peer, TEXT));
        long index = others(lagging).stream()
                .mapToLong(peer -> checkpoint(peer).index())
                .min()
                .orElseThrow();
        run(100);
        restart(lagging);
        assertAllAgree();
        assertThat(cluster.status(lagging).snapshotIndex()).isGreaterThanOrEqualTo(index);
    }

    private boolean writesCompressed(PeerId peer) {
        propose(peer, TEXT);
        checkpoint(peer);
        return isCompressed(peer);
    }

    private boolean isCompressed(PeerId peer) {
        SnapshotStore store = snapshots(peer);
        try (InputStream in = store.open(store.latest().orElseThrow())) {
            return !new String(in.readAllBytes(), ISO_8859_1).contains(TEXT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
