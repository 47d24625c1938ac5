// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Runs the cases of one subject. The families take turns, so each gets the same share until it is complete. */
final class Exploration {
    private final Subject subject;
    private final int phases;
    private final List<Sample> samples;
    private final List<Failure> failures = new ArrayList<>();
    private int turn;

    Exploration(Subject subject, List<String> families, Part part, long seed) {
        this.subject = subject;
        Space space = new Space(subject);
        phases = space.phases();
        samples = families.stream()
                .map(name -> new Sample(subject, space.symmetry(), space.family(name), part, seed))
                .toList();
    }

    /** Runs until this many cases have run, this many have failed, or all families are complete. A later call continues. */
    void run(long casesMax, int failuresMax, Consumer<Failure> onFailure) {
        while (cases() < casesMax && !isOver(failuresMax)) {
            samples.get(turn++ % samples.size())
                    .next()
                    .flatMap(next -> Run.of(next).violation().map(violation -> new Failure(next, violation)))
                    .map(Failure::reduced)
                    .ifPresent(failure -> {
                        failures.add(failure);
                        onFailure.accept(failure);
                    });
        }
    }

    long cases() {
        return samples.stream().mapToLong(Sample::run).sum();
    }

    List<Failure> failures() {
        return failures;
    }

    boolean isOver(int failuresMax) {
        return failures.size() >= failuresMax || samples.stream().allMatch(Sample::isComplete);
    }

    /** Returns a line with the number of cases and the size of the space. */
    String summary() {
        return String.format(
                Locale.ROOT,
                "%-29s %-5s %-6s %2d phases %,9d cases for %,9d of %,d",
                subject.script().name(),
                subject.protocol().word(),
                subject.hasLeases() ? "leases" : "",
                phases,
                cases(),
                samples.stream().mapToLong(Sample::covered).sum(),
                samples.stream().mapToLong(sample -> sample.family().size()).sum());
    }

    /** Returns a line for each family, with the share that was covered. */
    List<String> shares() {
        return samples.stream()
                .map(sample -> String.format(
                        Locale.ROOT,
                        "  %-50s %,9d cases for %,9d of %,d (%s)",
                        sample.family().name(),
                        sample.run(),
                        sample.covered(),
                        sample.family().size(),
                        sample.covered() == sample.family().size()
                                ? "complete"
                                : String.format(
                                        Locale.ROOT,
                                        "%.2g %%",
                                        100.0
                                                * sample.covered()
                                                / sample.family().size())))
                .toList();
    }
}
