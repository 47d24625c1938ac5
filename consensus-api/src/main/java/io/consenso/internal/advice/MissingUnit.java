// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.advice;

import java.util.Map;
import java.util.Optional;

/**
 * Finds a number without a unit that was probably not meant as milliseconds or bytes. The properties of the starter and
 * the flags of the examples share these rules, so a setting is named without its prefix, as in {@code drain-timeout}.
 */
public final class MissingUnit {
    private static final long MILLIS_MIN = 100;
    private static final long SECONDS_PER_DAY = 86_400;

    /** The settings with a minimum of at least a second are usually minutes or days long. */
    private static final Map<String, Long> OTHER_MILLIS_MIN = Map.of(
            "election-timeout", 50L,
            "interval", 10L,
            "session-ttl", 1_000L,
            "snapshot-interval", 1_000L,
            "drain-timeout", 10_000L,
            "move-from-silent-node-after", 10_000L,
            "retention", 60_000L,
            "feed-retention", 60_000L);

    private MissingUnit() {}

    /** Returns whether the text is a plain number that makes no sense as milliseconds of this setting. */
    public static boolean isTooShort(String setting, String text) {
        return plain(text).filter(millis -> millis < millisMin(setting)).isPresent();
    }

    /** Returns the problem and its remedy, if the text is a plain number that was probably meant as seconds or minutes. */
    public static Optional<String> ofTime(String setting, String text) {
        long min = millisMin(setting);
        return plain(text)
                .filter(number -> number < min || (min >= 1_000 && isRounderInSeconds(number)))
                .map(number -> describe(number, "ms", "s"));
    }

    /** Returns the problem and its remedy, if the text is a plain number that was probably meant in a larger unit. */
    public static Optional<String> ofSize(String setting, String text) {
        long min = setting.equals("command-bytes-max") ? 128 : 4_096;
        return plain(text).filter(number -> number < min).map(number -> describe(number, "B", "MiB"));
    }

    /**
     * For example, 14400 is four hours rather than 14.4 s, and 2592000 is 30 days rather than 43.2 min. Below 10 s,
     * a fraction of a second can be intended.
     */
    private static boolean isRounderInSeconds(long number) {
        long roundMillis = number % SECONDS_PER_DAY == 0 ? 60_000 : 1_000;
        return number >= 10_000 && number % 60 == 0 && number % roundMillis != 0;
    }

    private static long millisMin(String setting) {
        return OTHER_MILLIS_MIN.getOrDefault(setting, MILLIS_MIN);
    }

    /** Zero needs no unit. */
    private static Optional<Long> plain(String text) {
        return Optional.of(text.strip())
                .filter(digits -> digits.matches("\\+?[0-9]{1,18}"))
                .map(Long::valueOf)
                .filter(number -> number > 0);
    }

    private static String describe(long number, String unit, String likely) {
        return number + " has no unit, and would mean " + number + " " + unit + "; write " + number + likely + ", or "
                + number + unit
                + " if you mean that. To keep the value with which a group has run, also on a member with a new disk, write "
                + number + unit;
    }
}
