// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.util.List;
import java.util.stream.Stream;

/**
 * Bugs that break the safety rules of the runtime's core: the order of writes and messages, sessions, reads, the
 * snapshots that replace the log, and the check of storage ids. Two more show that the simulator finds a missing
 * announcement.
 *
 * <p>These changes do no harm, so they are not planted:
 *
 * <ul>
 *   <li>Replies before a gap in a session are kept: the floor that allows the gap has already removed them.
 *   <li>A read whose round is lost is not repeated: the engine refuses it after two timeouts, and refused reads are
 *       repeated.
 *   <li>A leader proposes while it hands over: the engine refuses the entry, and the leader proposes it again.
 *   <li>{@code LogTail} keeps truncated entries: the Raft engine reads nothing after the end of its log.
 * </ul>
 */
final class RuntimeMutants {
    private RuntimeMutants() {}

    static List<Mutant> all() {
        return Stream.of(writes(), applying(), sessions(), answers(), snapshots(), identity(), announcements())
                .flatMap(List::stream)
                .toList();
    }

    private static Mutant mutant(String name, String rule, String type, String original, String replacement) {
        return new Mutant(name, rule, "consensus-api/" + type + ".java", original, replacement);
    }

    private static Mutant mutant(
            String name, String rule, String type, String original, String replacement, String scenario) {
        return mutant(name, rule, type, original, replacement).foundBy(scenario);
    }

    private static List<Mutant> announcements() {
        return List.of(
                mutant(
                        "transfer-not-announced",
                        "A task announces the work that a caller gives it.",
                        "LeadershipTransfer",
                        "announce(); return future;",
                        "return future;"),
                mutant(
                        "resignation-wakes-only-the-loop",
                        "A run of the loop does not replace an announcement.",
                        "LeadershipTransfer",
                        "submit(() -> isResigning = true);",
                        "isResigning = true; loop.lane().submit(() -> {});"));
    }

    private static List<Mutant> writes() {
        return List.of(
                mutant(
                        "promises-sent-before-the-write",
                        "A message that depends on a write is sent after it.",
                        "ReadyExecutor",
                        "write(ready, change);",
                        "ready.sendAfterPersist().forEach(message -> frames.send(prepare(message, 0)));"
                                + " write(ready, change);"),
                mutant(
                        "promises-overtake-a-write-in-flight",
                        "A message without a write of its own waits for the writes in progress.",
                        "ReadyExecutor",
                        "if (change.isEmpty() && (promises.isEmpty() || log.isWritten())) {",
                        "if (change.isEmpty()) {"),
                mutant(
                        "write-reported-when-handed-over",
                        "A write is reported to the engine only when it is on disk.",
                        "ReadyExecutor",
                        "if (canWait) { lane.submitForRunAfter(run, report); } else { lane.submit(report); } });",
                        "}); lane.submit(() -> persisted(batch, count, engineWrote));"),
                mutant(
                        "log-lane-reports-before-it-writes",
                        "The log lane reports a write only after the sync.",
                        "LogLane",
                        "write(batches, synced, writes);",
                        "writes.forEach(this::report); storage.write(batches);"),
                mutant(
                        "log-lane-writes-the-first-alone",
                        "All batches that share an fsync are written.",
                        "LogLane",
                        "if (!write.batch().batch().isEmpty()) {",
                        "if (!write.batch().batch().isEmpty() && batches.isEmpty()) {"),
                mutant(
                        "log-lane-writes-in-reverse",
                        "Batches are written in the order in which they were submitted.",
                        "LogLane",
                        "batches.add(write.batch());",
                        "batches.add(0, write.batch());",
                        "RareScenarioTest#writesThatShareAnFsyncTakeEffectInTheirOrder"),
                mutant(
                        "log-lane-reports-in-reverse",
                        "Writes are reported in the order in which they were submitted.",
                        "LogLane",
                        "latency.recordNanos(host.nanoTime() - start); } writes.forEach(this::report);",
                        "} for (int i = writes.size() - 1; i >= 0; i--) { report(writes.get(i)); }"),
                mutant(
                        "failed-write-reported-as-durable",
                        "A failed write is never reported as durable.",
                        "LogLane",
                        "// It is unknown whether the storage has written the batches. fail(writes, t);",
                        "writes.forEach(this::report);"),
                mutant(
                        "failed-write-does-not-halt",
                        "A replica halts after a failed write.",
                        "ReplicaLog",
                        "change, isParallel, onDurable, onFailure);",
                        "change, isParallel, onDurable, cause -> {});",
                        "ReplicaFaultTest#s50_aFailedWriteOfTheLogHaltsTheReplicaAndIsNotTriedAgain"),
                mutant(
                        "hard-state-not-stored",
                        "The stored batch contains the hard state of the engine.",
                        "StoredState",
                        "engine = batch.hardState();",
                        ""),
                mutant(
                        "hard-state-stored-late",
                        "The newest hard state is stored.",
                        "StoredState",
                        "if (batch.hardState().isPresent()) { engine = batch.hardState(); }",
                        "if (batch.hardState().isPresent() && batch.entries().isEmpty()) { engine = batch.hardState(); }"),
                mutant(
                        "entries-leave-memory-before-durable",
                        "An entry stays in memory until it is on disk.",
                        "LogTail",
                        "first = Math.min(first, inFlight.get(i));",
                        "first = Math.max(first, inFlight.get(i));"),
                mutant(
                        "unsynced-writes-reported",
                        "A replica reports only durable writes to its peers.",
                        "ReplicaLog",
                        "return durableCount;",
                        "return writeCount;"));
    }

