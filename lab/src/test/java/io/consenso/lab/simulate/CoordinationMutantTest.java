// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.simulate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.consenso.examples.Protocol;
import io.consenso.lab.mutation.Mutant;
import io.consenso.lab.mutation.MutantLoader;
import io.consenso.lab.mutation.MutantSelection;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Tests {@link RecipeTrial}: it must find each of these bugs in the coordination service within a budget of seeds.
 * {@code CoordinationClientTest} covers bugs that the trials find rarely, such as a lease that is measured from the
 * reply, or a grant and a cancellation at the same time on different threads.
 */
class CoordinationMutantTest {
    private static final Path SOURCES = Path.of("..", "consensus-coordination", "src", "main", "java");
    private static final int BUDGET = Integer.getInteger("consenso.mutants.budget", 60);
    private static final long FIRST_SEED = Long.getLong("consenso.mutants.seed", 1);

    private static final List<Mutant> MUTANTS = List.of(
            mutant(
                    "requests-taken-in-their-order",
                    "A replica that restored a snapshot grants the same tokens as the others.",
                    "LeaseHolder",
                    "Map<QueueKey, Set<RequestId>> requests = new TreeMap<>()",
                    "Map<QueueKey, Set<RequestId>> requests = new java.util.LinkedHashMap<>()"),
            mutant(
                    "lease-renewed-by-any-client",
                    "Only its own client renews a lease.",
                    "WaitQueues",
                    "LeaseHolder holder = holders.get(client); if (holder != null) { holder.heardAt(index);"
                            + " observer.heard(client, index, holder.ttlMillis()); }",
                    "for (LeaseHolder holder : holders.values()) { holder.heardAt(index);"
                            + " observer.heard(holder.client(), index, holder.ttlMillis()); }"),
            mutant(
                    "others-wait-less-than-the-holder",
                    "The group ends a lease later than its holder does.",
                    "LeaseMonitor",
                    "ttlNanos + ttlNanos / 4",
                    "ttlNanos / 2"),
            mutant(
                    "grant-delivered-after-the-lease",
                    "A grant is not delivered after its lease has ended.",
                    "PendingAcquires",
                    "lease.isValid() || acquire.key()",
                    "true || acquire.key()"),
            mutant(
                    "withdrawal-not-repeated",
                    "A cancelled request is removed even if the first command for it was lost.",
                    "PendingReleases",
                    "batch.forEach(each -> unsent.put(each.request, each));",
                    ""),
            mutant(
                    "closed-latch-becomes-a-candidate",
                    "A closed leader latch is no longer a candidate.",
                    "LeaderLatch",
                    "candidacy == null && !isClosed",
                    "candidacy == null"),
            mutant(
                    "leadership-of-a-former-life-claimed",
                    "A process reports that it leads only while its lease is valid.",
                    "PendingAcquires",
                    "!granted.owner().equals(options.owner().value())",
                    "granted.id().client() != client.nextRequest().client()"),
            mutant(
                    "calls-on-a-closed-client-dropped",
                    "Every call completes, also on a closed client.",
                    "CoordinationClient",
                    "if (laneUses.begin()) {",
                    "if (laneUses.begin() || true) {"),
            mutant(
                    "party-leaves-without-asking",
                    "A party that has passed a barrier gets no timeout.",
                    "PendingAcquires",
                    "if (acquire.key().kind() == QueueKind.BARRIER) { leaveBarrier",
                    "if (acquire.key().kind() == QueueKind.UNRECOGNIZED) { leaveBarrier"),
            mutant(
                    "keep-alive-without-the-reserve",
                    "A busy process does not lose its grants.",
                    "GroupAccess",
                    "command.hasKeepAlive() ?",
                    "false ?"),
            mutant(
                    "cancellation-does-not-reach-the-request",
                    "A request whose future was cancelled gets no grant.",
                    "FencedLock",
                    "client.derive(client.acquire(key, permits, capacity, true, deadline), (grant, failure) -> {",
                    "client.acquire(key, permits, capacity, true, deadline).handle((grant, failure) -> {"),
            mutant(
                    "release-waits-for-the-group",
                    "A release completes within the duration of a lease.",
                    "PendingReleases",
                    "timeout.at(added.untilNanos);",
                    ""),
            mutant(
                    "last-request-served-first",
                    "Requests are granted in order.",
                    "PermitQueue",
                    "waiting.values().iterator().next()",
                    "waiting.values().stream().reduce((one, other) -> other).orElseThrow()"),
            mutant(
                    "gap-in-the-events-not-noticed",
                    "A remote client receives each event, or the state.",
                    "RecentEvents",
                    "query.hasAfter() && query.getAfter() >= completeAfter",
                    "query.hasAfter()"),
            mutant(
                    "page-taken-for-all-events",
                    "A remote client asks for the rest of an answer that was cut.",
                    "RemoteState",
                    "events.hasCutAfter() ? events.getCutAfter() : seenIndex",
                    "seenIndex"),
            mutant(
                    "answer-from-before-the-watcher-used",
                    "A new watcher of a remote client receives the next change.",
                    "RemoteState",
                    "events.getSkipsEntries() &&",
                    "false &&"),
            mutant(
                    "reads-served-by-any-replica",
                    "A read sees every write that was completed before the call.",
                    "GroupAccess",
                    "replica.query(query, mode)",
                    "replica.query(query, ReadMode.LOCAL)"));

    private static Mutant mutant(String name, String rule, String file, String original, String replacement) {
        return new Mutant(name, rule, "io/consenso/coordination/service/" + file + ".java", original, replacement);
    }

    @Tag("long")
    @TestFactory
    Stream<DynamicTest> everyMutantIsCaught() {
        MutantLoader loader = MutantLoader.of(SOURCES);
        return MUTANTS.stream()
                .filter(MutantSelection.CURRENT::includes)
                .map(mutant -> DynamicTest.dynamicTest(mutant.name(), () -> search(mutant, loader.load(mutant))));
    }

    private static void search(Mutant mutant, ClassLoader classes) {
        Function<String, String> trial = MutantLoader.namesake(classes, Trial.class);
        for (int spent = 1; spent <= BUDGET; spent++) {
            String finding = trial.apply(Long.toString(FIRST_SEED + spent - 1));
            if (!finding.isEmpty()) {
                System.out.printf(Locale.ROOT, "%-42s %3d seeds  %s%n", mutant.name(), spent, finding);
                return;
            }
        }
        assertThat(BUDGET)
                .as("seeds from %s without a finding (%s)", FIRST_SEED, mutant.rule())
                .isZero();
    }

    @Test
    void everyMutantAppliesToTheSource() {
        MutantLoader loader = MutantLoader.of(SOURCES);
        assertThat(MUTANTS)
                .allSatisfy(mutant ->
                        assertThatCode(() -> loader.mutatedSource(mutant)).doesNotThrowAnyException());
    }

    /** Runs one trial with this seed; the engines alternate. Returns the finding in one line, or an empty text. */
    static final class Trial implements Function<String, String> {
        @Override
        public String apply(String seed) {
            long number = Long.parseLong(seed);
            try {
                RecipeTrial.run(number % 2 == 0 ? Protocol.RAFT : Protocol.PAXOS, number);
                return "";
            } catch (RuntimeException | AssertionError e) {
                return String.valueOf(e.getMessage())
                        .strip()
                        .lines()
                        .limit(2)
                        .reduce("", (one, other) -> one + " " + other);
            }
        }
    }
}
