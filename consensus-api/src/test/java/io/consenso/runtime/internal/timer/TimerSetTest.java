// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.runtime.proto.SnapshotHeader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Lists the timers in the heap, and counts how often it compares their names. */
class TimerSetTest {
    private static final int COUNT = 1 << 14;

    /** The height of a red-black tree with that many names. */
    private static final int DEPTH_MAX = 2 * 14;

    private static final int PAGE = 256;

    private long comparisons;
    private long nextNumber;
    private final TimerSet set = new TimerSet((left, right) -> {
        comparisons++;
        return TimerSet.compareAsUtf8(left, right);
    });

    @Test
    void aPageCostsOneSearchAlsoBetweenChanges() {
        List<String> names = fill();
        List<String> listed = new ArrayList<>(page("", null));
        while (listed.size() < COUNT) {
            set(names.get(COUNT - listed.size()));
            comparisons = 0;
            List<String> page = page("", listed.getLast());
            assertThat(comparisons).isBetween(1L, 2L * DEPTH_MAX);
            assertThat(page).hasSize(PAGE);
            listed.addAll(page);
        }
        assertThat(listed).isEqualTo(names.stream().sorted().toList());
    }

    @Test
    void namesAreComparedOnlyAfterAListing() {
        fill().forEach(set::remove);
        assertThat(comparisons).isZero();

        assertThat(page("", null)).isEmpty();
        set.clear();
        comparisons = 0;
        assertThat(fill()).hasSize(COUNT);
        assertThat(comparisons).isZero();
    }

    @Test
    void aPageHasTheOrderOfUtf8AndEndsWithThePrefix() {
        List.of("b\uD83D\uDE00", "c", "b\uFFFD", "b@", "b", "a").forEach(this::set);

        assertThat(page("b", null)).containsExactly("b", "b@", "b\uFFFD", "b\uD83D\uDE00");
        assertThat(page("b", "")).isEqualTo(page("b", null));
        assertThat(page("b", "b")).containsExactly("b@", "b\uFFFD", "b\uD83D\uDE00");
        assertThat(page("b", "c")).isEmpty();
        // UTF-8 has a question mark in place of an unpaired surrogate.
        assertThat(page("b", "b\uD83D")).isEqualTo(page("b", "b?"));
    }

    @Test
    void aListingChangesNeitherAnUndoNorASnapshot() throws IOException {
        TimerSet unlisted = new TimerSet();
        for (TimerSet each : List.of(set, unlisted)) {
            each.put(timer("c", 0));
            each.put(timer("b", 1));
            each.put(timer("a", 2));
            each.commit();
            each.remove("c");
            each.put(timer("b", 3));
            each.put(timer("d", 4));
        }
        assertThat(page("", null)).containsExactly("a", "b", "d");

        set.rollBack();
        unlisted.rollBack();

        assertThat(page("", null)).containsExactly("a", "b", "c");
        assertThat(stored(set)).isEqualTo(stored(unlisted));
    }

    private static Bytes stored(TimerSet timers) throws IOException {
        var out = new ByteArrayOutputStream();
        SnapshotHeader.Builder header = SnapshotHeader.newBuilder();
        timers.capture(header);
        header.build().writeTo(out);
        timers.digestible().writeTo(out);
        return Bytes.wrap(out.toByteArray());
    }

    private static Timer timer(String name, long number) {
        return new Timer(name, Timer.Kind.LOG_TIME, 0, number, 0, 0, Bytes.EMPTY);
    }

    private List<String> fill() {
        List<String> names = IntStream.range(0, COUNT).mapToObj(i -> "t" + i).toList();
        names.forEach(this::set);
        return names;
    }

    private void set(String name) {
        set.put(timer(name, nextNumber++));
        set.commit();
    }

    private List<String> page(String prefix, @Nullable String after) {
        List<String> page = new ArrayList<>();
        set.named(prefix, after, PAGE).forEachRemaining(timer -> page.add(timer.name()));
        return page;
    }
}
