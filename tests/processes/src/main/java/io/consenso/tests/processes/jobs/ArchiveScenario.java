// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.jobs;

import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;

import com.sun.net.httpserver.HttpServer;
import io.consenso.cli.Consenso;
import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.BootProcess;
import io.consenso.tests.processes.cluster.ProcessCluster;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.tests.processes.load.Audit;
import io.consenso.tests.processes.load.Load;
import io.consenso.tests.processes.s3.S3Server;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The job queue archives to S3 under load and through a fail-over. It then loses all three disks, and is restored. Only what
 * it has acknowledged in the last five seconds may be missing.
 */
public final class ArchiveScenario implements Scenario {
    private static final String PREFIX = "production";
    private static final Duration LOSS_MAX = Duration.ofSeconds(5);
    private static final int JOBS_BETWEEN_FAULTS = 300;

    @Override
    public String name() {
        return "examples/jobs: restored from S3";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        if (!S3Server.isInstalled() && System.getenv("CI") == null) {
            throw new NotRun("needs weed of SeaweedFS");
        }
        Audit audit = new Audit();
        JobOutcomes outcomes = new JobOutcomes(audit);
        HttpServer webhook = QueueLoad.startWebhook(outcomes);
        try (var s3 = new S3Server(data);
                var nodes = new QueueNodes(
                        launcher, protocol, data, webhook.getAddress().getPort(), Optional.of(s3.location(PREFIX)));
                var load = new QueueLoad(nodes, audit, outcomes)) {
            s3.start();
            String location = s3.location(PREFIX);
            nodes.processes().forEach(nodes::upgrade);
            Load.Clients producers = load.start();
            startAndWork(nodes, load);
            nodes.leader().kill();
            startAndWork(nodes, load);
            outcomes.requireNoViolation();

            long lostNanos = loseAllDisks(nodes, load);
            producers.awaitStopped();
            consenso(nodes, "verify-backup", location);
            consenso(nodes, "restore", location, "--group=" + QueueNodes.GROUP, "--id=a", "--data=" + nodes.path("a"));
            nodes.start();
            nodes.awaitReady();
            listMissing(load, lostNanos);
            int status = nodes.process("b")
                    .post("/queues/mail/jobs", "new", "Idempotency-Key", "new")
                    .status();
            require(status == 201, "the restored queue answers a new job with " + status);
            nodes.requireEqualStates();
        } finally {
            webhook.stop(0);
        }
    }

    /** Works for longer than the allowed loss, so that a leader that does not archive is noticed. */
    private static void startAndWork(QueueNodes nodes, QueueLoad load) throws Exception {
        load.setSlow(true);
        nodes.start();
        nodes.awaitReady();
        load.setSlow(false);
        Thread.sleep(2 * LOSS_MAX.toMillis());
        load.awaitMore(JOBS_BETWEEN_FAULTS);
    }

    /** Returns when the processes were killed. */
    private static long loseAllDisks(QueueNodes nodes, QueueLoad load) throws IOException, InterruptedException {
        nodes.requireRunning();
        nodes.processes().forEach(node -> node.process().destroyForcibly());
        long killedNanos = System.nanoTime();
        for (BootProcess node : nodes.processes()) {
            node.kill();
            DirectoryTree.delete(nodes.path(node.id()));
        }
        // A client that repeated its request would hide a loss.
        load.close();
        return killedNanos;
    }

    private static void consenso(QueueNodes nodes, String... arguments) throws IOException, InterruptedException {
        String name = arguments[0];
        var command = new LocalProcess(name, ProcessCluster.java(Consenso.class, List.of(arguments)), nodes.log(name));
        command.start(S3Server.environment());
        try {
            nodes.await(name, () -> !command.isRunning());
        } finally {
            command.kill();
        }
        command.logLines().forEach(line -> print("  %s", line));
        require(command.process().exitValue() == 0, name + " has failed");
    }

    private static void listMissing(QueueLoad load, long lostNanos) throws IOException, InterruptedException {
        Map<Long, SeenJob> restored =
                load.list(List.of("/queues/mail/jobs?")).stream().collect(Collectors.toMap(SeenJob::id, job -> job));
        Map<SeenJob, Long> acknowledged = load.acknowledged();
        List<Map.Entry<SeenJob, Long>> missing = acknowledged.entrySet().stream()
                .filter(answer -> !contains(restored, answer.getKey()))
                .sorted(Map.Entry.comparingByValue())
                .toList();
        for (Map.Entry<SeenJob, Long> answer : missing) {
            SeenJob job = answer.getKey();
            print(
                    "  missing: %s %d, %.2f s old",
                    isDone(job) ? "the completion of job" : "job",
                    job.id(),
                    Math.max(0, lostNanos - answer.getValue()) / 1e9);
        }
        long oldestNanos =
                missing.isEmpty() ? 0 : lostNanos - missing.getFirst().getValue();
        print(
                "  %d of %d acknowledged jobs and completions are missing, all from the last %.2f s",
                missing.size(), acknowledged.size(), oldestNanos / 1e9);
        require(oldestNanos <= LOSS_MAX.toNanos(), "more than the last " + LOSS_MAX.toSeconds() + " s are missing");
    }

    private static boolean contains(Map<Long, SeenJob> restored, SeenJob job) {
        SeenJob found = restored.get(job.id());
        return found != null
                && (isDone(job) ? found.equals(job) : found.payload().equals(job.payload()));
    }

    private static boolean isDone(SeenJob job) {
        return job.state().equals("DONE");
    }
}
