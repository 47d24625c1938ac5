// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.ReadAheadStore;
import io.consenso.tests.fixtures.MemoryArchiveStore.Call;
import io.consenso.tests.fixtures.MemoryArchiveStore.Fault;
import java.io.IOException;
import java.io.InputStream;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReadAheadTest extends ArchiveFixture {
    private final ReadAheadStore reader = new ReadAheadStore(store);
    private final Queue<String> read = new ConcurrentLinkedQueue<>();
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private volatile Predicate<String> fails = _ -> false;
    private volatile long latencyNanos = 100_000;

    @BeforeEach
    void fill() throws IOException {
        for (int index = 1; index <= 300; index++) {
            append(index, index);
        }
        history = new Archive(reader).history("kv", FIRST);
        store.setFaults((call, key) -> {
            if (call != Call.GET) {
                return Fault.NONE;
            }
            read.add(key);
            threads.add(Thread.currentThread());
            for (long began = System.nanoTime(); System.nanoTime() - began < latencyNanos; ) {
                Thread.onSpinWait();
            }
            return fails.test(key) ? Fault.FAIL : Fault.NONE;
        });
    }

    @AfterEach
    void leavesNoThread() throws InterruptedException {
        reader.close();
        threads.remove(Thread.currentThread());
        assertThat(threads).hasSizeLessThanOrEqualTo(48);
        for (Thread thread : threads) {
            thread.join(60_000);
            assertThat(thread.isAlive()).isFalse();
        }
    }

    @Test
    void segmentsThatArriveOutOfOrderAreReadOnceAndInOrder() throws IOException {
        var later = new CompletableFuture<Boolean>().orTimeout(1, TimeUnit.MINUTES);
        fails = key -> {
            if (key.contains("-202-")) {
                later.complete(false);
            }
            return key.contains("-200-") && later.join();
        };
        assertThat(logAfter(0)).isEqualTo(entries(1, 300));
        assertThat(read).doesNotHaveDuplicates();
    }

    @Test
    void aStoreInTheHeapSeesOnlyTheCallingThread() throws IOException {
        latencyNanos = 0;
        assertThat(logAfter(0)).hasSize(300);
        assertThat(threads).containsOnly(Thread.currentThread());
    }

    @Test
    void aStoreThatRefusesOtherThreadsIsReadWhole() throws IOException {
        Thread caller = Thread.currentThread();
        fails = _ -> !Thread.currentThread().equals(caller);
        assertThat(logAfter(0)).isEqualTo(entries(1, 300));
    }

    @Test
    void onlyTheFailureOfANeededObjectCounts() throws IOException {
        fails = key -> key.contains("-201-");
        for (int index = 1; index <= 200; index++) {
            assertThat(history.entriesAfter(index - 1)).isEqualTo(entries(index, index));
        }
        assertThatThrownBy(() -> history.entriesAfter(200)).hasMessageContaining("unreachable");
        reader.close();
        assertThat(read).hasSizeLessThanOrEqualTo(201 + 48);
    }

    @Test
    void damageIsReportedAndAnotherCopyIsUsed() throws IOException {
        String key = store.keys("-150-").getFirst();
        store.damage(key);
        assertThat(ranges()).containsExactly("0-149");
        assertThat(threads).hasSizeGreaterThan(1);
        append(140, 220);
        assertThat(logAfter(0)).isEqualTo(entries(1, 300));
        assertThat(problems()).singleElement().asString().contains(key);
    }

    @Test
    void aSnapshotIsFetchedInParallelButItsHeaderAlone() throws IOException {
        String[] files = IntStream.range(0, 40).mapToObj(i -> "file " + i).toArray(String[]::new);
        snapshot(300, files);
        assertThat(newestSnapshot()).isEqualTo(String.join("", files));
        assertThat(threads).hasSizeGreaterThan(1);
        read.clear();
        try (InputStream in = history.snapshots().getFirst().open()) {
            assertThat(in.read()).isEqualTo('f');
        }
        reader.close();
        assertThat(read).filteredOn(key -> key.contains("/chunks/")).hasSize(1);
    }
}
