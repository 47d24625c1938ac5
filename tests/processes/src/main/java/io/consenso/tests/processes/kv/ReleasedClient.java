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
import java.util.zip.ZipFile;

/** Runs a remote client with the classes of a released build against a cluster of the current one. */
final class ReleasedClient {
    private static final Path BIN = Path.of(System.getProperty("java.home"), "bin");
    private static final String QUICK = "-XX:TieredStopAtLevel=1";
    private static final String KV = "io.consenso.examples.kv";

    private ReleasedClient() {}

    /** Throws if the client fails or gets a wrong reply, or if this build cannot read its backup. */
    static void check(Builds builds, String address, Path data) throws IOException, InterruptedException {
        Path jar = Path.of(builds.released()).resolveSibling("target/running.jar");
        Path program =
                builds.current().resolveSibling("../tests/compatibility/src/samples/java/client/ClientProgram.java");
        String storePackage = storePackage(jar);
        Path source = Files.writeString(
                data.resolve("ClientProgram.java"),
                Files.readString(program).replace("package " + KV + ";", "package " + storePackage + ";"));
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
                storePackage + ".ClientProgram",
                address,
                backup.toString());
        try (InputStream in = Files.newInputStream(backup)) {
            print(
                    "  the released remote client works; its backup ends at entry %d",
                    Backup.verify(in).index());
        }
    }

    /** Returns the package in which the release has the commands of the store. The client is compiled into it. */
    private static String storePackage(Path jar) throws IOException {
        try (ZipFile classes = new ZipFile(jar.toFile())) {
            return classes.getEntry("io/consenso/examples/kv/KvCommand.class") != null ? KV : KV + ".internal.store";
        }
    }
}
