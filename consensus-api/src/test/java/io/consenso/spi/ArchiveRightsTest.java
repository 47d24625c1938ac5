// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import static java.nio.file.attribute.PosixFilePermissions.fromString;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveRightsTest {
    private final Path volume;

    ArchiveRightsTest(@TempDir Path volume) throws IOException {
        this.volume = Files.setPosixFilePermissions(volume, fromString("rwxr-xr-x"));
    }

    @Test
    void aNewArchiveIsPrivateAndItsParentIsUnchanged() throws IOException {
        new DirectoryArchiveStore(volume.resolve("archive")).put("kv_1-0/log/1", Bytes.EMPTY);

        assertThat(rights("")).isEqualTo("rwxr-xr-x");
        assertThat(rights("archive")).isEqualTo("rwx------");
        assertThat(rights("archive/kv_1-0")).isEqualTo("rwx------");
        assertThat(rights("archive/kv_1-0/log/1")).isEqualTo("rw-------");
    }

    @Test
    void theFirstWriteClosesEveryHistoryAndNothingElse() throws IOException {
        for (String folder : List.of("histories", "kv_1-0", "photos")) {
            Files.setPosixFilePermissions(Files.createDirectory(volume.resolve(folder)), fromString("rwxr-xr-x"));
        }
        Files.createFile(volume.resolve("histories/kv_1-0"));
        var store = new DirectoryArchiveStore(volume);
        assertThat(store.list("", "", 10)).containsExactly("histories/kv_1-0");
        assertThat(rights("kv_1-0")).isEqualTo("rwxr-xr-x");

        store.put("histories/kv_1-2", Bytes.EMPTY);

        assertThat(rights("kv_1-0")).isEqualTo("rwx------");
        assertThat(rights("histories")).isEqualTo("rwx------");
        assertThat(rights("photos")).isEqualTo("rwxr-xr-x");
        assertThat(rights("")).isEqualTo("rwxr-xr-x");
    }

    private String rights(String name) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(volume.resolve(name)));
    }
}
