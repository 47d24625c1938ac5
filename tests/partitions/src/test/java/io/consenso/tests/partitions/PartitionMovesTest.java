// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.GroupPosition;
import io.consenso.Membership;
import io.consenso.ReadMode;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.runtime.ReplicaListener;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PartitionMovesTest extends PartitionedTest {
    private void growAndShrink() {
        cluster.useZones();
        List<Integer> voters = new ArrayList<>();
        cluster.settings = cluster.settings.andThen((_, builder) -> builder.listener(_ -> new ReplicaListener() {
            @Override
            public void onMembership(Membership members) {
                if (members.index() > 0) {
                    voters.add(members.voters().size());
                }
            }
        }));
        cluster.found(1, 2, 3);
        List<Load> loads = List.of(
                new Load(
                        cluster,
                        cluster.client(3),
                        Duration.ofMillis(25L * cluster.count),
                        all().filter(partition -> partition % 2 == 0)),
                new Load(
                        cluster,
                        cluster.member(1),
                        Duration.ofMillis(25L * cluster.count),
                        all().filter(partition -> partition % 2 == 1)));
        assertBalanced(cluster.found(new int[] {1, 2, 3, 4, 5, 6}, 4, 5, 6));
        assertThat(cluster.deletions()).hasSize(cluster.count * 3 / 2);
        cluster.want(1, 5, 6);
        Stream.of(2, 3, 4).map(cluster::stop).toList().forEach(cluster::await);
        assertBalanced(cluster.awaitSettled());
        assertThat(cluster.deletions())
                .filteredOn(line -> !line.endsWith("directory"))
                .hasSize(cluster.count * 3);
        assertThat(voters).as("one change replaces a copy").containsOnly(3);
        for (Load load : loads) {
            load.stop();
            assertThat(load.failures()).isEmpty();
            assertThat(load.longest()).isLessThan(Duration.ofSeconds(1));
        }
    }

    @Test
    @Tag("long")
    void threeNodesBecomeSixAndThreeUnderLoad() {
        prepare(2);
        growAndShrink();
    }

    @Test
    @Tag("long")
    void sixtyFourPartitionsDoSoWithTheDefaults() {
        prepare(64);
        cluster.autopilots = AutopilotOptions.defaults();
        growAndShrink();
    }

    @Test
    @Tag("long")
    void aLeavingCopyStaysIfItsSuccessorIsGoneAndThePlanGoesBack() {
        prepare(1);
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
        // The replacement is not decided, because n4 does not catch up.
        cluster.simulation
                .network()
                .filter((_, to, group, _) -> to.equals(PartitionedCluster.n(4)) && group.equals(cluster.group(0))
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);
        cluster.want(1, 2, 4);
        cluster.boot(4);
        cluster.until(() -> cluster.replicasOf(cluster.group(0))
                .anyMatch(replica -> replica.status().membership().contains(PartitionedCluster.n(4))));
        cluster.crash(4);
        cluster.want(1, 2, 3);
        cluster.awaitSettled();
        assertThat(cluster.deletions()).doesNotContain("n3 " + cluster.group(0));
        addToAll(cluster.member(3), 2);
    }

    @Test
    @Tag("long")
    void aHundredNodesGetTenMore() {
        prepare(Integer.getInteger("consenso.partitions", 200));
        cluster.autopilots = AutopilotOptions.defaults();
        cluster.found(IntStream.rangeClosed(1, 100).toArray());
        assertBalanced(cluster.found(
                IntStream.rangeClosed(1, 110).toArray(),
                IntStream.rangeClosed(101, 110).toArray()));
        int least = 10 * (3 * cluster.count / 110);
        assertThat(cluster.deletions()).hasSizeBetween(least, least + least / 10);
    }

    @Test
    @Tag("long")
    void feedsTimersAndConsumersFollowThePartition() {
        prepare(1);
        List<Long> handled = new ArrayList<>();
        cluster.afterStart = partitions ->
                partitions.partition(0).typed(Tally.SCHEMA).consume("mail", event -> handled.add(event.value()));
        cluster.found(1, 2, 3);
        PartitionedCluster.Caller member = cluster.member(1);
        List<List<Long>> feeds = List.of(subscribe(member), subscribe(cluster.client(2)));
        cluster.await(member.call(0, group -> group.propose(-40_000L)));
        cluster.want(4, 5, 6);
        cluster.boot(4, 5, 6);
        List<CompletableFuture<Long>> replies = new ArrayList<>();
        cluster.until(() -> {
            member.process()
                    .run(() -> IntStream.range(0, 3)
                            .forEach(_ -> replies.add(member.calls()
                                    .partition(0)
                                    .typed(Tally.SCHEMA)
                                    .propose(1L))));
            return cluster.deletions().stream()
                            .filter(line -> line.endsWith(cluster.group(0)))
                            .count()
                    == 3;
        });
        List<Long> counts = new ArrayList<>(
                IntStream.rangeClosed(1, replies.size()).asLongStream().boxed().toList());
        assertThat(replies).extracting(cluster::await).isEqualTo(counts);
        long last = counts.size();
        GroupPosition position = member.calls().partition(0).position();
        assertThat(position.index()).isPositive();
        assertThat(cluster.await(cluster.member(4).read(0, ReadMode.atLeast(position))))
                .isEqualTo(last);
        counts.add(last + 1);
        cluster.until(() -> handled.contains(last + 1) && feeds.stream().allMatch(feed -> feed.contains(last + 1)));
        assertThat(feeds).containsOnly(counts);
        assertThat(handled.stream().distinct()).isEqualTo(counts);
    }

    private static List<Long> subscribe(PartitionedCluster.Caller caller) {
        List<Long> events = new ArrayList<>();
        caller.process()
                .run(() -> caller.calls()
                        .partition(0)
                        .typed(Tally.SCHEMA)
                        .events(EventPosition.FIRST)
                        .subscribe(new Flow.Subscriber<FeedEvent<Long>>() {
                            @Override
                            public void onSubscribe(Flow.Subscription subscription) {
                                subscription.request(Long.MAX_VALUE);
                            }

                            @Override
                            public void onNext(FeedEvent<Long> event) {
                                events.add(event.value());
                            }

                            @Override
                            public void onError(Throwable failure) {
                                events.add(-1L);
                            }

                            @Override
                            public void onComplete() {
                                events.add(-2L);
                            }
                        }));
        return events;
    }

    @Test
    @Tag("long")
    void anIdleClientFindsAPartitionWhoseHoldersHaveAllChanged() {
        prepare(1);
        cluster.found(1, 2, 3);
        PartitionedCluster.Caller client = cluster.client(1);
        addToAll(client, 1);
        cluster.found(4, 5, 6);
        long began = cluster.simulation.now();
        addToAll(client, 2);
        assertThat(Duration.ofNanos(cluster.simulation.now() - began)).isLessThan(Duration.ofSeconds(1));
    }

    @Test
    @Tag("long")
    void theNumberOfCopiesChangesWhenAllNodesAgree() {
        prepare(2);
        cluster.found(1, 2, 3, 4, 5);
        addToAll(cluster.member(1), 1);
        for (int copies : new int[] {5, 2}) {
            cluster.settings = (_, builder) -> builder.copies(copies);
            cluster.crash(1, 2, 3, 4, 5);
            cluster.boot(1, 2, 3, 4, 5);
            assertThat(holders(cluster.awaitSettled())).allMatch(nodes -> nodes.size() == copies);
        }
        addToAll(cluster.member(1), 2);
    }

    @Test
    @Tag("long")
    void anIdleNodeSendsAndGetsLittleWhateverOthersHold() {
        prepare(40);
        cluster.found(1, 2, 3, 4, 5, 6);
        List<Integer> lengths = new ArrayList<>();
        cluster.simulation.network().filter((_, _, group, frame) -> {
            if (group.endsWith("partitions/orders")) {
                lengths.add(frame.length());
            }
            return FrameFilter.Verdict.DELIVER;
        });
        cluster.run(1_000);
        lengths.clear();
        cluster.run(1_000);
        assertThat(lengths).hasSizeBetween(90, 110).allMatch(length -> length < 128);
    }
}