    private static List<Mutant> applying() {
        return List.of(
                mutant(
                        "applied-before-committed",
                        "Only committed entries are applied (3.5).",
                        "ReplicaLoop",
                        "if (progress.commitIndex() > current.handedToApply()) { busyAtNanos = now;"
                                + " current.setHandedToApply(progress.commitIndex());",
                        "if (tail.lastIndex() > current.handedToApply()) { busyAtNanos = now;"
                                + " current.setHandedToApply(tail.lastIndex());"),
                mutant(
                        "applied-index-off-after-a-restore",
                        "After a snapshot is restored, the next applied entry is the one after its end.",
                        "ApplyLane",
                        "reach(snapshot.index(), snapshot.epoch());",
                        "reach(snapshot.index() - 1, snapshot.epoch());"),
                mutant(
                        "seed-drawn-where-applied",
                        "The random seed of a command is the same on every replica.",
                        "Applier",
                        "new Command(index, ordinal, timeMillis, seed, session.id(), payload)",
                        "new Command(index, ordinal, timeMillis, System.identityHashCode(this), session.id(), payload)"),
                mutant(
                        "first-command-of-an-entry-skipped-elsewhere",
                        "Every replica applies all commands of an entry.",
                        "Applier",
                        "if (!session.isNext(sequence, block.floor())) {",
                        "if (!session.isNext(sequence, block.floor()) || (!mine && ordinal > 0)) {"),
                mutant(
                        "read-served-before-applied",
                        "A read is answered when the state machine has applied the log up to the read index (6.4).",
                        "QueryRunner",
                        "while (!granted.isEmpty() && granted.peek().atIndex() <= appliedIndex) {",
                        "while (!granted.isEmpty()) {"),
                mutant(
                        "read-rounds-share-an-id",
                        "Replies to different read rounds are not counted together.",
                        "ReadRequests",
                        "engine.read(nextId++);",
                        "engine.read(nextId);"),
                mutant(
                        "read-older-than-allowed",
                        "A query of a bounded age needs a new read index if the last one is older.",
                        "ReadRequests",
                        "return age.compareTo(mode.ageMax().get()) < 0",
                        "return true",
                        "ReplicaReadTest#queriesThatMayBeOldShareARoundAndAreNeverOlder"),
                mutant(
                        "lease-covers-a-linearizable-query",
                        "A linearizable query does not depend on a lease.",
                        "ReadRequests",
                        "if (!batch.trustsLease()) { return false; }",
                        "if (batch.trustsLease()) { return true; } else if (batch == asked.peekLast()) { return false; }",
                        "ReplicaReadTest#onlyQueriesThatTrustTheLeaseAreAnsweredWithoutAQuorum"),
                mutant(
                        "damaged-replica-answers-queries",
                        "A replica without its state answers no query.",
                        "ApplyLane",
                        "return !holds.isHeld(Holds.Scope.APPLYING) &&",
                        "return",
                        "ReplicaRepairTest#aReplicaUnderRepairNeitherVotesNorAnswersAndSaysWhy"),
                mutant(
                        "update-applied-to-another-state",
                        "An update is applied only to the state on which it was computed (Zab: primary order).",
                        "Applier",
                        "boolean isStale = replication.logsUpdates() && batch.base() != changedAt;",
                        "boolean isStale = false;",
                        "ReplicaPrimaryTest#anUpdateThatWasComputedWithoutOneThatPrecedesItIsPassedOverAndItsRequestExecutedAgain"));
    }

