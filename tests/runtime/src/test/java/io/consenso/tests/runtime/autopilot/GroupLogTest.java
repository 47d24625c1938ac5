// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.tests.runtime.fixture.OperatorLog;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What an operator reads in the log of one group, with and without an autopilot. */
class GroupLogTest extends PilotedTest {
    private final OperatorLog log = new OperatorLog();

    @AfterEach
    void closeLog() {
        log.close();
    }

    @Test
    void ordinaryEventsWithFixedVoters() throws IOException {
        prepare(3, 1);
        cluster.nodes().forEach(node -> node.kill());
        PeerId lost = approveEvents("voters");

        // Without an autopilot, a lost disk needs the operator, so it is no ordinary event.
        cluster.replaceDisk(lost);
        settle();
        assertThat(log.take())
                .filteredOn(line -> !line.startsWith("INFO "))
                .singleElement()
                .asString()
                .contains("WARN default/" + lost, "run consenso replace-disk");
    }

    @Test
    void ordinaryEventsWithAnAutopilot() throws IOException {
        piloted(3, 1, 1, 2, 3);
        PeerId lost = approveEvents("autopilot");

        cluster.loseDisk(lost);
        settle();
        log.approve("autopilot-disk-replacement");
    }

    /** Returns the former leader, which is down. */
    private PeerId approveEvents(String kind) throws IOException {
        for (int number = 1; number <= 3; number++) {
            boot(number);
            run(40_000);
        }
        propose(leader(), "first");
        log.approve(kind + "-first-start");

        for (PeerId peer : cluster.peers()) {
            node(peer).run(replica(peer)::close);
            run(1_000);
            cluster.crash(peer);
            run(40_000);
            restart(peer);
            settle();
        }
        log.approve(kind + "-rolling-restart");

        PeerId lost = leader();
        cluster.crash(lost);
        run(20_000);
        assertThat(log.approve(kind + "-fail-over"))
                .filteredOn(line -> line.contains(leader() + " leads the group"))
                .hasSize(2);
        return lost;
    }

    private void settle() {
        run(10_000);
        awaitVoters(1, 2, 3);
    }

    @Test
    void aMemberThatStaysAwayBecomesAWarningAlthoughTheAutopilotsRest() {
        formed(3, 1, 2, 3);
        cluster.crash(n(3));
        run(110_000);
        assertThat(log.take()).noneMatch(line -> line.startsWith("WARN"));
        run(200_000);
        assertThat(log.take()).hasSize(2).allMatch(line -> line.matches("WARN .*n3 does not answer.*"));
    }

    @Test
    void aFounderThatStaysAwayBecomesAWarning() {
        prepare(3, 1);
        node(n(1)).start();
        run(150_000);
        assertThat(log.take())
                .filteredOn(line -> line.startsWith("WARN"))
                .singleElement()
                .asString()
                .contains("no reply yet from [n2, n3]");
    }

    @Test
    void aMissingMajorityIsAWarningWithinSeconds() {
        formed(3, 1, 2, 3);
        ids(2, 3).forEach(cluster::crash);
        run(12_000);
        assertThat(log.take()).anyMatch(line -> line.matches("WARN .*waits for a healthy majority.*"));
    }

    @Test
    void deletingDataIsAdvisedOnlyAfterMinutesAndNamesTheLoss() {
        formed(3, 1, 2, 3);
        cluster.crash(n(3));
        wipe(1);
        run(5_000);
        cluster.crash(n(2));
        run(110_000);
        assertThat(advice(1)).contains("a group exists or has existed").doesNotContain("delete");
        assertThat(log.take()).noneMatch(line -> line.contains("delete"));
        run(20_000);
        assertThat(advice(1)).contains("loses every command", "delete their data");
        assertThat(log.take()).containsExactly("WARN default/n1: " + advice(1));
    }

    @Test
    void aVersionDoesNotSeemToBeginAtASnapshot() {
        options.version(2);
        formed(3, 1, 2, 3);
        run(5_000);
        assertThat(versionLines())
                .anyMatch(line -> line.matches(".*the group has version 6 of the library from entry \\d+ on"))
                .anyMatch(line -> line.matches(".*the group has version 2 of the application from entry \\d+ on"));

        long index = cluster.await(cluster.checkpoint(n(1)), SOON).index();
        cluster.crash(n(1));
        restart(n(1));
        settle();
        String snapshot = "INFO default/n1: the snapshot at " + index;
        assertThat(versionLines())
                .containsExactly(
                        snapshot + " has version 6 of the library", snapshot + " has version 2 of the application");
    }

    private List<String> versionLines() {
        return log.take().stream().filter(line -> line.contains("has version")).toList();
    }
}
