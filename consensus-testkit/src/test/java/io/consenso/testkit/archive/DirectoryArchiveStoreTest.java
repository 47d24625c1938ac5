// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.spi.ArchiveStore;
import io.consenso.tests.fixtures.ArchiveStoreContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
class DirectoryArchiveStoreTest extends ArchiveStoreContract {
    @TempDir
    Path directory;

    @Override
    protected ArchiveStore newStore() {
        return ArchiveStore.open(directory.resolve("my archive").toString());
    }

    @Test
    void readingAMistypedPathCreatesNothing() {
        assertThatThrownBy(() -> new Archive(store).groups()).hasMessageContaining("no archive at " + directory);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void doesNotWriteInPlaceOfAVolume() throws IOException {
        assertThatThrownBy(
                        () -> ArchiveStore.open(directory + "/volume/archive").put("a", Bytes.EMPTY))
                .hasMessageContaining("mount");
        store.put("a", Bytes.EMPTY);
        Path root = directory.resolve("my archive");
        Path unmounted = Files.move(root, directory.resolve("unmounted"));
        Files.createDirectory(root);
        assertThatThrownBy(() -> store.put("b", Bytes.EMPTY)).hasMessageContaining("vanished");
        assertThatThrownBy(() -> store.list("", "", 1)).hasMessageContaining("vanished");
        Files.delete(root);
        Files.move(unmounted, root);
        store.put("b", Bytes.EMPTY);
        assertThat(store.list("", "", 9)).containsExactly("a", "b");
    }

    @Test
    void removesAbandonedFilesAndEmptyFolders() throws IOException {
        Path partial = Files.createDirectories(directory.resolve("my archive/.partial"));
        Path old = Files.setLastModifiedTime(Files.createFile(partial.resolve("old")), FileTime.fromMillis(5000));
        Path fresh = Files.createFile(partial.resolve("fresh"));
        store.put("a/b/c", Bytes.EMPTY);
        store.delete("a/b/c");
        assertThat(old).doesNotExist();
        assertThat(fresh).exists();
        assertThat(partial.resolveSibling("a")).doesNotExist();
        assertThat(store.list("", "", 9)).isEmpty();
    }

    @Test
    void opensFileUrls() throws IOException {
        store.put("a", Bytes.EMPTY);
        for (String url : List.of(directory.toUri() + "my%20archive", "file:" + directory + "/my archive")) {
            assertThat(ArchiveStore.open(url).get("a")).isPresent();
        }
    }

    @Test
    void refusesInvalidLocationsAndKeys() {
        for (String location : List.of(" ", "file://data/x", "gs://secret@bucket", "s3://secret@bucket")) {
            assertThatThrownBy(() -> ArchiveStore.open(location))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageNotContaining("secret");
        }
        assertThatThrownBy(() -> store.put("../a", Bytes.EMPTY)).isInstanceOf(IllegalArgumentException.class);
    }
}
