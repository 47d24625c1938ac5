// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import io.consenso.examples.LocalProcess;
import io.consenso.testkit.replay.LogReplay;
import io.consenso.tests.processes.s3.S3Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Replays the whole archive of a {@link LoadedGroup} in a new JVM with 256 MiB of heap. */
final class ReplayProcess {
    private ReplayProcess() {}

    /** Returns how long the process takes to reach this entry, including its start. */
    static double seconds(String location, boolean isOnDisk, long lastIndex, Path log)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(LocalProcess.java(
                ReplayProcess.class, List.of(location, Boolean.toString(isOnDisk), Long.toString(lastIndex))));
        command.addAll(command.indexOf("-cp"), List.of("-Xms256m", "-Xmx256m"));
        var process = new LocalProcess("replay", command, log);
        long began = System.nanoTime();
        process.start(S3Server.environment());
        try {
            if (!process.process().waitFor(1, TimeUnit.HOURS)
                    || process.process().exitValue() != 0) {
                throw new IOException("the replay has failed: " + process.logLines());
            }
            return (System.nanoTime() - began) / 1e9;
        } finally {
            process.kill();
        }
    }

    public static void main(String[] args) throws IOException {
        LocalProcess.exitWithParent();
        try (var replay = LogReplay.ofArchive(args[0], LoadedGroup.NAME)
                .start(Rows.SCHEMA, LoadedGroup.machine(Boolean.parseBoolean(args[1])))) {
            if (replay.index() > 0) {
                throw new IOException("the archive begins only at entry " + replay.index());
            }
            replay.runTo(Long.parseLong(args[2]));
        }
    }
}
