// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.run;

/**
 * The expected number of messages.
 *
 * @param counted the number of messages of the run
 * @param text the formula
 * @param min the smallest expected number
 * @param max the largest expected number
 */
public record Formula(long counted, String text, long min, long max) {
    /** Expects exactly this number. */
    public static Formula exactly(long counted, String text, long value) {
        return new Formula(counted, text + " = " + value, value, value);
    }

    /** Expects at most this number. */
    public static Formula atMost(long counted, String text, long value) {
        return new Formula(counted, "at most " + text + " = " + value, 0, value);
    }

    /** Expects a number in this range. */
    public static Formula between(long counted, String least, long min, String most, long max) {
        return new Formula(counted, "at least " + least + " = " + min + ", at most " + most + " = " + max, min, max);
    }

    /** Expects the oral messages of this number of commanders at the same time. */
    public static Formula oral(long counted, int processes, int traitorsMax, int commanders, boolean hasCrashes) {
        StringBuilder text = new StringBuilder();
        StringBuilder product = new StringBuilder();
        long sum = 0;
        long level = commanders;
        for (int round = 0; round <= traitorsMax; round++) {
            level *= processes - 1 - round;
            sum += level;
            product.append("(N-").append(round + 1).append(')');
            text.append(round == 0 ? "" : " + ").append(product);
        }
        String formula = commanders == 1 ? text.toString() : "N(" + text + ")";
        return hasCrashes ? atMost(counted, formula, sum) : exactly(counted, formula, sum);
    }

    boolean holds() {
        return counted >= min && counted <= max;
    }

    @Override
    public String toString() {
        return "messages: " + counted + ", formula " + text + (holds() ? "" : " DOES NOT HOLD");
    }
}
