// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.watch;

import static io.consenso.examples.etcd.trial.Calls.compact;
import static io.consenso.examples.etcd.trial.Calls.delete;
import static io.consenso.examples.etcd.trial.Calls.fill;
import static io.consenso.examples.etcd.trial.Calls.put;
import static io.consenso.examples.etcd.trial.Calls.range;
import static io.consenso.examples.etcd.trial.Calls.txn;
import static io.consenso.examples.etcd.trial.Calls.watching;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.examples.etcd.trial.Case;
import io.consenso.examples.etcd.trial.Watch;
import io.consenso.examples.etcd.trial.WatchClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The situations in which etcd itself has broken the guarantees of watches, and some related ones. */
@Tag("process")
class WatchGuaranteesTest extends WatchFixture {
    @Test
    void progressDoesNotOvertakeEventsThatWaitForASlowClient() {
        start(1);
        WatchClient client = client(leader, ONE_RESPONSE);
        client.read(0);
        Watch watch = client.watch(watching("k/", 2).setProgressNotify(true));
        for (int i = 0; i < 4; i++) {
            call(put("k/" + i, kibibytes(200)));
        }
        client.requestProgress();
        etcd.notifyProgress();
        client.awaitAll();
        idle();
        assertThat(watch.events()).hasSize(4);
        assertThat(watch.progress()).isEqualTo(5);
    }

    @Test
    void aNewWatchWithoutEventsAnswersARequestForProgress() {
        start(1);
        call(put("other", kibibytes(300)));
        long revision = call(put("other", kibibytes(300)));
        WatchClient client = client(leader, WINDOW);
        Watch watch = client.watch(watching("quiet", 1));
        client.requestProgress();
        idle();
        assertThat(watch.progress()).isEqualTo(revision);
    }

    @Test
    void aFetchedSnapshotNeitherRepeatsNorSkipsEvents() {
        start(3);
        WatchClient client = client(follower, WINDOW);
        Watch watch = client.watch(watching("k/", 2));
        call(put("k/a", "1"));
        call(put("k/b", "1"));
        client.awaitAll();
        etcd.simulation.network().isolate(follower);
        call(delete("k/a"));
        call(put("k/c", "1"));
        healWithSnapshot();
        client.awaitAll();
        assertThat(watch.events()).containsExactly("put k/a@2", "put k/b@3", "delete k/a@4", "put k/c@5");
    }

    @Test
    void aWatchAheadOfItsMemberGetsNoEarlierEventOrProgress() {
        start(3);
        etcd.simulation.network().isolate(follower);
        call(put("a", "1"));
        call(put("a", "2"));
        WatchClient client = client(follower, WINDOW);
        Watch watch = client.watch(watching("a", 5).setProgressNotify(true));
        idle();
        client.requestProgress();
        etcd.notifyProgress();
        healWithSnapshot();
        etcd.notifyProgress();
        idle();
        assertThat(watch.progress()).isZero();
        call(put("a", "3"));
        call(put("a", "4"));
        client.awaitAll();
        assertThat(watch.events()).containsExactly("put a@5");
    }

    private void healWithSnapshot() {
        for (PeerId peer : etcd.cluster.peers()) {
            if (!peer.equals(follower)) {
                etcd.pass(Duration.ofSeconds(5));
                etcd.cluster.await(etcd.cluster.checkpoint(peer), Duration.ofSeconds(10));
            }
        }
        idle();
        etcd.simulation.network().heal();
        etcd.await("a fetched snapshot", () -> etcd.reached(Case.SNAPSHOT_FETCHED_UNDER_A_WATCH) > 0);
    }

    @Test
    void aTransactionArrivesOnceFromTheHistoryAndAfterARestart() {
        start(1);
        call(put("k/c", "1"));
        WatchClient client = client(leader, WINDOW);
        Watch early = client.watch(watching("k/", 3));
        call(txn(put("k/b", "1"), delete("k/c"), range("k/", 0), put("k/a", "1")));
        client.awaitAll();
        restart();
        Watch late = client.connect(leader).watch(watching("k/", 3));
        call(put("k/b", "2"));
        client.awaitAll();
        assertThat(early.events())
                .containsExactly("put k/b@3", "delete k/c@3", "put k/a@3", "put k/b@4")
                .isEqualTo(late.events());
    }

    @Test
    void starvedWatchesGetTheirEventsOrHearOfTheCompaction() {
        start(1);
        WatchClient client = client(leader, ONE_RESPONSE);
        List<Watch> watches = IntStream.range(0, 10)
                .mapToObj(_ -> client.watch(watching("a", 2).setPrevKv(true)))
                .toList();
        idle();
        client.read(3);
        call(put("a", "1"));
        idle();
        call(compact(call(put("a", "2"))));
        client.awaitAll();
        assertThat(watches)
                .filteredOn(watch -> watch.compacted() == 3)
                .hasSize(6)
                .allMatch(watch -> watch.events().isEmpty());
        assertThat(watches)
                .filteredOn(watch -> watch.compacted() == 0)
                .allMatch(watch -> watch.events().size() == 2);
    }