    private static List<Mutant> sessions() {
        return List.of(
                mutant(
                        "retry-applied-again",
                        "A command is applied once, however often it is sent (6.3).",
                        "Sessions",
                        "return sequence > lastSequence && sequence <= Math.max(lastSequence + 1, floor);",
                        "return sequence <= Math.max(lastSequence + 1, floor);"),
                mutant(
                        "gap-passed-over",
                        "The commands of a session are applied in order.",
                        "Sessions",
                        "return sequence > lastSequence && sequence <= Math.max(lastSequence + 1, floor);",
                        "return sequence > lastSequence;"),
                mutant(
                        "sessions-left-out-of-the-snapshot",
                        "A snapshot contains the sessions (6.3).",
                        "Sessions",
                        "for (Session session : byId.values()) { List",
                        "for (Session session : List.<Session>of()) { List"),
                mutant(
                        "last-sequence-left-out-of-the-snapshot",
                        "A snapshot contains the last applied sequence number of each session (6.3).",
                        "Sessions",
                        ".setLastSequence(session.lastSequence)",
                        ""),
                mutant(
                        "next-session-left-out-of-the-snapshot",
                        "A session id is never used twice.",
                        "Sessions",
                        "next = header.getNextSession();",
                        "next = 1 + header.getSessionsCount() / 2;"),
                mutant(
                        "replies-left-out-of-the-snapshot",
                        "A snapshot contains the replies that may still be needed (6.3).",
                        "Sessions",
                        ".addAllReplies(toByteStrings(replies))",
                        "",
                        "ReplicaProposalTest#r33_aCommandWhoseSessionComesBySnapshotIsAnsweredAndAppliedOnce"),
                mutant(
                        "sessions-expire-by-the-local-clock",
                        "Sessions expire by log time, at the same entry on every replica (6.3).",
                        "Applier",
                        "long timeMillis = sessions.advanceTo(",
                        "sessions.advanceTo(batch.timeMillis() + System.identityHashCode(this) % 10_000, expired -> {}); long timeMillis = sessions.advanceTo("),
                mutant(
                        "session-shared-by-two-replicas",
                        "A session belongs to one replica.",
                        "OwnSession",
                        "request.getNonceHigh() != nonceHigh ||",
                        ""),
                mutant(
                        "session-name-used-again-after-a-restart",
                        "A restarted replica opens a new session.",
                        "LocalRequests",
                        "context.host().random().nextLong()",
                        "context.self().hashCode()"),
                mutant(
                        "sent-again-after-its-session-expired",
                        "A command that may have been applied in an expired session is not sent again.",
                        "ProposalSender",
                        "failSentMoreThan(1)",
                        "failSentMoreThan(Integer.MAX_VALUE)",
                        "ReplicaProposalTest#aCommandSentTwiceAroundTheExpiryOfItsSessionIsUnknownAndAppliedAtMostOnce"),
                mutant(
                        "sent-again-after-its-session-was-lost",
                        "A command that may have been applied in a part of the log that a snapshot replaced is not sent again.",
                        "ProposalSender",
                        "failSentMoreThan(0)",
                        "failSentMoreThan(Integer.MAX_VALUE)",
                        "ReplicaRegressionTest#aCommandWhoseSessionExpiredBehindASnapshotIsNotSentAgain"));
    }

    private static List<Mutant> answers() {
        return List.of(
                mutant(
                        "unknown-outcome-reported-as-refusal",
                        "A command that is reported as not applied is never applied.",
                        "ProposalSender",
                        "failAsUnknown(late, \"no reply from the group before the deadline\");",
                        """
                        late.forEach(command ->
                                callbacks.fail(command.future, new ConsensusException.NotLeader("late", Optional.empty())));
                        """,
                        "ReplicaProposalTest#r40_aCommandThatWasSentAndNotAnsweredInTimeIsUnknownAndAppliedAtMostOnce"),
                mutant(
                        "unknown-outcome-reported-as-halted",
                        "If a replica stops, commands that were sent fail with an unknown outcome.",
                        "ProposalSender",
                        "List<Proposal> neverSent = proposals.close(reason);",
                        """
                        List<Proposal> neverSent = proposals.close(reason);
                        neverSent.addAll(proposals.removeUpTo(Long.MAX_VALUE));
                        """,
                        "ReplicaCloseTest#unsentCommandsFailAsHaltedAndSentOnesAsUnknown"),
                mutant(
                        "reply-given-to-the-wrong-command",
                        "Each command gets its own reply.",
                        "Answers",
                        "addOwn(entry.index(), session.lastSequence() - part.size() + 1,",
                        "addOwn(entry.index(), block.first(),"),
                mutant(
                        "reply-of-another-session-taken",
                        "A session gets only its own replies.",
                        "Applier",
                        "boolean mine = block.session() == own.id();",
                        "boolean mine = own.id() != 0;"),
                mutant(
                        "restored-replies-shifted",
                        "A stored reply belongs to the same command after a restore.",
                        "Answers",
                        "long first = session.lastSequence() - replies.size() + 1;",
                        "long first = session.lastSequence() - replies.size();",
                        "ReplicaProposalTest#r33_aCommandWhoseSessionComesBySnapshotIsAnsweredAndAppliedOnce"),
                mutant(
                        "refused-command-applied",
                        "No build applies a command that the leader has refused.",
                        "CommandBlock",
                        "with(first, writer.finish(), marked.rejections)",
                        "with(first, writer.finish())",
                        "AdmissionTest#aLaterBuildDoesNotApplyWhatWasRefused"));
    }

