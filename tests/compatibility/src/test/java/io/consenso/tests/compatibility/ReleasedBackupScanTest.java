// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.cli.Consenso;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads the rows of backups that have no manifest. */
@Tag("process")
@Isolated("replaces System.out")
final class ReleasedBackupScanTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0.3/backup-disk-raft | backup | get lines 0x0000000000000001 | 0x0000000000000001
            0.4/parcels-effects-backup-raft | parcels.backup | get parcels --index by-code 0-early-Bern | Bern,2026-04-12T
            0.4/parcels-effects-backup-raft | parcels.backup | get --timers waiting/early-lease | lease of 86400000 ms
            0.4/parcels-effects-backup-raft | heap.backup | get --timers overdue | {"@type":"Ring"}
            0.4/parcels-migrating-backup-raft | parcels.backup | get parcels Aarhus,2026-04-12T00:00:00Z,0 | "grams":250
            0.4/partitions-backup-raft | parcels.backup | scan parcels --limit 1 | parcels.0-of-4  Aarhus,
            """)
    void showsARow(String sample, String file, String command, String expected, @TempDir Path directory)
            throws Exception {
        Sample.all().stream()
                .filter(each -> each.toString().equals(sample))
                .findAny()
                .orElseThrow()
                .unpack(directory);
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.add("--backup=" + directory.resolve(file));
        var output = new ByteArrayOutputStream();
        PrintStream original = System.out;
        System.setOut(new PrintStream(output, true, UTF_8));
        try {
            assertThat(Consenso.execute("consenso", words)).isZero();
        } finally {
            System.setOut(original);
        }
        assertThat(output.toString(UTF_8)).contains(expected);
    }
}
