// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.thread;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.Host;
import io.consenso.transport.netty.Await;
import io.consenso.transport.netty.Cluster;
import io.consenso.transport.netty.NoLeaks;
import io.consenso.transport.netty.Recorder;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.ThreadPerTaskExecutor;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests that lanes run their tasks on the thread that has received a frame, and that this delays no other frame. */
@ExtendWith(NoLeaks.class)
class LendingEventLoopTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");

    private final Host.Lane lane = Host.system().lane("lane");
    private final Host.Lane other = Host.system().lane("other lane");
    private final Queue<Thread> ranOn = new ConcurrentLinkedQueue<>();
    private final CountDownLatch release = new CountDownLatch(1);
    private Cluster cluster;

    @BeforeEach
    void open() throws IOException {
        cluster = new Cluster(List.of(A, B)).connect(options -> options, A, B);
    }

    @AfterEach
    void close() {
        release.countDown();
        lane.close();
        other.close();
        cluster.close();
    }

    private void send(String group) {
        cluster.get(A).send(group, B, Frame.of(Bytes.EMPTY));
    }

    @Test
    void aTaskRunsOnTheThreadThatReceivedTheFrame() {
        AtomicInteger borrowed = new AtomicInteger();
        cluster.get(B).subscribe("g", (_, _) -> {
            Thread receiver = Thread.currentThread();
            lane.execute(() -> {
                borrowed.addAndGet(Thread.currentThread() == receiver ? 1 : 0);
                ranOn.add(Thread.currentThread());
            });
        });
        // The event loop is ready to lend its thread shortly after its start.
        Await.sure("a task is borrowed", () -> {
            send("g");
            return borrowed.get() > 10;
        });
    }

    @Test
    void aTaskThatBlocksStopsNeitherFramesNorOtherLanes() {
        cluster.get(B).subscribe("blocks", (_, _) -> {
            lane.execute(() -> {
                ranOn.add(Thread.currentThread());
                awaitRelease();
            });
            other.execute(() -> ranOn.add(Thread.currentThread()));
        });
        Recorder recorder = new Recorder();
        cluster.get(B).subscribe("g", recorder);
        for (int i = 0; i < 20; i++) {
            send("blocks");
        }
        Await.sure("the lanes run", () -> ranOn.size() == 21);
        cluster.get(A).send("g", B, Frame.of(Bytes.ofUtf8("a frame")));
        recorder.awaitFrame(Bytes.ofUtf8("a frame"));
        Recorder replies = new Recorder();
        cluster.get(A).subscribe("g", replies);
        cluster.get(B).send("g", A, Frame.of(Bytes.ofUtf8("a reply")));
        replies.awaitFrame(Bytes.ofUtf8("a reply"));
        release.countDown();
        Await.sure("the first lane continues", () -> ranOn.size() == 40);
        cluster.get(A).send("g", B, Frame.of(Bytes.ofUtf8("afterwards")));
        recorder.awaitFrame(Bytes.ofUtf8("afterwards"));
    }

    @Test
    void whatATaskLeavesOnTheThreadReachesNoReceiver() {
        ClassLoader left = new ClassLoader() {};
        AtomicInteger borrowed = new AtomicInteger();
        AtomicInteger spoiled = new AtomicInteger();
        cluster.get(B).subscribe("g", (_, _) -> {
            Thread receiver = Thread.currentThread();
            spoiled.addAndGet(receiver.isInterrupted() || left.equals(receiver.getContextClassLoader()) ? 1 : 0);
            lane.execute(() -> {
                borrowed.addAndGet(Thread.currentThread() == receiver ? 1 : 0);
                Thread.currentThread().interrupt();
                Thread.currentThread().setContextClassLoader(left);
            });
        });

        Await.sure("tasks are borrowed", () -> {
            send("g");
            return borrowed.get() > 10;
        });

        assertThat(spoiled).hasValue(0);
    }

    @Test
    void aTaskMayCloseTheTransport() {
        CountDownLatch closed = new CountDownLatch(1);
        cluster.get(B)
                .subscribe(
                        "g",
                        (_, _) -> lane.execute(() -> {
                            cluster.get(B).close();
                            closed.countDown();
                        }));
        send("g");
        Await.sure("close returns", () -> closed.getCount() == 0);
        Await.sure("the connection ends", () -> !cluster.get(A).isConnected(B));
    }

    @Test
    void tooManyTasksAtOncePauseTheLending() {
        AtomicLong nanos = new AtomicLong();
        var threads = new ThreadPerTaskExecutor(new LoopThread.Factory("crowded"));
        var loop = new LendingEventLoop(null, threads, NioIoHandler.newFactory(), nanos::get);
        try {
            Await.sure("the event loop is ready", () -> offer(loop, 1) == 1);
            assertThat(offer(loop, 4)).isEqualTo(4);
            assertThat(offer(loop, 5)).isEqualTo(4);

            nanos.set(TimeUnit.MILLISECONDS.toNanos(49));
            assertThat(offer(loop, 1)).isZero();
            nanos.set(TimeUnit.MILLISECONDS.toNanos(50));
            assertThat(offer(loop, 1)).isOne();
        } finally {
            Await.sure("the event loop ends", loop.shutdownGracefully(0, 0, TimeUnit.SECONDS)::isDone);
        }
    }

    /** Offers tasks in one pass. Returns how many were accepted, when they have run and the thread is back. */
    private static int offer(LendingEventLoop loop, int tasks) {
        AtomicInteger accepted = new AtomicInteger();
        AtomicInteger ran = new AtomicInteger();
        Runnable offering = () -> {
            for (int i = 0; i < tasks; i++) {
                accepted.addAndGet(((LoopThread) Thread.currentThread()).lend(ran::incrementAndGet) ? 1 : 0);
            }
        };
        Await.sure("the tasks are offered", loop.submit(offering)::isDone);
        Await.sure("the tasks run", () -> ran.get() == accepted.get());
        Await.sure("the thread is back", loop.submit(() -> {})::isDone);
        return accepted.get();
    }

    private void awaitRelease() {
        try {
            release.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
