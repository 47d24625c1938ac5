// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;

class ExampleCommandTest {
    @Test
    void anUnusableDirectoryIsNamedWithTheReason(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        Callable<Path> command = () -> Files.createDirectories(file);
        StringWriter errors = new StringWriter();

        int exitCode = ExampleCommand.of(
                        CommandSpec.wrapWithoutInspection(command).name("example"))
                .setErr(new PrintWriter(errors, true))
                .execute();

        assertThat(exitCode).isOne();
        assertThat(errors.toString().lines())
                .containsExactly("example: cannot use " + file + ": exists and is not a directory");
    }
}
