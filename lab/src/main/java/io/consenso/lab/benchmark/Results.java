// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** The values of all rounds. */
final class Results {
    private final List<Row> rows = new ArrayList<>();

    /**
     * What was measured.
     *
     * @param test {@code write}, {@code read} or {@code open loop}
     * @param inFlight the number of requests in flight
     * @param bytes the size of a command
     */
    record Workload(String test, int inFlight, int bytes) {}

    void add(Row row) {
        rows.add(row);
    }

    Stream<Row> rows() {
        return rows.stream();
    }

    /** Returns the different values of a column in ascending order. */
    <T extends Comparable<T>> List<T> distinct(String test, Function<Row, T> column) {
        return rows.stream()
                .filter(row -> row.test().equals(test))
                .map(column)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the median of all rounds, or NaN if there is no value. */
    double median(String system, Workload load, String metric) {
        return median(
                values(load, metric).filter(row -> row.system().equals(system)).mapToDouble(Row::value));
    }

    /**
     * Divides the value of a system by the best value of any other library in the same round. Returns the median of
     * these ratios, or NaN if there is none.
     *
     * @param most whether the highest value is the best
     */
    double ratioToBestPeer(String system, Workload load, String metric, boolean most) {
        Predicate<String> isComparable =
                other -> Systems.isPeer(other) && (!load.test().equals("read") || Systems.confirmsReads(other));
        return ratioToBest(system, isComparable, load, metric, most);
    }

    /** Like {@link #ratioToBestPeer}, but divides by the value of the same system in another build. */
    double ratioToBuild(String system, String build, Workload load, String metric) {
        return ratioTo(system, Systems.inBuild(system, build), load, metric);
    }

    /** Like {@link #ratioToBestPeer}, but divides by the value of one other system. */
    private double ratioTo(String system, String other, Workload load, String metric) {
        return ratioToBest(system, other::equals, load, metric, true);
    }

    private double ratioToBest(String system, Predicate<String> isOther, Workload load, String metric, boolean most) {
        return median(values(load, metric)
                .filter(row -> row.system().equals(system))
                .flatMapToDouble(own -> {
                    DoubleStream others = values(load, metric)
                            .filter(row -> row.round() == own.round() && isOther.test(row.system()))
                            .mapToDouble(Row::value)
                            .filter(value -> value > 0);
                    OptionalDouble best = most ? others.max() : others.min();
                    return best.stream().map(value -> own.value() / value);
                }));
    }

    private Stream<Row> values(Workload load, String metric) {
        return rows.stream()
                .filter(row -> row.test().equals(load.test()) && row.metric().equals(metric))
                .filter(row -> row.inFlight() == load.inFlight() && row.bytes() == load.bytes());
    }

    private static double median(DoubleStream values) {
        double[] sorted = values.sorted().toArray();
        int middle = sorted.length / 2;
        if (sorted.length == 0) {
            return Double.NaN;
        }
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }
}
