// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** RocksDB accepts rows in any order, so only this test notices a wrong one. */
class BufferedRowsTest {
    private static final byte[] PARTS = {0, 0, 0, 0, 1, 127, -128, -1};

    @Test
    void sortsTheLastWriteToEachKey() {
        var random = new SplittableRandom(1);
        for (int count = 1; count < 300; count++) {
            var buffered = new BufferedRows();
            var model = new TreeMap<byte[], Row>(Arrays::compareUnsigned);
            int common = random.nextInt(10);
            int lengthMax = random.nextInt(14);
            for (int i = 0; i < count; i++) {
                byte[] key = new byte[common + random.nextInt(lengthMax + 1)];
                for (int at = common; at < key.length; at++) {
                    key[at] = PARTS[random.nextInt(PARTS.length)];
                }
                var row = new Row(key, null);
                buffered.add(row);
                model.put(key, row);
            }
            assertThat(buffered.sorted())
                    .zipSatisfy(model.values(), (row, last) -> assertThat(row).isSameAs(last));
        }
    }

    @Test
    void passesEachRowOnceAndFindsItUntilTheEnd() {
        var buffered = new BufferedRows();
        for (byte key = 9; key >= 0; key--) {
            buffered.add(new Row(new byte[] {key}, null));
        }
        long threeRows = buffered.heapBytes() / 10 * 3;
        List<List<Row>> slices = new ArrayList<>();
        while (!buffered.passSlice(threeRows, slices::add)) {
            assertThat(buffered.find(new byte[] {0})).isNotNull();
        }

        assertThat(slices).map(List::size).containsExactly(3, 3, 3, 1);
        assertThat(slices.stream().flatMap(List::stream)).isEqualTo(buffered.sorted());
    }
}
