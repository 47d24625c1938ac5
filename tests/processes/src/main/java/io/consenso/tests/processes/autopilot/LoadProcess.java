// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.autopilot;

import static io.consenso.tests.processes.cluster.Checks.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A process of {@link io.consenso.tests.processes.availability.WriteLoad}, which limits the wait for each answer itself. */
final class LoadProcess implements AutoCloseable {
    private final Process process;
    private final BufferedReader answers;

    LoadProcess(List<String> command, Path log) throws IOException {
        process = new ProcessBuilder(command).redirectError(log.toFile()).start();
        answers = process.inputReader(UTF_8);
    }

    /** Returns the answer after its {@code ok}. Throws if it is a failure. */
    String ask(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
        return answer(line);
    }

    /** Returns the first number of the answer. */
    long askNumber(String line) throws IOException {
        return Long.parseLong(ask(line).split("[= ]", -1)[1]);
    }

    /** Ends the load, and returns the result of its check. Throws if that fails. */
    String finish() throws IOException, InterruptedException {
        process.getOutputStream().close();
        String result = answer("the end");
        require(process.waitFor() == 0, "the load has failed");
        return result;
    }

    private String answer(String to) throws IOException {
        String answer = String.valueOf(answers.readLine());
        require(answer.startsWith("ok"), "the load answers '" + to + "' with " + answer);
        return answer.substring(2).strip();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
