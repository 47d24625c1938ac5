// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.EventPosition;
import io.consenso.EventsLostException;
import io.consenso.PeerId;
import io.consenso.WaitingTimer;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.internal.metrics.Metric;
import io.consenso.spi.StateDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests large entries, restored feeds and the list of timers, with a state in the heap. */
class HeapEffectsTest extends RemindersTest {
    HeapEffectsTest() {
        machines = _ -> new Reminders.InHeap();
    }

    @Test
    void aWaitingSubscriberGetsAllEventsOfOneEntry() {
        PeerId only = start(1);
        Recorder local = subscribe(only, EventPosition.FIRST, 1);
        Recorder remote = subscribe(REMOTE, EventPosition.FIRST);

        execute(only, "many 0 1000 1000");
        emit(only, 1000, 1100);
        run(60_000);
        node(only).run(() -> local.subscription.request(Long.MAX_VALUE));
        run(100);

        assertThat(local.texts).isEqualTo(numbers(0, 1100));
        assertThat(remote.texts).isEqualTo(numbers(0, 1100));
        assertThat(metric(only, Metric.FEED_BYTES)).isBetween(1_000.0, 4_096.0);
    }

    /** Returns whether the directory of the storage is used for the events of a large entry. */
    private boolean usesStorageForALargeEntry(Path directory, long freeBytes) {
        prepare(1, 1);
        cluster.storage((_, storage) -> new ForwardingStorage(storage) {
            @Override
            public Optional<Path> stateDirectory(String group) {
                return Optional.of(directory);
            }

            @Override
            public StateDisk stateDisk() {
                return new StateDisk() {
                    @Override
                    public void sync(Path path) {}

                    @Override
                    public long availableBytes() {
                        return freeBytes;
                    }
                };
            }
        });
        PeerId only = cluster.start().awaitLeader(SOON);
        Recorder waiting = subscribe(only, EventPosition.FIRST);
        execute(only, "many 0 300 1000");
        run(100);

        assertThat(waiting.texts).isEqualTo(numbers(0, 300));
        return Files.exists(directory);
    }

    @Test
    void theEventsOfALargeEntryWaitInTheStorage(@TempDir Path parent) {
        assertThat(usesStorageForALargeEntry(parent.resolve("state"), 1L << 30)).isTrue();
    }

    @Test
    void theEventsOfALargeEntryLeaveTheLastSpaceToTheLog(@TempDir Path parent) {
        assertThat(usesStorageForALargeEntry(parent.resolve("state"), 1 << 20)).isFalse();
    }

    @Test
    void theEventsOfALargeEntryAreDroppedWhenNobodyReadsThem() {
        PeerId only = start(1);
        execute(only, "many 0 100 100");
        Recorder rest =
                subscribe(only, subscribe(only, EventPosition.FIRST).lost().oldest());

        execute(only, "many 100 100 100");
        run(100);
        assertThat(rest.texts).endsWith(numbers(100, 200).toArray(String[]::new));
        EventPosition start = EventPosition.after(rest.next.index() - 1);
        assertThat(subscribe(only, start).texts).isEqualTo(numbers(100, 200));
        run(301_000);

        assertThat(subscribe(only, start).lost().isOfAnotherHistory()).isFalse();
    }

    @Test
    void onlyALimitedAmountOfLaterEventsWaitsBehindALargeEntry() {
        PeerId only = start(1);
        Recorder slow = subscribe(only, EventPosition.FIRST, 1);
        execute(only, "many 0 300 1000");

        emit(only, 300, 4_300);
        node(only).run(() -> slow.subscription.request(Long.MAX_VALUE));
        run(100);

        assertThat(slow.texts).isEqualTo(numbers(0, slow.texts.size()));
        List<String> rest = subscribe(only, slow.lost().oldest()).texts;
        assertThat(rest).hasSizeGreaterThan(3_000).isEqualTo(numbers(4_300 - rest.size(), 4_300));
    }

    @Test
    void aSubscriberContinuesAfterARestore() {
        PeerId only = start(1);
        execute(only, "many 0 5 0");
        EventPosition early = subscribe(only, EventPosition.FIRST, 3).next;
        EventPosition last = subscribe(only, EventPosition.FIRST).next;

        PeerId restored = restore(backup(), 2);
        execute(restored, "emit 5");

        assertThat(subscribe(restored, early).texts).isEqualTo(numbers(3, 6));
        assertThat(subscribe(REMOTE, last).texts).containsExactly("5");
    }

    @Test
    void aSubscriberThatIsAheadOfTheBackupIsTold() {
        PeerId only = start(1);
        execute(only, "emit kept");
        byte[] backup = backup();
        execute(only, "emit undone");
        EventPosition ahead = subscribe(only, EventPosition.FIRST).next;

        PeerId restored = restore(backup, 2);
        execute(restored, "emit new");

        for (PeerId reader : List.of(restored, REMOTE)) {
            EventsLostException lost = subscribe(reader, ahead).lost();
            assertThat(lost.isOfAnotherHistory()).isTrue();
            assertThat(lost).hasMessageContaining("events that this group never had");
            assertThat(subscribe(reader, lost.oldest()).texts).containsExactly("new");
        }
    }

    @Test
    void aLaterMemberAndALaterRestoreKnowTheEarlierHistories() {
        PeerId only = start(1);
        execute(only, "emit 0");
        EventPosition first = subscribe(only, EventPosition.FIRST).next;
        PeerId restored = restore(backup(), 2);
        execute(restored, "emit 1");
        EventPosition second = subscribe(restored, first).next;

        PeerId again = restore(backup(), 3);
        execute(again, "emit 2");
        run(100);
        checkpoint(again);
        PeerId added = cluster.peer(2);
        Recorder waiting = subscribe(added, first);
        cluster.await(cluster.changeMembership(again, members -> members.withVoter(added, "")), SOON);
        run(1_000);

        assertThat(waiting.texts).containsExactly("1", "2");
        assertThat(subscribe(added, second).texts).containsExactly("2");
    }

    @Test
    void listsTimersByNameInPages() {
        PeerId leader = start(3);
        execute(leader, "plan a 3 60000 0");
        execute(leader, "plan b 600 60000 0");
        execute(leader, "lease c 50000");
        PeerId follower = others(leader).getFirst();

        assertThat(timers(follower, "b"))
                .map(WaitingTimer::name)
                .isEqualTo(numbers(0, 600).stream().map(i -> "b" + i).sorted().toList());
        assertThat(timers(follower, "c")).containsExactly(new WaitingTimer("c", true, 50_000, Bytes.ofUtf8("emit c")));
        assertThat(timers(follower, "").getFirst().millis()
                        - node(leader).host().wallMillis())
                .isBetween(55_000L, 60_000L);
    }
}
