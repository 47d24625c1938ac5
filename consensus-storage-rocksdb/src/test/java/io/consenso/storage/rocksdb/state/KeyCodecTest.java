// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyCodecTest {
    private enum State {
        READY,
        DONE
    }

    private enum Reordered {
        DONE,
        READY
    }

    private record Pair(String text, long number) {}

    private record Each(
            boolean flag,
            byte tiny,
            short small,
            int medium,
            double real,
            Bytes bytes,
            UUID id,
            Instant time,
            LocalDate day,
            State state,
            Pair inner) {}

    private record Chain(Chain next) {}

    private static <K> void assertAscending(Class<K> type, List<K> keys) {
        KeyCodec<K> codec = KeyCodec.of(type);
        List<byte[]> encoded =
                keys.stream().map(key -> codec.encode(key).toArray()).toList();
        assertThat(encoded.stream().map(Bytes::wrap).map(codec::decode)).containsExactlyElementsOf(keys);
        for (int i = 1; i < keys.size(); i++) {
            byte[] lower = encoded.get(i - 1);
            assertThat(Arrays.compareUnsigned(lower, encoded.get(i)))
                    .as("%s", keys.get(i))
                    .isNegative();
            assertThat(Arrays.mismatch(lower, encoded.get(i))).as("no prefix").isLessThan(lower.length);
        }
    }

    @Test
    void keysSortAsTheirFields() {
        assertAscending(boolean.class, List.of(false, true));
        assertAscending(byte.class, List.of(Byte.MIN_VALUE, (byte) -1, (byte) 0, Byte.MAX_VALUE));
        assertAscending(short.class, List.of(Short.MIN_VALUE, (short) -1, (short) 0, Short.MAX_VALUE));
        assertAscending(int.class, List.of(Integer.MIN_VALUE, -256, -1, 0, 255, 256, Integer.MAX_VALUE));
        assertAscending(Long.class, List.of(Long.MIN_VALUE, -1L, 0L, 1L << 32, Long.MAX_VALUE));
        assertAscending(double.class, List.of(Double.NEGATIVE_INFINITY, -2.5, -1.0, -0.0, 0.0, 1.0, Double.NaN));
        assertAscending(State.class, List.of(State.READY, State.DONE));
        assertAscending(UUID.class, List.of(new UUID(0, 1), new UUID(0, -1), new UUID(1, 0), new UUID(-1, 0)));
        assertAscending(LocalDate.class, List.of(LocalDate.MIN, LocalDate.EPOCH, LocalDate.MAX));
        assertAscending(Instant.class, List.of(Instant.MIN, Instant.ofEpochMilli(-1), Instant.EPOCH, Instant.MAX));
        assertAscending(
                Bytes.class,
                List.of(
                        Bytes.EMPTY,
                        Bytes.of((byte) 0),
                        Bytes.of((byte) 0, (byte) 1),
                        Bytes.of((byte) 0, (byte) -1),
                        Bytes.of((byte) 1),
                        Bytes.of((byte) -1)));
        assertAscending(
                Pair.class, List.of(new Pair("a", -1), new Pair("a", Long.MAX_VALUE), new Pair("a\0", Long.MIN_VALUE)));
    }

    @Test
    void textsWithAnyCharsSortAsStrings() {
        List<String> chars = "\0\1\177\200\u07ff\u0800\ud83d\ude00\ue000\uffff"
                .chars()
                .mapToObj(next -> String.valueOf((char) next))
                .toList();
        assertAscending(
                String.class,
                Stream.concat(
                                chars.stream(),
                                chars.stream().flatMap(one -> chars.stream().map(two -> one + two)))
                        .sorted()
                        .toList());
    }

    /** Users store these bytes. */
    @Test
    void theEncodingNeverChanges() {
        var key = new Each(
                true,
                (byte) -1,
                (short) 2,
                3,
                -1.0,
                Bytes.of((byte) 0, (byte) 7),
                new UUID(4, 5),
                Instant.ofEpochSecond(6, 7),
                LocalDate.ofEpochDay(8),
                State.DONE,
                new Pair("\u00e4", -2));

        assertThat(HexFormat.of().formatHex(KeyCodec.of(Each.class).encode(key).toArray()))
                .isEqualTo("81" + "7f" + "8002" + "80000003" + "400fffffffffffff" + "00ff070001"
                        + "00000000000000040000000000000005" + "800000000000000680000007" + "8000000000000008"
                        + "80019b82" + "c3a40001" + "7ffffffffffffffe");
    }

    @Test
    void mistakesAreNamed() {
        Table<Pair, Long> table = Table.of("t", Pair.class, Codec.LONG);
        Bytes ready = KeyCodec.of(State.class).encode(State.READY);
        KeyCodec<Pair> pairs = KeyCodec.of(Pair.class);

        assertThatThrownBy(() -> KeyCodec.of(Reordered.class).decode(ready)).hasMessageContaining("only at the end");
        assertThatThrownBy(() -> KeyCodec.of(Chain.class)).hasMessageContaining("cannot be part of a key");
        assertThatThrownBy(() -> table.where(5)).hasMessage("Pair.text needs a value of the type String, not Integer");
        assertThatThrownBy(() -> table.where("a", 1).below(2)).hasMessageContaining("no field number 3");
        assertThatThrownBy(() -> table.where("a").startingWith(2)).hasMessageContaining("only a String or Bytes");
        assertThatThrownBy(() -> ScriptedMachine.A.where("a")).hasMessageContaining("a codec gives them");
        assertThatThrownBy(
                        () -> table.index("i", long.class, value -> value).all().from(new Pair("", 0)))
                .hasMessageContaining("not in the order of the table's keys");
        Bytes whole = pairs.encode(new Pair("a\0", 1));
        for (int length = 0; length < whole.length(); length++) {
            Bytes start = whole.slice(0, length);
            assertThatThrownBy(() -> pairs.decode(start)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void aPrefixOfATextSelectsLongerOnes() {
        Table<String, Long> table = Table.of("t", String.class, Codec.LONG);

        assertThat(table.prefix("a").keys().contains(table.encodeKey("ab"))).isTrue();
        assertThat(table.where("a").keys().contains(table.encodeKey("ab"))).isFalse();
    }
}
