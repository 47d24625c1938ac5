// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The throughput of each second since a load has begun. */
public final class RateCurve {
    private static final int FULL_SPEED_SECONDS = 5;
    private static final int SUSTAINED_SECONDS = 3;
    private static final double SHARE = 0.8;

    private final List<Double> rates = new ArrayList<>();

    public void add(double perSecond) {
        rates.add(perSecond);
    }

    public int seconds() {
        return rates.size();
    }

    /** Returns the mean throughput of the last seconds. */
    public double meanOfLast(int seconds) {
        return mean(Math.max(0, rates.size() - seconds), rates.size());
    }

    /**
     * Returns the first second, from 1, that reaches 80 % of the full speed, alone and as the mean with the next two.
     * The full speed is that of the last five seconds, so the result is too low if the throughput was still rising.
     */
    public int secondsToMostOfFullSpeed() {
        double wanted = SHARE * meanOfLast(FULL_SPEED_SECONDS);
        for (int i = 0; i < rates.size(); i++) {
            if (rates.get(i) >= wanted && mean(i, Math.min(rates.size(), i + SUSTAINED_SECONDS)) >= wanted) {
                return i + 1;
            }
        }
        return rates.size();
    }

    private double mean(int from, int to) {
        return rates.subList(from, to).stream()
                .mapToDouble(Double::doubleValue)
                .average()
                .orElse(0);
    }

    @Override
    public String toString() {
        return rates.stream()
                .map(rate -> String.format(Locale.ROOT, "%.1f", rate / 1e3))
                .collect(Collectors.joining(" ", "thousands in each second: ", ""));
    }
}
