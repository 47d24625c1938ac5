// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.cluster;

import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The library of the storage tests that simulates a faulty disk for a process.
 *
 * @param library the value for {@code LD_PRELOAD}
 */
public record FaultyDisk(Path library) {
    /** Compiles the library into this directory. Needs Linux and a C compiler. */
    public static FaultyDisk compile(Path launcher, Path directory) throws IOException, InterruptedException {
        Path source = launcher.resolveSibling("../consensus-storage-rocksdb/src/test/native/faultydisk.c")
                .normalize();
        Path library = directory.resolve("libfaultydisk.so").toAbsolutePath();
        int exitCode = new ProcessBuilder(
                        "cc",
                        "-shared",
                        "-fPIC",
                        "-O1",
                        "-o",
                        library.toString(),
                        source.toString(),
                        "-ldl",
                        "-lpthread")
                .inheritIO()
                .start()
                .waitFor();
        if (exitCode != 0) {
            throw new IllegalStateException("this scenario needs Linux and a C compiler, cc failed");
        }
        return new FaultyDisk(library);
    }

    /**
     * Starts a process whose directory is on the simulated disk.
     *
     * @param directory a real path, which is created if it is missing
     * @param faults the variables of the library that describe the faults
     */
    public void start(LocalProcess process, Path directory, Map<String, String> faults) throws IOException {
        Map<String, String> environment = new HashMap<>(faults);
        environment.put("LD_PRELOAD", library.toString());
        environment.put("FAULTY_DIR", Files.createDirectories(directory).toString());
        process.start(environment);
    }

    /** Like {@link #start}, with a random seed, for a process that may have run on this disk before. */
    public void startAgain(LocalProcess process, Path directory, Map<String, String> faults) throws IOException {
        // The simulated disk numbers its removed files from 0 at each start.
        DirectoryTree.delete(Files.createDirectories(Path.of(directory + ".removed")));
        Map<String, String> environment = new HashMap<>(faults);
        environment.putIfAbsent("FAULTY_SEED", Integer.toString(Seed.random().nextInt(1 << 30)));
        start(process, directory, environment);
    }
}
