// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how soon a snapshot frees the files that the state has deleted. */
class UnusedSpaceTest extends DirectoryTest {
    private Path addFile(PeerId peer, int number) throws IOException {
        Path path = cluster.machine(peer).live().resolve("segments/large" + number);
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(16 << 20);
        }
        return path;
    }

    private PeerId startWithFile() throws IOException {
        PeerId only = start(1);
        append(only, 1, 10);
        addFile(only, 0);
        compact(only);
        run(5_000);
        return only;
    }

    private void replaceFile(PeerId peer, int number) throws IOException {
        Files.delete(addFile(peer, number + 1).resolveSibling("large" + number));
    }

    @Test
    @Tag("slow")
    void snapshotsKeepUpWithAStateThatReplacesItsFilesEachSecond() throws IOException {
        PeerId only = startWithFile();
        for (int i = 0; i < 4; i++) {
            hooks(only).calls.clear();
            replaceFile(only, i);
            run(1_100);
            assertThat(hooks(only).calls).containsExactly("capture");
        }
    }

    @Test
    @Tag("slow")
    void aSmallPartOfASnapshotIsFreedWhenSpaceIsShort() throws IOException {
        PeerId only = startWithFile();
        Path small = Files.write(cluster.machine(only).live().resolve("segments/small"), new byte[512 << 10]);
        compact(only);
        hooks(only).calls.clear();

        Files.delete(small);
        disk(only).availableBytes = 512 << 10;
        run(1_100);

        assertThat(hooks(only).calls).containsExactly("capture");
    }

    @Test
    void snapshotsThatFailAreRequestedLessAndLessOften() throws IOException {
        PeerId only = startWithFile();
        hooks(only).calls.clear();
        hooks(only).step = (call, _) -> {
            if (call.equals("capture")) {
                throw new IOException("No space left on device");
            }
        };
        replaceFile(only, 0);
        run(60_000);
        assertThat(hooks(only).calls).hasSizeBetween(2, 12);
    }
}
