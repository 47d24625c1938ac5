// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.util.List;
import java.util.stream.Stream;

/** Bugs in the files of a state, timers, the feed, views and digests. {@link FeatureProbe} finds them. */
final class FeatureMutants {
    private FeatureMutants() {}

    static List<Mutant> all() {
        return Stream.of(files(), timers(), clocks(), leases(), feed(), views(), digests(), seals(), disputes())
                .flatMap(List::stream)
                .toList();
    }

    private static Mutant mutant(String name, String rule, String type, String original, String replacement) {
        return new Mutant(name, rule, "io/consenso/runtime/" + type + ".java", original, replacement);
    }

    private static List<Mutant> files() {
        return List.of(
                mutant(
                        "entry-end-not-reported",
                        "A state in files learns of the end of each entry.",
                        "Applier",
                        "disk.entryApplied();",
                        ""),
                mutant(
                        "failed-write-ignored",
                        "A replica halts if its state cannot write an entry.",
                        "Applier",
                        "disk.entryApplied();",
                        "try { disk.entryApplied(); } catch (IOException e) {}"),
                mutant(
                        "directory-without-its-sessions",
                        "A directory restores the sessions and the timers, too.",
                        "StateCapture",
                        "applier.restore(header, index);",
                        ""),
                mutant(
                        "old-files-stay-open",
                        "A state is closed before it is opened again.",
                        "LiveDirectory",
                        "closeState(); state.open(",
                        "state.open("),
                mutant(
                        "live-state-writes-into-the-snapshot",
                        "The live directory has copies of the files that change.",
                        "LiveDirectory",
                        "&& file.kind() == Kind.IMMUTABLE && state.isImmutable(file.name())",
                        "&& file.kind() != Kind.EMPTY_DIRECTORY"));
    }

    private static List<Mutant> timers() {
        return List.of(
                mutant(
                        "timer-fires-early",
                        "A timer fires only when the log time has reached it.",
                        "Timers",
                        "first.due() <= timeMillis",
                        "first.due() <= timeMillis + 20"),
                mutant(
                        "timer-fires-late",
                        "A timer fires in the first entry that has its time.",
                        "Timers",
                        "first.due() <= timeMillis",
                        "first.due() + 20 <= timeMillis"),
                mutant(
                        "replaced-timer-fires",
                        "A timer that was replaced does not fire.",
                        "TimerSet",
                        "remove(timer.name()); add(timer);",
                        "add(timer);"),
                mutant(
                        "timers-not-in-snapshots",
                        "A snapshot contains the timers.",
                        "CommandEffects",
                        "timers.capture(header);",
                        ""),
                mutant(
                        "old-timers-survive-an-installation",
                        "A snapshot replaces all timers.",
                        "Timers",
                        "heap.clear(); set = heap;",
                        "set = heap;"),
                mutant(
                        "timer-of-a-rejected-command-stays",
                        "The timers of a command that throws are discarded.",
                        "CommandEffects",
                        "timers.endCall(hasReturned);",
                        "timers.endCall(true);"),
                mutant(
                        "idle-leader-forgets-its-timers",
                        "An idle leader appends an entry for a timer.",
                        "TimerAlarm",
                        "return waitNanos() == 0;",
                        "return false;"));
    }

