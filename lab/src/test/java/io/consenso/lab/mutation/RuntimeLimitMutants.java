// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import static io.consenso.lab.mutation.RuntimeMutants.mutant;

import java.util.List;

/**
 * Bugs of the runtime that only have an effect when a group is formed, or when a disk, a link or the application is
 * slow, full or broken. Each is found by the scenario beside it.
 */
final class RuntimeLimitMutants {
    private RuntimeLimitMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "other-voters-accepted-at-a-start",
                        "A replica starts only with the voters and settings of its group.",
                        "StartChecks",
                        "state.group().or(state::founding).ifPresent(setup::requireFits);",
                        "",
                        "ReplicaFormationTest#aReplicaDoesNotStartWithOtherVotersThanItsGroupHas"),
                mutant(
                        "log-not-kept-for-a-slow-restore",
                        "The log after a snapshot is kept until the peer that restores the snapshot has caught up.",
                        "SnapshotTransfer",
                        "holdLane.execute(() -> hold(fetch, length));",
                        "",
                        "ReplicaSnapshotTest#aReplicaThatRestoresForLongNeedsNoSecondSnapshot"),
                mutant(
                        "advice-drops-what-a-member-lacks",
                        "A leader follows the advice to compact only for entries that no member lacks.",
                        "Compaction",
                        "long compactTo = Math.min(index, unneeded(engine));",
                        "long compactTo = index;",
                        "EarlyCompactionTest#aLeaderKeepsWhatAnAbsentMemberLacks"),
                mutant(
                        "compacted-before-the-installation",
                        "An engine learns of a fetched snapshot only when it is installed.",
                        "Compaction",
                        ".filter(meta -> meta.index() <= reached())",
                        "",
                        "EarlyCompactionTest#aFetchedSnapshotReplacesNoEntriesBeforeItIsInstalled"),
                mutant(
                        "long-log-dropped-before-the-answer",
                        "A follower keeps a long log until the leader says that no member lacks it.",
                        "Compaction",
                        "mayAsk ? 0 : engine.replicatedIndex()",
                        "engine.replicatedIndex()",
                        "TrailingLogTest#aMemberGetsALongLogFromTheNextLeader"),
                mutant(
                        "pieces-requested-again-too-early",
                        "A piece of a snapshot is not requested again while it is in transit.",
                        "FetchWindow",
                        "private static final long TIMEOUT_NANOS_MAX = Duration.ofSeconds(30).toNanos();",
                        "private static final long TIMEOUT_NANOS_MAX = TIMEOUT_NANOS_MIN;",
                        "ReplicaSnapshotTest#aSnapshotIsSentOnceOverASlowLink"),
                mutant(
                        "restored-without-a-buffer",
                        "A state machine reads its snapshot through a buffer.",
                        "StateCapture",
                        "new BufferedInputStream(store.open(snapshot), BUFFER_BYTES)",
                        "store.open(snapshot)",
                        "ReplicaSnapshotTest#aStateIsRestoredThroughABuffer"),
                mutant(
                        "replies-without-a-bound",
                        "The replies that sessions store are limited in bytes.",
                        "ReplyMemory",
                        "if (after > grantedBytes) {",
                        "if (after < 0) {",
                        "ReplicaSnapshotTest#longRepliesDoNotFillSnapshots"),
                mutant(
                        "failed-task-ignored",
                        "A replica halts if one of its tasks fails or cannot be started.",
                        "ReplicaHost",
                        "halt.accept(thrown);",
                        "",
                        "ReplicaRegressionTest#aReplicaWhoseTaskThrowsAnErrorHalts"),
                mutant(
                        "late-read-grant-ignored",
                        "A query is answered even if the round trip is slow.",
                        "ReadRequests",
                        "while (!asked.isEmpty() && asked.element().id() <= grant.readId()) {",
                        "while (grant.readId() == nextId - 1 && !asked.isEmpty()) {",
                        "ReplicaReadTest#queriesAreAnsweredOnLinksSlowerThanTheTimeAfterWhichTheyAreAskedForAgain"),
                mutant(
                        "granted-query-without-a-deadline",
                        "A query fails at its deadline in every phase.",
                        "Reads",
                        "late = late(unanswered, nowNanos);",
                        "late = List.of();",
                        "ReplicaReadTest#aQueryFailsAtItsDeadlineThoughItWasGrantedAndItsEntryNeverComes"),
                mutant(
                        "no-bound-on-what-waits-for-the-disk",
                        "The number of bytes that wait for the disk is limited.",
                        "LogTail",
                        "return unsyncedBytes + bytes >= unsyncedBytesMax;",
                        "return false;",
                        "ReplicaDiskTest#aLeaderWhoseDiskHangsMakesWayWhenItCanHoldNoMoreAndDoesNotLeadAgainBeforeItsDiskMoves"),
                mutant(
                        "leader-with-a-hanging-disk-stays",
                        "A leader whose disk hangs hands over after an election timeout.",
                        "ReplicaLoop",
                        "lag.report(current.get(), now);",
                        "",
                        "ReplicaDiskTest#aLeaderWhoseDiskHangsHandsOverAfterAnElectionTimeoutHoweverFewBytesWait"),
                mutant(
                        "closed-without-a-successor",
                        "A leader hands over before it is closed.",
                        "ReplicaAssembly",
                        "context.host().await(loop.resign(), left);",
                        "",
                        "ReplicaTransferTest#aLeaderThatIsClosedHandsOverFirst"),
                mutant(
                        "group-released-while-its-snapshot-hangs",
                        "No other replica gets a group whose last snapshot may still be written.",
                        "ReplicaAssembly",
                        "Host host = context.node().host();",
                        "release.run(); Host host = context.node().host();",
                        "PlannedStopTest#oneThatHangsKeepsTheGroupButNotTheCaller"),
                mutant(
                        "halted-without-a-successor",
                        "A leader hands over before it halts because of a failed write.",
                        "LoopEnd",
                        "if (cause instanceof IOException) {",
                        "if (lane == null) {",
                        "ReplicaTransferTest#r27_aLeaderWhoseDiskFailsHandsOverBeforeItHalts"),
                mutant(
                        "refused-entry-dropped",
                        "A leader proposes a refused entry again, and not the commands before it.",
                        "Ordering",
                        "// The engine has room again after one of its next inputs.",
                        "unaccepted.clear(); proposals.sessionExpired();",
                        "ReplicaProposalTest#commandsAreLoggedOnceThoughTheEngineRefusesEntries"),
                mutant(
                        "preferred-leader-ignored",
                        "A leader hands over to a replica that is preferred to it.",
                        "LeadershipTransfer",
                        "tryPreferred(engine);",
                        "",
                        "ReplicaTransferTest#thePreferredLeaderLeadsAsSoonAsItCan"),
                mutant(
                        "handled-frames-stay-in-the-budget",
                        "A frame leaves the memory budget when the loop has handled it.",
                        "Inbox",
                        "small.release(smallBytes);",
                        "",
                        "NodeBudgetTest#commandsLongerThanTheBudgetPassAloneFromEverywhere"),
                mutant(
                        "dropped-blocks-stay-in-the-budget",
                        "The commands that wait on a leader leave the memory budget when it stops.",
                        "LoopEnd",
                        "ordering.clear();",
                        "",
                        "NodeBudgetTest#aHaltedLeaderReturnsTheMemoryOfAllWaitingRequests"),
                mutant(
                        "chunk-waits-for-its-own-frame",
                        "A received chunk of a snapshot is not refused because its frame fills the share.",
                        "SnapshotFrames",
                        "Runnable release = inbox.keepChunk(chunk.rest().length());",
                        "Runnable release = inbox.tryHoldChunk(chunk.rest().length()).orElse(null); if (release == null) { return; }",
                        "NodeBudgetTest#aSnapshotArrivesAlthoughEachChunkIsLongerThanItsShare"),
                mutant(
                        "leader-ignores-the-budget",
                        "The unsynced entries of all groups of a node stay within their share.",
                        "Ordering",
                        "if (memory.reserveOrWait(nextBytes())) {",
                        "if (memory != null) {",
                        "NodeBudgetTest#theUnsyncedEntriesOfAllGroupsShareOneLimit"),
                mutant(
                        "engine-waits-for-the-disk",
                        "The loop lane does not read old entries from the disk.",
                        "ReadAhead",
                        "if (tail.isInMemory(from)) {",
                        "if (from > 0) {",
                        "SlowReadTest#aSlowReadForAFollowerDelaysNeitherItsGroupNorAnother"),
                mutant(
                        "frame-limit-not-checked",
                        "A replica does not start if its options allow messages that are longer than a frame.",
                        "ReplicaAssembly",
                        "new FrameLimit(context.transport().frameBytesMax()).require(options, replication, setup.engine());",
                        "",
                        "ReplicaGroupTest#aReplicaWhoseCommandsCouldBeLongerThanAFrameDoesNotStart"),
                mutant(
                        "dropped-commands-logged-in-vain",
                        "After a dropped block, the leader does not log later blocks of the same session.",
                        "Ordering",
                        "boolean isGap = block.first() > before.next() && floor <= before.next();",
                        "boolean isGap = false;",
                        "ReplicaProposalTest#commandsBeyondWhatTheLeaderTakesAreLoggedAboutOnce"),
                mutant(
                        "given-up-commands-ordered",
                        "Commands that expired while they waited at the leader are not proposed.",
                        "Ordering",
                        "if (floor > block.floor() && !block.commands().isEmpty()) {",
                        "if (floor < 0) {",
                        "ReplicaPrimaryTest#requestsThatTheirClientsHaveGivenUpAreNotExecuted"),
                mutant(
                        "exception-in-apply-halts",
                        "An exception of the state machine fails only one command.",
                        "MachineCalls",
                        "return Reply.rejection(e);",
                        "throw thrown;",
                        "ReplicaFaultTest#s59_anExceptionOfTheStateMachineIsTheReplyToOneCommandOnEveryReplica"),
                mutant(
                        "snapshots-all-at-the-same-entry",
                        "The replicas of a group take their snapshots at different entries.",
                        "SnapshotTrigger",
                        "return (double) voters.headSet(self).size() / voters.size();",
                        "return 0;",
                        "ReplicaSnapshotTest#theReplicasOfAGroupNeverCaptureTheirStatesAtTheSameEntry"),
                mutant(
                        "failed-capture-halts",
                        "A failed snapshot does not halt the replica.",
                        "StateCapture",
                        """
                LOG.warn("{}: capturing the state at {} failed; retrying later", context.name(), applied.index(), t);
                """,
                        "((ApplyLane.Events) events).fault(t);",
                        "ReplicaSnapshotTest#aStateThatCannotBeCapturedCostsASnapshotAndNoReplica"),
                mutant(
                        "thread-state-reaches-the-next-command",
                        "A call of the state machine sees nothing that an earlier one has left on the thread.",
                        "SurroundedState",
                        "return change(() -> state.apply(command));",
                        "return state.apply(command);",
                        "ReplicaSurroundingsTest#aCommandLeavesNothingBehindForTheNextOneOfItsEntry"),
                mutant(
                        "listeners-block-the-replica",
                        "A listener does not block the replica.",
                        "Callbacks",
                        """
                events.execute(() -> {
                    for (ReplicaListener listener : listeners) {
                        run(() -> event.accept(listener));
                    }
                });
                """,
                        "listeners.forEach(listener -> run(() -> event.accept(listener)));",
                        "ReplicaCallbackTest#listenersThatBlockDisturbNothing"),
                mutant(
                        "error-of-a-listener-escapes",
                        "An error that a listener throws is logged.",
                        "Callbacks",
                        """
                LOG.warn("{}: a callback threw", name, t);
                """,
                        "if (t instanceof Error error) { throw error; }",
                        "ReplicaCallbackTest#listenersThatThrowAnErrorHaltNoReplica"));
    }
}
