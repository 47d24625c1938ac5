// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.runtime.Replica;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Writes directories with several groups: one in each style of replication, and one without a snapshot. */
final class LedgerProgram {
    private static final List<String> STYLES = List.of("active", "semi-active", "passive");
    private static final List<String> GROUPS = List.of("active", "semi-active", "passive", "no-snapshot");

    private LedgerProgram() {}

    /** Closes all nodes. The log of the others contains what c lacks. */
    static void closed(Draft draft) throws Exception {
        Cluster cluster = begin(draft);
        end(cluster);
        cluster.stop("a", "b");
    }

    /** Leaves a and b running. Only their snapshots contain what c lacks. */
    static void killed(Draft draft) throws Exception {
        Cluster cluster = begin(draft);
        write(cluster, "without c", "a", "b");
        checkpoint(cluster, STYLES, "a", "b");
        end(cluster);
    }

    private static Cluster begin(Draft draft) throws Exception {
        Cluster cluster = new Cluster(draft, List.of("a", "b", "c"), GROUPS);
        cluster.start("a", Cluster.CENTURY, Ledger::of);
        cluster.start("b", Duration.ofSeconds(3), Ledger::of);
        cluster.start("c", Cluster.CENTURY, Ledger::of);
        write(cluster, "first start", "a", "c", "b");
        cluster.stop("a", "b", "c");

        // The first session of b expires. Those of a and c stay, with their last replies.
        Thread.sleep(3_000);
        for (String id : List.of("a", "b", "c")) {
            cluster.start(id, Cluster.CENTURY, Ledger::of);
        }
        write(cluster, "second start", "a");
        checkpoint(cluster, STYLES, "a", "b", "c");
        write(cluster, "after the snapshot", "b", "c");
        cluster.stop("c");
        return cluster;
    }

    private static void end(Cluster cluster) throws Exception {
        write(cluster, "last", "a", "b");
        expectLedgers(cluster, "a");
    }

    /** Proposes several commands at once on each of these nodes, in each group. */
    static void write(Cluster cluster, String text, String... ids) throws Exception {
        List<Bytes> commands =
                List.of(Bytes.EMPTY, Bytes.ofUtf8("long ".repeat(1_000)), Ledger.THROW, Bytes.ofUtf8(text));
        for (String id : ids) {
            for (String group : cluster.groups) {
                List<CompletableFuture<Bytes>> replies = commands.stream()
                        .map(cluster.replica(id, group)::propose)
                        .toList();
                for (int i = 0; i < commands.size(); i++) {
                    if (!commands.get(i).equals(Ledger.THROW)) {
                        replies.get(i).get();
                    }
                }
            }
        }
    }

    static void checkpoint(Cluster cluster, List<String> groups, String... ids) throws Exception {
        for (String id : ids) {
            for (String group : groups) {
                cluster.replica(id, group).query(Bytes.EMPTY).get();
                cluster.replica(id, group).checkpoint().get();
            }
        }
    }

    /** Records the members, all lines, and the last reply of each session that has not expired. */
    static void expectLedgers(Cluster cluster, String id) throws Exception {
        for (String group : cluster.groups) {
            Replica replica = cluster.replica(id, group);
            Map<String, String> lastLines = new TreeMap<>();
            int number = 0;
            for (String line : replica.query(Bytes.EMPTY).get().toUtf8().lines().toList()) {
                cluster.draft.expect("line/" + group + "/" + ++number, line);
                lastLines.put(line.split(" ")[1], line);
            }
            for (Map.Entry<String, String> last : lastLines.entrySet()) {
                if (!last.getValue().contains("expired")) {
                    cluster.draft.expect("reply/" + group + "/" + last.getKey(), last.getValue());
                }
            }
            Release.expectMembers(cluster.draft, group, replica);
        }
    }
}