    private static List<Mutant> clocks() {
        return List.of(
                mutant(
                                "own-clock-decides",
                                "The log time is the median of the clocks of the voters.",
                                "GroupClock",
                                "new Decision(ownOffset, offsets.get(offsets.size() / 2))",
                                "new Decision(ownOffset, ownOffset)")
                        .foundBy("WrongClockTest#aTrialPassesWithALeaderWhoseClockIsAhead"),
                mutant(
                                "earliest-clock-decides",
                                "A clock that is behind does not stop the log time.",
                                "GroupClock",
                                "offsets.get(offsets.size() / 2)",
                                "offsets.get(0)")
                        .foundBy("WrongClockTest#aTrialPassesWithAClockThatIsBehindFromTheStart"),
                mutant(
                                "jump-not-checked",
                                "After a jump of its clock, a leader asks the voters again.",
                                "GroupClock",
                                "Math.abs(offset - ownOffset) <= TOLERANCE_MILLIS",
                                "true")
                        .foundBy("WrongClockTest#aJumpOfTheLeadersClockDoesNotEnterTheLog"),
                mutant(
                                "old-comparison-counts",
                                "After a long sleep, a leader compares its clock before it logs a time.",
                                "ClockRounds",
                                "nowNanos + VALID_NANOS",
                                "NEVER")
                        .foundBy("WrongClockTest#aClockThatDriftsWhileTheGroupSleepsFiresNoTimerEarly"),
                mutant(
                                "time-decided-alone",
                                "A decision on the time needs a write quorum.",
                                "ClockRounds",
                                "voters - awaited >= protocol.writeQuorum(members)",
                                "true")
                        .foundBy("WrongClockTest#aLeaderThatIsCutOffLogsNoTimeThatCouldCommitLater"),
                mutant(
                                "old-build-asked-for-its-clock",
                                "Only a member with version 4 is asked for its clock.",
                                "ClockRounds",
                                "Format.CLOCK_READINGS.isPartOf(version)",
                                "true")
                        .foundBy("WrongClockTest#aMemberWithAnOlderBuildIsNotAskedAndTheGroupServes"));
    }

    private static List<Mutant> leases() {
        return List.of(
                mutant(
                        "lease-ends-early",
                        "A lease lasts its whole time.",
                        "Timers",
                        "toNanos(Math.max(0, leaseMillis))",
                        "toNanos(Math.max(0, leaseMillis / 2))"),
                mutant(
                                "lease-not-restarted",
                                "A lease starts again under a new leader.",
                                "LeaseClock",
                                "restartedAtNanos = nanos;",
                                "")
                        .foundBy("LeaseTimerTest#aLeaseGetsItsWholeTimeAgainUnderANewLeader"),
                mutant(
                                "lease-restarts-for-ever",
                                "A lease ends although leaders change faster than it lasts.",
                                "LeaseClock",
                                "provenNanos >= lease.restartLimitNanos()",
                                "false")
                        .foundBy("LeaseTimerTest#aLeaseEndsThoughLeadersChangeFasterThanItLasts"),
                mutant(
                                "idle-leader-records-no-lease-time",
                                "After a change of leader, an idle leader records how much time has passed.",
                                "LeaseClock",
                                "hasLeaderChanged = leadership != NO_LEADERSHIP;",
                                "")
                        .foundBy("LeaseTimerTest#aLeaseEndsThoughLeadersChangeFasterThanItLasts"),
                mutant(
                                "lease-ends-unconfirmed",
                                "A lease ends only after its leader has committed a later entry.",
                                "LeaseClock",
                                "Math.min(nanos, stamp.getConfirmedNanos())",
                                "nanos")
                        .foundBy("LeaseTimerTest#theLateEntryOfALeaderThatWasCutOffEndsNoLease"),
                mutant(
                                "lease-clock-not-in-snapshots",
                                "A snapshot contains the lease clock.",
                                "Timers",
                                "leases.capture(header);",
                                "")
                        .foundBy("LeaseTimerTest#aMemberThatRestoresASnapshotFiresInTheSameEntry"),
                mutant(
                                "lease-below-its-version",
                                "A lease timer needs version 4 of the library.",
                                "CommandEffects",
                                "!Format.LEASE_TIMERS.isPartOf(version)",
                                "false")
                        .foundBy("LeaseTimerTest#aGroupBelowVersionFourRejectsIt"));
    }

