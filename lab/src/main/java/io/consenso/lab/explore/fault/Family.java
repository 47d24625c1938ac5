// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * A numbered set of cases of the same shape. It contains each renaming of each of its cases.
 *
 * @param faults returns the faults of the case with a number from 0 to {@code size}, exclusive
 */
public record Family(String name, long size, LongFunction<List<Fault>> faults) {
    /** Returns the family with one case for each list. */
    public static Family of(String name, List<List<Fault>> cases) {
        return new Family(name, cases.size(), number -> cases.get((int) number));
    }

    /** Returns the family of all sets of this many faults. */
    public static Family choose(String name, List<Fault> faults, int count) {
        return new Family(name, binomial(faults.size(), count), number -> {
            List<Fault> chosen = new ArrayList<>();
            long rest = number;
            int position = faults.size();
            for (int left = count; left > 0; left--) {
                do {
                    position--;
                } while (binomial(position, left) > rest);
                rest -= binomial(position, left);
                chosen.add(faults.get(position));
            }
            return chosen;
        });
    }

    private static long binomial(long n, int k) {
        long result = 1;
        for (int i = 1; i <= k; i++) {
            result = Math.multiplyExact(result, n - k + i) / i;
        }
        return n < k ? 0 : result;
    }

    /** Returns the cases of all these families. */
    public static Family union(String name, List<Family> parts) {
        return new Family(name, parts.stream().mapToLong(Family::size).sum(), number -> {
            long rest = number;
            int part = 0;
            while (rest >= parts.get(part).size) {
                rest -= parts.get(part++).size;
            }
            return parts.get(part).faults.apply(rest);
        });
    }

    /** Returns the cases that combine a case of this family with one of the other. */
    public Family times(Family other) {
        return new Family(
                name,
                Math.multiplyExact(size, other.size),
                number -> Stream.concat(
                                faults.apply(number % size).stream(), other.faults.apply(number / size).stream())
                        .toList());
    }
}
