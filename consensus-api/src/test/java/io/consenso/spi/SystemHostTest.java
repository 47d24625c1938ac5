// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class SystemHostTest {
    enum Kind {
        LANE,
        LIGHT_LANE;

        Host.Lane create() {
            return create(Host.system());
        }

        Host.Lane create(Host host) {
            return this == LANE ? host.lane("test") : host.lightLane("test");
        }
    }

    @Test
    void reportsTheVersionOfTheJdk() {
        assertThat(Host.system().jdkVersion())
                .isEqualTo(System.getProperty("java.version").split("-", -1)[0]);
    }

    @ParameterizedTest
    @EnumSource
    void tasksRunOneAtATimeAndInTheOrderOfEachThread(Kind kind) throws Exception {
        int threads = 4;
        int each = 5_000;
        List<int[]> seen = new ArrayList<>();
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger overlaps = new AtomicInteger();
        Host.Lane lane = kind.create();
        List<Thread> senders = new ArrayList<>();
        for (int t = 0; t < threads; t++) {
            int sender = t;
            senders.add(new Thread(() -> {
                for (int i = 0; i < each; i++) {
                    int number = i;
                    lane.execute(() -> {
                        overlaps.addAndGet(inside.getAndIncrement());
                        seen.add(new int[] {sender, number});
                        inside.decrementAndGet();
                    });
                }
            }));
        }
        senders.forEach(Thread::start);
        for (Thread sender : senders) {
            sender.join();
        }
        lane.close();
        assertThat(overlaps).hasValue(0);
        assertThat(seen).hasSize(threads * each);
        int[] next = new int[threads];
        for (int[] task : seen) {
            assertThat(task[1]).isEqualTo(next[task[0]]++);
        }
    }

    @ParameterizedTest
    @EnumSource
    void taskSubmittedByATaskRunsAfterIt(Kind kind) {
        List<String> order = new ArrayList<>();
        Host.Lane lane = kind.create();
        CountDownLatch done = new CountDownLatch(1);
        lane.execute(() -> {
            lane.execute(() -> {
                order.add("second");
                done.countDown();
            });
            order.add("first");
        });
        awaitQuietly(done);
        lane.close();
        assertThat(order).containsExactly("first", "second");
    }

    @ParameterizedTest
    @EnumSource
    void deferredTaskRunsOnAnotherThread(Kind kind) {
        Host.Lane lane = kind.create();
        CountDownLatch done = new CountDownLatch(1);
        Thread[] ranOn = new Thread[1];
        lane.defer(() -> {
            ranOn[0] = Thread.currentThread();
            done.countDown();
        });
        assertThat(awaitQuietly(done)).isTrue();
        assertThat(ranOn[0]).isNotSameAs(Thread.currentThread());
        lane.close();
    }

    @ParameterizedTest
    @EnumSource
    void laneContinuesAfterATaskThrows(Kind kind) {
        Host.Lane lane = kind.create();
        CountDownLatch done = new CountDownLatch(1);
        lane.execute(() -> {
            throw new IllegalStateException("expected by the test");
        });
        lane.execute(done::countDown);
        assertThat(awaitQuietly(done)).isTrue();
        lane.close();
    }

    @ParameterizedTest
    @EnumSource
    void delayedTaskDoesNotRunTooEarly(Kind kind) {
        Host.Lane lane = kind.create();
        CountDownLatch done = new CountDownLatch(1);
        long start = System.nanoTime();
        lane.after(TimeUnit.MILLISECONDS.toNanos(30), done::countDown);
        assertThat(awaitQuietly(done)).isTrue();
        assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(30));
        lane.close();
    }

    @ParameterizedTest
    @EnumSource
    void nothingRunsAfterCloseAndATaskMayClose(Kind kind) {
        Host.Lane lane = kind.create();
        CountDownLatch closedInside = new CountDownLatch(1);
        lane.execute(() -> {
            lane.close();
            closedInside.countDown();
        });
        assertThat(awaitQuietly(closedInside)).isTrue();
        lane.close();
        AtomicInteger ran = new AtomicInteger();
        lane.execute(ran::incrementAndGet);
        lane.close();
        assertThat(ran).hasValue(0);
    }

    /**
     * The heartbeats of all groups depend on timers, so a task that blocks must not delay the timers of other lanes.
     */
    @ParameterizedTest
    @EnumSource
    void blockedDelayedTaskDoesNotDelayOtherLanes(Kind kind) {
        Host.Lane blocked = kind.create();
        Host.Lane other = kind.create();
        CountDownLatch blocking = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        CountDownLatch done = new CountDownLatch(1);
        blocked.after(0, () -> {
            blocking.countDown();
            awaitQuietly(release);
        });
        assertThat(awaitQuietly(blocking)).isTrue();
        other.after(0, done::countDown);
        boolean isDone = awaitQuietly(done);
        release.countDown();
        blocked.close();
        other.close();
        assertThat(isDone).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void laneRecoversWhenNoThreadCanBeCreated(Kind kind) {
        AtomicInteger failures = new AtomicInteger(3);
        Host host = new SystemHost(task -> new Thread(task) {
            @Override
            public synchronized void start() {
                if (failures.getAndDecrement() > 0) {
                    throw new OutOfMemoryError("expected by the test: unable to create native thread");
                }
                super.start();
            }
        });
        Host.Lane lane = kind.create(host);
        List<Integer> ran = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            int number = i;
            lane.defer(() -> ran.add(number));
        }
        lane.close();
        assertThat(ran).containsExactly(0, 1, 2);
        assertThat(failures).hasNegativeValue();
    }

    /**
     * After a number of tasks, a light lane continues in the pool. The thread that started it must then wait in
     * {@code close()} like any other thread.
     */
    @ParameterizedTest
    @EnumSource
    void closeWaitsForTasksThatThisThreadStarted(Kind kind) throws Exception {
        Host.Lane lane = kind.create();
        CountDownLatch release = new CountDownLatch(1);
        AtomicBoolean isClosed = new AtomicBoolean();
        AtomicInteger ranLate = new AtomicInteger();
        Thread closer = new Thread(() -> {
            lane.execute(() -> {
                for (int i = 0; i < 40; i++) {
                    boolean isLast = i == 39;
                    lane.execute(() -> {
                        if (isLast) {
                            awaitQuietly(release);
                            ranLate.addAndGet(isClosed.get() ? 1 : 0);
                        }
                    });
                }
            });
            lane.close();
            isClosed.set(true);
        });
        closer.start();
        while (closer.getState() != Thread.State.TIMED_WAITING && closer.isAlive()) {
            Thread.onSpinWait();
        }
        release.countDown();
        closer.join();
        lane.close();
        assertThat(ranLate).hasValue(0);
    }

    @Test
    void lanesShareThreads() {
        AtomicInteger threads = new AtomicInteger();
        Host host = new SystemHost(task -> {
            threads.incrementAndGet();
            return new Thread(task);
        });
        CountDownLatch done = new CountDownLatch(10_000);

        for (int i = 0; i < 10_000; i++) {
            host.lane("test").execute(done::countDown);
        }

        assertThat(awaitQuietly(done)).isTrue();
        assertThat(threads).hasValueLessThan(500);
    }

    @Test
    void everyLaneRunsThoughAllOthersBlock() {
        CountDownLatch running = new CountDownLatch(200);

        for (int i = 0; i < 200; i++) {
            Kind.LANE.create().execute(() -> {
                running.countDown();
                awaitQuietly(running);
            });
        }

        assertThat(awaitQuietly(running)).isTrue();
    }

    @Test
    void anInterruptDoesNotReachAnotherLane() {
        AtomicInteger interrupted = new AtomicInteger();
        CountDownLatch done = new CountDownLatch(1_000);

        for (int i = 0; i < 1_000; i++) {
            Kind.LANE.create().execute(() -> {
                interrupted.addAndGet(Thread.currentThread().isInterrupted() ? 1 : 0);
                Thread.currentThread().interrupt();
                done.countDown();
            });
        }

        assertThat(awaitQuietly(done)).isTrue();
        assertThat(interrupted).hasValue(0);
    }

    @Test
    void anInterruptOfTheCallerDoesNotReachALightLaneAndIsKept() {
        AtomicBoolean wasInterrupted = new AtomicBoolean(true);
        try (Host.Lane lane = Kind.LIGHT_LANE.create()) {
            Thread.currentThread().interrupt();
            lane.execute(() -> wasInterrupted.set(Thread.currentThread().isInterrupted()));
        }

        assertThat(Thread.interrupted()).isTrue();
        assertThat(wasInterrupted).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void theThreadsEndWithTheLastLaneAndReturnForTheNextOne(Kind kind) {
        Queue<Thread> threads = new ConcurrentLinkedQueue<>();
        Host host = new SystemHost(task -> {
            Thread thread = new Thread(task);
            threads.add(thread);
            return thread;
        });
        Host.Lane _ = kind.create(host);

        for (int round = 0; round < 3; round++) {
            threads.clear();
            try (Host.Lane first = kind.create(host);
                    Host.Lane second = kind.create(host)) {
                first.defer(() -> {});
                second.after(Long.MAX_VALUE, () -> {});
            }
            assertThat(threads).isNotEmpty().noneMatch(Thread::isAlive);
        }
    }

    @ParameterizedTest
    @EnumSource
    void closingWithALimitLeavesABlockedTaskBehind(Kind kind) {
        Host.Lane lane = kind.create();
        CountDownLatch release = new CountDownLatch(1);
        CountDownLatch done = new CountDownLatch(1);
        lane.defer(() -> awaitQuietly(release));
        lane.defer(done::countDown);

        lane.close(TimeUnit.MILLISECONDS.toNanos(1));

        assertThat(done.getCount()).isOne();
        release.countDown();
        assertThat(awaitQuietly(done)).isTrue();
    }

    /** Runs its own work, then the tasks of lanes. */
    private static final class Lender extends Thread implements LendingThread {
        private final ArrayDeque<Runnable> lent = new ArrayDeque<>();
        private final Runnable work;

        Lender(Runnable work) {
            this.work = work;
        }

        @Override
        public boolean lend(Runnable task) {
            return lent.add(task);
        }

        @Override
        public void run() {
            work.run();
            while (!lent.isEmpty()) {
                lent.remove().run();
            }
        }
    }

    @Test
    void anIdleLaneBorrowsAThreadThatLendsItself() throws Exception {
        Host.Lane lane = Host.system().lane("test");
        List<String> ran = new ArrayList<>();
        Lender lender = new Lender(() -> {
            lane.execute(() -> ran.add("first on " + Thread.currentThread().getName()));
            lane.execute(() -> ran.add("second on " + Thread.currentThread().getName()));
            ran.add("own work");
        });
        lender.setName("lender");
        lender.start();
        lender.join();
        assertThat(ran).containsExactly("own work", "first on lender", "second on lender");
        lane.close();
    }

    @Test
    void aThreadMayCloseALaneThatHasBorrowedIt() throws Exception {
        Host.Lane lane = Host.system().lane("test");
        List<String> ran = new ArrayList<>();
        Lender lender = new Lender(() -> {
            lane.execute(() -> ran.add("task"));
            lane.close();
            ran.add("closed");
        });
        lender.start();
        lender.join();
        assertThat(ran).containsExactly("task", "closed");
    }

    private static boolean awaitQuietly(CountDownLatch latch) {
        try {
            return latch.await(60, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