    private static List<Mutant> feed() {
        return List.of(
                mutant(
                        "events-of-a-rejected-command-stay",
                        "The events of a command that throws are discarded.",
                        "CommandEffects",
                        "} else if (!events.isEmpty()) {",
                        "} if (!events.isEmpty()) {"),
                mutant(
                        "events-of-an-entry-share-positions",
                        "Each event of an entry has its own position.",
                        "CommandEffects",
                        "eventCount += events.size();",
                        ""),
                mutant(
                        "lost-events-skipped",
                        "A subscriber is told of events that are no longer kept.",
                        "Feed",
                        "from.isBefore(found.keptFrom())) { lose(request, found.keptFrom());",
                        "from.isBefore(found.keptFrom())) { request.page().complete("
                                + "new FeedPage(Bytes.EMPTY, found.keptFrom().in(own)));"),
                mutant(
                        "loss-forgotten-by-a-snapshot",
                        "A snapshot says where its events begin.",
                        "KeptEvents",
                        "Place.ofStored(feed.getKeptFrom())",
                        "Place.after(0)"),
                mutant(
                        "events-not-in-snapshots",
                        "A snapshot contains the recent events.",
                        "CommandEffects",
                        "header.setFeed(feed.capture());",
                        ""),
                mutant(
                        "events-beyond-the-demand",
                        "A subscriber gets only the events that it has requested.",
                        "FeedSubscription",
                        "demand.decrementAndGet();",
                        ""),
                mutant(
                        "page-read-again",
                        "A subscription continues after its last page.",
                        "FeedSubscription",
                        "nextPage = page.next();",
                        ""));
    }

    private static List<Mutant> views() {
        return List.of(
                mutant(
                        "old-view-answers",
                        "A query gets a view of the current state.",
                        "ApplyLane",
                        "features.outdateViews(); long start",
                        "long start"),
                mutant(
                        "view-released-in-use",
                        "A view is released after its last query.",
                        "Views",
                        "users.decrementAndGet() == 0",
                        "users.decrementAndGet() <= 1"),
                mutant(
                        "restore-under-a-view",
                        "A snapshot is installed only when no view is open.",
                        "Views",
                        "open.afterLast(task);",
                        "task.run();"));
    }

    private static List<Mutant> digests() {
        return List.of(
                mutant(
                        "replies-not-digested",
                        "The digest covers the replies.",
                        "OutcomeRecorder",
                        "digest.add(hash);",
                        ""),
                mutant(
                        "digest-not-in-snapshots",
                        "A restored replica continues the digest of the snapshot.",
                        "RunningDigest",
                        "value = stored.orElse(0);",
                        "value = 0;"),
                mutant(
                        "last-difference-named",
                        "The first entry that differs is named.",
                        "DigestVote",
                        "digests.firstDifference(other).orElseThrow()",
                        "index"),
                mutant(
                        "odd-replica-goes-on",
                        "An outvoted replica halts.",
                        "Dispute",
                        "stops && lost.isPresent() && (inherited.isEmpty() || isSettled)",
                        "false"),
                mutant(
                        "whole-states-not-compared",
                        "A check compares the digests of the whole states.",
                        "StateCheck",
                        "ByteBuffer.wrap(value).getInt()",
                        "0"));
    }

