// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.util.List;

/** Bugs in timers and events on disk, in the events of a large entry, and in the feed of a restored group. */
final class EffectsMutants {
    private EffectsMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "effects-on-disk-below-their-version",
                        "Timers and events stay in the heap below version 4 of the library.",
                        "EffectsDisk",
                        "Format.EFFECTS_ON_DISK.isPartOf(group)",
                        "true",
                        "DiskEffectsTest#aGroupMovesBothToTheDiskWhenItReachesTheVersion"),
                mutant(
                        "effects-on-disk-beside-streams",
                        "Timers and events stay in the heap while snapshots are streams.",
                        "EffectsDisk",
                        "group.application() >= disk.directoriesFrom()",
                        "true",
                        "DiskEffectsTest#bothStayInTheHeapWhileSnapshotsAreStreams"),
                mutant(
                        "effects-on-disk-silently-lost",
                        "A state that cannot read the timers or events on disk refuses the snapshot.",
                        "StateCapture",
                        "EffectsDisk.requireKept(header, index, machine);",
                        "",
                        "DiskEffectsTest#aBuildThatWouldLoseThemIsRefused"),
                mutant(
                        "timers-not-moved",
                        "The timers in the heap move to the disk.",
                        "Timers",
                        "heap.all().forEachOrdered(this::store);",
                        "",
                        "DiskEffectsTest#aGroupMovesBothToTheDiskWhenItReachesTheVersion"),
                mutant(
                        "cancelled-timer-stays-on-disk",
                        "A timer that is cancelled or has fired leaves the disk.",
                        "DiskTimers",
                        "rows.put(Family.TIMERS, stored.encode(), null);",
                        "",
                        "DiskEffectsTest#timersThatAreOnlyOnDiskFireUnlessTheyAreCancelled"),
                mutant(
                        "timers-beyond-the-heap-forgotten",
                        "A timer that leaves the heap is read from the disk again.",
                        "NextTimers",
                        "bound = last;",
                        "",
                        "DiskEffectsTest#timersThatAreOnlyOnDiskFireUnlessTheyAreCancelled"),
                mutant(
                        "effects-not-checked",
                        "A check covers the timers and events on disk.",
                        "StateCheck",
                        "part.writeTo(this);",
                        "",
                        "DiskEffectsTest#aCheckFindsRowsThatAreMissing"),
                mutant(
                        "retention-drops-too-much",
                        "A feed on disk keeps at least its retention.",
                        "EventStore",
                        "older.bytes() - run.bytes() - extraBytes >= retentionBytes",
                        "true",
                        "DiskEffectsTest#dropsTheEventsThatExceedTheRetentionInBytes"),
                mutant(
                        "large-entry-dropped-at-once",
                        "A waiting subscriber gets all events of an entry.",
                        "EventStore",
                        "burst.reach(unpublishedBytes);",
                        "",
                        "HeapEffectsTest#aWaitingSubscriberGetsAllEventsOfOneEntry"),
                mutant(
                        "position-beyond-the-backup-accepted",
                        "A subscriber that is ahead of a restored backup is told.",
                        "Feed",
                        "sharedEnd.isEmpty() || sharedEnd.get().isBefore(from)",
                        "sharedEnd.isEmpty()",
                        "HeapEffectsTest#aSubscriberThatIsAheadOfTheBackupIsTold"),
                mutant(
                        "ancestors-not-in-snapshots",
                        "A snapshot says from which histories the group stems.",
                        "Feed",
                        "ancestors.capture(stored);",
                        "",
                        "HeapEffectsTest#aLaterMemberAndALaterRestoreKnowTheEarlierHistories"));
    }

    private static Mutant mutant(
            String name, String rule, String type, String original, String replacement, String scenario) {
        return new Mutant(name, rule, "io/consenso/runtime/" + type + ".java", original, replacement).foundBy(scenario);
    }
}
