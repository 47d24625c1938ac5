// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuantitiesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1500       | PT1.5S
            +5         | PT0.005S
            0          | PT0S
            500ms      | PT0.5S
            500 MS     | PT0.5S
            1.5s       | PT1.5S
            .5s        | PT0.5S
            200µs      | PT0.0002S
            7ns        | PT0.000000007S
            2 MIN      | PT2M
            1h30m      | PT1H30M
            1d 2h 3s   | PT26H3S
            10 seconds | PT10S
            pt1m       | PT1M
            """)
    void durationsAreRead(String text, Duration expected) {
        assertThat(Quantities.parseDuration(" " + text + "\r", TimeUnit.MILLISECONDS))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                   | empty
            -1s                  | negative
            PT-1S                | negative
            1,5s                 | no comma
            1.000                | 1.000 has no unit
            1m30                 | 30 has no unit
            1 000ms              | 1 has no unit
            1w                   | unit is unknown
            1MiB                 | unit is unknown
            1s1s                 | smaller than the one before
            fast                 | a number is expected
            P1M                  | ISO 8601
            0.5ns                | no whole number
            300000d              | exceeds 292 years
            P300000D             | exceeds 292 years
            9223372036854775807  | exceeds 292 years
            99999999999999999999 | exceeds 292 years
            """)
    void otherDurationsAreRefusedWithTheCause(String text, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Quantities.parseDuration(text, TimeUnit.SECONDS))
                .withMessageContainingAll("'" + text + "' is not a duration", cause);
    }

    @Test
    void withoutADefaultUnitOnlyZeroNeedsNone() {
        assertThat(Quantities.parseDuration("0")).isZero();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Quantities.parseDuration("10"))
                .withMessageContaining("10 has no unit");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            4096                | 4096
            1 B                 | 1
            64kib               | 65536
            128MiB              | 134217728
            128Mi               | 134217728
            128MB               | 128000000
            128M                | 128000000
            1.5 GiB             | 1610612736
            2TB                 | 2000000000000
            9223372036854775807 | 9223372036854775807
            """)
    void sizesAreRead(String text, long expected) {
        assertThat(Quantities.parseBytes(" " + text + "\r")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ' '                 | empty
            -1                  | negative
            1,000               | no comma
            1.5                 | has no unit
            1e6                 | unit is unknown
            10%                 | has no unit
            1s                  | unit is unknown
            0.1KiB              | no whole number of bytes
            8388608TiB          | exceeds 8 EiB
            9223372036854775808 | exceeds 8 EiB
            """)
    void otherSizesAreRefusedWithTheCause(String text, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Quantities.parseBytes(text))
                .withMessageContainingAll("'" + text + "' is not a size", cause);
    }
}
