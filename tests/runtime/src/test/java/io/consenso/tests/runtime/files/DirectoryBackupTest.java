// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.runtime.Backup;
import io.consenso.testkit.simulation.SimulatedNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests backups of a state in files. The sample pins their format, and that of the stored files. */
class DirectoryBackupTest extends DirectoryTest {
    /** A backup of five commands: the segment 1000 and the tail. Never change it. */
    private static final String SAMPLE =
            "434e534f42414b31000000000000000800000000000000b89cd1c6a863b63b3d65fa7f0764656661756c740883d0eab6b733"
                    + "10021a2c08011102a42bb83ab2c4941901000000000000002080dddb012883d0eab6b73330053a08000000000000000530e5"
                    + "033a04080310014a0909a7e6f0f92094b2de6158c3e584018da167a201040803100100000002000d7365676d656e74732f31"
                    + "303030015def5cca367be27c000000000000000ca0b5f72100047461696c00f004cf61f44bb01d0000000000000003c94d43"
                    + "a363300a63310a63320a63330a63340a";

    private PeerId restore(byte[] backup) {
        List<String> commands = List.copyOf(sent);
        // With the same seed, a new session would get the random number of one in the backup.
        prepareWithSeed(2, 2);
        sent.addAll(commands);
        PeerId first = cluster.peer(1);
        cluster.storage((node, storage) -> {
            if (node.peer().equals(first) && node.incarnations() == 1) {
                try {
                    Backup.restore(new ByteArrayInputStream(backup), storage, GROUP, first);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            return recorded(node.peer(), storage);
        });
        cluster.voters(_ -> List.of(first)).joining(List.of(cluster.peer(2))).start();
        runUntil(() -> cluster.replica(first).isPresent());
        return first;
    }

    private byte[] backUp() {
        SimulatedNode remote = node(PeerId.of("remote"));
        remote.start();
        run(1);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        cluster.await(
                remote.call(() -> Client.open(remote.transport(), GROUP, ClientOptions.defaults(), remote.host())
                        .admin()
                        .backup(out)),
                SOON);
        return out.toByteArray();
    }

    @Test
    void aBackupBecomesANewGroup() throws IOException {
        options.servesClients(true);
        append(start(3), 10, 400);
        byte[] backup = backUp();
        assertThat(Backup.verify(new ByteArrayInputStream(backup)).group()).contains(GROUP);

        PeerId first = restore(backup);

        assertThat(stored(first)).hasSize(3);
        assertThat(node(first).storage().snapshots(GROUP).latest().orElseThrow().length())
                .isLessThan(1_000);
        append(first, 1, 10);
        cluster.await(cluster.changeMembership(first, members -> members.withVoter(cluster.peer(2), "")), SOON);
        restart(first);
        assertIntact();
    }

    @Test
    void theSampleIsRestoredIntoFilesWithFixedNames() {
        PeerId first = restore(HexFormat.of().parseHex(SAMPLE));

        assertThat(cluster.machine(first).texts()).containsExactly("c0", "c1", "c2", "c3", "c4");
        assertThat(stored(first))
                .map(file -> file.getFileName().toString())
                .containsExactly("5def5cca367be27c-a0b5f721-12", "f004cf61f44bb01d-c94d43a3-3");
    }
}
