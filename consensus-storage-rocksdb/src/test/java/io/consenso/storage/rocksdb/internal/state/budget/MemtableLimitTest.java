// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.storage.rocksdb.internal.state.budget.MemtableLimit.Memtable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemtableLimitTest {
    private final MemtableLimit limit = new MemtableLimit(64_000, 32_000);

    /** One table. A flush ends after it has been measured {@code looksOfFlush} times. */
    private final class Fake implements MemtableLimit.Database {
        private final MemtableLimit.Account account = limit.open(this);
        private final List<Long> files = new ArrayList<>();
        private long bytes;
        private long flushing;
        private int looksLeft;
        private int looksOfFlush;
        private boolean isStalled;

        void write(long more) {
            bytes += more;
            account.written(2 * more);
        }

        @Override
        public List<Memtable> memtables() {
            flushing = looksLeft-- > 0 ? flushing : 0;
            return List.of(new Memtable(bytes, flushing, this::flush));
        }

        private boolean flush() {
            if (!isStalled) {
                files.add(bytes);
                flushing += bytes;
                looksLeft = looksOfFlush;
                bytes = 0;
            }
            return !isStalled;
        }
    }

    private List<Fake> written(int count, long bytes) {
        List<Fake> all = Stream.generate(Fake::new).limit(count).toList();
        all.forEach(one -> one.write(bytes));
        return all;
    }

    private static long sum(List<Fake> all) {
        return all.stream().mapToLong(one -> one.bytes).sum();
    }

    @Test
    void idleDatabasesGiveWayToABusyOne() {
        List<Fake> idle = written(200, 270);
        Fake busy = new Fake();
        for (int i = 0; i < 3_000; i++) {
            busy.write(100);
            assertThat(sum(idle) + busy.bytes).isLessThanOrEqualTo(64_000);
        }
        assertThat(busy.files).hasSizeGreaterThan(8);
        assertThat(busy.files.subList(1, busy.files.size())).allMatch(bytes -> bytes > 28_000 && bytes <= 32_100);
    }

    @Test
    void manyBusyDatabasesFlushMoreThanTheirShare() {
        List<Fake> all = written(200, 10);
        for (int i = 0; i < 200; i++) {
            all.forEach(one -> one.write(10));
            assertThat(sum(all)).isLessThanOrEqualTo(64_000);
        }
        assertThat(all).allSatisfy(one -> assertThat(one.files).isNotEmpty().allMatch(bytes -> bytes >= 280));
    }

    @Test
    void aStalledDatabaseStopsNoOther() {
        Fake stalled = written(1, 30_000).getFirst();
        stalled.isStalled = true;
        List<Fake> others = written(4, 10_000);

        assertThat(stalled.bytes + sum(others)).isLessThanOrEqualTo(64_000);
    }

    @Test
    void writersWaitWhileFlushesAreBehind() {
        List<Fake> all = written(6, 1);
        for (Fake one : all) {
            one.looksOfFlush = 20;
            one.write(31_000);
        }
        assertThat(sum(all) + all.stream().mapToLong(one -> one.flushing).sum()).isLessThanOrEqualTo(96_000);
        assertThat(all.get(3).account.waitedNanos()).isPositive();
    }

    @Test
    void aClosedDatabaseTakesNothing() {
        written(2, 15_000).forEach(one -> one.account.close());

        assertThat(written(2, 27_000)).allMatch(one -> one.files.isEmpty());
    }
}
