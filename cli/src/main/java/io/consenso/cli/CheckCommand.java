// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static java.util.Objects.requireNonNull;

import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.cli.internal.RemotePartitions;
import io.consenso.client.Admin;
import io.consenso.client.StateDigest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lets all members compute a digest of their state at one log entry, and compares the digests. */
@Command(name = "check", description = "Compares the whole state of all members, and names those that differ.")
final class CheckCommand extends GroupCommand {
    private static final long PAUSE_MILLIS_MAX = 500;
    private static final StateDigest PENDING = new StateDigest(Optional.empty(), Optional.empty());

    @Option(
            names = "--wait",
            defaultValue = "10m",
            paramLabel = "TIME",
            description = "How long the members may take to read their state; 10m by default.")
    private Duration limit = Duration.ZERO;

    @Override
    int run(Admin admin) throws InterruptedException {
        CheckResult result;
        try (Progress progress = new Progress("looking for the leader")) {
            result = checkRepeatedly(admin, progress);
        }
        print(result.lines(), result);
        return result.exitCode();
    }

    /** Each partition has the whole time to wait. */
    @Override
    int runOnAll(RemotePartitions partitions) {
        List<RemotePartitions.Outcome<CheckResult>> outcomes;
        try (Progress progress = new Progress("looking for the leaders")) {
            outcomes = partitions.onEach(PARTITIONS_AT_ONCE, admin -> checkRepeatedly(admin, progress));
        }
        print(CheckResult.linesOfAll(outcomes), rowsOf(outcomes));
        return CheckResult.exitCodeOfAll(outcomes);
    }

    private CheckResult checkRepeatedly(Admin admin, Progress progress) throws InterruptedException {
        long startNanos = System.nanoTime();
        CheckResult result = check(admin, startNanos, progress);
        for (long pauseMillis = 250; result.isWorthRepeating() && hasTime(startNanos, pauseMillis); pauseMillis *= 2) {
            progress.step("waiting until the members have written their snapshots");
            Thread.sleep(pauseMillis);
            result = check(admin, startNanos, progress);
        }
        return result;
    }

    private boolean hasTime(long startNanos, long millis) {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        return endNanos - startNanos < TimeUnit.NANOSECONDS.convert(limit);
    }

    private CheckResult check(Admin admin, long startNanos, Progress progress) throws InterruptedException {
        Membership group = admin.members().join();
        List<PeerId> members = group.members().keySet().stream()
                .filter(id -> !group.isWitness(id))
                .toList();
        long index = admin.check().join();
        Map<PeerId, StateDigest> digests = collect(admin, members, index, startNanos, progress);
        return CheckResult.of(index, group, digests, divergences(admin, members));
    }

    private Map<PeerId, StateDigest> collect(
            Admin admin, List<PeerId> members, long index, long startNanos, Progress progress)
            throws InterruptedException {
        long begunNanos = System.nanoTime();
        Map<PeerId, CompletableFuture<StateDigest>> asked = new LinkedHashMap<>();
        members.forEach(id -> asked.put(id, ask(admin, id, index, false)));
        for (long pauseMillis = 10; ; pauseMillis = Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX)) {
            Thread.sleep(pauseMillis);
            List<PeerId> waiting = members.stream()
                    .filter(id -> !isFinal(requireNonNull(asked.get(id))))
                    .toList();
            if (waiting.isEmpty() || !hasTime(startNanos, 0)) {
                break;
            }
            progress.step("waiting for the digests of " + waiting + " at entry " + index);
            boolean isLate = System.nanoTime() - begunNanos >= TimeUnit.NANOSECONDS.convert(timeout());
            asked.replaceAll((id, last) -> last.isDone() && !isFinal(last) ? ask(admin, id, index, isLate) : last);
        }
        Map<PeerId, StateDigest> digests = new LinkedHashMap<>();
        asked.forEach((id, last) -> digests.put(id, isFinal(last) ? last.join() : problem("no digest within --wait")));
        return digests;
    }

    /** @param isLate whether to give up a member that has not reached the entry and is not ready */
    private CompletableFuture<StateDigest> ask(Admin admin, PeerId member, long index, boolean isLate) {
        CompletableFuture<StateDigest> digest = admin.checked(member, index);
        if (isLate) {
            digest = digest.thenCombine(
                    admin.status(member, timeout()),
                    (known, status) -> status.health()
                            .problem()
                            .filter(_ -> status.appliedIndex() < index && known.equals(PENDING))
                            .map(CheckCommand::problem)
                            .orElse(known));
        }
        return digest.exceptionally(failure -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            return problem(cause instanceof ConsensusException.NotLeader ? "no answer" : String.valueOf(cause));
        });
    }

    private static boolean isFinal(CompletableFuture<StateDigest> answer) {
        return answer.isDone() && !answer.join().equals(PENDING);
    }

    private static StateDigest problem(String text) {
        return new StateDigest(Optional.empty(), Optional.of(text));
    }

    private static List<Divergences.Report> divergences(Admin admin, List<PeerId> members) {
        List<CompletableFuture<List<Divergences.Report>>> asked =
                members.stream().map(id -> Divergences.ask(admin, id)).toList();
        return Divergences.merge(
                asked.stream().flatMap(reports -> reports.join().stream()).toList());
    }
}
