// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class PathAliasTest {
    @TempDir
    Path root;

    private boolean isShort(Path path) {
        return path.toString().length() < root.toString().length() + 40;
    }

    private Path longDirectory() throws IOException {
        return Files.createDirectories(root.resolve("x".repeat(200)));
    }

    @Test
    void skipsPlacesThatAreTooLongOrNotWritable() throws IOException {
        Path target = longDirectory();
        Path usable = Files.createDirectory(root.resolve("usable"));

        try (PathAlias alias = PathAlias.of(target, this::isShort, List.of(target, root.resolve("missing"), usable))) {
            assertThat(alias.path()).hasParentRaw(usable);
            assertThat(Files.isSameFile(alias.path(), target)).isTrue();
        }

        assertThat(usable).isEmptyDirectory();
        assertThat(target).isEmptyDirectory();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void bindsASocketWithoutAnyWritablePlaceAlsoAfterTheDirectoryWasReplaced() throws IOException {
        for (int round = 0; round < 2; round++) {
            Path target = longDirectory();
            try (PathAlias alias = PathAlias.of(target, this::isShort, List.of(root.resolve("missing")));
                    PathAlias again = PathAlias.of(target, this::isShort, List.of());
                    ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
                channel.bind(UnixDomainSocketAddress.of(alias.path().resolve("socket")));
                assertThat(again.path().toString()).isEqualTo(alias.path().toString());
            }
            Files.delete(target.resolve("socket"));
            Files.delete(target);
        }
    }

    @Test
    void namesTheRemedyIfNothingServes() {
        assertThatThrownBy(() -> PathAlias.of(root, _ -> false, List.of(root)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("set java.io.tmpdir");
    }
}
