// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import io.consenso.tests.processes.cluster.Scenario;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** File systems in memory, in a mount namespace of their own. They end with the last process that uses them. */
final class SmallVolumes implements AutoCloseable {
    /** Keeps the namespace until its input is closed. */
    private static final String SCRIPT =
            "size=$1; shift; for each; do mount -t tmpfs -o size=$size tmpfs \"$each\" || exit; done; echo ready; exec cat";

    private final Process holder;
    private final boolean isRoot;

    private SmallVolumes(Process holder, boolean isRoot) {
        this.holder = holder;
        this.isRoot = isRoot;
    }

    /** Creates the directories, which must be real paths, and mounts a volume on each. */
    static SmallVolumes mount(long bytes, List<Path> directories) throws IOException, Scenario.NotRun {
        for (Path directory : directories) {
            Files.createDirectories(directory);
        }
        String problem = "";
        for (boolean isRoot : new boolean[] {true, false}) {
            List<String> command = new ArrayList<>(
                    List.of("unshare", isRoot ? "-m" : "-rm", "sh", "-c", SCRIPT, "sh", Long.toString(bytes)));
            directories.forEach(directory -> command.add(directory.toString()));
            try {
                Process holder =
                        new ProcessBuilder(command).redirectErrorStream(true).start();
                BufferedReader output = holder.inputReader(StandardCharsets.UTF_8);
                problem = String.valueOf(output.readLine());
                if (problem.equals("ready")) {
                    return new SmallVolumes(holder, isRoot);
                }
                holder.destroy();
            } catch (IOException e) {
                problem = String.valueOf(e.getMessage());
            }
        }
        String reason = "cannot mount a tmpfs, which needs Linux, and root or user namespaces: " + problem;
        if (System.getenv("CI") == null) {
            throw new Scenario.NotRun(reason);
        }
        throw new IllegalStateException(reason);
    }

    /** Returns a command that runs these words in the namespace. Their paths must be absolute. */
    List<String> inside(String... words) {
        List<String> command = new ArrayList<>(List.of("nsenter", "--target=" + holder.pid(), "--mount"));
        if (!isRoot) {
            command.addAll(List.of("--user", "--preserve-credentials"));
        }
        command.addAll(List.of(words));
        return command;
    }

    /** Takes all free space of a volume. */
    void fill(Path directory) throws IOException {
        try (OutputStream out = new FileOutputStream(ballast(directory).toFile())) {
            byte[] zeros = new byte[1 << 20];
            while (true) {
                out.write(zeros);
            }
        } catch (IOException e) {
            if (Files.notExists(ballast(directory))) {
                throw e;
            }
        }
    }

    /** Returns the space that {@link #fill} has taken. */
    void free(Path directory) throws IOException {
        Files.delete(ballast(directory));
    }

    /** Returns the path under which this process reaches a volume. */
    Path reach(Path directory) {
        return Path.of("/proc/" + holder.pid() + "/root" + directory);
    }

    private Path ballast(Path directory) {
        return reach(directory).resolve("ballast");
    }

    @Override
    public void close() throws IOException {
        holder.getOutputStream().close();
        holder.destroy();
    }
}
