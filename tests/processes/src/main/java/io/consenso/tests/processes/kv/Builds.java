// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.Scenario;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The last release and the current build. The environment selects one of them at each start of a node.
 *
 * @param released the script {@code examples/kv} of the released build, which starts without further variables
 * @param current that of the current build
 */
public record Builds(String released, Path current) {
    static final Map<String, String> RELEASED = Map.of();

    static final int TRAILING_ENTRIES = 20;

    private static final int NO_HISTORY = 3;

    /**
     * Builds the last release with {@code lab/old-build}. If the history of the repository is missing, the scenario does
     * not run, or fails if the variable {@code CI} is set.
     */
    public static Builds of(Path launcher) throws IOException, InterruptedException, Scenario.NotRun {
        Path script = launcher.resolveSibling("../lab/old-build").normalize();
        Process building = new ProcessBuilder(script.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String printed = new String(building.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        int exit = building.waitFor();
        if (exit == NO_HISTORY && System.getenv("CI") == null) {
            throw new Scenario.NotRun("the history of the repository lacks the last release");
        }
        if (exit != 0) {
            throw new IllegalStateException("lab/old-build failed with exit code " + exit);
        }
        return new Builds(printed, launcher.toAbsolutePath());
    }

    /** Returns the variables that start the current build. */
    Map<String, String> upgraded() {
        return Map.of("KV_BUILD", current.toString());
    }

    /** Returns a cluster that takes compressed snapshots often and keeps little log before them. */
    KvCluster cluster(Protocol protocol, Path data) {
        List<String> launcher = List.of("sh", "-c", "exec \"${KV_BUILD:-$0}\" node \"$@\"", released);
        return new KvCluster(
                launcher,
                protocol,
                data,
                List.of("--compress-snapshots", "--snapshot-entries=200", "--trailing-entries=" + TRAILING_ENTRIES));
    }
}
