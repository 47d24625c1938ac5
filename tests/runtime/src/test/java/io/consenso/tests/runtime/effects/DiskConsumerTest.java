// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.FeedHandler;
import io.consenso.PeerId;
import io.consenso.client.Admin;
import io.consenso.internal.metrics.Metric;
import io.consenso.tests.runtime.fixture.Warnings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests named consumers of a feed on disk. */
@Tag("process")
class DiskConsumerTest extends RemindersTest {
    private final List<FeedEvent<String>> handled = new ArrayList<>();
    private boolean isFailing;

    private void consume(List<PeerId> peers) {
        FeedHandler<String> handler = event -> {
            if (isFailing) {
                throw new IOException("the webhook is down");
            }
            handled.add(event);
        };
        peers.forEach(peer ->
                node(peer).run(() -> replica(peer).typed(Reminders.SCHEMA).consume("outbox", handler)));
        run(300);
    }

    private PeerId startConsuming(int size) {
        PeerId leader = start(size);
        consume(cluster.peers());
        return leader;
    }

    private List<String> texts() {
        return handled.stream().map(event -> event.value().strip()).toList();
    }

    private List<EventPosition> keys() {
        return handled.stream().map(FeedEvent::next).toList();
    }

    private String advice(PeerId peer) {
        return replica(peer).advice().orElse("");
    }

    @Tag("long")
    @Test
    void aLeaderWithAShortRetentionAndAFetchedSnapshotHasTheBacklog() {
        options.feedRetentionBytes(5_000).feedRetention(Duration.ofMillis(1));
        PeerId leader = startConsuming(3);
        PeerId away = others(leader).getFirst();
        emit(leader, 0, 50);
        run(300);
        isFailing = true;
        simulation.network().isolate(away);
        emit(leader, 50, 400);
        run(100);
        others(away).forEach(this::checkpoint);
        simulation.network().heal();
        run(3_000);
        emit(leader, 400, 500);

        cluster.await(cluster.transferLeadership(cluster.awaitLeader(SOON), away), SOON);
        isFailing = false;
        run(11_000);

        assertThat(texts()).isEqualTo(numbers(0, 500));
        assertThat(cluster.peers()).allMatch(peer -> metric(peer, Metric.FEED_BYTES) < 12_000);
    }

    @Test
    void aBacklogIsReportedAndThenLimited() {
        options.feedRetentionBytes(5_000).consumerBacklogBytesMax(60_000);
        PeerId only = startConsuming(1);
        isFailing = true;
        try (Warnings warnings = new Warnings()) {
            emit(only, 0, 100);
            assertThat(advice(only)).doesNotContain("beyond the retention");
            emit(only, 100, 500);
            assertThat(advice(only)).contains("outbox keeps events beyond the retention", "consumerBacklogBytesMax");
            assertThat(warnings.take())
                    .filteredOn(line -> line.contains("keeps events"))
                    .hasSize(1);
            assertThat(subscribe(only, EventPosition.FIRST).texts).hasSize(500);

            emit(only, 500, 1_000);
            assertThat(warnings.take())
                    .filteredOn(line -> line.contains("loses events"))
                    .hasSize(1);
        }
        assertThat(metric(only, Metric.FEED_BYTES)).isBetween(60_000.0, 70_000.0);

        isFailing = false;
        run(11_000);
        assertThat(texts()).hasSizeLessThan(100).isEqualTo(numbers(0, handled.size()));
        assertThat(advice(only)).contains("outbox has lost events");
    }

    @Test
    void aForgottenConsumerCanBeRemovedWhileDisksAreFull() {
        options.feedRetentionBytes(5_000).consumerBacklogBytesMax(100_000);
        startConsuming(2);
        restartAll();
        PeerId leader = cluster.awaitLeader(SOON);
        emit(leader, 0, 400);
        cluster.peers().forEach(peer -> node(peer).disk().lowOnSpace(true));
        run(3_000);
        assertThatThrownBy(() -> execute(leader, "nothing")).isInstanceOf(ConsensusException.NoSpace.class);

        Admin admin = client().admin();
        cluster.await(node(REMOTE).call(() -> admin.removeConsumer("outbox").thenApply(_ -> true)), SOON);
        run(1_000);

        for (PeerId peer : cluster.peers()) {
            assertThat(metric(peer, Metric.FEED_BYTES)).isLessThan(12_000);
            assertThat(advice(peer)).doesNotContain("outbox");
            assertThat(checkpoint(peer).index())
                    .isEqualTo(cluster.status(leader).commitIndex());
        }
    }

    @Test
    void handledEventsAreNotHeld() {
        options.feedRetention(Duration.ofSeconds(10));
        PeerId only = startConsuming(1);
        emit(only, 0, 100);
        run(11_000);

        execute(only, "nothing");
        run(100);

        assertThat(texts()).isEqualTo(numbers(0, 100));
        assertThat(metric(only, Metric.FEED_BYTES)).isZero();
    }

    @Tag("long")
    @Test
    void aNewConsumerGetsTheEventsSinceItsCallAlthoughTheFirstLeaderDoesNotRunIt() {
        options.feedRetentionBytes(1);
        PeerId leader = start(2);
        consume(others(leader));
        emit(leader, 0, 200);

        cluster.await(cluster.transferLeadership(leader, others(leader).getFirst()), SOON);
        run(1_000);

        assertThat(texts()).isEqualTo(numbers(0, 200));
    }

    @Test
    void anEventKeepsItsKeyThroughTwoRestores() {
        PeerId only = startConsuming(1);
        isFailing = true;
        emit(only, 0, 100);
        byte[] first = backup();
        execute(only, "emit undone");
        isFailing = false;
        run(11_000);
        List<EventPosition> original = keys();

        handled.clear();
        isFailing = true;
        PeerId restored = restore(first, 2);
        consume(List.of(restored));
        emit(restored, 100, 110);
        byte[] second = backup();
        isFailing = false;
        run(11_000);
        List<EventPosition> repeated = keys();
        assertThat(repeated).startsWith(original.subList(0, 100).toArray(EventPosition[]::new));
        assertThat(repeated.subList(100, 110))
                .noneMatch(key -> key.history().equals(original.get(100).history()));

        handled.clear();
        PeerId again = restore(second, 3);
        consume(List.of(again));
        assertThat(keys()).isEqualTo(repeated);
        assertThat(subscribe(again, repeated.get(49)).texts).isEqualTo(numbers(50, 110));
    }
}
