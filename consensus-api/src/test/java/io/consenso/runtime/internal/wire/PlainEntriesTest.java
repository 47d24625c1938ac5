// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.spi.MalformedFrameException;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The generated code is the reference. */
class PlainEntriesTest {
    private final Random random = new Random(1);

    private long number() {
        return random.nextInt(5) == 0 ? 0 : random.nextLong() >>> random.nextInt(Long.SIZE);
    }

    private Work work() {
        List<CommandBlock> blocks = Stream.generate(() -> CommandBlock.of(
                        number(), number(), number(), (int) number(), Bytes.wrap(new byte[random.nextInt(200)])))
                .limit(random.nextInt(6))
                .toList();
        return new Work(number(), number(), blocks, number() % 2 == 0 ? Bytes.EMPTY : Bytes.ofLong(number()));
    }

    @Test
    void writesTheSameBytesAndReadsThem() throws MalformedFrameException {
        int read = 0;
        for (int i = 0; i < 2_000; i++) {
            Work work = work();
            Bytes entry = EntryCodec.encodeAnyForm(work);
            assertThat(PlainEntries.encode(work)).isEqualTo(entry);
            read += readsTheSameOrNothing(entry) ? 1 : 0;
        }
        assertThat(read).isGreaterThan(1_500);
    }

    @Test
    void readsNoChangedEntryDifferently() throws MalformedFrameException {
        int read = 0;
        for (int i = 0; i < 20_000; i++) {
            byte[] entry = EntryCodec.encodeAnyForm(work()).toArray();
            entry[random.nextInt(Math.min(entry.length, 60))] = (byte) random.nextInt();
            int length = random.nextInt(4) == 0 ? random.nextInt(entry.length) : entry.length;
            read += readsTheSameOrNothing(Bytes.wrap(entry, 0, length)) ? 1 : 0;
        }
        assertThat(read).isBetween(1_000, 19_000);
    }

    private static boolean readsTheSameOrNothing(Bytes entry) throws MalformedFrameException {
        EntryCodec.Batch plain = PlainEntries.decode(entry);
        if (plain != null) {
            assertThat(plain).isEqualTo(EntryCodec.decodeAnyForm(entry));
        }
        return plain != null;
    }
}
