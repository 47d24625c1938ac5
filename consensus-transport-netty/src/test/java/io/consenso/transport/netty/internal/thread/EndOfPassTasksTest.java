// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.thread;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.LendingThread;
import io.consenso.transport.netty.Await;
import io.consenso.transport.netty.Cluster;
import io.consenso.transport.netty.FakePeer;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.NoLeaks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the tasks that run at the end of a pass over the sockets. */
@ExtendWith(NoLeaks.class)
class EndOfPassTasksTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();
    private Cluster cluster;
    private NettyTransport b;
    private FakePeer a;

    @BeforeEach
    void open() throws IOException {
        cluster = new Cluster(List.of(A, B));
        b = cluster.startAlone(B, options -> options);
        a = FakePeer.connected(b.localAddress(), "a", "b");
        Await.sure("connected", () -> b.isConnected(A));
    }

    @AfterEach
    void close() throws IOException {
        release.complete(true);
        a.close();
        cluster.close();
    }

    private static LendingThread thread() {
        return (LendingThread) Thread.currentThread();
    }

    private void sendTogether(String group, int count) throws IOException {
        Bytes frame = Bytes.wrap(FakePeer.frameBytes(group, Bytes.EMPTY));
        a.raw(Bytes.concat(Collections.nCopies(count, frame)).toArray());
    }

    private void requireTasksAfterFrames() throws IOException {
        b.subscribe("g", (_, _) -> {
            events.add("frame");
            thread().afterPass(() -> {
                b.send("g", A, Frame.of());
                thread().afterPass(() -> events.add(b.stats().framesSent() + " sent"));
                events.add("task");
            });
        });
        sendTogether("g", 2);
        Await.sure("all are sent", () -> b.stats().framesSent() == 2);
        assertThat(events).containsExactly("frame", "frame", "task", "task", "0 sent", "0 sent");
    }

    @Test
    void tasksRunAfterAllFramesAndBeforeAnyWrite() throws IOException {
        requireTasksAfterFrames();
    }

    @Test
    void theSubstituteOfABlockedThreadHasPassesToo() throws IOException {
        lend(release::join);
        requireTasksAfterFrames();
    }

    @Test
    void aLentThreadIsInNoPass() {
        lend(() -> events.add("accepted: " + thread().afterPass(() -> events.add("task"))));
        Await.sure("it has asked", () -> !events.isEmpty());
        assertThat(events).containsExactly("accepted: false");
    }

    /** Returns when the task has begun. The event loop is ready to lend its thread shortly after its start. */
    private void lend(Runnable task) {
        AtomicBoolean isLent = new AtomicBoolean();
        AtomicBoolean hasBegun = new AtomicBoolean();
        b.subscribe("lend", (_, _) -> {
            if (!isLent.get()) {
                isLent.set(thread().lend(() -> {
                    hasBegun.set(true);
                    task.run();
                }));
            }
        });
        Await.sure("the thread is lent", () -> {
            try {
                sendTogether("lend", 1);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
            return hasBegun.get();
        });
    }

    @Test
    void tasksKeepTheirOrderWhateverThrows() {
        EndOfPassTasks pass = new EndOfPassTasks();
        List<Integer> ran = new ArrayList<>();
        assertThat(pass.add(() -> ran.add(-1))).isFalse();
        pass.begin();
        IntStream.range(0, 300)
                .forEach(i -> pass.add(() -> {
                    ran.add(i);
                    pass.add(() -> ran.add(300 + i));
                    throw new OutOfMemoryError("thrown by the test");
                }));
        pass.end();
        assertThat(pass.add(() -> ran.add(-1))).isFalse();
        pass.begin();
        pass.end();
        assertThat(ran).isEqualTo(IntStream.range(0, 600).boxed().toList());
    }
}
