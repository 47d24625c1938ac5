// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.storage.rocksdb.UnusableStorageException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("try") // javac warns about a resource that its try block does not use
final class OwnerSocketTest {
    @TempDir
    Path root;

    /** Connects more often than the socket's queue allows. */
    @Test
    void refusesEveryOtherUntilItIsClosed() throws IOException {
        try (OwnerSocket _ = OwnerSocket.open(root)) {
            for (int i = 0; i < 200; i++) {
                assertThatThrownBy(() -> OwnerSocket.open(root)).isInstanceOf(UnusableStorageException.class);
            }
            assertThat(root).isDirectoryContaining("glob:**OWNER-*");
        }
        assertThat(root).isEmptyDirectory();
        OwnerSocket.open(root).close();
    }

    @Test
    void worksWhereThePathIsTooLongForAnAddress() throws IOException {
        Path directory = Files.createDirectories(root.resolve("x".repeat(100)).resolve("y".repeat(100)));
        try (OwnerSocket _ = OwnerSocket.open(directory)) {
            assertThatThrownBy(() -> OwnerSocket.open(directory))
                    .isInstanceOf(UnusableStorageException.class)
                    .hasMessageContaining(directory.toString());
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void deletesTheSocketsOfEndedProcesses() throws IOException {
        for (String name : List.of("OWNER-1", "OWNER-2.new")) {
            try (ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
                channel.bind(UnixDomainSocketAddress.of(root.resolve(name)));
            }
            assertThat(root.resolve(name)).exists();
        }
        OwnerSocket.open(root).close();
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void neverAdmitsTwoThatOpenTogether() throws Exception {
        int threads = 3;
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        try {
            CyclicBarrier start = new CyclicBarrier(threads);
            int opened = 0;
            for (int round = 0; round < 300; round++) {
                List<Future<List<OwnerSocket>>> attempts = new ArrayList<>();
                for (int i = 0; i < threads; i++) {
                    attempts.add(executor.submit(() -> {
                        start.await();
                        return attempt();
                    }));
                }
                List<OwnerSocket> owners = new ArrayList<>();
                for (Future<List<OwnerSocket>> attempt : attempts) {
                    owners.addAll(attempt.get());
                }
                assertThat(owners).hasSizeLessThan(2);
                opened += owners.size();
                for (OwnerSocket owner : owners) {
                    owner.close();
                }
            }
            assertThat(opened).isPositive();
        } finally {
            executor.shutdownNow();
        }
    }

    private List<OwnerSocket> attempt() {
        try {
            return List.of(OwnerSocket.open(root));
        } catch (IOException _) {
            return List.of();
        }
    }
}
