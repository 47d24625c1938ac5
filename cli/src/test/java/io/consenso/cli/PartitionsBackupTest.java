// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.cli.internal.PartitionsBackup;
import io.consenso.cli.internal.Ranges;
import io.consenso.cli.internal.StoredPartitions;
import io.consenso.runtime.Backup;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.RocksStorage;
import java.io.ByteArrayInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the format, and restores into stopped nodes. Users store such files, so the sample never changes. */
class PartitionsBackupTest {
    static final Path SAMPLE = Path.of("src/test/samples/partitions-1.sample");
    private static final String RESTORE = "restore DIR/file --id a --data DIR/a";

    private final Path file;
    private final PartitionedNodes nodes;
    private final byte[] sample = Files.readAllBytes(SAMPLE);
    /** Where the backup of each partition begins, and where the last one ends. */
    private final int[] starts = IntStream.concat(
                    Pattern.compile("CNSOBAK1")
                            .matcher(new String(sample, ISO_8859_1))
                            .results()
                            .mapToInt(MatchResult::start),
                    IntStream.of(sample.length))
            .toArray();

    PartitionsBackupTest(@TempDir Path directory) throws IOException {
        file = Files.write(directory.resolve("file"), sample);
        nodes = new PartitionedNodes(directory);
    }

    private byte[] part(int number) {
        return Arrays.copyOfRange(sample, starts[number], starts[number + 1]);
    }

    private static void verify(byte[] bytes) throws IOException {
        PushbackInputStream in = new PushbackInputStream(new ByteArrayInputStream(bytes), PartitionsBackup.MAGIC_BYTES);
        PartitionsBackup header = PartitionsBackup.tryRead(in).orElseThrow(IOException::new);
        header.verify(in, Ranges.all(header.count()));
    }

    @Test
    void aTransferThatFailsHalfWayIsRepeatedAndGivesTheSample() throws IOException {
        Set<Integer> tried = new HashSet<>();
        try (FileOutputStream out = new FileOutputStream(file.toFile())) {
            new PartitionsBackup("orders", 4)
                    .write(
                            number -> {
                                boolean fails = tried.add(number);
                                try {
                                    out.write(part(number), 0, fails ? 50 : part(number).length);
                                } catch (IOException e) {
                                    throw new UncheckedIOException(e);
                                }
                                return fails
                                        ? CompletableFuture.failedFuture(new IOException("moved"))
                                        : CompletableFuture.completedFuture(new Backup(1, 1, 1));
                            },
                            out);
        }
        assertThat(file).hasBinaryContent(sample);
        assertThat(nodes.run(0, "verify-backup DIR/file --json"))
                .startsWith("{\"name\":\"orders\",\"count\":4,")
                .contains("orders.3-of-4");
    }

    @Test
    void everyChangedByteAndEveryOtherLengthIsNoticed() throws IOException {
        verify(sample);
        for (int at = 0; at < sample.length; at++) {
            byte[] changed = sample.clone();
            changed[at] ^= (byte) (1 << (at % 8));
            byte[] cut = Arrays.copyOf(sample, at);
            assertThatThrownBy(() -> verify(changed)).as("byte %s", at).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> verify(cut)).as("length %s", at).isInstanceOf(IOException.class);
        }
        assertThatThrownBy(() -> verify(Arrays.copyOf(sample, sample.length + 1)))
                .hasMessageContaining("after its last");
    }

    @Test
    @Tag("slow")
    void aMissingPartitionAndALaterVersionAreNamed() throws IOException {
        Files.write(file, Arrays.copyOf(sample, starts[2]));
        assertThat(nodes.run(1, "verify-backup DIR/file"))
                .contains("orders.2-of-4: the backup lacks this partition and all later");
        Files.write(file, part(3), StandardOpenOption.APPEND);
        assertThat(nodes.run(1, RESTORE)).contains("orders.2-of-4: the backup lacks this partition, and has");
        sample[7] = '2';
        Files.write(file, sample);
        assertThat(nodes.run(1, RESTORE)).contains("unknown version");
        assertThat(file.resolveSibling("a")).doesNotExist();
    }

    @Test
    void aWrongSelectionChangesNothing() throws IOException {
        for (String options : List.of(
                "--only 4",
                "--only 2-1",
                "--only 1,",
                "--only x",
                "--group orders.1-of-8",
                "--group orders.directory",
                "--group a/b",
                "--group orders.1-of-4 --only 1")) {
            nodes.run(2, RESTORE + " " + options);
        }
        assertThat(nodes.run(2, "restore --id a --data DIR/a --group orders")).contains("Missing required parameter");
        Files.write(file, part(1));
        assertThat(nodes.run(2, RESTORE + " --group orders.2-of-4")).contains("other keys");
        assertThat(nodes.run(2, RESTORE + " --only 1")).contains("needs a backup of all partitions");
        assertThat(file.resolveSibling("a")).doesNotExist();
    }

    @Test
    @Tag("process")
    void aRepeatedRestoreContinuesAnInterruptedOne() throws IOException {
        try (Storage storage = RocksStorage.open(file.resolveSibling("a"), PeerId.of("a"))) {
            InputStream cut = new ByteArrayInputStream(sample, starts[0], starts[3] - starts[0] - 1);
            assertThatThrownBy(() -> new StoredPartitions(storage)
                            .restore(new PartitionsBackup("orders", 4), cut, Ranges.all(4), "orders", PeerId.of("a")))
                    .hasMessageContainingAll("orders.2-of-4", "Repeat it");
        }
        assertThat(nodes.run(0, RESTORE + " --json")).contains("\"restored\":[2,3],\"kept\":[0,1]");
        assertThat(nodes.run(0, RESTORE)).contains("an earlier run had restored 0-3");
        Files.write(file, part(1));
        assertThat(nodes.run(1, RESTORE)).contains("remove-group orders.1-of-4");
    }

    @Test
    @Tag("process")
    void theIntactPartitionsOfADamagedFileCanBeRestoredUnderAnotherName() throws IOException {
        sample[starts[1] - 1] ^= 1;
        Files.write(file, sample);
        assertThat(nodes.run(1, RESTORE)).contains("orders.0-of-4: the backup is damaged");
        nodes.run(0, RESTORE + " --only 1-3 --group staging");
        assertThat(nodes.run(0, "verify --data DIR/a")).hasLineCount(3).startsWith("staging.1-of-4");
    }
}
