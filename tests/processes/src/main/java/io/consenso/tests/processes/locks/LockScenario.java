// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.locks;

import static io.consenso.tests.processes.cluster.Checks.print;

import io.consenso.examples.HostPort;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.examples.lock.GuardedFile;
import io.consenso.examples.lock.GuardedFile.Line;
import io.consenso.examples.lock.LockService;
import io.consenso.tests.processes.cluster.ProcessCluster;
import io.consenso.tests.processes.cluster.Scenario;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The process that holds a lock is killed, paused for longer than its lease, and disconnected. Each time another
 * process must get the lock, and the file under the lock must never have two writers.
 */
public final class LockScenario implements Scenario {
    private static final Duration TURN = Duration.ofMillis(1_500);

    @Override
    public String name() {
        return "lock service: the holder is killed, paused and disconnected";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        try (var cluster = new ProcessCluster<LocalProcess>(data, Duration.ofSeconds(60), Duration.ofMillis(5))) {
            for (String id : ProcessCluster.FOUNDERS) {
                Map<String, InetSocketAddress> peers = HostPort.parsePeers(cluster.linkedPeers(id));
                var own = InetSocketAddress.createUnresolved(ProcessCluster.LOOPBACK, cluster.port(id));
                cluster.add(LockService.process(id, peers, own, data, protocol, TURN));
            }
            cluster.start();
            await(cluster, "the first holder", _ -> true, 0);
            kill(cluster);
            pause(cluster);
            disconnect(cluster);
            cluster.stopOrKill();
            List<Line> lines = file(cluster).lines();
            requireOneWriter(lines);
            long tokens = lines.stream().mapToLong(Line::token).distinct().count();
            print(
                    "  %,d lines under %d tokens, never two writers; %d late writes refused",
                    lines.size(), tokens, refused(cluster));
        }
    }

    private static void kill(ProcessCluster<?> cluster) throws IOException, InterruptedException {
        Line holder = awaitNewHolder(cluster);
        long began = System.nanoTime();
        cluster.process(holder.writer()).kill();
        Line next = awaitOtherHolder(cluster, holder);
        printHandOver("killed", holder, next, began);
        cluster.process(holder.writer()).start();
        awaitReturn(cluster, holder, next);
    }

    private static void pause(ProcessCluster<?> cluster) throws IOException, InterruptedException {
        long refused = refused(cluster);
        Line holder = awaitNewHolder(cluster);
        LocalProcess process = cluster.process(holder.writer());
        long began = System.nanoTime();
        process.signal("-STOP");
        while (!file(cluster).isFree()) {
            // The process was paused during a write and would block the others.
            process.signal("-CONT");
            TimeUnit.MILLISECONDS.sleep(1);
            process.signal("-STOP");
        }
        Line next = awaitOtherHolder(cluster, holder);
        printHandOver("paused", holder, next, began);
        process.signal("-CONT");
        cluster.await("a refused write of " + holder.writer(), () -> refused(cluster) > refused);
        print("  resumed %s: the file refused its token %d", holder.writer(), holder.token());
        awaitReturn(cluster, holder, next);
    }

    private static void disconnect(ProcessCluster<?> cluster) throws IOException, InterruptedException {
        Line holder = awaitNewHolder(cluster);
        long began = System.nanoTime();
        cluster.disconnect(holder.writer());
        Line next = awaitOtherHolder(cluster, holder);
        printHandOver("disconnected", holder, next, began);
        cluster.reconnect();
        awaitReturn(cluster, holder, next);
    }

    private static void printHandOver(String fault, Line holder, Line next, long began) {
        print(
                "  %s the holder %s (token %d): %s has the lock with token %d after %d ms",
                fault,
                holder.writer(),
                holder.token(),
                next.writer(),
                next.token(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
    }

    /** Waits for a process that has just got the lock. */
    private static Line awaitNewHolder(ProcessCluster<?> cluster) throws IOException, InterruptedException {
        List<Line> lines = file(cluster).lines();
        return await(cluster, "a new holder", _ -> true, lines.getLast().token());
    }

    private static Line awaitOtherHolder(ProcessCluster<?> cluster, Line before)
            throws IOException, InterruptedException {
        return await(cluster, "another holder", line -> !line.writer().equals(before.writer()), before.token());
    }

    private static void awaitReturn(ProcessCluster<?> cluster, Line holder, Line next)
            throws IOException, InterruptedException {
        String id = holder.writer();
        await(cluster, id + " to get the lock again", line -> line.writer().equals(id), next.token());
    }

    /** Waits for a line with a higher token that fulfils the condition. */
    private static Line await(ProcessCluster<?> cluster, String what, Predicate<Line> condition, long token)
            throws IOException, InterruptedException {
        return cluster.find(
                what,
                () -> file(cluster).lines().stream()
                        .filter(line -> line.token() > token && condition.test(line))
                        .findFirst());
    }

    private static GuardedFile file(ProcessCluster<?> cluster) {
        return new GuardedFile(cluster.path(LockService.FILE));
    }

    /** Returns how many writes the file refused. */
    private static long refused(ProcessCluster<?> cluster) {
        return cluster.processes().stream()
                .mapToLong(node -> ProcessCluster.timesLogged(node, "REFUSED"))
                .sum();
    }

    /** Throws {@link IllegalStateException} unless tokens only increase and each token has one writer. */
    static void requireOneWriter(List<Line> lines) {
        Map<Long, String> writers = new HashMap<>();
        long highest = 0;
        for (Line line : lines) {
            String writer = writers.putIfAbsent(line.token(), line.writer());
            if (line.token() < highest || (writer != null && !writer.equals(line.writer()))) {
                throw new IllegalStateException("two writers at once: " + line + " after token " + highest);
            }
            highest = line.token();
        }
    }
}
