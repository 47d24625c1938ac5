// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.watch;

import static io.consenso.examples.etcd.trial.Calls.delete;
import static io.consenso.examples.etcd.trial.Calls.fill;
import static io.consenso.examples.etcd.trial.Calls.put;
import static io.consenso.examples.etcd.trial.Calls.txn;
import static io.consenso.examples.etcd.trial.Calls.watching;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.examples.etcd.trial.Calls;
import io.consenso.examples.etcd.trial.Case;
import io.consenso.examples.etcd.trial.Connection;
import io.consenso.examples.etcd.trial.Watch;
import io.consenso.examples.etcd.trial.WatchClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a slow client costs, and how watchers share a stream and a member. */
@Tag("process")
class WatchFlowTest extends WatchFixture {
    private static final long BYTES_MAX = 8 << 20;

    @Test
    void aClientThatStopsCostsAtMost8MibWhateverThePreviousValues() {
        start(1);
        WatchClient client = client(leader, WINDOW);
        List<Watch> watches = IntStream.range(0, 2)
                .mapToObj(_ -> client.watch(watching("k/", 2).setPrevKv(true)))
                .toList();
        idle();
        client.read(0);
        for (int i = 0; i < 10; i++) {
            call(put("k/" + i % 9, kibibytes(1_500)));
        }
        call(delete("k/"));
        readOneByOneWithinTheBound(client, watches);
        assertThat(etcd.reached(Case.FRAGMENT_DELIVERED)).isEqualTo(2 * 4);
    }

    @Test
    void watchersOfOneStreamDoNotAllCollectALargeRevision() {
        start(1);
        // The revision is longer than a round reads, and each watcher loads its own previous values.
        for (int i = 0; i < 10; i++) {
            call(put("k/a/" + i, kibibytes(300)));
        }
        long revision = call(txn(delete("k/a/"), put("k/b/0", kibibytes(300)), put("k/b/1", kibibytes(300))));
        WatchClient client = client(leader, WINDOW);
        client.read(0);
        List<Watch> watches = IntStream.range(0, 5)
                .mapToObj(_ -> client.watch(watching("k/", revision).setPrevKv(true)))
                .toList();
        readOneByOneWithinTheBound(client, watches);
    }

    @Test
    @Tag("long")
    void smallEventsThatWaitForTheEndOfTheirRevisionStayWithinTheBound() {
        start(1);
        for (int i = 0; i < 240; i++) {
            call(fill("k/", i * 128, 128, "1", 0));
        }
        long revision = call(delete("k/"));
        etcd.pass(Duration.ofSeconds(2));
        WatchClient client = client(leader, WINDOW);
        Connection connection = client.connection().orElseThrow();
        long[] most = {0};
        long[] polls = {0};
        etcd.simulation.afterEachEvent(() -> {
            if (polls[0] != connection.polls()) {
                polls[0] = connection.polls();
                most[0] = Math.max(most[0], HeapSize.of(connection.stream()));
            }
        });
        Watch watch = client.watch(watching("k/", revision).setPrevKv(true));
        client.awaitAll();
        assertThat(watch.events()).hasSize(240 * 128);
        assertThat(most[0]).isBetween(1L << 19, BYTES_MAX / 2);
    }

    private void readOneByOneWithinTheBound(WatchClient client, List<Watch> watches) {
        Connection connection = client.connection().orElseThrow();
        for (int i = 0; i < 100 && watches.stream().anyMatch(watch -> watch.next() <= etcd.revision()); i++) {
            idle();
            assertThat(connection.unreadBytes() + HeapSize.of(connection.stream()))
                    .isLessThanOrEqualTo(BYTES_MAX);
            client.read(1);
        }
        assertThat(watches).allMatch(watch -> watch.next() > etcd.revision());
    }

    @Test
    void nothingComesBetweenFragments() {
        start(1);
        for (int i = 0; i < 4; i++) {
            call(put("k/" + i, kibibytes(800)));
        }
        WatchClient client = client(leader, ONE_RESPONSE);
        Watch large = client.watch(Calls.inFragments(watching("k/", 0).setPrevKv(true)));
        Watch small = client.watch(watching("a", 0));
        Watch quiet = client.watch(watching("b", 0).setProgressNotify(true));
        idle();
        client.read(1);
        call(delete("k/"));
        idle();
        assertThat(etcd.reached(Case.FRAGMENT_DELIVERED)).isEqualTo(1);
        call(put("a", "1"));
        client.watch(watching("c", 0));
        client.cancel(large);
        client.requestProgress();
        etcd.notifyProgress();
        client.awaitAll();
        idle();
        assertThat(large.events()).hasSize(4);
        assertThat(small.events()).hasSize(1);
        assertThat(quiet.progress()).isEqualTo(etcd.revision());
    }

    @Test
    void watchersOfASlowStreamTakeTurns() {
        start(1);
        WatchClient client = client(leader, ONE_RESPONSE);
        List<Watch> watches = IntStream.range(0, 30)
                .mapToObj(_ -> client.watch(watching("a", 0)))
                .toList();
        idle();
        // Each write gives new work to the watchers that were just served.
        for (int i = 0; i < watches.size(); i++) {
            client.read(1);
            call(put("a", "v" + i));
            idle();
        }
        assertThat(watches).allMatch(watch -> !watch.events().isEmpty());
    }

    @Test
    void aStreamWithManyWatchersFarBehindLetsOtherStreamsRun() {
        start(1);
        for (int i = 0; i < 60; i++) {
            call(put("a", "v" + i));
        }
        WatchClient client = client(leader, Integer.MAX_VALUE);
        Connection connection = client.connection().orElseThrow();
        // A slow round lets all requests arrive before the next one.
        connection.afterNextSend(() -> etcd.simulation.run(Duration.ofSeconds(1)));
        client.watch(watching("other", 0));
        idle();
        client.read(0);
        List<Watch> watches = IntStream.range(0, 60)
                .mapToObj(i -> client.watch(watching("a", 2 + i)))
                .toList();
        long[] sent = {connection.sent(), 0};
        etcd.simulation.afterEachEvent(() -> {
            sent[1] = Math.max(sent[1], connection.sent() - sent[0]);
            sent[0] = connection.sent();
        });
        client.awaitAll();
        assertThat(sent[1]).as("responses in one round").isLessThan(watches.size() + watches.size() / 2);
    }

    @Test
    void noRoundRunsWhileNothingCanBeSent() {
        start(1);
        for (int i = 0; i < 3; i++) {
            call(put("k/" + i, kibibytes(800)));
        }
        WatchClient ahead = client(leader, WINDOW);
        ahead.watch(watching("a", 1_000).setProgressNotify(true));
        ahead.requestProgress();
        WatchClient stopped = client(leader, ONE_RESPONSE);
        stopped.watch(Calls.inFragments(watching("k/", 0).setPrevKv(true)));
        idle();
        stopped.read(0);
        call(delete("k/"));
        idle();
        stopped.requestProgress();
        etcd.notifyProgress();
        idle();
        Connection connection = ahead.connection().orElseThrow();
        long polls = connection.polls();
        idle();
        assertThat(connection.polls()).isEqualTo(polls);
        stopped.awaitAll();
    }
}
