// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.lab.explore.fault.Family;
import io.consenso.lab.explore.fault.Fault;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Visits the cases of a family in an order that the seed determines, each once. Of symmetric cases, it returns only
 * one.
 */
final class Sample {
    private static final int MIXING_ROUNDS = 4;
    private static final int CASES_PER_FEATURED = 6;

    private final Subject subject;
    private final Symmetry symmetry;
    private final Family family;
    private final Part part;
    private final long key;
    private long visited;
    private long run;
    private long covered;

    Sample(Subject subject, Symmetry symmetry, Family family, Part part, long seed) {
        this.subject = subject;
        this.symmetry = symmetry;
        this.family = family;
        this.part = part;
        key = new SplittableRandom(seed * 31 + (subject + family.name()).hashCode()).nextLong();
    }

    Family family() {
        return family;
    }

    /** Returns how many cases {@link #next} has returned. */
    long run() {
        return run;
    }

    /** Returns how many cases of the family these stand for. */
    long covered() {
        return covered;
    }

    boolean isComplete() {
        return visited == family.size();
    }

    Optional<Case> next() {
        while (!isComplete()) {
            long number = shuffled(visited++);
            List<Fault> faults = family.faults().apply(number);
            int weight = symmetry.weight(faults);
            SplittableRandom random = new SplittableRandom(key + number);
            int seed = random.nextInt(1000) + (random.nextInt(CASES_PER_FEATURED) == 0 ? Case.FEATURED : 0);
            Case next = new Case(subject, seed, faults);
            if (weight > 0 && part.contains(number)) {
                run++;
                covered += weight;
                return Optional.of(next);
            }
        }
        return Optional.empty();
    }

    /** Permutes the numbers below the next power of two, again and again until the result is in the family. */
    private long shuffled(long position) {
        int bits = Long.SIZE - Long.numberOfLeadingZeros(family.size());
        long mask = -1L >>> (Long.SIZE - bits);
        long number = position;
        do {
            for (int round = 0; round < MIXING_ROUNDS; round++) {
                number = (number * 0x9E3779B97F4A7C15L + Long.rotateLeft(key, 16 * round)) & mask;
                number ^= number >>> (bits / 2 + 1);
            }
        } while (number >= family.size());
        return number;
    }
}
