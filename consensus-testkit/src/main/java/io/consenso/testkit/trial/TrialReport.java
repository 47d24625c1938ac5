// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import io.consenso.testkit.faults.FaultKind;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The sums of one or several successful runs.
 *
 * @param runs the number of runs
 * @param acknowledged answered requests
 * @param refused requests that were not executed
 * @param unknown requests with an unknown outcome
 * @param applied commands that the group applied
 * @param virtual the virtual time
 * @param wall the real time
 * @param events the events of the simulations
 * @param framesDelivered delivered frames
 * @param framesLost lost frames
 * @param faults how often each kind of fault was injected
 * @param effects how often each kind of load, misbehavior and delay occurred
 * @param traceHash a hash of all events; the same for the same seeds, unless the state is in RocksDB
 */
public record TrialReport(
        long runs,
        long acknowledged,
        long refused,
        long unknown,
        long applied,
        Duration virtual,
        Duration wall,
        long events,
        long framesDelivered,
        long framesLost,
        Map<FaultKind, Long> faults,
        Map<String, Long> effects,
        long traceHash) {
    /** The report of no runs. */
    public static final TrialReport NONE =
            new TrialReport(0, 0, 0, 0, 0, Duration.ZERO, Duration.ZERO, 0, 0, 0, Map.of(), Map.of(), 0);

    /** Copies the maps. */
    public TrialReport {
        faults = Collections.unmodifiableMap(new TreeMap<>(faults));
        effects = Collections.unmodifiableMap(new TreeMap<>(effects));
    }

    /** Returns a summary in one line. */
    public String summary() {
        double wallSeconds = Math.max(1e-9, wall.toNanos() / 1e9);
        double virtualSeconds = virtual.toNanos() / 1e9;
        return String.format(
                Locale.ROOT,
                "%d runs, %.0f virtual seconds in %.1f s on one thread (%.0f times as fast), %.0f events/s; %d requests answered, %d refused,"
                        + " %d unknown, %d commands applied; %d frames delivered, %d lost; faults: %s; effects: %s",
                runs,
                virtualSeconds,
                wallSeconds,
                virtualSeconds / wallSeconds,
                events / wallSeconds,
                acknowledged,
                refused,
                unknown,
                applied,
                framesDelivered,
                framesLost,
                faults,
                effects);
    }

    /** Returns the sum of both reports. */
    public TrialReport plus(TrialReport other) {
        return new TrialReport(
                runs + other.runs,
                acknowledged + other.acknowledged,
                refused + other.refused,
                unknown + other.unknown,
                applied + other.applied,
                virtual.plus(other.virtual),
                wall.plus(other.wall),
                events + other.events,
                framesDelivered + other.framesDelivered,
                framesLost + other.framesLost,
                sum(faults, other.faults),
                sum(effects, other.effects),
                traceHash ^ other.traceHash);
    }

    private static <K> Map<K, Long> sum(Map<K, Long> one, Map<K, Long> other) {
        Map<K, Long> both = new TreeMap<>(one);
        other.forEach((key, count) -> both.merge(key, count, Long::sum));
        return both;
    }
}
