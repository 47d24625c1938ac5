// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.util.List;

/** Bugs in the handling of old and full disks, of read modes, and of remote clients. */
final class OperationMutants {
    private OperationMutants() {}

    static List<Mutant> all() {
        return List.of(
                new Mutant(
                                "forwarded-call-executed-again",
                                "A forwarded call is executed at most once.",
                                "io/consenso/runtime/Tickets.java",
                                "if (ticket.reply == null) {",
                                "if (ticket.reply == null || ticket.reply.isDone()) {")
                        .foundBy("ForwardedCallTest#copiesOfACallAreNotExecutedEvenAfterARestartOfTheLeader"),
                new Mutant(
                                "call-of-a-removed-member-executed",
                                "Only a member can forward a call.",
                                "io/consenso/runtime/IncomingCalls.java",
                                "now.membership().contains(from) && ",
                                "")
                        .foundBy("ForwardedCallTest#aRemovedMemberChangesNothing"),
                new Mutant(
                                "ready-before-it-has-caught-up",
                                "A replica is ready only when it has caught up.",
                                "io/consenso/runtime/CatchUp.java",
                                "index >= goal",
                                "goal != UNKNOWN")
                        .foundBy("ReadinessTest#aRestartedMemberIsReadyOnlyWithAllThatWasCommittedBefore"),
                new Mutant(
                                "old-copy-of-a-disk-accepted",
                                "A storage that lacks confirmed writes has no vote.",
                                "io/consenso/runtime/ReplicaLog.java",
                                "if (seenCount > writeCount) {",
                                "if (seenCount < 0) {")
                        .foundBy("ReplicaLostDiskTest#r24_aDiskThatWasRolledBackLosesItsVoteAndReturnsWithOneCall"),
                new Mutant(
                        "unsynced-writes-reported",
                        "A replica reports only durable writes to its peers.",
                        "io/consenso/runtime/ReplicaLog.java",
                        "return durableCount;",
                        "return writeCount;"),
                new Mutant(
                                "commands-accepted-without-space",
                                "Commands are refused while too few voters have space.",
                                "io/consenso/runtime/DiskSpace.java",
                                "mayHaveSpace < quorum",
                                "usable.isEmpty()")
                        .foundBy("ReplicaSpaceTest#withoutSpaceOnAMajorityCommandsAreRefusedAndQueriesContinue"),
                new Mutant(
                                "reserve-used-for-commands",
                                "A replica without space stops writing commands.",
                                "io/consenso/runtime/SpaceReserve.java",
                                "isFull = isLow && graceBytes <= 0;",
                                "")
                        .foundBy("ReplicaSpaceTest#aLeaderWithoutSpaceHandsOverStopsWritingAndCatchesUpLater"),
                new Mutant(
                                "held-write-outlives-its-replica",
                                "A write that waits for space ends with its replica.",
                                "io/consenso/runtime/Node.java",
                                "resources.log().forget(group);",
                                "")
                        .foundBy("ReplicaSpaceTest#aClosedReplicaWritesNothingWhenSpaceReturns"),
                new Mutant(
                                "lease-covers-a-linearizable-query",
                                "A linearizable query does not depend on a lease.",
                                "io/consenso/runtime/ReadRequests.java",
                                "if (!batch.trustsLease()) { return false; }",
                                "if (batch.trustsLease()) { return true; } else if (batch == asked.peekLast()) { return false; }")
                        .foundBy("ReplicaReadTest#onlyQueriesThatTrustTheLeaseAreAnsweredWithoutAQuorum"),
                new Mutant(
                                "command-repeated-in-a-new-session",
                                "A client sends a command in one session only.",
                                "io/consenso/client/Commands.java",
                                "if (opened.getSession() != session.getSession()) {",
                                "if (opened.getSession() < 0) {")
                        .foundBy("RemoteClientTest#aCommandWhoseSessionHasExpiredIsNotAppliedAgain"),
                new Mutant(
                                "command-repeated-with-a-new-number",
                                "A client repeats a command with its first sequence number.",
                                "io/consenso/client/Commands.java",
                                "session = opened;",
                                "session = opened; while (!sent.isEmpty()) { unsent.add(sent.removeFirst()); }")
                        .foundBy("RemoteClientTest#commandsWhoseRepliesAreLostWithTheLeaderAreAppliedOnceAndInOrder"),
                new Mutant(
                                "session-closed-before-the-version-rises",
                                "A session is closed only if all members know that request.",
                                "io/consenso/runtime/Applier.java",
                                " && Format.CLOSED_SESSIONS.isPartOf(version)",
                                "")
                        .foundBy("RemoteCallTest#aSessionStaysWhileAMemberCouldNotCloseIt"),
                new Mutant(
                                "session-closed-within-an-entry",
                                "A session is closed after the updates that were computed while it existed.",
                                "io/consenso/runtime/Applier.java",
                                "closes = true;",
                                "close(request, entry);")
                        .foundBy("ReplicaPrimaryTest#aSessionClosesAfterTheUpdatesInItsEntry"),
                new Mutant(
                                "replies-held-until-the-end-of-the-entry",
                                "A replica holds a limited amount of replies.",
                                "io/consenso/runtime/Answers.java",
                                "if (partBytes >= Reply.HELD_BYTES_MAX) {",
                                "if (partBytes < 0) {")
                        .foundBy("ReplicaReplyTest#largeRepliesToARemoteClientLeaveDuringTheirEntry"),
                new Mutant(
                                "reply-before-the-status",
                                "The status shows the entry of a command before its future completes.",
                                "io/consenso/runtime/Answers.java",
                                "if (waitingBytes >= Reply.HELD_BYTES_MAX) { isAhead = true; announce.accept(entry);",
                                "if (waitingBytes >= Reply.HELD_BYTES_MAX) { isAhead = true;")
                        .foundBy("ReplicaReplyTest#largeRepliesAreDeliveredDuringTheirEntryAndImplyTheirState"),
                new Mutant(
                        "remote-query-answered-locally",
                        "A query of a remote client is linearizable.",
                        "io/consenso/runtime/ClientServer.java",
                        "ReadMode.notOlderThan(Duration.ofNanos(query.getAgeNanosMax()))",
                        "ReadMode.LOCAL"));
    }
}