    @Test
    void aCompactionAtADeleteKeepsItForAWatchThatIsBehind() {
        start(1);
        WatchClient client = client(leader, ONE_RESPONSE);
        Watch watch = client.watch(watching("a", 2).setPrevKv(true));
        idle();
        client.read(0);
        call(put("a", "1"));
        idle();
        call(compact(call(delete("a"))));
        call(put("a", "2"));
        idle();
        client.awaitAll();
        assertThat(watch.events()).containsExactly("put a@2", "delete a@3", "put a@4");
    }

    @Test
    void aWatchThatBeginsAtTheCompactedRevisionGetsAllItsDeletes() {
        start(1);
        call(fill("k/", 0, 3, "1", 0));
        call(compact(call(delete("k/"))));
        idle();
        WatchClient client = client(leader, WINDOW);
        Watch watch = client.watch(watching("k/", 3));
        Watch tooEarly = client.watch(watching("k/", 2));
        client.awaitAll();
        assertThat(watch.events()).containsExactly("delete k/0@3", "delete k/1@3", "delete k/2@3");
        assertThat(tooEarly.compacted()).isEqualTo(3);
    }

    @Test
    void aCrashDuringACompactionAtADeleteKeepsTheRevision() {
        start(1);
        call(put("a", "1"));
        call(compact(call(delete("a"))));
        restart();
        WatchClient client = client(leader, WINDOW);
        Watch watch = client.watch(watching("a", 3));
        call(put("a", "2"));
        client.awaitAll();
        assertThat(watch.events()).containsExactly("delete a@3", "put a@4");
    }

    private void restart() {
        etcd.cluster.crash(leader);
        etcd.cluster.restart(leader);
        call(range("a", 0));
    }

    @Test
    void watchesThatAreCreatedInQuickSuccessionMissNothing() {
        start(1);
        WatchClient client = client(leader, WINDOW);
        List<Watch> watches = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            watches.add(client.watch(watching("a", 2 + i)));
            call(put("a", "v" + i));
        }
        client.awaitAll();
        assertThat(watches)
                .map(watch -> watch.events().size())
                .isEqualTo(IntStream.range(0, 20).mapToObj(i -> 20 - i).toList());
    }

    @Test
    void aWatchFromNowOnGetsNoWriteThatItsMemberHadAnswered() {
        start(1);
        WatchClient client = client(leader, WINDOW);
        client.connection().orElseThrow().afterNextSend(() -> etcd.simulation.run(Duration.ofSeconds(1)));
        client.watch(watching("other", 0));
        idle();
        call(put("a", "1"));
        Watch watch = client.watch(watching("a", 0));
        client.awaitAll();
        call(put("a", "2"));
        client.awaitAll();
        assertThat(watch.events()).containsExactly("put a@3");
    }

    @Test
    void aWriteDuringARoundStartsAnotherOne() {
        start(1);
        WatchClient client = client(leader, WINDOW);
        Watch watch = client.watch(watching("a", 2));
        idle();
        client.connection().orElseThrow().afterNextSend(() -> etcd.simulation.run(Duration.ofSeconds(1)));
        call(put("a", "1"));
        idle();
        call(put("a", "2"));
        client.awaitAll();
        assertThat(watch.events()).containsExactly("put a@2", "put a@3");
    }

    @Test
    void aCompactionPastAnUnfinishedDeleteEndsNoWatchOfOtherKeys() {
        start(1);
        for (int i = 0; i < 32; i++) {
            call(fill("k/", i * 128, 128, "1", 0));
        }
        WatchClient client = client(leader, WINDOW);
        Watch same = client.watch(watching("k/", 0));
        List<Watch> others = List.of(client.watch(watching("a", 0)), client.watch(watching("z/", 0)));
        idle();
        call(delete("k/"));
        call(compact(call(txn(put("a", "1"), put("z/0", "1")))));
        client.awaitAll();
        assertThat(same.compacted()).as("the delete was unfinished").isEqualTo(etcd.revision());
        assertThat(others).allMatch(watch -> watch.events().size() == 1);
    }

    @Test
    void aLargeDeleteArrivesAfterTheWallClockHasGoneBack() {
        start(1);
        for (int i = 0; i < 8; i++) {
            call(fill("k/", i * 128, 128, "1", 0));
        }
        etcd.cluster.node(leader).clock().stepWall(Duration.ofHours(-1));
        WatchClient client = client(leader, WINDOW);
        Watch watch = client.watch(watching("k/", call(delete("k/"))));
        client.awaitAll();
        assertThat(watch.events()).hasSize(1024);
    }

    @Test
    void aWatchFromNowOnGetsTheWritesThatFollowItsRequest() {
        start(1);
        call(put("a", "1"));
        WatchClient client = client(leader, ONE_RESPONSE);
        client.read(0);
        client.watch(watching("other", 0));
        idle();
        Watch watch = client.watch(watching("a", 0));
        call(put("a", "2"));
        call(put("a", "3"));
        client.awaitAll();
        assertThat(watch.events()).containsExactly("put a@3", "put a@4");
    }

    @Test
    void aWatchFromNowOnGetsNoWriteOfASnapshotThatWasFetchedBefore() {
        start(3);
        WatchClient client = client(follower, WINDOW);
        etcd.simulation.network().isolate(follower);
        call(put("a", "1"));
        healWithSnapshot();
        etcd.call(follower, range("a", 0));
        Watch watch = client.watch(watching("a", 0));
        call(put("a", "2"));
        client.awaitAll();
        assertThat(watch.events()).containsExactly("put a@3");
    }
}
