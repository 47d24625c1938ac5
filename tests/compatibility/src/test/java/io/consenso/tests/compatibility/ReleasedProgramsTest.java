// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.examples.LocalCluster;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles and runs Java code of the README and the guides of a release. The files in {@code blocks} are that code,
 * unchanged. The Java files are frames around it: a line {@code // block NAME} stands for a block.
 */
@Tag("process")
class ReleasedProgramsTest {
    private static final String PROMISE = "Promise 1: a program that follows the last release's docs keeps working.";
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir
    Path directory;

    @Test
    void theProgramsWithPrefetchingAndCheckedKeysCompileAndRun() throws IOException, InterruptedException {
        assertPrints("0.8", """
                hammers: 3
                left: 70, again: 70, negative: BAD_AMOUNT
                order: 7:first, paid for saw, without a key: BAD_IDEMPOTENCY_KEY
                """);
    }

    private void assertPrints(String release, String expected) throws IOException, InterruptedException {
        compile(release, writeSources(programs(release)));

        // Each trial also prints a summary, which contains times.
        assertThat(run(release).replaceAll("from seed .*\\R", ""))
                .as("%s The output of the programs of %s", PROMISE, release)
                .isEqualToNormalizingNewlines(expected);
    }

    private static Path programs(String release) {
        return Releases.directory(release).resolve("programs");
    }

    private List<String> writeSources(Path programs) throws IOException {
        List<Path> unused = new ArrayList<>(files(programs, ".txt"));
        List<String> sources = new ArrayList<>();
        for (Path frame : files(programs, ".java")) {
            StringBuilder text = new StringBuilder();
            for (String line : Files.readAllLines(frame)) {
                if (line.strip().startsWith("// block ")) {
                    Path block = programs.resolve("blocks/" + line.strip().substring("// block ".length()) + ".txt");
                    unused.remove(block);
                    text.append(completed(Files.readString(block)));
                } else {
                    text.append(line).append('\n');
                }
            }
            Path source = directory.resolve(programs.relativize(frame));
            Files.createDirectories(source.getParent());
            sources.add(Files.writeString(source, text).toString());
        }
        assertThat(unused).as("blocks without a frame").isEmpty();
        return sources;
    }

    /** Makes addresses and paths local, fits partitions to one node, and fills the gap that Getting started leaves. */
    private static String completed(String block) {
        List<Integer> ports = LocalCluster.freePorts(3);
        return block.replace(", 7001)", ", " + ports.get(0) + ")")
                .replace(", 7002)", ", " + ports.get(1) + ")")
                .replace(", 7003)", ", " + ports.get(2) + ")")
                .replace("\"10.0.0.4\", 7000", "\"127.0.0.1\", PORT")
                .replace("\"10.0.0.4:7000\"", "\"127.0.0.1:\" + PORT")
                .replace("\"one:7000\", \"two:7000\"", "\"127.0.0.1:\" + PORT")
                .replace("\"one:7000\"", "\"127.0.0.1:\" + PORT")
                .replace(".partitions(64)", ".partitions(4).copies(1).options(PATIENT)")
                .replace("a=one:7000, b=two:7000, c=three:7000\"", "a=127.0.0.1:\" + PORT")
                .replace("/mnt/shared/consenso/archive", "archive")
                .replace("/etc/counter/members", "members")
                .replace("peers = ...;", "peers = PEERS;");
    }

    private void compile(String release, List<String> sources) {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-nowarn", "-cp", CLASS_PATH));
        arguments.addAll(sources);
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int status =
                ToolProvider.getSystemJavaCompiler().run(null, messages, messages, arguments.toArray(String[]::new));
        assertThat(status)
                .withFailMessage(
                        "%s Programs of %s do not compile:%n%s",
                        PROMISE, release, messages.toString(StandardCharsets.UTF_8))
                .isZero();
    }

    /** Runs the programs in a process whose working directory is temporary, and returns what they print. */
    private String run(String release) throws IOException, InterruptedException {
        Path out = directory.resolve("out");
        Path errors = directory.resolve("errors");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dconsenso.seed=1",
                        "-Djava.io.tmpdir=" + directory,
                        "-Dlogback.configurationFile="
                                + programs(release).resolve("logback.xml").toAbsolutePath(),
                        "-cp",
                        directory + File.pathSeparator + CLASS_PATH,
                        "Programs")
                .directory(directory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(errors.toFile())
                .start();
        try {
            boolean hasSucceeded = process.waitFor(10, TimeUnit.MINUTES) && process.exitValue() == 0;
            assertThat(hasSucceeded)
                    .withFailMessage(
                            "%s A program of %s fails or hangs:%n%s%s",
                            PROMISE, release, Files.readString(out), Files.readString(errors))
                    .isTrue();
            return Files.readString(out);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
    }

    private static List<Path> files(Path programs, String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(programs)) {
            return all.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }
}
