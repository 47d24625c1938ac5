// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.util.List;

/** Bugs that break the rules of leases. */
final class LeaseMutants {
    private LeaseMutants() {}

    /**
     * Returns the bugs that both engines can have.
     *
     * @param handOver the engine's source file that ends the lease, such as {@code raft/Leader}
     * @param durationTest the engine's test of how long a lease lasts
     */
    static List<Mutant> of(String handOver, String durationTest) {
        return List.of(
                mutant(
                        "lease-measured-from-the-reply",
                        "A lease lasts from the time when its message was sent, not from the reply.",
                        "api/ReadLease",
                        "confirmed = round;",
                        "if (round > confirmed) { rounds.clear(); sent(round); } confirmed = round;",
                        durationTest),
                mutant(
                        "lease-kept-during-a-hand-over",
                        "A leader ends its lease before it asks its successor to take over.",
                        handOver,
                        "lease.end();",
                        "",
                        "aLeaderThatHandsOverEndsItsLeaseFirst"));
    }

    static List<Mutant> ofRaft() {
        return List.of(
                mutant(
                        "commit-during-an-earlier-lease",
                        "A new leader commits nothing while the last entry of its predecessor is recent.",
                        "raft/Leader",
                        "if (!guard.mayCommit()) {",
                        "if (false) {",
                        "noOtherLeaderCommitsUntilTheLastMomentOfTheLease"),
                mutant(
                        "restart-makes-entries-old",
                        "After a restart, the age of entries is unknown.",
                        "raft/RaftState",
                        "electionTimeoutNanos, random); extendedAt = nowNanos;",
                        "electionTimeoutNanos, random);",
                        "afterARestartAllEntriesCountAsNew"),
                mutant(
                        "fetched-entries-are-old",
                        "A fetched snapshot may contain recent entries.",
                        "raft/RaftEngine",
                        "state.extended();",
                        "",
                        "theEntriesOfAFetchedSnapshotCountAsNew"));
    }

    static List<Mutant> ofPaxos() {
        return List.of(
                mutant(
                        "restarted-voter-forgets-the-lease",
                        "A replica that has just started helps no candidate for the duration of a lease.",
                        "paxos/LeaseGrant",
                        "durationNanos == 0 ? Long.MIN_VALUE : nowNanos + durationNanos;",
                        "Long.MIN_VALUE;",
                        "aRestartedVoterWaitsForTheEndOfTheLease"),
                mutant(
                        "election-during-an-earlier-lease",
                        "A voter helps no other candidate while the lease of its leader lasts.",
                        "paxos/LeaseGrant",
                        "if (durationNanos > 0) {",
                        "if (false) {",
                        "noOtherLeaderCommitsUntilTheLastMomentOfTheLease"));
    }

    private static Mutant mutant(
            String name, String rule, String type, String original, String replacement, String test) {
        return new Mutant(name, rule, "consensus-" + type + ".java", original, replacement)
                .foundBy("LeaseScenarioTest#" + test);
    }
}
