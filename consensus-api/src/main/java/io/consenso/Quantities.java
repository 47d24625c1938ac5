// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static io.consenso.ForeignText.quoted;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations and sizes. Units may have any letter case, and white space may surround numbers and units. The
 * methods never round. They throw {@link IllegalArgumentException} with the cause if the text is invalid, negative or
 * too large.
 */
public final class Quantities {
    private static final int LENGTH_MAX = 100;
    private static final Pattern WHOLE = Pattern.compile("\\+?[0-9]+");
    private static final Pattern TERM = Pattern.compile("\\+?([0-9]+(?:\\.[0-9]+)?|\\.[0-9]+)\\s*(\\p{L}*)\\s*");

    private static final Kind DURATION = new Kind(
            "a duration", "500ms, 1.5s or 1h30m", "ns, us, ms, s, m, h and d", "nanoseconds", "292 years", times());
    private static final Kind SIZE = new Kind(
            "a size", "512, 64KiB or 1.5GB", "B, KiB, MiB, GiB, TiB, kB, MB, GB and TB", "bytes", "8 EiB", sizes());

    /** The texts are for messages. {@code factors} has the units in lower case. */
    private record Kind(
            String name, String examples, String units, String smallest, String largest, Map<String, Long> factors) {
        IllegalArgumentException refusal(String fault, String text) {
            return new IllegalArgumentException(
                    quoted(text) + " is not " + name + " such as " + examples + ": " + fault);
        }
    }

    private Quantities() {}

    /**
     * Returns the duration in a text such as {@code 500ms}, {@code 1.5s}, {@code 1h30m} or {@code PT1M}. The units are
     * ns, us, ms, s, m or min, h and d. Only 0 needs none. The result fits into a {@code long} of nanoseconds.
     */
    public static Duration parseDuration(String text) {
        String duration = stripped(DURATION, text);
        if (duration.regionMatches(true, 0, "P", 0, 1)) {
            return parseIso(duration);
        }
        return duration.equals("0") ? Duration.ZERO : Duration.ofNanos(sum(DURATION, duration));
    }

    /** Returns a duration as {@link #parseDuration(String)} does. A whole number without a unit has the given one. */
    public static Duration parseDuration(String text, TimeUnit unit) {
        String duration = stripped(DURATION, text);
        return WHOLE.matcher(duration).matches()
                ? Duration.ofNanos(exact(DURATION, times(duration, unit.toNanos(1)), duration))
                : parseDuration(duration);
    }

    /**
     * Returns the number of bytes in a text such as {@code 4096}, {@code 128MiB} or {@code 1.5GB}. KiB, MiB, GiB and TiB
     * are powers of 1,024. kB, MB, GB and TB are powers of 1,000. The B may be left out, as in Kubernetes.
     */
    public static long parseBytes(String text) {
        String size = stripped(SIZE, text);
        return WHOLE.matcher(size).matches() ? exact(SIZE, times(size, 1), size) : sum(SIZE, size);
    }

    private static String stripped(Kind kind, String text) {
        String stripped = text.strip();
        if (stripped.isEmpty()) {
            throw kind.refusal("it is empty", text);
        } else if (stripped.length() > LENGTH_MAX) {
            throw kind.refusal("it has more than " + LENGTH_MAX + " characters", text);
        } else if (stripped.contains("-")) {
            throw kind.refusal("it cannot be negative or contain '-'", text);
        } else if (stripped.contains(",")) {
            throw kind.refusal("write no comma, and a point before a fraction", text);
        }
        return stripped;
    }

    private static Duration parseIso(String text) {
        try {
            return Duration.ofNanos(Duration.parse(text).toNanos());
        } catch (DateTimeParseException _) {
            throw DURATION.refusal("it is no duration of ISO 8601 in days, hours, minutes and seconds", text);
        } catch (ArithmeticException _) {
            throw DURATION.refusal("it exceeds " + DURATION.largest(), text);
        }
    }

    /** Adds numbers with units. A unit that is not smaller than the one before it is a mistake. */
    private static long sum(Kind kind, String text) {
        BigDecimal sum = BigDecimal.ZERO;
        long previous = Long.MAX_VALUE;
        Matcher term = TERM.matcher(text);
        for (int at = 0; at < text.length(); at = term.end()) {
            if (!term.region(at, text.length()).lookingAt()) {
                throw kind.refusal("a number is expected at " + quoted(text.substring(at)), text);
            }
            Long factor = kind.factors().get(term.group(2).toLowerCase(Locale.ROOT));
            if (factor == null) {
                String fault = term.group(2).isEmpty() ? term.group(1) + " has no unit" : "the unit is unknown";
                throw kind.refusal(fault + "; there are " + kind.units(), text);
            } else if (factor >= previous) {
                throw kind.refusal("each unit must be smaller than the one before it", text);
            }
            if (kind.equals(DURATION) && at == 0 && term.group(2).equals("M")) {
                ForeignText.logger(Quantities.class)
                        .warn(
                                "M in the duration {} means minutes, not months; write m for minutes, or d for days",
                                quoted(text));
            }
            previous = factor;
            sum = sum.add(times(term.group(1), factor));
        }
        return exact(kind, sum, text);
    }

    private static BigDecimal times(String number, long factor) {
        return new BigDecimal(number).multiply(BigDecimal.valueOf(factor));
    }

    private static long exact(Kind kind, BigDecimal value, String text) {
        if (value.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
            throw kind.refusal("it exceeds " + kind.largest(), text);
        } else if (value.stripTrailingZeros().scale() > 0) {
            throw kind.refusal("it is no whole number of " + kind.smallest(), text);
        }
        return value.longValueExact();
    }

    private static Map<String, Long> times() {
        Map<TimeUnit, List<String>> names = Map.of(
                TimeUnit.NANOSECONDS, List.of("ns"),
                // The micro sign, and the Greek letter that looks the same.
                TimeUnit.MICROSECONDS, List.of("us", Character.toString(0xB5) + "s", Character.toString(0x3BC) + "s"),
                TimeUnit.MILLISECONDS, List.of("ms"),
                TimeUnit.SECONDS, List.of("s", "sec", "second", "seconds"),
                TimeUnit.MINUTES, List.of("m", "min", "minute", "minutes"),
                TimeUnit.HOURS, List.of("h", "hour", "hours"),
                TimeUnit.DAYS, List.of("d", "day", "days"));
        Map<String, Long> factors = new HashMap<>();
        names.forEach((unit, words) -> words.forEach(word -> factors.put(word, unit.toNanos(1))));
        return Map.copyOf(factors);
    }

    private static Map<String, Long> sizes() {
        Map<String, Long> factors = new HashMap<>(Map.of("b", 1L));
        long decimal = 1;
        long binary = 1;
        for (String prefix : List.of("k", "m", "g", "t")) {
            decimal *= 1_000;
            binary *= 1_024;
            factors.putAll(Map.of(prefix, decimal, prefix + "b", decimal, prefix + "i", binary, prefix + "ib", binary));
        }
        return Map.copyOf(factors);
    }
}
