// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All partitions share one version. Each has a single copy here, so that its own members hold nothing back. */
@Tag("slow")
class PartitionVersionTest extends PartitionedTest {
    private static final Version OLD = new Version(ReplicaOptions.defaults().libraryVersion(), 1);
    private static final Version NEW = new Version(ReplicaOptions.defaults().libraryVersion(), 2);

    private final Set<Integer> upgraded = new HashSet<>();
    private final Set<Integer> manual = new HashSet<>();

    /** The node n4 holds no partition. */
    private void found() {
        prepare(3);
        cluster.options.sleepAfter(Duration.ofSeconds(1));
        cluster.settings = (number, builder) -> {
            Version build = upgraded.contains(number) ? NEW : OLD;
            builder.copies(1)
                    .options(cluster.options
                            .version(build.application())
                            .autoRaiseVersion(!manual.contains(number))
                            .build());
        };
        cluster.found(1, 2, 3, 4);
        assertThat(cluster.on(4).replicas()).isEmpty();
        assertThat(cluster.on(4).directory()).isEmpty();
        addToAll(cluster.member(4), 1);
    }

    private void restart(Version build, int... nodes) {
        for (int node : nodes) {
            cluster.crash(node);
            if (build.equals(NEW)) {
                upgraded.add(node);
            } else {
                upgraded.remove(node);
            }
            cluster.boot(node);
            cluster.awaitReady(node);
        }
    }

    private Stream<Replica> copies(int partition) {
        return cluster.replicasOf(cluster.group(partition));
    }

    private void assertVersion(Version expected) {
        cluster.run(5_000);
        assertThat(all().boxed().flatMap(this::copies).map(copy -> copy.status().version()))
                .containsOnly(expected);
        assertThat(copies(-1).map(copy -> copy.status().version())).containsOnly(new Version(expected.library(), 1));
        assertThat(cluster.awaitPlacement(_ -> true).version()).contains(expected);
    }

    private void assertHeldBack(String reason) {
        assertVersion(OLD);
        assertThat(cluster.awaitPlacement(_ -> true).versionAdvice().orElse("")).contains(reason);
    }

    private Version raise() {
        Replica copy = copies(0).findFirst().orElseThrow();
        return cluster.await(cluster.simulation
                .node(copy.node().self())
                .call(() -> copy.admin().raiseVersion()));
    }

    /** The leaders must compare the clocks again before they log anything. */
    @Test
    void partitionsThatHaveSleptForLongRiseWithoutACommand() {
        found();
        restart(NEW, 1, 2, 3);
        cluster.run(Duration.ofMinutes(11).toMillis());
        restart(NEW, 4);
        assertVersion(NEW);
    }

    @Test
    void theWayBackStaysOpenUntilTheLastNodeIsUpgraded() {
        found();
        restart(NEW, 1, 2, 3);
        assertHeldBack("n4 only supports version 1");
        restart(OLD, 1, 2, 3);
        addToAll(cluster.member(4), 2);
        restart(NEW, 1, 2, 3, 4);
        assertVersion(NEW);
        assertThat(cluster.awaitSettled().versionAdvice()).isEmpty();
    }

    @Test
    void aNodeThatHasJustStoppedHoldsTheVersionWhileItIsWanted() {
        found();
        cluster.found(new int[] {1, 2, 3, 4, 5}, 5);
        restart(NEW, 1, 2, 3, 4);
        cluster.awaitSettled();
        cluster.crash(4);
        restart(NEW, 5);
        assertHeldBack("n4 does not answer");
        cluster.want(1, 2, 3, 5);
        assertVersion(NEW);
    }

    @Test
    void oneNodeHoldsAllPartitionsForTheOperatorAndOneCallRaisesThem() {
        manual.add(4);
        found();
        restart(NEW, 1, 2, 3);
        cluster.awaitSettled();
        assertThatThrownBy(this::raise).hasMessageContaining("n4 only supports version 1");
        restart(NEW, 4);
        assertHeldBack("run consenso raise-version");
        assertThat(raise()).isEqualTo(NEW);
        assertVersion(NEW);
        assertThat(raise()).isEqualTo(NEW);
    }

