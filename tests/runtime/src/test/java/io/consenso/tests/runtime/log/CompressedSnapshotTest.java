// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.runtime.Backup;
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
import org.junit.jupiter.api.Test;

/** Tests the option {@code compressSnapshots}. */
class CompressedSnapshotTest extends ReplicaTest {
    private static final PeerId FIRST = PeerId.of("n1");

    /** A command that an uncompressed snapshot contains as it is. */
    private static final String TEXT = "text ".repeat(200);

    CompressedSnapshotTest() {
        options.compressSnapshots(true).trailingEntries(0).snapshotChunkBytes(64);
    }

    @Test
    void withoutTheOptionNoSnapshotIsCompressed() {
        options.compressSnapshots(false);
        PeerId leader = startWithText(1);
        assertThat(writesCompressed(leader)).isFalse();
    }

    @Test
    void replicasStartFromSnapshotsOfBothFormatsAndFetchThem() {
        for (long seed = 1; seed <= Seeds.share(3); seed++) {
            options.compressSnapshots(false);
            startWithText(seed);
            assertThat(cluster.peers()).noneMatch(this::writesCompressed);
            options.compressSnapshots(true);
            cluster.options(options.build());

            // Each replica starts from a snapshot that is not compressed, and then from a compressed one.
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
    void compressionCanBeSwitchedOffAgain() {
        PeerId leader = startWithText(1);
        assertThat(cluster.peers()).allMatch(this::writesCompressed);
        cluster.options(options.compressSnapshots(false).build());
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(this::restart);
        propose(leader, "after the restart");
        assertAllAgree();
        assertThat(cluster.peers()).noneMatch(this::writesCompressed);
    }

    @Test
    void aBackupStaysCompressedAndIsRestored() {
        options.servesClients(true);
        startWithText(1);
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

        prepare(1, 2);
        cluster.storage((node, storage) -> node.incarnations() == 1 ? restore(file, storage) : storage)
                .start();
        cluster.awaitLeader(SOON);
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

    /** Starts three replicas with {@link #TEXT} in their state, and returns the leader. */
    private PeerId startWithText(long seed) {
        prepare(3, seed);
        cluster.start();
        PeerId leader = cluster.awaitLeader(SOON);
        propose(leader, TEXT);
        return leader;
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
