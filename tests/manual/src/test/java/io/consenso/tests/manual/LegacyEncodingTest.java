// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that JSON keeps the meaning that it had at library version 4, while new commands get the current encoding.
 *
 * <p>Release 0.8 wrote {@code library-version-4.zip} with {@code libraryVersion(4)}. It is the directory of the only voter
 * of three groups, and must not be written again by a later build.
 */
@Tag("process")
class LegacyEncodingTest {
    private static final PeerId SELF = PeerId.of("a");

    @TempDir
    Path directory;

    @BeforeEach
    void unpack() throws IOException {
        try (var zip = new ZipInputStream(getClass().getResourceAsStream("/library-version-4.zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(directory.resolve(entry.getName()));
                } else {
                    Files.copy(zip, directory.resolve(entry.getName()));
                }
            }
        }
    }

    /** The group has no snapshot. Its log has the command "encode", and a free payment in the encoding of the group. */
    @Test
    void aReplayRepeatsTheOldOutcomesAndNewCommandsLoseNothing() throws Exception {
        assertThat(startAndSend("log", new Payments(), "encode")).isEqualTo("[150, 150, 0]");
        assertThat(startAndSend("log", new Payments(), "encode")).isEqualTo("[150, 150, 0, 0]");
    }

    /** The group has a snapshot after the command "compute". */
    @Test
    void anOldSnapshotRestoresTheHeapAsItWas() throws Exception {
        assertThat(startAndSend("snapshot", new Payments(), "compute")).isEqualTo("[0, 0]");
    }

    /** The group has a snapshot after one command. */
    @Test
    void aRowKeepsItsLegacyKeyAndPassesTheManifest() throws Exception {
        assertThat(startAndSend("rows", new Payments.Counts(), "count")).isEqualTo("[[], [2]]");
        assertThat(startAndSend("rows", new Payments.Counts(), "count")).isEqualTo("[[], [3]]");
    }

    private String startAndSend(String group, ReplicatedState state, String command) throws Exception {
        try (Node node =
                        Node.start(NettyTransport.bind(SELF, "a=127.0.0.1:" + freePort()), RocksStorage.at(directory));
                Replica replica = node.replica(group)
                        .engine(Raft.engine())
                        .voters(List.of(SELF))
                        .stateMachine(state)
                        .start()) {
            replica.awaitReady(Duration.ofMinutes(1));
            return replica.propose(Bytes.ofUtf8(command)).get().toUtf8();
        }
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
