// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import io.consenso.Bytes;

/**
 * Matches keys with a pattern of Redis: {@code *}, {@code ?}, {@code [a-c]}, {@code [^a]} and a backslash. The work for
 * all keys together is limited, because commands wait meanwhile.
 */
public final class Glob {
    private static final int MISMATCH = -1;

    /** Redis finds nothing with a pattern that has more stars between other characters. */
    private static final int STARS_MAX = 1_000;

    private static final long STEPS = 1 << 22;
    private static final long STEPS_PER_BYTE = 32;

    private final Bytes pattern;
    private long stepsLeft = STEPS;

    public Glob(Bytes pattern) {
        this.pattern = pattern;
    }

    /** Returns only to the last star after a mismatch. Throws {@link Refusal} if even that takes too long. */
    public boolean matches(Bytes key) throws Refusal {
        if (pattern.length() == 1 && is(0, '*')) {
            return true;
        }
        if (key.isEmpty()) {
            return pattern.isEmpty();
        }
        stepsLeft += STEPS_PER_BYTE * key.length();
        int at = 0;
        int stars = 0;
        int afterStar = MISMATCH;
        int starEnd = 0;
        int position = 0;
        while (position < key.length() || is(at, '*')) {
            if (--stepsLeft < 0) {
                throw new Refusal("ERR the pattern takes too long to match");
            }
            if (is(at, '*')) {
                afterStar = ++at;
                starEnd = position;
                stars += at < pattern.length() && !is(at, '*') ? 1 : 0;
                continue;
            }
            at = step(at, key.get(position++));
            if (at == MISMATCH) {
                if (afterStar == MISMATCH) {
                    return false;
                }
                at = afterStar;
                position = ++starEnd;
            }
        }
        return at >= pattern.length() && stars <= STARS_MAX;
    }

    /** Returns the position after the element of the pattern, if it matches the byte. */
    private int step(int at, byte value) {
        if (is(at, '[')) {
            return stepOverSet(at + 1, value);
        }
        int literal = unescaped(at);
        return is(at, '?') || is(literal, value) ? literal + 1 : MISMATCH;
    }

    /** Ranges compare signed bytes, as Redis does on x86. An escaped byte begins no range. */
    private int stepOverSet(int start, byte value) {
        boolean isNegated = is(start, '^');
        boolean isFound = false;
        int at = isNegated ? start + 1 : start;
        while (at < pattern.length() && !is(at, ']')) {
            int first = unescaped(at);
            int last = first == at && is(first + 1, '-') && first + 2 < pattern.length() ? first + 2 : first;
            byte from = pattern.get(first);
            byte to = pattern.get(last);
            isFound |= Math.min(from, to) <= value && value <= Math.max(from, to);
            at = last + 1;
            stepsLeft--;
        }
        return isFound != isNegated ? at + 1 : MISMATCH;
    }

    private int unescaped(int at) {
        return is(at, '\\') && at + 1 < pattern.length() ? at + 1 : at;
    }

    private boolean is(int at, int value) {
        return at < pattern.length() && pattern.get(at) == value;
    }
}
