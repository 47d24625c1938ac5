// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.Bytes;

/** Matches keys with the patterns of Redis: {@code *}, {@code ?}, {@code [a-c]}, {@code [^a]} and a backslash. */
record Glob(Bytes pattern) {
    private static final int MISMATCH = -1;

    /** Returns only to the last star after a mismatch, so the time is at most the product of both lengths. */
    boolean matches(Bytes key) {
        int at = 0;
        int afterStar = MISMATCH;
        int starEnd = 0;
        int position = 0;
        while (position < key.length() || is(at, '*')) {
            if (is(at, '*')) {
                afterStar = ++at;
                starEnd = position;
                continue;
            }
            at = step(at, key.get(position++) & 0xFF);
            if (at == MISMATCH) {
                if (afterStar == MISMATCH) {
                    return false;
                }
                at = afterStar;
                position = ++starEnd;
            }
        }
        return at >= pattern.length();
    }

    /** Returns the position after the element of the pattern, if it matches the byte. */
    private int step(int at, int value) {
        if (is(at, '[')) {
            return stepOverSet(at + 1, value);
        }
        int literal = unescaped(at);
        return is(at, '?') || is(literal, value) ? literal + 1 : MISMATCH;
    }

    private int stepOverSet(int start, int value) {
        boolean isNegated = is(start, '^');
        boolean isFound = false;
        int at = isNegated ? start + 1 : start;
        while (at < pattern.length() && !is(at, ']')) {
            int first = unescaped(at);
            int last = is(first + 1, '-') && first + 2 < pattern.length() ? first + 2 : first;
            isFound |= Math.min(get(first), get(last)) <= value && value <= Math.max(get(first), get(last));
            at = last + 1;
        }
        return isFound != isNegated ? at + 1 : MISMATCH;
    }

    private int unescaped(int at) {
        return is(at, '\\') && at + 1 < pattern.length() ? at + 1 : at;
    }

    private boolean is(int at, int value) {
        return at < pattern.length() && get(at) == value;
    }

    private int get(int at) {
        return pattern.get(at) & 0xFF;
    }
}
