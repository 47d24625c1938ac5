// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import io.consenso.Bytes;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses numbers as Redis does. */
public final class Decimal {
    private static final int LONGEST = 20;
    private static final Pattern CURSOR = Pattern.compile("([+-]?)([0-9]+)");
    private static final Pattern SIZE = Pattern.compile("([0-9]*)([a-zA-Z]*)");
    private static final BigInteger UNSIGNED_MAX =
            BigInteger.ONE.shiftLeft(Long.SIZE).subtract(BigInteger.ONE);
    private static final Map<String, Long> UNITS = Map.ofEntries(
            Map.entry("", 1L),
            Map.entry("b", 1L),
            Map.entry("k", 1_000L),
            Map.entry("m", 1_000_000L),
            Map.entry("g", 1_000_000_000L),
            Map.entry("kb", 1L << 10),
            Map.entry("mb", 1L << 20),
            Map.entry("gb", 1L << 30),
            Map.entry("kib", 1L << 10),
            Map.entry("mib", 1L << 20),
            Map.entry("gib", 1L << 30));

    private Decimal() {}

    /** Returns null if the text is not an integer of 64 bits without a plus sign, leading zeros and spaces. */
    public static @Nullable Long parse(Bytes text) {
        return text.length() > LONGEST ? null : parse(text, 0, text.length());
    }

    /** Parses a part of the text like {@link #parse(Bytes)}. */
    public static @Nullable Long parse(Bytes text, int from, int to) {
        boolean isNegative = from < to && text.get(from) == '-';
        int first = isNegative ? from + 1 : from;
        if (first >= to || (text.get(first) == '0' && to - from > 1)) {
            return null;
        }
        // The sum is negative, because the lowest number has no positive counterpart.
        long negated = 0;
        for (int at = first; at < to; at++) {
            int digit = text.get(at) - '0';
            if (digit < 0 || digit > 9 || negated < Long.MIN_VALUE / 10 || negated * 10 < Long.MIN_VALUE + digit) {
                return null;
            }
            negated = negated * 10 - digit;
        }
        if (isNegative) {
            return negated;
        }
        return negated == Long.MIN_VALUE ? null : -negated;
    }

    /** Returns the unsigned cursor of SCAN, or null. It may be empty, and have a sign and leading zeros. */
    public static @Nullable Long parseCursor(String text) {
        Matcher parts = CURSOR.matcher(text.isEmpty() ? "0" : text);
        if (!parts.matches()) {
            return null;
        }
        BigInteger number = new BigInteger(parts.group(2));
        if (number.compareTo(UNSIGNED_MAX) > 0) {
            return null;
        }
        return parts.group(1).equals("-") ? -number.longValue() : number.longValue();
    }

    /** Returns an unsigned number of bytes, such as {@code 100mb}, or null. */
    public static @Nullable Long parseSize(String text) {
        Matcher parts = SIZE.matcher(text);
        Long unit = parts.matches() ? UNITS.get(parts.group(2).toLowerCase(Locale.ROOT)) : null;
        if (unit == null) {
            return null;
        }
        return new BigInteger("0" + parts.group(1)).min(UNSIGNED_MAX).longValue() * unit;
    }
}
