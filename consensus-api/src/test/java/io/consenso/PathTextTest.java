// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PathTextTest {
    private static final String HOME = "/home/me";

    @TempDir
    Path working;

    @Test
    void onlyALeadingTildeIsTheHomeDirectory() {
        assertThat(parse("~")).isEqualTo(Path.of(HOME));
        assertThat(parse("~/kv\r")).isEqualTo(Path.of(HOME, "kv"));
        assertThat(parse("~//kv")).isEqualTo(Path.of(HOME, "kv"));
        assertThat(parse("my data/~/kv~")).isEqualTo(Path.of("my data/~/kv~"));
    }

    @Test
    void dataUnderTheLiteralTextIsStillFound() throws IOException {
        Files.createDirectories(working.resolve("~/kv"));
        Files.createDirectories(working.resolve("kv\r"));
        assertThat(parse("~/kv")).isEqualTo(Path.of("./~/kv"));
        assertThat(parse("kv\r")).isEqualTo(Path.of("kv\r"));
        assertThat(parse("~/other")).isEqualTo(Path.of(HOME, "other"));
    }

    @Test
    void whatCannotBeExpandedIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> parse("")).withMessageContaining("empty");
        assertThatIllegalArgumentException().isThrownBy(() -> parse("~you/kv")).withMessageContaining("full path");
        assertThatIllegalArgumentException().isThrownBy(() -> parse("a\0")).withMessageContaining("not a path");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PathText.parse("~/kv", "?", working))
                .withMessageContaining("set HOME");
    }

    private Path parse(String text) {
        return PathText.parse(text, HOME, working);
    }
}
