// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.print;

import io.consenso.runtime.Backup;
import io.consenso.tests.processes.cluster.Scripts;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs a remote client with the classes of the last release against a cluster of the current one. */
final class ReleasedClient {
    private static final Path BIN = Path.of(System.getProperty("java.home"), "bin");
    private static final String QUICK = "-XX:TieredStopAtLevel=1";

    private ReleasedClient() {}

    /** Throws if the client fails or gets a wrong reply, or if this build cannot read its backup. */
    static void check(Builds builds, String address, Path data) throws IOException, InterruptedException {
        Path jar = Path.of(builds.released()).resolveSibling("target/running.jar");
        Path source = builds.current().resolveSibling("../tests/processes/src/released-client/ClientProgram.java");
        Path classes = data.resolve("released-client");
        Path backup = data.resolve("released-client.backup");
        Scripts.run(
                BIN.resolve("javac"),
                "-J" + QUICK,
                "-proc:none",
                "-d",
                classes.toString(),
                "-cp",
                jar.toString(),
                source.toString());
        Scripts.run(
                BIN.resolve("java"),
                QUICK,
                "-cp",
                classes + File.pathSeparator + jar,
                "io.consenso.examples.kv.internal.store.ClientProgram",
                address,
                backup.toString());
        try (InputStream in = Files.newInputStream(backup)) {
            print(
                    "  the released remote client works; its backup ends at entry %d",
                    Backup.verify(in).index());
        }
    }
}
