// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.cli.internal.state.KeyText;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeyTextTest {
    private static final KeyText PAIR = KeyText.of("fields", "String show, Enum sale=FREE=SOLD");

    @Test
    void anyStoredKeyCanBeTypedBack() {
        Random random = new Random(1);
        byte[] alphabet = {0, 0, 1, 1, -1, -128, -61, -87, ',', '"', '\\', ' ', '0', 'x', '-', '\n'};
        List<KeyText> all = new ArrayList<>(List.of(
                PAIR, KeyText.of("", "Bytes a, String b"), KeyText.of("", "Double key"), KeyText.of("", "Future key")));
        Stream.of("utf8", "long", "custom", "").forEach(codec -> all.add(KeyText.of(codec, "")));
        for (int i = 0; i < 300; i++) {
            byte[] key = new byte[random.nextInt(9)];
            IntStream.range(0, key.length).forEach(at -> key[at] = alphabet[random.nextInt(alphabet.length)]);
            for (KeyText keys : all) {
                assertThat(keys.parse(ForeignText.line(keys.format(Bytes.wrap(key)))))
                        .isEqualTo(Bytes.wrap(key));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "a,b", "a b", "-a", "@a", "0x00", "raw:00", "\\\",", "\\\\", "\\n", "\\u0000", "\\ud800"})
    void quotesATextThatCouldBeMisread(String escaped) {
        String key = '"' + escaped + "\",SOLD";
        assertThat(PAIR.format(PAIR.parse(key))).isEqualTo(key);
    }

    @Test
    void showsAConstantWithoutANameInHex() {
        assertThat(KeyText.of("", "String a, Enum b").format(PAIR.parse("aida,SOLD")))
                .matches("aida,0x8001....");
    }

    @ParameterizedTest
    @ValueSource(strings = {"aida", "aida,", "aida,sold", "aida,SOLD,1", "\"aida,SOLD", "aida,\"SOLD", "raw:1"})
    void refusesWhatIsNoKey(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> PAIR.parse(text)).withMessageContaining("field");
    }
}
