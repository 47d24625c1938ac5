// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.util.List;

/** Bugs in the named consumers of the feed. */
final class ConsumerMutants {
    private ConsumerMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "consumer-passes-a-failed-event",
                        "A handler that throws gets the event again.",
                        "ConsumerRunner",
                        "pause(\"fails at the event before \"",
                        "unhandled = null; pause(\"fails at the event before \""),
                mutant(
                                "consumer-stores-before-it-handles",
                                "A position is stored after its event is handled.",
                                "ConsumerRunner",
                                "Throwable thrown = call(() -> handler.handle(event));",
                                "turn.handled(Place.of(event.next())); Throwable thrown = call(() -> handler.handle(event));")
                        .foundBy("NamedConsumerTest#aHandlerThatHangsStopsNothingElseAndEndsItsTurnWithTheLeadership"),
                mutant(
                        "consumer-passes-a-loss",
                        "A consumer is told of events that are no longer kept.",
                        "ConsumerRunner",
                        "stored.isNew() && !Place.after(stored.createdAt()).isBefore(oldest)",
                        "true"),
                mutant(
                                "new-consumer-passes-later-events",
                                "A new consumer passes only lost events that are older than itself.",
                                "ConsumerRunner",
                                "stored.isNew() && !Place.after(stored.createdAt()).isBefore(oldest)",
                                "stored.isNew()")
                        .foundBy("NamedConsumerTest#aNewConsumerDoesNotPassEventsThatFollowItsCreation"),
                mutant(
                                "consumer-handles-before-it-has-begun",
                                "A new consumer stores where it begins before it handles an event.",
                                "ConsumerRunner",
                                "turn.hasBegun(events.index()) && ",
                                "")
                        .foundBy("NamedConsumerTest#aConsumerThatHasHandledAnEventIsNotNewForTheNextLeader"),
                mutant(
                                "consumer-without-a-window",
                                "A runner stays close to the stored position.",
                                "ConsumerTurn",
                                "&& unstored.size() < UNSTORED_MAX",
                                "")
                        .foundBy("NamedConsumerTest#aLeaderThatIsCutOffStopsAtTheEndOfItsWindow"),
                mutant(
                                "former-runner-stores",
                                "Only the runner with the last claim stores a position.",
                                "ConsumerPositions",
                                "change.getRunner() == before.runner() &&",
                                "")
                        .foundBy("ConsumerPositionsTest#aFormerRunnerChangesNothing"),
                mutant(
                                "position-goes-back",
                                "The position of a consumer only advances.",
                                "ConsumerPositions",
                                "before.handled().isBefore(Place.ofStored(change.getHandled()))",
                                "true")
                        .foundBy("ConsumerPositionsTest#aLatePositionOrClaimDoesNotGoBack"),
                mutant(
                                "consumers-not-in-snapshots",
                                "A snapshot contains the positions of the consumers.",
                                "Applier",
                                "consumers.capture(header);",
                                "")
                        .foundBy("NamedConsumerTest#aPositionSurvivesASnapshotAndABackup"),
                mutant(
                                "consumers-below-their-version",
                                "A consumer logs nothing that an older build would ignore.",
                                "Consumers",
                                "Format.CONSUMERS.isWritten(context.options(), version)",
                                "true")
                        .foundBy("NamedConsumerTest#aConsumerWaitsForVersion4"),
                mutant(
                                "backlog-not-held",
                                "A feed on disk keeps the events that a consumer has not handled.",
                                "Backlog",
                                "slowest == null || !slowest.handled().isBefore(end)",
                                "true")
                        .foundBy("DiskConsumerTest#aBacklogIsReportedAndThenLimited"),
                mutant(
                                "backlog-without-a-limit",
                                "A consumer cannot fill the disk.",
                                "Backlog",
                                "return isLost;",
                                "return false;")
                        .foundBy("DiskConsumerTest#aBacklogIsReportedAndThenLimited"),
                mutant(
                                "position-outdates-an-update",
                                "A stored position is no change of the state.",
                                "Applier",
                                "consumers.apply(entry.index(),",
                                "changedAt = entry.index(); consumers.apply(entry.index(),")
                        .foundBy("ConsumerOfPrimaryTest#storedPositionsOutdateNoUpdate"));
    }

    private static Mutant mutant(String name, String rule, String type, String original, String replacement) {
        return new Mutant(name, rule, "io/consenso/runtime/" + type + ".java", original, replacement);
    }
}
