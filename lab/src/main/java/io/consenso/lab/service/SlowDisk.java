// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;

/** Adds 1 ms to each read of a table that misses the cache of its own system. Needs Linux and {@code cc}. */
final class SlowDisk {
    /** A disk that delays nothing. */
    static final SlowDisk NONE = new SlowDisk(Map.of());

    private static final String FLAG = "SLOW_FLAG";

    private final Map<String, String> environment;

    private SlowDisk(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Compiles {@code slowread.c} into this directory. */
    static SlowDisk build(Path directory) throws IOException {
        Path source = directory.resolve("slowread.c");
        String library = directory.resolve("slowread.so").toString();
        try (InputStream in = Objects.requireNonNull(SlowDisk.class.getResourceAsStream("slowread.c"))) {
            Files.copy(in, source);
        }
        Process cc = new ProcessBuilder("cc", "-O2", "-shared", "-fPIC", "-o", library, source.toString(), "-ldl")
                .redirectErrorStream(true)
                .start();
        String output = new String(cc.getInputStream().readAllBytes(), UTF_8);
        if (cc.onExit().join().exitValue() != 0) {
            throw new IOException("cc has failed: " + output);
        }
        return new SlowDisk(
                Map.of("LD_PRELOAD", library, FLAG, directory.resolve("slow").toString()));
    }

    /** Lets the process, and those that it starts, use this disk. */
    ProcessBuilder attach(ProcessBuilder process) {
        process.environment().putAll(environment);
        return process;
    }

    /** Runs the work, and delays the reads of all attached processes meanwhile if {@code isSlow}. */
    <T> T during(boolean isSlow, Callable<T> work) throws Exception {
        if (!isSlow) {
            return work.call();
        }
        Path flag = Files.createFile(Path.of(Objects.requireNonNull(environment.get(FLAG))));
        try {
            return work.call();
        } finally {
            Files.delete(flag);
        }
    }
}
