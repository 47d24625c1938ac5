// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.dependability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.consenso.examples.Protocol;
import io.consenso.testkit.faults.FaultKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks what {@code lab/bench dependability} computes and measures, and that the manual lists every fault. */
class DependabilityTest {
    private static final Path FAULTS = Path.of("..", "docs", "internals", "faults.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| (\\w+) \\| (`[^|]+`) \\|");

    @Test
    void fiveMembersSurviveTwoCrashesAndSevenSurviveTwoTraitors() {
        assertThat(Quorums.crash().rows()).contains(List.of("5", "3", "2", "5 >= 5"));
        assertThat(Quorums.arbitrary().rows()).contains(List.of("2", "7", "4", "3"));
    }

    @Test
    void aGroupOfThreeIsUpWhenTwoOrThreeAre() {
        double a = 0.9;
        assertThat(Availability.ofGroup(1, a)).isCloseTo(a, within(1e-12));
        assertThat(Availability.ofGroup(3, a)).isCloseTo(3 * a * a * (1 - a) + a * a * a, within(1e-12));
        assertThat(Availability.ofGroup(5, a))
                .isCloseTo(
                        10 * Math.pow(a, 3) * Math.pow(1 - a, 2) + 5 * Math.pow(a, 4) * (1 - a) + Math.pow(a, 5),
                        within(1e-12));
    }

    /** A quarter of an hour has about 40 failures. The figures in the document come from a longer run. */
    @Tag("long")
    @Test
    void measuredAvailabilityIsNearTheFormula() {
        double ofNode = Availability.ofNode(60, 6);
        for (Protocol protocol : Protocol.values()) {
            Availability.Outcome outcome = new Availability(1, Duration.ofMinutes(15)).run(protocol, 5);
            assertThat(outcome.share()).isCloseTo(Availability.ofGroup(5, ofNode), within(0.03));
            assertThat(outcome.outages()).isPositive();
        }
    }

    @Test
    void everyFaultIsMeasuredUnlessItIsExcluded() {
        assertThat(RepairTimes.kinds()).hasSize(FaultKind.values().length - RepairTimes.NOT_MEASURED.size());
    }

    @Tag("long")
    @Test
    void aKilledLeaderIsReplacedAtOnceAndAnUnresponsiveOneAfterItsTimeout() {
        RepairTimes times = new RepairTimes(1, 1);
        List<String> killed = times.row(FaultKind.KILL);
        List<String> silent = times.row(FaultKind.ISOLATE);
        List<String> slowDisk = times.row(FaultKind.SLOW_DISK);
        for (int outage : List.of(1, 4)) {
            assertThat(millis(killed.get(outage))).isBetween(10L, 2_000L);
            assertThat(millis(silent.get(outage))).isBetween(900L, 2_500L);
            assertThat(millis(slowDisk.get(outage))).isLessThan(50);
        }
        assertThat(millis(killed.get(3))).isLessThan(1_000);
    }

    @Test
    void thePageOnFaultsHasEveryFaultUnderItsClass() throws IOException {
        List<String> listed = new ArrayList<>();
        Matcher row = ROW.matcher(Files.readString(FAULTS));
        while (row.find()) {
            for (String name : row.group(2).replace("`", "").split(", ", -1)) {
                listed.add(name + " " + row.group(1));
            }
        }
        List<String> faults = Arrays.stream(FaultKind.values())
                .map(kind -> kind.text() + " " + FaultClass.of(kind).word())
                .toList();
        assertThat(listed).containsExactlyInAnyOrderElementsOf(faults);
    }

    private static long millis(String text) {
        return Long.parseLong(text.replace(",", ""));
    }
}
