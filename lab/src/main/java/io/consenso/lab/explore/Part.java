// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One of several equal parts of each family. The part of a case does not depend on the seed, so separate runs cover it all.
 *
 * @param number from 1 to {@code count}
 */
record Part(int number, int count) {
    static final Part WHOLE = new Part(1, 1);

    private static final Pattern TEXT = Pattern.compile("([1-9][0-9]{0,5})/([1-9][0-9]{0,5})");

    /** Reads a text such as {@code 2/5}. Throws {@link IllegalArgumentException} if it names no part. */
    static Part parse(String text) {
        Matcher numbers = TEXT.matcher(text);
        if (!numbers.matches() || Integer.parseInt(numbers.group(1)) > Integer.parseInt(numbers.group(2))) {
            throw new IllegalArgumentException(
                    "--part is the number of a part and their count, such as 2/5, not '" + text + "'");
        }
        return new Part(Integer.parseInt(numbers.group(1)), Integer.parseInt(numbers.group(2)));
    }

    boolean contains(long numberOfCase) {
        return numberOfCase % count == number - 1;
    }
}
