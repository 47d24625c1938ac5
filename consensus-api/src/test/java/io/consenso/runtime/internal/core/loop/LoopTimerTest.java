// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import static io.consenso.runtime.internal.core.loop.LoopTask.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.spi.Host;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LoopTimerTest {
    private final ManualLane lane = new ManualLane();
    private final List<Long> wakeUps = new ArrayList<>();
    private final LoopTimer timer = new LoopTimer(() -> lane.now, lane, () -> wakeUps.add(lane.now));

    @Test
    void aPostponedTimeCausesNoRun() {
        timer.set(50, 0);
        timer.set(200, 0);
        lane.advanceTo(1_000);
        assertThat(wakeUps).containsExactly(200L);
    }

    @Test
    void anOvertakenTimerIsUsedAgain() {
        timer.set(800, 0);
        for (int command = 0; command < 7; command++) {
            timer.set(lane.now + 50, lane.now);
            timer.set(800, lane.now);
            lane.advanceTo(lane.now + 100);
        }
        lane.advanceTo(1_000);
        assertThat(wakeUps).containsExactly(800L);
        assertThat(lane.created).isEqualTo(8);
    }

    @Test
    void distantTimersDoNotPileUp() {
        for (int command = 0; command < 100; command++) {
            timer.set(lane.now + 1_000_000, lane.now);
            timer.set(lane.now + 100, lane.now);
            timer.set(lane.now + 50, lane.now);
            lane.advanceTo(lane.now + 200);
        }
        assertThat(lane.timers).hasSize(1);
    }

    @Test
    void aLoopRunsOnceMoreBeforeALongPause() {
        timer.set(50, 0);
        timer.set(NEVER, 0);
        lane.advanceTo(1_000);
        assertThat(wakeUps).containsExactly(50L);
    }

    @Test
    void theLastTimeIsKeptIfTimersFireLateAndInAnyOrder() {
        Random random = new Random(1);
        int latenessMax = 10;
        lane.now = -1_000;
        for (int run = 0; run < 10_000; run++) {
            lane.lateness = random.nextInt(latenessMax + 1);
            long dueAt = lane.now + random.nextInt(40);
            wakeUps.clear();
            timer.set(dueAt, lane.now);
            lane.advanceTo(lane.now + random.nextInt(random.nextBoolean() ? 3 : 50));
            assertThat(wakeUps).allMatch(at -> at >= dueAt);
            if (lane.now >= dueAt + latenessMax) {
                assertThat(wakeUps).anyMatch(at -> at <= dueAt + latenessMax);
            }
        }
    }

    private static final class ManualLane implements Host.Lane {
        private record Timed(long at, Runnable task) {}

        private final PriorityQueue<Timed> timers = new PriorityQueue<>(Comparator.comparingLong(Timed::at));
        long now;
        long lateness;
        int created;

        void advanceTo(long end) {
            while (!timers.isEmpty() && timers.element().at() <= end) {
                now = timers.element().at();
                timers.remove().task().run();
            }
            now = end;
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            created++;
            timers.add(new Timed(now + delayNanos + lateness, task));
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void close() {}
    }
}
