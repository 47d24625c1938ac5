// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;

final class CurrentStateTest {
    @RepeatedTest(10)
    void showsTheStateAfterAllPublishedChangesAndNoStagedOne(RepetitionInfo repetition) {
        Random random = new Random(repetition.getCurrentRepetition());
        CurrentState current = new CurrentState();
        LogState staged = LogState.EMPTY;
        LogState published = staged;
        int appends = 0;
        for (int step = 0; step < 300; step++) {
            Log.Batch batch = batch(random, staged.last(), 1 + step / 40);
            staged = staged.with(batch);
            appends += current.stage(batch) ? 1 : 0;
            if (random.nextBoolean()) {
                current.publish();
                published = staged;
            }
            assertThat(content(current.get())).isEqualTo(content(published));
            assertThat(current.last()).isEqualTo(published.last());
            assertThat(current.floor()).isEqualTo(published.floor());
            assertThat(current.floorIndex()).isEqualTo(published.floor().index());
            assertThat(current.hardState()).isEqualTo(published.hardState());
        }
        assertThat(appends).isBetween(100, 280);
    }

    private static Log.Batch batch(Random random, long last, long epoch) {
        List<Entry> entries = new ArrayList<>();
        long index = random.nextInt(10) == 0 ? near(random, last) : last + 1;
        for (int count = random.nextInt(4); count > 0; count--) {
            entries.add(new Entry(index, epoch, Entry.Kind.NOOP, Bytes.EMPTY));
            index += random.nextInt(20) == 0 ? 2 : 1;
        }
        return new Log.Batch(
                random.nextInt(3) == 0 ? Optional.of(Bytes.ofLong(random.nextLong())) : Optional.empty(),
                random.nextInt(15) == 0 ? OptionalLong.of(near(random, last)) : OptionalLong.empty(),
                entries,
                random.nextInt(15) == 0 ? Optional.of(new LogPosition(near(random, last), 1)) : Optional.empty());
    }

    private static long near(Random random, long last) {
        return Math.max(1, last - 6 + random.nextInt(10));
    }

    private static List<Object> content(LogState state) {
        List<Long> epochs = LongStream.rangeClosed(state.floor().index(), state.last() + 1)
                .map(state.runs()::epochAt)
                .boxed()
                .toList();
        return List.of(
                Optional.ofNullable(state.hardState()),
                state.floor(),
                state.runs().count(),
                epochs);
    }
}
