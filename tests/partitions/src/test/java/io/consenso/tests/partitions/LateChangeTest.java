// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.partitions.Placement;
import io.consenso.runtime.ReplicaListener;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A partition commits the removal of a copy after the directory has taken that step back. */
@Tag("long")
class LateChangeTest extends PartitionedTest {
    private final List<Integer> voters = new ArrayList<>();
    private boolean isHeldUp;

    /** Begins to move a copy to n4, and drops the frames of the partition from its removal on. Returns its node. */
    private PeerId holdUpRemoval() {
        prepare(1);
        cluster.autopilots = cluster.autopilots.withInterval(Duration.ofMillis(20));
        cluster.settings = (_, builder) -> builder.listener(_ -> new ReplicaListener() {
            @Override
            public void onMembership(Membership members) {
                voters.add(members.voters().size());
            }
        });
        Placement before = cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
        voters.clear();
        PeerId leaving = holders(before).getFirst().stream()
                .filter(node -> !before.directory().leader().equals(Optional.of(node)))
                .filter(node -> !before.partitions().getFirst().leader().equals(Optional.of(node)))
                .findFirst()
                .orElseThrow();
        isHeldUp = true;
        cluster.simulation
                .network()
                .filter((_, _, group, _) -> isHeldUp && group.equals(cluster.group(0)) && isRemoving(leaving)
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);
        cluster.want(IntStream.rangeClosed(1, 4)
                .filter(node -> node != PartitionedCluster.number(leaving))
                .toArray());
        cluster.boot(4);
        cluster.until(() -> isRemoving(leaving));
        return leaving;
    }

    private boolean isRemoving(PeerId node) {
        return cluster.replicasOf(cluster.group(0))
                .flatMap(replica -> replica.status().membership().change().stream())
                .anyMatch(change -> change.isDecided() && !change.voters().contains(node));
    }

    private void takeBack(PeerId leaving) {
        cluster.want(1, 2, 3);
        cluster.awaitPlacement(
                placement -> !placement.partitions().getFirst().leaving().contains(leaving));
        assertThat(isRemoving(leaving)).isTrue();
    }

    private void assertReturnsCleanAndFirst(PeerId leaving) {
        isHeldUp = false;
        // Until the removal has committed, the placement looks settled.
        cluster.until(() -> !isRemoving(leaving));
        cluster.awaitSettled();
        assertThat(cluster.deletions()).contains(leaving + " " + cluster.group(0));
        assertThat(voters).containsOnly(3);
        addToAll(cluster.member(PartitionedCluster.number(leaving)), 2);
    }

    @Test
    void theCopyIsDeletedAndReturnsBeforeItsSilentSuccessorLeaves() {
        PeerId leaving = holdUpRemoval();
        cluster.crash(4);
        takeBack(leaving);
        assertReturnsCleanAndFirst(leaving);
    }

    @Test
    void theCopyIsDeletedAndReturnsIfItsSuccessorWasOnlyCutOff() {
        PeerId leaving = holdUpRemoval();
        cluster.simulation.network().isolate(PartitionedCluster.n(4));
        takeBack(leaving);
        cluster.simulation.network().heal();
        assertReturnsCleanAndFirst(leaving);
    }
}
