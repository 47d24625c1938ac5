// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.client.Admin;
import io.consenso.client.StateDigest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lets all members compute a digest of their state at one log entry, and compares the digests. */
@Command(name = "check", description = "Compares the whole state of all members, and names those that differ.")
final class CheckCommand extends GroupCommand {
    private static final long PAUSE_MILLIS_MAX = 500;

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
            Membership group = admin.members().join();
            List<PeerId> members = group.members().keySet().stream()
                    .filter(id -> !group.isWitness(id))
                    .toList();
            long index = admin.check().join();
            Map<PeerId, StateDigest> digests = collect(admin, members, index, progress);
            result = CheckResult.of(index, group, digests, divergences(admin, members));
        }
        print(result.lines(), result);
        return result.exitCode();
    }

    private Map<PeerId, StateDigest> collect(Admin admin, List<PeerId> members, long index, Progress progress)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        Map<PeerId, CompletableFuture<StateDigest>> asked = new LinkedHashMap<>();
        members.forEach(id -> asked.put(id, ask(admin, id, index)));
        for (long pauseMillis = 10; ; pauseMillis = Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX)) {
            Thread.sleep(pauseMillis);
            List<PeerId> waiting = asked.entrySet().stream()
                    .filter(member -> !isFinal(member.getValue()))
                    .map(Map.Entry::getKey)
                    .toList();
            if (waiting.isEmpty() || System.nanoTime() - startNanos >= TimeUnit.NANOSECONDS.convert(limit)) {
                break;
            }
            progress.step("waiting for the digests of " + waiting + " at entry " + index);
            asked.replaceAll((id, last) -> last.isDone() && !isFinal(last) ? ask(admin, id, index) : last);
        }
        Map<PeerId, StateDigest> digests = new LinkedHashMap<>();
        asked.forEach((id, last) -> digests.put(id, isFinal(last) ? last.join() : problem("no digest within --wait")));
        return digests;
    }

    private static CompletableFuture<StateDigest> ask(Admin admin, PeerId member, long index) {
        return admin.checked(member, index)
                .exceptionally(failure -> problem(
                        failure instanceof ConsensusException.NotLeader
                                ? "no answer"
                                : String.valueOf(failure.getMessage())));
    }

    private static boolean isFinal(CompletableFuture<StateDigest> answer) {
        return answer.isDone()
                && (answer.join().value().isPresent() || answer.join().problem().isPresent());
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