    private static List<Mutant> snapshots() {
        return List.of(
                mutant(
                        "snapshot-labelled-ahead-of-its-state",
                        "A snapshot contains all entries up to its index (5).",
                        "StateCapture",
                        "new SnapshotMeta(applied.index(),",
                        "new SnapshotMeta(applied.index() + 1,"),
                mutant(
                        "snapshot-labelled-behind-its-state",
                        "A snapshot contains no entry after its index (5).",
                        "StateCapture",
                        "new SnapshotMeta(applied.index(),",
                        "new SnapshotMeta(Math.max(1, applied.index() - 1),"),
                mutant(
                        "older-snapshot-replaces-a-newer-one",
                        "A snapshot never replaces a newer one, because the log before the newer one may be deleted.",
                        "SnapshotWriter",
                        "newest.meta().index() <= meta.index()",
                        "true",
                        "ReplicaSnapshotTest#withoutAWaitForSealsASnapshotTakenHereNeverReplacesANewerOne"),
                mutant(
                        "log-compacted-before-the-snapshot-is-durable",
                        "The log is compacted only when the snapshot is on disk.",
                        "SnapshotWriter",
                        "if (writeNow(meta, header, state)) { onStored.accept(meta); }",
                        "onStored.accept(meta); writeNow(meta, header, state);",
                        "ReplicaSnapshotTest#aSnapshotThatCannotBeWrittenLosesNothingAndIsTakenAgainLater"),
                mutant(
                        "snapshot-reported-before-it-is-restored",
                        "The log is compacted only when the state machine has restored the snapshot.",
                        "Installation",
                        "restoreNow(snapshot, true);",
                        "if (apply.appliedIndex() == 0) { restoreNow(snapshot, true); }"
                                + " else { apply.finishRestore(snapshot.meta(), true); }"),
                mutant(
                        "members-left-out-of-the-snapshot",
                        "A snapshot contains the members at its index.",
                        "StateCapture",
                        "applied.epoch(), members());",
                        "applied.epoch(), current.founders().orElseThrow());",
                        "ReplicaMembershipTest#theMembersSurviveARestartOfAllReplicas"),
                mutant(
                        "compacted-before-the-installation",
                        "An engine learns of a fetched snapshot only when it is installed.",
                        "Compaction",
                        ".filter(meta -> meta.index() <= reached())",
                        "",
                        "EarlyCompactionTest#aFetchedSnapshotReplacesNoEntriesBeforeItIsInstalled"),
                mutant(
                        "captured-file-not-synced",
                        "A captured file is synced before the commit.",
                        "CapturedDirectory",
                        "files.disk().sync(path);",
                        "",
                        "DirectoryPowerLossTest#aCaptureSurvivesAPowerFailureAtEachStep"),
                mutant(
                        "names-of-files-not-synced",
                        "The names of the files are synced before the commit.",
                        "DirectoryStore",
                        "files.disk().sync(files.storedFiles());",
                        "",
                        "DirectoryPowerLossTest#aCaptureSurvivesAPowerFailureAtEachStep"),
                mutant(
                        "old-files-deleted-before-the-commit",
                        "The files of a snapshot stay until the next one is durable.",
                        "DirectoryStore",
                        "files.disk().sync(files.storedFiles());",
                        "StateFiles.retain(files.storedFiles(), list.keys()); files.disk().sync(files.storedFiles());",
                        "DirectoryPowerLossTest#aCaptureSurvivesAPowerFailureAtEachStep"),
                mutant(
                        "fetched-file-not-synced",
                        "A fetched file is synced before it gets its name.",
                        "DirectoryFetch",
                        "files.disk().sync(part.path);",
                        "",
                        "DirectoryPowerLossTest#aFetchAndItsInstallationSurviveAPowerFailureAtEachStep"));
    }

