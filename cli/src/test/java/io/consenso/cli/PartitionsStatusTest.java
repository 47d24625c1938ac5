// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.cli.internal.RemotePartitions;
import io.consenso.partitions.proto.Picture;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PartitionsStatusTest {
    private static final int COUNT = 2_000;
    private static final GroupStatus HEALTHY = group(row("a", "leader", List.of(), null));

    private final List<GroupStatus> partitions = new ArrayList<>(Collections.nCopies(COUNT, HEALTHY));
    private final Picture.Builder picture = Picture.newBuilder().setCopies(1);

    PartitionsStatusTest() {
        for (String id : List.of("a", "b")) {
            picture.addNodesBuilder()
                    .getEntryBuilder()
                    .setId(id)
                    .setZone("z")
                    .setAddress(id + ":1")
                    .setWanted(true);
        }
        partitions.forEach(
                _ -> picture.addPartitionsBuilder().addHolders(0).addWanted(0).addTarget(0));
    }

    private static GroupStatus.Row row(
            String id, String role, List<Divergences.Report> found, @Nullable String migration) {
        return row(id, role, found, migration, false);
    }

    private static GroupStatus.Row row(
            String id, String role, List<Divergences.Report> found, @Nullable String migration, boolean isStopped) {
        return new GroupStatus.Row(
                id, role, 1L, 2L, 2L, 0L, "ready", found, List.of(), null, 0, migration, List.of(), null, null,
                List.of(), false, isStopped, null);
    }

    private static GroupStatus group(GroupStatus.Row... rows) {
        return new GroupStatus("g", List.of(rows));
    }

    private PartitionsStatus status() {
        return PartitionsStatus.of("orders", Map.of(), _ -> true, Optional.of(picture.build()), HEALTHY, partitions);
    }

    @Test
    void movesAreCountedAndDoNotDegrade() {
        for (int number = 0; number < COUNT; number += 2) {
            picture.getPartitionsBuilder(number).setTarget(0, 1);
            if (number < 40) {
                picture.getPartitionsBuilder(number).addWanted(1);
            }
        }
        assertThat(status().lines())
                .containsExactly(
                        "ID  ZONE  ADDRESS  COPIES  LEADERS  HEALTH",
                        "a   z     a:1      2000    2000     ready",
                        "b   z     b:1      0       0        ready",
                        "2000 of 2000 partitions have a leader; wanted copies: 1.",
                        "The directory is on a (leader).",
                        "Moves: 20 running, 980 waiting",
                        "Partitions 0,2,4,6,8,10,12,14 and 12 more: adding b",
                        "Further failures that every partition tolerates: 0");
        assertThat(status().exitCode()).isZero();
    }

    @Test
    void manyMigrationsHideNeitherAStoppedOneNorADifference() {
        for (int number = 0; number < COUNT; number++) {
            partitions.set(number, group(row("a", "leader", List.of(), "migration: " + number + " rows done")));
        }
        partitions.set(1_998, group(row("a", "leader", List.of(), "migration; stopped: a bad row", true)));
        partitions.set(
                1_999, group(row("a", "leader", List.of(new Divergences.Report("b", 7, true, true, true, "a")), null)));
        assertThat(status().lines())
                .hasSizeLessThan(20)
                .contains(
                        "Partition 1998: a reports the migration; stopped: a bad row",
                        "Partition 1999: The state of b differs from the majority from entry 7 on.",
                        "Partitions 10-1997: more of this kind; see --json");
        assertThat(status().exitCode()).isEqualTo(Consenso.DEGRADED);
    }

    @Test
    void aMissingCopyDegradesAlthoughAllOthersAreReady() {
        picture.setCopies(2).getDirectoryBuilder().addHolders(0);

        assertThat(status().lines()).contains("Directory: missing copies: 1", "Partitions 0-1999: missing copies: 1");
        assertThat(status().exitCode()).isEqualTo(Consenso.DEGRADED);
    }

    @Test
    void sizesAndFreeSpaceAppearIfTheyAreReported() {
        picture.getNodesBuilder(0).setSizeBytes(3L << 29).setFreeBytes(0);
        picture.getPartitionsBuilder(3).setSizeBytes(1L << 29);
        picture.getPartitionsBuilder(7).setSizeBytes(1L << 30);

        assertThat(status().lines())
                .contains(
                        "Disk of a: 1.5 GiB in copies, 0 B free",
                        "Size of the state: 1.5 GiB; the largest partition is 7, with 1.0 GiB")
                .noneMatch(line -> line.startsWith("Disk of b"));
    }

    @Test
    void onePartitionWithoutALeaderFails() {
        partitions.set(5, group(row("a", "follower", List.of(), null)));
        assertThat(status().lines()).contains("Partition 5: no leader").noneMatch(line -> line.contains("tolerates"));
        assertThat(status().exitCode()).isEqualTo(Consenso.FAILED);
    }

    @Test
    void inACheckADifferenceOutweighsAFailure() {
        CheckResult different = new CheckResult(9, List.of(new CheckResult.Row("b", "differs", "ff", null)), List.of());
        List<RemotePartitions.Outcome<CheckResult>> outcomes = List.of(
                new RemotePartitions.Outcome<>(0, "o.0-of-2", Optional.empty(), Optional.of("no leader")),
                new RemotePartitions.Outcome<>(1, "o.1-of-2", Optional.of(different), Optional.empty()));
        assertThat(CheckResult.linesOfAll(outcomes))
                .containsExactly(
                        "Partition 1: The state of b differs from the majority at entry 9.",
                        "Partition 0: no leader",
                        "In 0 of 2 partitions, all members have the same state.");
        assertThat(CheckResult.exitCodeOfAll(outcomes)).isEqualTo(Consenso.DIFFERENT);
    }
}
