// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.lab.measure.RateCurve;
import java.util.List;
import java.util.Locale;

/**
 * One measured value, a line of {@code results.csv}.
 *
 * @param round the number of the repetition, from 1
 * @param system the name of the system
 * @param test for example {@code write}
 * @param inFlight the number of requests in flight, or 0
 * @param bytes the size of a command
 * @param metric for example {@code p99 ms}
 */
record Row(int round, String system, String test, int inFlight, int bytes, String metric, double value) {
    static final String HEADER = "round,system,test,in flight,bytes,metric,value";

    /** Begins a line with a {@link RateCurve}. */
    static final String CURVE = "curve: ";

    /** Returns the rows in the output of a run. */
    static List<Row> among(List<String> lines, int round, String system) {
        return lines.stream()
                .filter(line -> line.startsWith(round + "," + system + ","))
                .map(Row::parse)
                .toList();
    }

    /** Returns the curves in the output of a run. */
    static List<String> curvesAmong(List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith(CURVE))
                .map(line -> line.substring(CURVE.length()))
                .toList();
    }

    static Row parse(String line) {
        String[] cells = line.split(",", -1);
        return new Row(
                Integer.parseInt(cells[0]),
                cells[1],
                cells[2],
                Integer.parseInt(cells[3]),
                Integer.parseInt(cells[4]),
                cells[5],
                Double.parseDouble(cells[6]));
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT, "%d,%s,%s,%d,%d,%s,%.3f", round, system, test, inFlight, bytes, metric, value);
    }
}