    private static List<Mutant> seals() {
        return List.of(
                mutant(
                                "seal-not-compared",
                                "A replica compares its outcomes with the seals.",
                                "Outcomes",
                                "seals.check(seal);",
                                "")
                        .foundBy("SealTest#theMessageShowsTheRowThatDiffers"),
                mutant(
                                "idle-end-not-sealed",
                                "An idle leader seals its last outcomes.",
                                "IdleSeal",
                                "&& !ordering.proposeSeal(engine, isAwaited)",
                                "")
                        .foundBy("SealTest#aSoleMemberStops"),
                mutant(
                                "sealed-before-compared",
                                "A leader seals only after it has applied the seals of earlier leaders.",
                                "Seals",
                                "appliedIndex >= inheritedTo && replay.hasCaughtUp().test(appliedIndex) &&",
                                "")
                        .foundBy("SealTest#aSoleMemberStopsInMultiPaxos"),
                mutant(
                                "snapshot-before-late-seal",
                                "A replayed outcome gets into no snapshot before its seal has arrived.",
                                "Outcomes",
                                "&& !seals.hasUnsealedReplay()",
                                "")
                        .foundBy("SealTest#aPlannedStopTakesNoSnapshotOfAReplayedOutcomeWithoutASeal"),
                mutant(
                                "reply-before-seal",
                                "With replyAfterSeal, a reply waits for the seal of its entry.",
                                "Seals",
                                "unsealed.isEmpty() && confirmedTo >= base.index() ?",
                                "confirmedTo >= base.index() ?")
                        .foundBy("ReplyAfterSealTest#aCrashKeepsTheReplyOfASoleMember"),
                mutant(
                                "held-command-applied-again",
                                "A command whose reply is held does not move to a new session.",
                                "Answers",
                                "gate.sessionEnds();",
                                "")
                        .foundBy("ReplyAfterSealTest#aCommandWhoseSessionExpiresBeforeItsSealIsNotAppliedAgain"),
                mutant(
                                "replays-outvote",
                                "Replays alone are no majority.",
                                "Opinions",
                                "(countsReplays || !report.getReplays())",
                                "true")
                        .foundBy("SealTest#twoReplaysDoNotOutvoteTheReplicaThatAgreesWithTheLog"),
                mutant(
                                "copy-votes",
                                "A copy is no second opinion.",
                                "Opinions",
                                "reportOf(member).getCopiedAt() == 0",
                                "true")
                        .foundBy("DisputeTest#aCopyThatNoCheckHasConfirmedIsNoSecondOpinionOnTheState"),
                mutant(
                                "disputed-state-given",
                                "A disputed replica gives no snapshots.",
                                "DigestComparison",
                                "features.outcomes().trust().isUndisputed()",
                                "true")
                        .foundBy("DisputeTest#aCopyIsNoSecondOpinionAndHealthShowsTheDifference"),
                mutant(
                                "verdict-not-stored",
                                "A verdict outlives restarts.",
                                "StoredVerdicts",
                                "stored.setVerdict(lost.map(StoredVerdicts::encode));",
                                "")
                        .foundBy("DisputeTest#aWrongSnapshotKeepsItsVerdict"),
                mutant(
                                "rise-excuses-difference",
                                "A digest says nothing about entries before its beginning.",
                                "Dispute",
                                "trust.covers(confirmedAt, found)",
                                "confirmedAt >= found.index()")
                        .foundBy("VersionRiseTest#agreementAfterTheRiseDoesNotExcuseAnEarlierDifference"),
                mutant(
                                "rise-before-replay",
                                "The version rises only when all members have replayed their logs.",
                                "VersionAgreement",
                                "reached.includes(common) || awaitsReplay",
                                "reached.includes(common)")
                        .foundBy("VersionRiseTest#theVersionWaitsUntilTheLastMemberHasReplayedItsLog"),
                mutant(
                                "lagging-member-takes-side",
                                "A member takes a side only if its digests show one.",
                                "Sides",
                                "bearsOut.test(peer, verdict)",
                                "true")
                        .foundBy("RemedyTest#aMemberThatLagsTakesNoSideAgainstTheOldBuild"),
                mutant(
                                "disputed-state-stored",
                                "A disputed replica postpones its snapshots.",
                                "Outcomes",
                                "trust.isUndisputed()",
                                "trust.mayTakeSnapshot()")
                        .foundBy("RemedyTest#aPlannedStopInADisputeKeepsTheWayBack"));
    }

    private static List<Mutant> disputes() {
        return List.of(
                mutant(
                                "opponent-not-stored",
                                "An undecided dispute outlives restarts.",
                                "StoredVerdicts",
                                "stored.opponents()",
                                "List.<Opponent>of()")
                        .foundBy("StandingDisputeTest#aWrongLeaderDoesNotWinByARestartWhileItsOpponentIsDown"),
                mutant(
                                "stored-seal-ignored",
                                "A replay shows no state that a later stored seal refutes.",
                                "Outcomes",
                                "&& !preview.refutes(appliedIndex)",
                                "")
                        .foundBy(
                                "UnsealedStateTest#aLocalQueryInALongReplayDoesNotSeeAnOutcomeThatTheNextEntryRefutes"),
                mutant(
                                "snapshot-before-its-seal",
                                "A snapshot that is only due waits for the seal of its entry.",
                                "StateCapture",
                                "!awaitsSeal.test(next.index())",
                                "true")
                        .foundBy("UnsealedStateTest#aSnapshotThatIsDueAtAWrongEntryKeepsTheWayBack"));
    }
}
