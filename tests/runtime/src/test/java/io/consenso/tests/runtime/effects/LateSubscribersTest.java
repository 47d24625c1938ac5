// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.EventPosition;
import io.consenso.PeerId;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.ForwardingHost;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the memory for subscribers whose events have left the heap. */
@Tag("process")
class LateSubscribersTest extends RemindersTest {
    private final ArrayDeque<Runnable> reads = new ArrayDeque<>();

    /** Holds back the reads of older events, as a slow disk does. */
    private final class SlowReads extends ForwardingHost {
        SlowReads(Host host) {
            super(host);
        }

        @Override
        public Lane lane(String name) {
            Lane lane = super.lane(name);
            return !name.endsWith("-feed-disk")
                    ? lane
                    : new Lane() {
                        @Override
                        public void execute(Runnable task) {
                            reads.add(() -> lane.execute(task));
                        }

                        @Override
                        public void after(long delayNanos, Runnable task) {
                            lane.after(delayNanos, task);
                        }

                        @Override
                        public void close() {
                            lane.close();
                        }
                    };
        }
    }

    @Test
    void aSubscriberHasOneReadInTheQueueOfASlowDisk() {
        prepare(1, 1);
        PeerId only = cluster.host((_, host) -> new SlowReads(host)).start().awaitLeader(SOON);
        run(1_000);
        emit(only, 0, 100);
        Recorder late = subscribe(only, EventPosition.FIRST);

        emit(only, 100, 300);
        assertThat(reads).hasSize(1);

        while (!reads.isEmpty()) {
            node(only).run(reads.remove());
            run(10);
        }
        assertThat(late.texts).isEqualTo(numbers(0, 300));
    }

    @Test
    void theNextEventsAreReadBeforeTheSubscriberAsksForThem() {
        prepare(1, 1);
        PeerId only = cluster.host((_, host) -> new SlowReads(host)).start().awaitLeader(SOON);
        run(1_000);
        execute(only, "many 0 3 1000000");
        Recorder late = subscribe(only, EventPosition.FIRST, 1);
        node(only).run(reads.remove());
        run(10);
        assertThat(reads)
                .as("the read ahead, and the request that waits for it")
                .hasSize(2);

        node(only).run(reads.remove());
        node(only).run(() -> late.subscription.request(1));
        reads.clear();
        execute(only, "many 3 1 10");
        run(10);

        assertThat(late.texts).isEqualTo(numbers(0, 2));
    }

    @Test
    void aBlockedSubscriberHoldsOnlyItsPageOfALargeEntry() {
        machines = _ -> new Reminders.InHeap();
        PeerId only = start(1);
        subscribe(only, EventPosition.FIRST, 1);
        execute(only, "many 0 300 1000");
        long before = usedHeapBytes();

        List<Recorder> blocked =
                Stream.generate(() -> new Recorder(1)).limit(200).toList();
        node(only)
                .run(() ->
                        blocked.forEach(replica(only).typed(Reminders.SCHEMA).events(EventPosition.FIRST)::subscribe));
        run(3_000);

        assertThat(usedHeapBytes() - before).isLessThan(200 * (128L << 10));
        assertThat(blocked).allMatch(recorder -> recorder.texts.equals(List.of("0")));
    }

    @Test
    void lateSubscribersHoldNoLargeEventThatTheyHaveNotRequested() {
        PeerId only = start(1);
        execute(only, "many 0 3 500000");
        long before = usedHeapBytes();

        List<Recorder> late = Stream.generate(() -> new Recorder(1)).limit(100).toList();
        node(only)
                .run(() -> late.forEach(replica(only).typed(Reminders.SCHEMA).events(EventPosition.FIRST)::subscribe));
        run(3_000);

        assertThat(usedHeapBytes() - before).isLessThan(20L << 20);
        assertThat(late).allMatch(recorder -> recorder.texts.equals(List.of("0")));
    }

    @Test
    void onlyAFewRemoteSubscribersHoldALargePage() {
        PeerId only = start(1);
        execute(only, "many 0 300 4000");
        subscribe(REMOTE, EventPosition.FIRST, 1);
        long before = usedHeapBytes();

        List<Recorder> late = Stream.generate(() -> new Recorder(1)).limit(60).toList();
        node(REMOTE).run(() -> late.forEach(client().typed(Reminders.SCHEMA).events(EventPosition.FIRST)::subscribe));
        run(5_000);

        assertThat(late).allMatch(recorder -> recorder.texts.equals(List.of("0")));
        assertThat(usedHeapBytes() - before).isLessThan(30L << 20);
    }

    private static long usedHeapBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
