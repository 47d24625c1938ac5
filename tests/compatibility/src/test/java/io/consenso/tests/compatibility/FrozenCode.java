// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.examples.LocalCluster;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;

/** Compiles frozen sources against this build, and runs their tests in another process. */
final class FrozenCode {
    /** Separates the old text from the new one in a difference. */
    static final String ARROW = " => ";

    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private final Map<String, String> sources;
    private final Path scratch;

    FrozenCode(Map<String, String> sources, Path scratch) {
        this.sources = sources;
        this.scratch = scratch;
    }

    /** Returns why the code fails after all these upgrade edits, or else the edits without which it works as well. */
    List<String> problems(List<Differences.Entry> edits) throws IOException, InterruptedException {
        Optional<String> failure = failure(edits);
        if (failure.isPresent()) {
            return List.of(failure.get());
        }
        List<String> stale = new ArrayList<>();
        for (Differences.Entry edit : edits) {
            if (failure(edits.stream().filter(other -> !other.equals(edit)).toList())
                    .isEmpty()) {
                stale.add("stale: code: " + edit.text());
            }
        }
        return List.copyOf(stale);
    }

    private Optional<String> failure(List<Differences.Entry> edits) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(scratch, "code");
        List<Integer> ports = LocalCluster.freePorts(3);
        Map<String, String> edited = new TreeMap<>(sources);
        for (Differences.Entry edit : edits) {
            String[] oldAndNew = edit.text().split(ARROW, 2);
            edited.replaceAll((_, text) -> text.replace(oldAndNew[0], oldAndNew[1]));
        }
        for (int i = 0; i < ports.size(); i++) {
            String documented = "127.0.0.1:" + (7001 + i);
            String free = "127.0.0.1:" + ports.get(i);
            edited.replaceAll((_, text) -> text.replace(documented, free));
        }
        TextFiles.write(directory.resolve("src"), edited);
        Optional<String> errors = compile(directory);
        return errors.isPresent() ? errors : run(directory);
    }

    private Optional<String> compile(Path directory) {
        List<String> arguments = new ArrayList<>(List.of(
                "-proc:none",
                "-nowarn",
                "-parameters",
                "-cp",
                CLASS_PATH,
                "-d",
                directory.resolve("classes").toString()));
        sources.keySet()
                .forEach(name ->
                        arguments.add(directory.resolve("src").resolve(name).toString()));
        var messages = new ByteArrayOutputStream();
        int status =
                ToolProvider.getSystemJavaCompiler().run(null, messages, messages, arguments.toArray(String[]::new));
        return status == 0 ? Optional.empty() : Optional.of("does not compile:\n" + messages.toString(UTF_8));
    }

    private static Optional<String> run(Path directory) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "--enable-native-access=ALL-UNNAMED",
                        "-Dconsenso.seed=1",
                        "-Dconsenso.seeds=1",
                        "-Djunit.jupiter.execution.timeout.default=3m",
                        "-Djava.io.tmpdir=" + directory,
                        "-Droot=" + Releases.CHECKOUT.toAbsolutePath(),
                        "-cp",
                        "classes" + File.pathSeparator + CLASS_PATH,
                        FrozenRun.class.getName(),
                        "classes")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean hasPassed = process.waitFor(10, TimeUnit.MINUTES) && process.exitValue() == 0;
            String printed = Files.readString(output);
            printed.lines().filter(line -> line.startsWith(FrozenRun.TOTAL)).forEach(System.out::println);
            return hasPassed ? Optional.empty() : Optional.of("fails or hangs:\n" + printed);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
