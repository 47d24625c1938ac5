// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.transport.netty.internal.connection.Receivers.Subscription;
import io.consenso.transport.netty.internal.wire.WireFormat;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeaderTableTest {
    @ParameterizedTest
    @ValueSource(ints = {4, 8, 16, 120})
    void findsExactlyWhatWasAddedAndNotRemoved(int groups) {
        Random random = new Random(groups);
        HeaderTable table = new HeaderTable();
        Subscription[] added = new Subscription[groups];
        String prefix = "g" + random.nextInt();
        byte[][] headers = new byte[groups][];
        Arrays.setAll(headers, group -> WireFormat.header(prefix + group).toArray());
        for (int step = 0; step < 1000; step++) {
            int group = random.nextInt(groups);
            if (added[group] == null) {
                added[group] = new Subscription(prefix + group, (_, _) -> {});
                table.add(added[group]);
            } else if (random.nextInt(3) == 0) {
                table.remove(added[group]);
                added[group] = null;
            }
            assertThat(Arrays.stream(headers)
                            .map(header -> table.find(Arrays.copyOf(header, 30), header.length))
                            .toArray())
                    .isEqualTo(added);
        }
    }
}
