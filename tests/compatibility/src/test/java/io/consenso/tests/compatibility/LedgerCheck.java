// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Replica;
import io.consenso.runtime.proto.SessionState;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks samples of a {@link Ledger}: each command with all its fields, the members, ids, sessions, timers and events. */
final class LedgerCheck {
    private final Path sample;
    private final Expected expected;
    private final Map<String, List<String>> lines = new LinkedHashMap<>();

    LedgerCheck(Path sample, Expected expected) {
        this.sample = sample;
        this.expected = expected;
        for (String group : expected.words("groups")) {
            lines.put(
                    group, new ArrayList<>(expected.below("line/" + group + "/").values()));
        }
    }

    void checkDirectories() throws Exception {
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.startAndCheck(DiskLedger::of);
            checkAndWrite(nodes);
        }
        checkRestart();
    }

    void checkBackup() throws Exception {
        try (InputStream in = Files.newInputStream(sample.resolve("backup"));
                Storage storage = StorageCheck.open(sample, expected, "a")) {
            assertThat(Backup.restore(in, storage, expected.text("groups"), PeerId.of("a"))
                            .index())
                    .as("the index of the backup")
                    .isEqualTo(expected.number("backup index"));
        }
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.start(DiskLedger::of);
            checkAndWrite(nodes);
        }
        checkRestart();
    }

    private void checkAndWrite(SampleNodes nodes) throws Exception {
        for (String group : lines.keySet()) {
            checkState(nodes, group);
            checkSessions(nodes, group);
            boolean isOnDisk = group.equals(DiskLedger.GROUP);
            Waiting.until(
                    "the group " + group + " has version 4 of the library",
                    () -> !isOnDisk
                            || nodes.replica("a", group).status().version().library() >= 4);
            for (String id : nodes.membersWithState()) {
                write(nodes.replica(id, group), group);
            }
            if (isOnDisk) {
                checkTimersHaveMoved(nodes, group);
            }
            checkTimers(nodes.replica("a", group), group);
        }
    }

    /** The node a restores a snapshot of today. The others restore their old one, and a log of both builds. */
    private void checkRestart() throws Exception {
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.start(DiskLedger::of);
            for (String group : lines.keySet()) {
                checkState(nodes, group);
            }
        }
    }

    private void checkState(SampleNodes nodes, String group) throws Exception {
        for (String id : nodes.membersWithState()) {
            Replica replica = nodes.replica(id, group);
            assertThat(Waiting.get(replica.query(Bytes.EMPTY)).toUtf8().lines())
                    .as("the commands of group %s on %s", group, id)
                    .isNotEmpty()
                    .containsExactlyElementsOf(lines.get(group));
            checkMembers(replica.status().membership(), id, group);
            checkIdentity(replica, id, group);
            if (group.equals(DiskLedger.GROUP) && !isRestored()) {
                checkEvents(replica, id, group);
            }
            checkVersion(nodes, id, group);
        }
    }

    /** A founder that has never run holds the version of its group down until it starts. */
    private void checkVersion(SampleNodes nodes, String id, String group) throws Exception {
        Replica replica = nodes.replica(id, group);
        if (nodes.runsLateFounder()) {
            Waiting.until(
                    "the version of group " + group + " rises on " + id,
                    () -> replica.status().version().application() == SampleNodes.VERSION);
        } else {
            expected.find("version/" + group)
                    .ifPresent(version -> assertThat(replica.status().version().application())
                            .as("the version of group %s on %s", group, id)
                            .hasToString(version));
        }
    }

    private void checkMembers(Membership members, String id, String group) {
        assertThat("voters " + members.voters() + ", learners " + members.learners() + ", witnesses "
                        + members.witnesses())
                .as("the members of group %s on %s", group, id)
                .isEqualTo(expected.text("members/" + group));
        expected.below("address/")
                .forEach((member, address) -> assertThat(
                                members.member(PeerId.of(member)).address())
                        .as("the address of %s on %s", member, id)
                        .isEqualTo(address));
    }

    /** A restored group has a new history, whose feed begins empty. */
    private boolean isRestored() {
        return expected.find("backup index").isPresent();
    }

    private void checkIdentity(Replica replica, String id, String group) {
        expected.find("group id/" + group).ifPresent(groupId -> {
            GroupIdentity identity = replica.identity().orElseThrow();
            assertThat(identity.groupId())
                    .as("the id of group %s on %s", group, id)
                    .hasToString(groupId);
            assertThat(identity.historyId() != expected.number("history id/" + group))
                    .as("group %s has a new history on %s", group, id)
                    .isEqualTo(isRestored());
        });
    }

    private void checkEvents(Replica replica, String id, String group) throws Exception {
        List<String> events = Feeds.first(lines.get(group).size(), replica).stream()
                .map(event -> event.value().toUtf8())
                .toList();
        assertThat(events).as("the events of group %s on %s", group, id).isEqualTo(lines.get(group));
    }

    private void checkTimersHaveMoved(SampleNodes nodes, String group) throws Exception {
        assertThat(takeSnapshot(nodes, group).getDiskTimers().getCount())
                .as("the timers on disk")
                .isPositive()
                .isEqualTo(Collections.frequency(
                        expected.below("timer/" + group + "/").values(), "true"));
    }

    private static SnapshotHeader takeSnapshot(SampleNodes nodes, String group) throws Exception {
        Waiting.get(nodes.replica("a", group).checkpoint());
        SnapshotStore snapshots = nodes.storage("a").snapshots(group);
        try (InputStream in = snapshots.open(snapshots.latest().orElseThrow())) {
            return SnapshotHeader.parseDelimitedFrom(in);
        }
    }

    private void checkTimers(Replica replica, String group) throws Exception {
        for (Map.Entry<String, String> timer :
                expected.below("timer/" + group + "/").entrySet()) {
            String line = Waiting.get(replica.propose(Bytes.ofUtf8(DiskLedger.CANCEL + timer.getKey())))
                    .toUtf8();
            assertThat(line).as("whether the timer %s is set", timer.getKey()).endsWith(", " + timer.getValue());
            lines.get(group).add(line);
        }
    }

    /** The owners of the old sessions are gone, so only a new snapshot shows the replies that they would get. */
    private void checkSessions(SampleNodes nodes, String group) throws Exception {
        Map<String, String> lastReplies = new TreeMap<>();
        for (SessionState session : takeSnapshot(nodes, group).getSessionsList()) {
            session.getRepliesList()
                    .forEach(reply -> lastReplies.put(Long.toString(session.getId()), reply.toStringUtf8()));
        }
        assertThat(lastReplies)
                .as("the last reply of each session of group %s", group)
                .isNotEmpty()
                .isEqualTo(expected.below("reply/" + group + "/"));
    }

    private void write(Replica replica, String group) throws Exception {
        String line = Waiting.get(replica.propose(Bytes.ofUtf8("today"))).toUtf8();
        assertThat(line).contains("'today'");
        SampleNodes.requireNewestLibrary(replica);
        assertThat(lines.get(group).stream().map(LedgerCheck::session))
                .as("the sessions of group %s before a new one", group)
                .doesNotContain(session(line));
        lines.get(group).add(line);
    }

    private static String session(String line) {
        return line.split(" ", -1)[1];
    }
}
