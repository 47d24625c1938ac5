// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;

/** Runs a script of Bash for a test. */
final class Shell {
    private Shell() {}

    /** Returns the output and the errors of the script, which must exit with this status. */
    static String run(Path directory, int status, String script) throws IOException, InterruptedException {
        var builder = new ProcessBuilder("timeout", "300", "bash", "-ec", script);
        // In a hook of git, these variables would select the real repository.
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        Process shell =
                builder.directory(directory.toFile()).redirectErrorStream(true).start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as("%s%n%s", script, output).isEqualTo(status);
        return output;
    }
}
