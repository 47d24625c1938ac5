// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.MappedFuture;
import io.consenso.RequestFuture;
import io.consenso.Role;
import io.consenso.runtime.ReplicaListener;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Uses real threads without sleeping: blocked callbacks wait for a latch. */
final class CallbacksTest {
    private final List<Long> heard = new ArrayList<>();
    private final CountDownLatch release = new CountDownLatch(1);

    private final Callbacks callbacks = new Callbacks("test", Host.system(), List.of(new ReplicaListener() {
        @Override
        public void onRole(Role role, long epoch) {
            heard.add(epoch);
            throw new AssertionError("expected by the test");
        }

        @Override
        public void onHalted(Throwable cause) {
            await(release);
        }
    }));

    @Test
    void futuresFailWhileActionsOnOthersBlock() throws Exception {
        List<CompletableFuture<String>> blocking = new ArrayList<>();
        CountDownLatch blocked = new CountDownLatch(7);
        for (int i = 0; i < 7; i++) {
            CompletableFuture<String> future = new CompletableFuture<>();
            var _ = future.whenComplete((_, _) -> {
                blocked.countDown();
                await(release);
            });
            blocking.add(future);
        }
        blocking.forEach(future -> callbacks.fail(future, new IllegalStateException("expected by the test")));
        CompletableFuture<String> other = new CompletableFuture<>();
        callbacks.fail(other, new IllegalStateException("in time"));
        assertThatThrownBy(() -> other.get(60, TimeUnit.SECONDS)).hasMessageContaining("in time");
        // The last workers start together, so the one of the other future can be the first to run.
        assertThat(blocked.await(60, TimeUnit.SECONDS)).isTrue();
        release.countDown();
        callbacks.close();
    }

    @Test
    void aThreadThatWaitsForAFuturePassesLanesThatAllBlock() {
        IntStream.range(0, 300).forEach(_ -> callbacks.complete(() -> await(release)));
        // This callback goes unnoticed, so it blocks a spare lane.
        CompletableFuture<String> combined = new RequestFuture<>();
        var _ = CompletableFuture.allOf(combined).whenComplete((_, _) -> await(release));
        callbacks.fail(combined, new IllegalStateException("expected by the test"));
        CompletableFuture<String> request = new RequestFuture<>();
        CompletableFuture<Integer> typed = MappedFuture.of(request, String::length);
        callbacks.fail(request, new IllegalStateException("in time"));
        assertThatThrownBy(() -> typed.get(60, TimeUnit.SECONDS)).hasMessageContaining("in time");
        release.countDown();
        callbacks.close();
    }

    @Test
    void listenerThatThrowsReceivesLaterEventsInOrder() {
        for (long epoch = 1; epoch <= 5; epoch++) {
            long now = epoch;
            callbacks.tell(listener -> listener.onRole(Role.FOLLOWER, now));
        }
        callbacks.close();
        assertThat(heard).containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void blockedListenerDelaysNoFuture() {
        callbacks.tell(listener -> listener.onHalted(new IllegalStateException("expected by the test")));
        CompletableFuture<String> future = new CompletableFuture<>();
        callbacks.fail(future, new IllegalStateException("in time"));
        assertThatThrownBy(() -> future.get(60, TimeUnit.SECONDS)).hasMessageContaining("in time");
        release.countDown();
        callbacks.close();
    }

    @Test
    void actionsRunOnTheCallingThreadOnlyAfterClose() {
        CompletableFuture<String> future = new CompletableFuture<>();
        CompletableFuture<Thread> ranOn = future.handle((_, _) -> Thread.currentThread());
        callbacks.fail(future, new IllegalStateException("expected by the test"));
        callbacks.close();
        assertThat(ranOn.join()).isNotSameAs(Thread.currentThread());
        CompletableFuture<String> late = new CompletableFuture<>();
        callbacks.fail(late, new IllegalStateException("expected by the test"));
        assertThat(late).isCompletedExceptionally();
    }

    @Test
    void closeReturnsWhileAListenerAndAnActionBlock() {
        callbacks.tell(listener -> listener.onHalted(new IllegalStateException("expected by the test")));
        callbacks.complete(() -> await(release));
        CompletableFuture<String> behind = new CompletableFuture<>();
        callbacks.fail(behind, new IllegalStateException("in time"));

        callbacks.close(new CloseWait(Host.system(), Duration.ZERO));

        assertThatThrownBy(() -> behind.get(60, TimeUnit.SECONDS)).hasMessageContaining("in time");
        release.countDown();
    }

    @Test
    void anActionLeavesNothingBehindForTheNextOne() {
        ClassLoader other = new ClassLoader() {};
        List<Boolean> isSpoiled = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 100; i++) {
            callbacks.complete(() -> {
                Thread thread = Thread.currentThread();
                isSpoiled.add(thread.isInterrupted() || other.equals(thread.getContextClassLoader()));
                thread.interrupt();
                thread.setContextClassLoader(other);
            });
        }

        callbacks.close();

        assertThat(isSpoiled).hasSize(100).containsOnly(false);
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(5, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