    @Test
    void aCopyThatHaltsUnderTheNewBuildHoldsAllPartitionsUntilItIsCorrected() {
        found();
        restart(NEW, 1, 2, 4);
        cluster.settings = cluster.settings.andThen((_, builder) -> builder.stateMachine(_ -> new Tally() {
            @Override
            protected Long apply(Long command, CommandContext<Long, Long> context) {
                throw new LinkageError("a class is missing");
            }
        }));
        cluster.crash(3);
        upgraded.add(3);
        cluster.boot(3);
        assertHeldBack("is not ready on n3");
        cluster.settings = cluster.settings.andThen((_, builder) -> builder.stateMachine(_ -> new Tally()));
        restart(NEW, 3);
        assertVersion(NEW);
    }

    @Test
    void partitionsThatAreFoundedDuringARolloutBeginAtTheOldVersion() {
        upgraded.addAll(List.of(1, 2, 3));
        found();
        assertHeldBack("n4 only supports version 1");
        restart(NEW, 4);
        assertVersion(NEW);
    }

    @Test
    void restoredBackupsWaitForTheOperator() {
        manual.addAll(List.of(1, 2, 3, 4));
        found();
        List<byte[]> backups = all().mapToObj(cluster::backup).toList();
        cluster.wipe(1, 2, 3, 4);
        all().forEach(partition -> cluster.restore(1, partition, backups.get(partition)));
        upgraded.addAll(manual);
        cluster.found(1, 2, 3, 4);
        assertHeldBack("run consenso raise-version");
        raise();
        assertVersion(NEW);
    }

    @Test
    void anOldNodeThatIsAddedLaterGetsAdvice() {
        upgraded.addAll(List.of(1, 2, 3, 4));
        manual.addAll(upgraded);
        found();
        assertVersion(NEW);
        cluster.want(1, 2, 3, 4, 5);
        cluster.boot(5);
        awaitAdvice(5, "but n5 only supports version 1");
        assertThat(cluster.isReady(1)).isTrue();
        restart(NEW, 5);
        assertThat(cluster.awaitSettled().advice()).isEmpty();
    }

    @Test
    void aDelayedRiseIsCalledOffWhenANodeGoesBack() {
        prepare(1);
        Set<PeerId> muted = new HashSet<>();
        Map<PeerId, Transport.Receiver> replicas = new TreeMap<>();
        cluster.transports = process -> new ForwardingTransport(process.transport()) {
            @Override
            public void subscribe(String group, Receiver receiver) {
                super.subscribe(group, receiver);
                if (group.equals(cluster.group(0))) {
                    replicas.put(self(), receiver);
                }
            }

            @Override
            public void send(String group, PeerId to, Frame frame) {
                if (!muted.contains(self()) || !group.equals(cluster.group(0))) {
                    super.send(group, to, frame);
                }
            }
        };
        cluster.settings = (number, builder) -> builder.options(
                cluster.options.version(upgraded.contains(number) ? 2 : 1).build());
        upgraded.addAll(List.of(1, 2, 3));
        cluster.found(1, 2, 3, 4);
        assertThat(cluster.on(4).replicas()).isEmpty();
        // The directory knows the build of n3, but the leader of the partition forgets it.
        muted.add(PartitionedCluster.n(3));
        cluster.run(100);
        Objects.requireNonNull(replicas.get(PartitionedCluster.n(1))).onDisconnect(PartitionedCluster.n(3));
        restart(NEW, 4);
        cluster.awaitPlacement(placement -> placement.versionAdvice().isEmpty());
        cluster.run(500);
        restart(OLD, 4);
        cluster.run(1_000);
        assertThat(copies(0).map(copy -> copy.status().version().application())).containsOnly(1);
        muted.clear();
        assertVersion(new Version(NEW.library(), 1));
        restart(NEW, 4);
        assertVersion(NEW);
    }
}
