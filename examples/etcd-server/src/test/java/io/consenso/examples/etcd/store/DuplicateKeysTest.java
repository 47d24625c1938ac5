// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import static io.consenso.examples.etcd.store.Commands.delete;
import static io.consenso.examples.etcd.store.Commands.put;
import static io.consenso.examples.etcd.store.Commands.text;
import static io.consenso.examples.etcd.store.Commands.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.TxnRequest;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DuplicateKeysTest {
    private static final List<ByteString> KEYS =
            Stream.of("a", "a\0", "b", "c", "d", "e", "f").map(Commands::text).toList();

    @Test
    void aPutIsRefusedExactlyIfAClosedRangeDeletesItsKey() {
        Random random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            List<Message> operations = new ArrayList<>();
            ByteString key = any(random);
            boolean isDeleted = false;
            for (int i = random.nextInt(6); i > 0; i--) {
                ByteString end = List.of(ByteString.EMPTY, KeyRange.OPEN, any(random), any(random))
                        .get(random.nextInt(4));
                KeyRange range = new KeyRange(any(random), end);
                isDeleted |= !range.isOpen() && range.covers(key);
                Message delete = delete(range.key(), end);
                operations.add(random.nextBoolean() ? delete : transaction(List.of(delete)));
            }
            operations.add(put(key, "", 0));

            assertThat(catchThrowable(() -> Requests.requireValid(transaction(operations))) != null)
                    .as("%s", operations)
                    .isEqualTo(isDeleted);
        }
    }

    /** The check runs on the event loop. To compare each put with each delete would take a minute of CPU time. */
    @Test
    void theLargestTransactionIsCheckedWithoutComparingAllPairs() {
        TxnRequest request = (TxnRequest) tree(0, 1 << 16);

        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadCpuTime();
        Requests.requireValid(request);
        assertThat(Duration.ofNanos(threads.getCurrentThreadCpuTime() - before))
                .isPositive()
                .isLessThan(Duration.ofSeconds(10));
    }

    private static Message tree(int first, int count) {
        if (count == 1) {
            return first < 1 << 15 ? delete(text("d" + first), text("d" + first + "!")) : put(text("p" + first), "", 0);
        }
        return transaction(IntStream.range(0, 16)
                .mapToObj(i -> tree(first + i * count / 16, count / 16))
                .toList());
    }

    private static ByteString any(Random random) {
        return KEYS.get(random.nextInt(KEYS.size()));
    }
}
