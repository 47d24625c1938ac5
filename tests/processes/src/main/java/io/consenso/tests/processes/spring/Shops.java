// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.spring;

import static java.util.stream.Collectors.joining;

import io.consenso.tests.processes.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The processes of one jar. The members reach each other only through links that can be cut. */
final class Shops extends ProcessCluster<ShopProcess> {
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Path jar;

    Shops(Path jar, Path directory) {
        super(directory, TIMEOUT, Duration.ofMillis(200));
        this.jar = jar;
    }

    /** Uses fixed members, because each process knows the others by its own links, and the autopilot needs equal lists. */
    void startMembers() throws IOException {
        for (String id : FOUNDERS) {
            start(
                    id,
                    "--consenso.id=" + id,
                    "--consenso.members=" + linkedPeers(id),
                    "--consenso.serves-clients=true",
                    "--consenso.data=" + path(id));
        }
    }

    /** Starts processes that know nothing of each other. */
    void startLocalOnes() throws IOException {
        for (String id : FOUNDERS) {
            start(id);
        }
    }

    ShopProcess startClient() throws IOException {
        String addresses = FOUNDERS.stream().map(this::address).collect(joining(","));
        // It tries the job more often than the members, so that it gets a turn.
        return start("client", "--consenso.client.addresses=" + addresses, "--report.cron=* * * * * *");
    }

    private ShopProcess start(String id, String... properties) throws IOException {
        ShopProcess process = add(new ShopProcess(id, jar, log(id), List.of(properties)));
        process.start();
        return process;
    }

    List<ShopProcess> members() {
        return processes().subList(0, FOUNDERS.size());
    }

    /** Returns the runs of all processes. */
    List<Run> runs(String work) throws IOException {
        List<Run> runs = new ArrayList<>();
        for (ShopProcess process : processes()) {
            runs.addAll(process.runs(work));
        }
        return runs;
    }
}
