// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SurroundingsTest {
    private final Thread thread = Thread.currentThread();
    private final ClassLoader own = thread.getContextClassLoader();
    private final ClassLoader application = new ClassLoader() {};
    private final Surroundings surroundings = captureWith(application);

    private static Surroundings captureWith(ClassLoader loader) {
        return Surroundings.capture().call(() -> {
            Thread.currentThread().setContextClassLoader(loader);
            return Surroundings.capture();
        });
    }

    private static List<Object> lookAndSpoil() {
        Thread current = Thread.currentThread();
        List<Object> found = List.of(current.getContextClassLoader(), current.isInterrupted());
        current.interrupt();
        current.setContextClassLoader(new ClassLoader() {});
        return found;
    }

    @AfterEach
    void clearInterrupt() {
        Thread.interrupted();
    }

    @Test
    void aCallSeesNothingOfItsCaller() {
        thread.interrupt();

        assertThat(surroundings.call(SurroundingsTest::lookAndSpoil)).containsExactly(application, false);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(thread.getContextClassLoader()).isSameAs(own);
    }

    @Test
    void aCallThatThrowsLeavesNothingBehind() {
        assertThatThrownBy(() -> surroundings.run(() -> {
                    throw new IOException(lookAndSpoil().toString());
                }))
                .isInstanceOf(IOException.class);

        assertThat(Thread.interrupted()).isFalse();
        assertThat(thread.getContextClassLoader()).isSameAs(own);
    }

    @Test
    void anAnswerLeavesNothingForTheNextOne() {
        List<Object> found = new ArrayList<>();
        for (String answer : List.of("first", "second")) {
            Surroundings.isolate((list, name) -> list.add(List.of(name, lookAndSpoil())), found, answer);
        }

        assertThat(found)
                .containsExactly(List.of("first", List.of(own, false)), List.of("second", List.of(own, false)));
    }

    @Test
    void aThreadOfTheApplicationLosesNoInterrupt() {
        surroundings.runKeepingInterrupt(SurroundingsTest::lookAndSpoil);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(thread.getContextClassLoader()).isSameAs(own);
    }

    @Test
    void eachTaskOfALaneAndEachIsolatedCallBeginsAnew() {
        List<List<Object>> found = new ArrayList<>();
        try (Host.Lane lane = surroundings.around(Host.system().lane("test"))) {
            for (int i = 0; i < 3; i++) {
                lane.execute(() -> {
                    Surroundings.isolate(() -> found.add(lookAndSpoil()));
                    found.add(lookAndSpoil());
                });
            }
        }

        assertThat(found).hasSize(6).containsOnly(List.of(application, false));
    }

    @Test
    void aThreadInheritsNothing() throws Exception {
        InheritableThreadLocal<String> local = new InheritableThreadLocal<>();
        FutureTask<String> reading = new FutureTask<>(local::get);
        FutureTask<Thread> creation = new FutureTask<>(() -> {
            local.set("of the caller");
            return surroundings.newThread("test", reading);
        });
        ThreadGroup callers = new ThreadGroup("callers");
        callers.setMaxPriority(Thread.MIN_PRIORITY);
        new Thread(callers, creation).start();

        Thread created = creation.get();

        assertThat(created.getThreadGroup()).isNotSameAs(callers);
        assertThat(created.getPriority()).isEqualTo(Thread.NORM_PRIORITY);
        assertThat(created.isDaemon()).isTrue();
        assertThat(created.getContextClassLoader()).isSameAs(application);
        created.start();
        assertThat(reading.get()).isNull();
    }

    @Test
    void whatIsCreatedApartThrowsOnTheCallingThread() {
        LinkageError error = new LinkageError("expected by the test");

        assertThatThrownBy(() -> surroundings.createApart(() -> {
                    throw error;
                }))
                .isSameAs(error);
    }
}
