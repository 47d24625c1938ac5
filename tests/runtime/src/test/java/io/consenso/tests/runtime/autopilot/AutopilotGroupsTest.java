// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Standing.Phase;
import io.consenso.autopilot.Autopilot;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.runtime.Replica;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.tests.runtime.fixture.HookedMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests nodes with several groups, each with its own autopilot. */
class AutopilotGroupsTest extends PilotedTest {
    private AutopilotOptions furtherOptions = AutopilotOptions.defaults();

    /** Each node runs the group from its next start on. */
    private SimulatedCluster<HookedMachine> further(String name) {
        return cluster.furtherGroup(name, engine(), _ -> new HookedMachine(new HookedMachine.Hooks()))
                .autopilot(this::source, _ -> furtherOptions);
    }

    private void upgrade(int number) {
        cluster.crash(n(number));
        boot(number);
        run(10_000);
    }

    private static Replica replica(SimulatedCluster<?> group, int number) {
        return group.replica(n(number)).orElseThrow();
    }

    @Test
    @Tag("slow")
    void aGroupThatAnUpgradeAddsIsFoundedByTheLastProcess() {
        formed(3, 1, 2, 3);
        SimulatedCluster<HookedMachine> added = further("added");
        upgrade(3);
        upgrade(2);
        for (int upgraded : new int[] {2, 3}) {
            assertThat(replica(added, upgraded).awaitsFounding()).isTrue();
            assertThat(replica(added, upgraded).advice().orElseThrow()).contains("from [n1]", "each with this group");
            assertThat(replica(cluster, upgraded).awaitsFounding()).isFalse();
        }
        upgrade(1);
        assertThat(replica(added, 2).awaitsFounding()).isFalse();
        added.await(added.propose(n(2), Bytes.ofUtf8("first")), SOON);
    }

    @Test
    @Tag("slow")
    void withoutPermissionTheFirstUpgradedProcessSaysWhatIsMissing() {
        formed(3, 1, 2, 3);
        furtherOptions = furtherOptions.withMayFound(false);
        SimulatedCluster<HookedMachine> added = further("added");
        upgrade(3);
        assertThat(replica(added, 3).awaitsFounding()).isFalse();
        assertThat(replica(added, 3).advice().orElseThrow()).contains("if the group is new, allow founding");

        furtherOptions = furtherOptions.withMayFound(true);
        List.of(3, 2, 1).forEach(this::upgrade);
        added.await(added.propose(n(2), Bytes.ofUtf8("first")), SOON);
    }

    @Test
    void aLostDiskNeverPassesForANewGroup() {
        formed(3, 1, 2, 3);
        cluster.crash(n(2));
        wipe(3);
        assertThat(simulation.runUntil(() -> replica(n(3)).awaitsFounding(), LONG))
                .isFalse();
        assertThat(phase(3)).isEqualTo(Phase.EMPTY);
    }

    @Test
    void allGroupsLeaveAProcessBeforeItStops() {
        List<SimulatedCluster<?>> groups = threeGroups();
        want(1);
        CompletableFuture<?> closed = CompletableFuture.allOf(closeAll(groups, n(2)), closeAll(groups, n(3)));
        cluster.await(closed, Duration.ofSeconds(8));
        ids(2, 3).forEach(cluster::crash);
        groups.forEach(group -> group.await(group.propose(n(1), Bytes.ofUtf8("alone")), SOON));
    }

    @Test
    @Tag("slow")
    void allGroupsTogetherWaitNoLongerThanOne() {
        List<SimulatedCluster<?>> groups = threeGroups();
        cluster.crash(n(2));
        want(1, 2);
        CompletableFuture<?> closed = closeAll(groups, n(3));
        run(19_000);
        assertThat(closed).isNotDone();
        cluster.await(closed, Duration.ofSeconds(4));
        assertThat(groups).noneMatch(group -> replica(group, 3).health().isLive());
    }

    @Test
    void allGroupsShareTheTimeForTheirLastSnapshots() {
        piloted(1, 1, 1);
        List<SimulatedCluster<?>> groups = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            groups.add(
                    cluster.furtherGroup("g" + i, engine(), this::machine).autopilot(this::source, _ -> pilotOptions));
        }
        boot(1);
        run(10_000);
        groups.forEach(group -> group.await(group.propose(n(1), Bytes.EMPTY), SOON));
        hooks(n(1)).writing = () -> node(n(1)).takes(Duration.ofMillis(1_500));

        cluster.await(closeAll(groups, n(1)), Duration.ofSeconds(4));
    }

    private List<SimulatedCluster<?>> threeGroups() {
        piloted(3, 1, 1, 2, 3);
        List<SimulatedCluster<?>> groups = List.of(cluster, further("second"), further("third"));
        boot(1, 2, 3);
        run(10_000);
        return groups;
    }

    private CompletableFuture<Boolean> closeAll(List<SimulatedCluster<?>> groups, PeerId peer) {
        return node(peer).call(() -> {
            Autopilot.closeAll(groups.stream()
                    .map(group -> group.autopilot(peer).orElseThrow())
                    .toList());
            return CompletableFuture.completedFuture(true);
        });
    }
}
