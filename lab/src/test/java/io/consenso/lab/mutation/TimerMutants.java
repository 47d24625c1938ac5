// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import static io.consenso.lab.mutation.RuntimeMutants.mutant;

import java.util.List;

/** Bugs that break the rules of stop notices, of sleep, and of a leader whose disk lags or that cannot commit. */
final class TimerMutants {
    private TimerMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "duty-not-listed",
                        "The loop runs for each duty when it is due, also while the group sleeps.",
                        "Operations",
                        "current, transfer, changes,",
                        "current, changes,",
                        "ReplicaSleepTest#aPreferredLeaderGetsItsTurnWhileTheGroupSleeps"),
                mutant(
                        "stop-not-told",
                        "A replica that halts or closes tells its peers.",
                        "Pacing",
                        "stops.stopped(last, lane);",
                        "",
                        "SlowClockTest#aHaltedLeaderIsReplacedWithinTwoElectionTimeouts"),
                mutant(
                        "outdated-stop-notice-counted",
                        "A notice from an earlier epoch deposes no leader.",
                        "StopNotices",
                        "return notice.getEpoch() >= progress.epoch() ||",
                        "return true ||",
                        "ReplicaStopNoticeTest#noticesOfAnEarlierEpochDeposeNoLeader"),
                new Mutant(
                                "stop-notice-ends-the-lease",
                                "A leader that was elected early, after a notice, waits for the lease of the last one.",
                                "io/consenso/raft/LeaseGuard.java",
                                "node.now() >= endsAt ? Long.MAX_VALUE",
                                "node.now() >= endsAt - durationNanos / 4 ? Long.MAX_VALUE")
                        .foundBy("ReplicaStopNoticeTest#aWrongNoticeShortensNoLease"),
                mutant(
                        "stop-not-announced",
                        "Listeners learn that a halted replica does not lead.",
                        "LoopEnd",
                        "context.callbacks().announce(current.progress(), progress());",
                        "",
                        "ReplicaRoleEventTest#aLeaderHalts"),
                mutant(
                        "silent-member-not-asked-again",
                        "A sleeping leader repeats its request to a member that has not answered.",
                        "Sleep",
                        "repeatAt = nowNanos + Math.max(afterNanos, electionTimeoutNanos);",
                        "",
                        "ReplicaSleepTest#aMemberThatSleptThroughCommandsCatchesUp"),
                mutant(
                        "equally-slow-disk-blamed",
                        "A leader does not hand over because all disks are slow.",
                        "DiskLag",
                        "if (lagNanos > 2 * commitNanos) { engine.blockedByDisk(lagNanos - 2 * commitNanos);",
                        "if (lagNanos > 0) { engine.blockedByDisk(lagNanos);",
                        "ReplicaDiskTest#noLeaderMakesWayBecauseSlowDisksAreOutOfStep"),
                mutant(
                        "stalled-leader-wins-again",
                        "A leader that has made way lets the others campaign first.",
                        "CommitWatch",
                        "engine.stepDownAndAbstain(ABSTAIN_TIMEOUTS * timeoutNanos);",
                        "engine.stepDownAndAbstain(0);",
                        "StalledLeaderTest#doesNotWinAgainWithItsLongerLog"),
                mutant(
                        "successor-without-quorum",
                        "A leader that cannot commit stays if the others are no quorum.",
                        "SuccessorSearch",
                        " && hasQuorum()",
                        "",
                        "StalledLeaderTest#staysIfTheOthersDoNotReachEachOther"),
                mutant(
                        "idle-disk-trusted",
                        "A voter supports a successor only after a write.",
                        "SuccessorSearch",
                        "log.stored().writeAgain();",
                        "",
                        "StalledLeaderTest#staysIfTheOthersNeedAnIdleDiskThatHangs"),
                mutant(
                        "successor-with-an-older-log",
                        "A supporter with a newer log does not count.",
                        "SuccessorSearch",
                        " && !isNewer(message)",
                        "",
                        "StalledLeaderTest#staysIfOnlyTheWitnessHasACommittedCommand"),
                mutant(
                        "fetching-voter-supports",
                        "A voter that fetches a snapshot supports no successor.",
                        "SuccessorSearch",
                        "|| hasFetched",
                        "",
                        "StalledLeaderTest#staysWhileItsMajorityFetchesASnapshot"),
                mutant(
                        "voter-without-memory-supports",
                        "A voter that drops entries for lack of memory supports no successor.",
                        "SuccessorSearch",
                        "|| refused != refusals",
                        "",
                        "StalledLeaderTest#staysWhileTheOthersHaveNoMemoryForEntries"),
                mutant(
                        "offer-only-to-voters",
                        "A leader that removes itself gets the offer of a successor.",
                        "SuccessorSearch",
                        "leader().ifPresent(receivers::add);",
                        "",
                        "StalledLeaderTest#stepsDownIfItCannotCommitItsOwnRemoval"),
                mutant(
                        "stalled-leader-preferred-at-once",
                        "A preferred leader that could not commit waits for its next turn.",
                        "SuccessorSearch",
                        "otherVoters().stream().filter(this::isLeader).forEach(transfer::couldNotCommit);",
                        "",
                        "StalledLeaderTest#aPreferredLeaderThatHasSteppedDownWaitsForItsNextTurn"),
                mutant(
                        "pause-counted-as-lag",
                        "A pause of the process does not count as a hanging disk.",
                        "DiskLag",
                        "Math.min(nowNanos - countedUntil, electionTimeoutNanos / 2)",
                        "nowNanos - countedUntil",
                        "SlowClockTest#aPauseOfTheProcessIsNotTakenForAHangingDisk"));
    }
}
