// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NettyVersionsTest {
    private final List<String> warnings = new ArrayList<>();
    private final Path directory;

    NettyVersionsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private URL jar(String artifact, String version, String type) throws IOException {
        Path root = directory.resolve(artifact);
        Files.createDirectories(root.resolve(type + ".class"));
        Files.writeString(
                Files.createDirectories(root.resolve("META-INF")).resolve("io.netty.versions.properties"),
                artifact + ".version=" + version);
        return root.toUri().toURL();
    }

    private void checkWithBuffers(String version, String type) throws IOException {
        URL[] jars = {jar("netty-common", "4.2.18.Final", "io/netty/util/Version"), jar("netty-buffer", version, type)};
        try (URLClassLoader loader = new URLClassLoader(jars, null)) {
            NettyVersions.check(loader, warnings::add);
        }
    }

    @Test
    void twoReleaseLinesAreRefusedWithBothVersions() {
        assertThatThrownBy(() -> checkWithBuffers("4.3.0.Final", "io/netty/buffer/ByteBuf"))
                .hasMessageContaining("netty-common 4.2.18.Final and netty-buffer 4.3.0.Final");
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.0.56.Final", "4.1.100.Final", "5.0.0.Alpha2"})
    void anUnsupportedVersionIsRefusedWithTheSupportedOnes(String version) {
        assertThatThrownBy(() -> checkWithBuffers(version, "io/netty/buffer/ByteBuf"))
                .hasMessage(
                        "the class path has Netty %s, but Consenso needs 4.2 or a later 4.x; import netty-bom to choose one",
                        version);
    }

    @Test
    void twoPatchVersionsCauseAWarning() throws IOException {
        checkWithBuffers("4.2.17.Final", "io/netty/buffer/ByteBuf");
        assertThat(warnings).singleElement().asString().contains("4.2.17.Final", "4.2.18.Final");
    }

    @Test
    void aRelocatedCopyIsIgnored() throws IOException {
        checkWithBuffers("4.1.100.Final", "shaded/io/netty/buffer/ByteBuf");
        assertThat(warnings).isEmpty();
    }
}
