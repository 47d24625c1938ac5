// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.kubernetes;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the field {@code Retry-After} (RFC 9110, section 10.2.3). */
final class RetryAfter {
    /** Below the minute for which {@link RolloutGuard} tries to reach the server. */
    static final Duration MAX = Duration.ofSeconds(45);

    /** The three forms of section 5.6.7, without the day of the week. */
    private static final List<DateTimeFormatter> DATES = Stream.of(
                    "d MMM uuuu HH:mm:ss 'GMT'", "d-MMM-uu HH:mm:ss 'GMT'", "MMM d HH:mm:ss uuuu")
            .map(pattern -> new DateTimeFormatterBuilder()
                    .parseCaseInsensitive()
                    .appendPattern(pattern)
                    .toFormatter(Locale.US))
            .toList();

    private RetryAfter() {}

    /**
     * Returns the time to wait, from 0 to {@link #MAX}, or empty if the value is invalid.
     *
     * @param sent the field {@code Date}. A date counts from it, because the clock of this machine may differ
     */
    static Optional<Duration> parse(String value, String sent) {
        if (value.matches("[0-9]{1,100}")) {
            return Optional.of(Duration.ofSeconds(new BigInteger(value)
                    .min(BigInteger.valueOf(MAX.toSeconds()))
                    .longValueExact()));
        }
        return date(value)
                .map(end -> Duration.between(date(sent).orElseGet(Instant::now), end))
                .map(wait -> wait.isNegative() ? Duration.ZERO : wait.compareTo(MAX) > 0 ? MAX : wait);
    }

    private static Optional<Instant> date(String text) {
        String date = text.substring(text.indexOf(' ') + 1).strip().replaceAll(" +", " ");
        return DATES.stream().flatMap(form -> date(date, form).stream()).findFirst();
    }

    private static Optional<Instant> date(String text, DateTimeFormatter form) {
        try {
            return Optional.of(LocalDateTime.parse(text, form).toInstant(ZoneOffset.UTC));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }
}
