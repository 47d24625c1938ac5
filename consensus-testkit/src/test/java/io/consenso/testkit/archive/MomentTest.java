// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.runtime.internal.history.store.Moment;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MomentTest {
    private static final Clock CLOCK = Clock.fixed(Instant.parse("2027-01-31T09:00:00Z"), ZoneId.of("Europe/Berlin"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2027-01-30T23:00:00.000Z",
                "2027-01-30t23:00z",
                "2027-01-31T01:00:00+02:00",
                "2027-01-30 18:00:00 -0500",
                "2027-01-30 23:00:00,0009 UTC",
                "2027-01-31 00:00:00+01",
                "2027-01-31",
                " 0:00\n",
                "10h",
                "600m ago",
                "10 hours ago"
            })
    void readsWhatPeopleType(String text) {
        assertThat(Moment.parse(text, CLOCK)).hasToString("2027-01-30T23:00:00.000Z");
    }

    @Test
    void aNumberIsAnIndex() {
        assertThat(Moment.parse("2027")).isEqualTo(Moment.ofIndex(2027));
        assertThat(Moment.parse("latest")).isEqualTo(Moment.LATEST);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "-1",
                "Z",
                "10 ago",
                "1 month ago",
                "2027-02-30",
                "25:00",
                "01/02/2027",
                "99999999999999999999",
                "2026-10-25 02:30",
                "2026-03-29 02:30"
            })
    void refusesWhatIsInvalidOrAmbiguous(String text) {
        assertThatThrownBy(() -> Moment.parse(text, CLOCK))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(text);
    }
}
