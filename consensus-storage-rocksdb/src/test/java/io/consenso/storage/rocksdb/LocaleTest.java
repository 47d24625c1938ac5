// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.spi.Entry;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens the directories that {@code locales/WriteSample.java} wrote with the released builds. Their snapshots have Arabic
 * and Thai digits in their names.
 */
final class LocaleTest {
    private static final PeerId SELF = PeerId.of("I");
    private static final List<String> GROUPS =
            List.of("arabic \u0639", "thai \u0e44", "TITLE \u0130\u0131", "thai, then arabic", "arabic, then english");

    @TempDir
    Path directory;

    /** Writes names in this encoding if it has their digits, else in UTF-8. */
    private void unpack(String build, Charset names) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream("/locales/" + build + ".zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Charset charset = names.newEncoder().canEncode(entry.getName()) ? names : StandardCharsets.UTF_8;
                // A URI can name any bytes, whichever encoding this process has.
                String escaped = URLEncoder.encode(entry.getName(), charset).replace("%2F", "/");
                Path file = Path.of(URI.create(directory.toUri() + escaped));
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }

    private static void assertWhole(Storage storage, long snapshot) throws IOException {
        for (String group : GROUPS) {
            assertThat(storage.log(group).hardState()).contains(Bytes.ofUtf8(group));
            assertThat(storage.log(group).entries(1, 100, Long.MAX_VALUE))
                    .map(Entry::payload)
                    .containsExactly(Bytes.ofUtf8(group + 8), Bytes.ofUtf8(group + 9));
            SnapshotStore snapshots = storage.snapshots(group);
            try (InputStream in = snapshots.open(snapshots.latest().orElseThrow())) {
                assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                        .isEqualTo(group + snapshot);
            }
        }
    }

    private static void takeSnapshot(Storage storage, String group) throws IOException {
        SnapshotMeta meta = new SnapshotMeta(9, 1, Membership.of(List.of(SELF)));
        try (SnapshotStore.Writing writing = storage.snapshots(group).create(meta)) {
            Bytes.ofUtf8(group + 9).writeTo(writing.out());
            writing.commit();
        }
    }

    private List<String> snapshotNames() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("snapshots"))) {
            return files.filter(Files::isRegularFile)
                    .map(file -> file.getFileName().toString())
                    .toList();
        }
    }

    /** Whichever encoding this process has, it cannot spell the names of at least one case. */
    @ParameterizedTest
    @CsvSource({"fce074c0, UTF-8", "fce074c0, TIS-620", "f99a2ee3, UTF-8", "f99a2ee3, TIS-620"})
    @EnabledOnOs(OS.LINUX)
    @Tag("slow")
    void opensWhatAReleasedBuildWroteInOtherLocales(String build, Charset names) throws IOException {
        unpack(build, names);
        try (RocksStorage storage = RocksStorage.open(directory, SELF, CrashImage.LARGE)) {
            assertWhole(storage, 8);
            for (String group : GROUPS) {
                takeSnapshot(storage, group);
            }
        }
        assertThat(snapshotNames())
                .hasSameSizeAs(GROUPS)
                .containsOnly("00000000000000000009-00000000000000000001.snapshot");
        try (RocksStorage storage = RocksStorage.open(directory, SELF, CrashImage.LARGE)) {
            assertWhole(storage, 9);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void inspectsThemWithoutAChange() throws IOException {
        unpack("f99a2ee3", Charset.forName("TIS-620"));
        try (ReadOnlyStorage storage = ReadOnlyStorage.open(directory)) {
            assertWhole(storage, 8);
        }
        assertThat(snapshotNames()).hasSize(2 * GROUPS.size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ar-EG", "th-TH-u-nu-thai"})
    void namesSnapshotsInAscii(String language) throws IOException {
        Locale before = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag(language));
        try (RocksStorage storage = RocksStorage.open(directory, SELF, CrashImage.SMALL)) {
            takeSnapshot(storage, "g");
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, before);
        }
        assertThat(snapshotNames()).containsExactly("00000000000000000009-00000000000000000001.snapshot");
    }
}
