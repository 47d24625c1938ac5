// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import io.consenso.ForeignText;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes numbers of partitions, as in {@code 0-21,40}. */
public final class Ranges {
    private static final Pattern RANGE = Pattern.compile("\\s*([0-9]{1,5})(?:-([0-9]{1,5}))?\\s*");
    private static final int SHOWN_MAX = 8;

    private Ranges() {}

    /** Throws {@link IllegalArgumentException} unless all numbers are below the count. */
    public static BitSet parse(String text, int count) {
        BitSet numbers = new BitSet();
        for (String item : text.split(",", -1)) {
            Matcher range = RANGE.matcher(item);
            int first = range.matches() ? Integer.parseInt(range.group(1)) : -1;
            int last = first < 0 || range.group(2) == null ? first : Integer.parseInt(range.group(2));
            if (first < 0 || last < first || last >= count) {
                throw new IllegalArgumentException("expected numbers or ranges from 0 to " + (count - 1)
                        + ", with commas between them, but found " + ForeignText.quoted(item));
            }
            numbers.set(first, last + 1);
        }
        return numbers;
    }

    public static BitSet all(int count) {
        BitSet numbers = new BitSet();
        numbers.set(0, count);
        return numbers;
    }

    /** Returns a text that {@link #parse} reads. */
    public static String format(BitSet numbers) {
        return format(numbers, Integer.MAX_VALUE);
    }

    private static String format(BitSet numbers, int rangesMax) {
        List<String> ranges = new ArrayList<>();
        int first = numbers.nextSetBit(0);
        while (first >= 0 && ranges.size() < rangesMax) {
            int end = numbers.nextClearBit(first);
            ranges.add(end == first + 1 ? String.valueOf(first) : first + "-" + (end - 1));
            first = numbers.nextSetBit(end);
        }
        return String.join(",", ranges)
                + (first < 0
                        ? ""
                        : " and " + numbers.get(first, numbers.length()).cardinality() + " more");
    }

    /** Returns a short text, which counts the numbers that it leaves out. */
    public static String shorten(BitSet numbers) {
        return format(numbers, SHOWN_MAX);
    }
}
