// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

final class JournalIndexTest {
    private static final int INDEXES = 150;
    private static final List<Segment> SEGMENTS =
            Stream.of("a", "b", "c").map(name -> new Segment(Path.of(name), 0)).toList();

    private final JournalIndex index = new JournalIndex();

    @RepeatedTest(12)
    void agreesWithAMapOfSingleEntries(RepetitionInfo repetition) {
        Random random = new Random(repetition.getCurrentRepetition());
        TreeMap<Long, JournalRun> model = new TreeMap<>();
        for (int step = 0; step < 300; step++) {
            long first = 1L + random.nextInt(INDEXES);
            Segment segment = SEGMENTS.get(random.nextInt(SEGMENTS.size()));
            switch (random.nextInt(16 * (1 + repetition.getCurrentRepetition() % 4))) {
                case 0 -> {
                    index.remove(first, Long.MAX_VALUE);
                    model.tailMap(first).clear();
                }
                case 1 -> {
                    index.remove(0, first - 1);
                    model.headMap(first).clear();
                }
                case 2 -> {
                    index.removeAll(Set.of(segment));
                    model.values().removeIf(run -> run.segment() == segment);
                }
                default -> {
                    JournalRun run = new JournalRun(first, first + random.nextInt(8), segment, step, 100 + step, 0);
                    index.visit(run.first(), run.last(), segment, run.at(), run.bytes());
                    addEntries(run, model);
                }
            }
            compare(model, segment);
        }
    }

    private static void addEntries(JournalRun run, Map<Long, JournalRun> entries) {
        for (long entry = run.first(); entry <= run.last(); entry++) {
            entries.put(entry, run.between(entry, entry));
        }
    }

    private void compare(Map<Long, JournalRun> model, Segment segment) {
        for (long entry = 0; entry <= INDEXES + 8; entry++) {
            JournalRun run = index.at(entry);
            assertThat(run == null ? null : run.between(entry, entry)).isEqualTo(model.get(entry));
        }
        Map<Long, JournalRun> inSegment = new TreeMap<>();
        index.runsIn(Set.of(segment)).forEach(run -> addEntries(run, inSegment));
        assertThat(List.copyOf(inSegment.values()))
                .isEqualTo(model.values().stream()
                        .filter(run -> run.segment() == segment)
                        .toList());
        Set<Segment> used = new HashSet<>();
        index.addSegmentsTo(used);
        assertThat(used)
                .isEqualTo(Set.copyOf(
                        model.values().stream().map(JournalRun::segment).toList()));
    }

    @Test
    void keepsTheLargestValuesOfARun() {
        long last = Long.MAX_VALUE - 1;
        JournalRun run = new JournalRun(
                last - JournalRun.ENTRIES_MAX + 1, last, SEGMENTS.getFirst(), Long.MAX_VALUE, Integer.MAX_VALUE, 0);
        index.put(run);
        assertThat(index.at(last)).isEqualTo(run);
        index.remove(0, last - 1);
        assertThat(index.at(last)).isEqualTo(run.between(last, last));
    }
}