    private static List<Mutant> identity() {
        return List.of(
                mutant(
                        "message-for-a-lost-storage-accepted",
                        "Messages to a lost storage are not delivered to its replacement.",
                        "Envelope",
                        "return addressee == ANY_STORAGE || addressee == storage;",
                        "return true;",
                        "ReplicaFaultTest#s41_whatWasOnItsWayToALostDiskDoesNotReachTheNewOne"),
                mutant(
                        "any-storage-votes",
                        "A vote counts only for the storage that the members name.",
                        "FrameRouter",
                        "if (!protocol.countsInQuorum(message, current.progress().role())) {",
                        "{",
                        "CountedStorageTest#aStorageThatWaitsToBeAddedElectsNoLeader"),
                mutant(
                        "missing-id-matches-any-storage",
                        "A name without an id has no vote.",
                        "PeerStorages",
                        "return storageId != NONE && counted(name) == storageId;",
                        "return isMember(name) && (counted(name) == NONE || counted(name) == storageId);",
                        "CountedStorageTest#aLateFounderThatHasOnlyEnteredTheGroupElectsNoLeader"),
                mutant(
                        "new-storage-taken-for-the-old-member",
                        "A replica with a new storage is not the member that had its name.",
                        "PeerStorages",
                        "return countedAs(self, member) == stored.storageId();",
                        "return true;",
                        "ReplicaMembershipFaultTest#aReplicaWithANewStorageIsNoFounderAfterARestart"),
                mutant(
                        "founder-by-its-name",
                        "A replica that joined later is not one of the founding members, even after a restart.",
                        "StoredState",
                        ".setJoined(!namesSelf)",
                        "",
                        "ReplicaMembershipFaultTest#aReplicaWithANewStorageIsNoFounderAfterARestart"),
                mutant(
                        "message-for-a-removed-storage-delivered",
                        "Messages to a removed member are not delivered to its new storage.",
                        "PeerStorages",
                        "return storageId == NONE ? Envelope.NO_STORAGE : storageId;",
                        "return isMember(name) ? storageId : Envelope.ANY_STORAGE;",
                        "ReplicaMembershipTest#aReplicaReturnsWithANewDiskImmediatelyAfterItsRemoval"),
                mutant(
                        "removed-group-keeps-its-storage-id",
                        "A replica whose data was removed has a new storage id.",
                        "StoredState",
                        "RuntimeState.newBuilder().setStorageId(storageId)",
                        "RuntimeState.newBuilder()",
                        "ReplicaStorageIdTest#aMemberThatHasRemovedTheDataOfItsGroupHasNoVote"),
                mutant(
                        "old-copy-of-a-disk-accepted",
                        "A storage that lacks confirmed writes has no vote.",
                        "ReplicaLog",
                        "if (seenCount > writeCount) {",
                        "if (seenCount < 0) {",
                        "ReplicaLostDiskTest#r24_aDiskThatWasRolledBackLosesItsVoteAndReturnsWithOneCall"),
                mutant(
                        "damaged-replica-starts-its-engine",
                        "No engine runs while the replica lacks its state.",
                        "Repairs",
                        "peers = damage.atStart(current.restored());",
                        "peers = Optional.empty();",
                        "ReplicaRepairTest#aReplicaUnderRepairNeitherVotesNorAnswersAndSaysWhy"),
                mutant(
                        "message-for-the-lost-storage-reaches-the-new-one",
                        "A message that the engine made for one storage is not sent to another.",
                        "FrameSender",
                        "former == stored.peers().addressOf(send.to())",
                        "former != Envelope.ANY_STORAGE",
                        "ReplicaLostDiskTest#aMessageForTheLostStorageDoesNotReachTheNewOne"),
                mutant(
                        "storage-changes-unnoticed-when-a-leader-steps-down",
                        "A message that a leader made for the counted storage is not sent to another after it steps down.",
                        "ReplicaLoop",
                        "ready = frames.acrossChange(",
                        "if (progress.role() != Role.LEADER) log.stored().peers().setLeader(false);"
                                + " ready = frames.acrossChange(",
                        "ReplicaLostDiskTest#aHeartbeatOfALeaderThatStepsDownDoesNotReachAReplacedStorage"),
                mutant(
                        "storage-changes-unnoticed-when-a-candidate-wins",
                        "An answer to a storage that does not count is not sent to the counted one after an election.",
                        "ReplicaLoop",
                        "ready = frames.acrossChange(",
                        "if (progress.role() == Role.LEADER) log.stored().peers().setLeader(true);"
                                + " ready = frames.acrossChange(",
                        "ReplicaLostDiskTest#anAnswerOfANewLeaderToAReplacedStorageIsNotSentToTheCountedOne"));
    }
}
