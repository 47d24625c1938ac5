// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.jobs;

import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;

import com.sun.net.httpserver.HttpServer;
import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.BootProcess;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.tests.processes.load.Audit;
import io.consenso.tests.processes.load.Load;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The job queue goes from version 1 to 2 under load, while nodes are killed and all lose their power. No acknowledged job
 * may be lost or completed twice, and the outbox must deliver each completed one.
 */
public final class QueueScenario implements Scenario {
    private static final String MIGRATION_BEGINS = "the migration to version 2 begins";
    private static final int JOBS_BETWEEN_FAULTS = 150;

    @Override
    public String name() {
        return "examples/jobs: kills and power losses during an upgrade";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        Audit audit = new Audit();
        JobOutcomes outcomes = new JobOutcomes(audit);
        HttpServer webhook = QueueLoad.startWebhook(outcomes);
        try (var nodes = new QueueNodes(
                        launcher, protocol, data, webhook.getAddress().getPort(), Optional.empty());
                var load = new QueueLoad(nodes, audit, outcomes)) {
            Steps steps = new Steps(nodes, load, outcomes);
            Load.Clients producers = load.start();
            steps.upgradeUnderFaults();
            steps.finish(producers);
        } finally {
            webhook.stop(0);
        }
        print("  %s", outcomes.summary());
    }

    private record Steps(QueueNodes nodes, QueueLoad load, JobOutcomes outcomes) {
        void upgradeUnderFaults() throws Exception {
            startAndWork();
            killAndUpgrade(nodes.leader());
            startAndWork();
            nodes.losePower();
            startAndWork();
            killAndUpgrade(nodes.oldNodes().getFirst());
            startAndWork();

            require(!nodes.hasLogged(MIGRATION_BEGINS), "the migration has begun beside a node of version 1");
            killAndUpgrade(nodes.oldNodes().getFirst());
            start();
            nodes.await("the migration", Duration.ofMillis(10), () -> nodes.hasLogged(MIGRATION_BEGINS));
            nodes.losePower();
            load.useVersion2();
            startAndWork();
            nodes.leader().kill();
            startAndWork();
        }

        private void killAndUpgrade(BootProcess node) throws InterruptedException {
            node.kill();
            nodes.upgrade(node);
        }

        private void start() throws IOException {
            load.setSlow(true);
            nodes.start();
        }

        private void startAndWork() throws Exception {
            start();
            nodes.awaitReady();
            load.setSlow(false);
            int wanted = outcomes.endedJobs() + JOBS_BETWEEN_FAULTS;
            await("jobs to be completed", () -> outcomes.endedJobs() >= wanted);
        }

        void finish(Load.Clients producers) throws Exception {
            producers.requestStop();
            await("each acknowledged job to end", () -> producers.haveStopped() && outcomes.openJobs() == 0);
            await(
                    "the outbox to deliver each completed job",
                    () -> outcomes.undelivered().isEmpty());
            outcomes.requireExactly(load.list(Stream.of("READY", "RUNNING", "WAITING", "DONE", "DEAD")
                    .map(state -> "/jobs?state=" + state + "&")
                    .toList()));
            outcomes.requireExactly(load.list(List.of("/queues/mail/jobs?", "/queues/held/jobs?")));
            nodes.requireEqualStates();
        }

        private void await(String what, BooleanSupplier condition) throws Exception {
            load.await(what, () -> {
                nodes.requireRunning();
                outcomes.requireNoViolation();
                return condition.getAsBoolean();
            });
        }
    }
}
