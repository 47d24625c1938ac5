// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the numbers of tables, such as {@code 65,536}, {@code 4 MiB} and {@code 1.5 s}. */
final class Quantity {
    private static final Pattern FORM = Pattern.compile("(\\d[\\d,]*(?:\\.\\d+)?)(?: (\\S+))?");
    private static final Map<String, Long> BYTES = Map.of("KiB", 1L << 10, "MiB", 1L << 20, "GiB", 1L << 30);
    private static final Map<String, Duration> TIMES = Map.of(
            "µs", Duration.ofNanos(1_000),
            "ms", Duration.ofMillis(1),
            "s", Duration.ofSeconds(1),
            "min", Duration.ofMinutes(1),
            "h", Duration.ofHours(1),
            "days", Duration.ofDays(1));

    private Quantity() {}

    /** Returns the value as an int, a long, a double or a duration. Throws if the text or its unit does not fit. */
    static Object parse(String text, Class<?> type) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new IllegalArgumentException("not a number: " + text);
        }
        BigDecimal number = new BigDecimal(form.group(1).replace(",", ""));
        String unit = form.group(2) == null ? "" : form.group(2);
        if (type == Duration.class && TIMES.containsKey(unit)) {
            return Duration.ofNanos(
                    number.multiply(BigDecimal.valueOf(TIMES.get(unit).toNanos()))
                            .longValueExact());
        }
        if (!type.isPrimitive() || !(unit.isEmpty() || BYTES.containsKey(unit))) {
            throw new IllegalArgumentException("not a value of " + type.getSimpleName() + ": " + text);
        }
        BigDecimal value = number.multiply(BigDecimal.valueOf(BYTES.getOrDefault(unit, 1L)));
        if (type == int.class) {
            return value.intValueExact();
        } else if (type == long.class) {
            return value.longValueExact();
        }
        return value.doubleValue();
    }
}
