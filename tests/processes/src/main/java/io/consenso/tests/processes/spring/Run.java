// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.spring;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One run of some work under a lock, as the log of its process tells it. No line of Consenso is used.
 *
 * @param end {@link Instant#MAX} if the process has not logged an end
 * @param lockedUntil the end of the lock time, or {@link Instant#MAX} if the lock has none. ShedLock computes and logs
 *     it, from the clock of the process before it asks for the lock
 */
record Run(String process, Instant begin, Instant end, Instant lockedUntil) {
    /** The format of the log that {@link #parse} reads. */
    static final String LOG_PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX,UTC} %p %logger{0}: %m%n";

    /** Returns the runs of the work with this name. */
    static List<Run> parse(String process, String work, List<String> log) {
        Pattern locked = Pattern.compile(".* Locked '" + work + "', lock will be held at most until (\\S+)");
        Pattern step = Pattern.compile("(\\S+) INFO Shop: " + work + " (begins|ends)");
        List<Run> runs = new ArrayList<>();
        Instant lockedUntil = Instant.MAX;
        for (String line : log) {
            Matcher lock = locked.matcher(line);
            Matcher found = step.matcher(line);
            if (lock.matches()) {
                lockedUntil = Instant.parse(lock.group(1));
            } else if (found.matches() && found.group(2).equals("begins")) {
                runs.add(new Run(process, Instant.parse(found.group(1)), Instant.MAX, lockedUntil));
                lockedUntil = Instant.MAX;
            } else if (found.matches()) {
                Run open = runs.removeLast();
                runs.add(new Run(process, open.begin, Instant.parse(found.group(1)), open.lockedUntil));
            }
        }
        return runs;
    }

    /** Describes the first two runs that ran at once while both were within their lock time. */
    static Optional<String> overlap(List<Run> runs) {
        List<Run> sorted = runs.stream()
                .filter(run -> run.begin.isBefore(run.exclusiveUntil()))
                .sorted(Comparator.comparing(Run::begin))
                .toList();
        for (int i = 1; i < sorted.size(); i++) {
            if (sorted.get(i).begin.isBefore(sorted.get(i - 1).exclusiveUntil())) {
                return Optional.of("two runs at once: " + sorted.get(i - 1) + " and " + sorted.get(i));
            }
        }
        return Optional.empty();
    }

    boolean hasEnded() {
        return end.isBefore(Instant.MAX);
    }

    private Instant exclusiveUntil() {
        return end.isBefore(lockedUntil) ? end : lockedUntil;
    }

    @Override
    public String toString() {
        return process + " from " + begin + (hasEnded() ? " to " + end : " on")
                + (lockedUntil.isBefore(Instant.MAX) ? ", locked until " + lockedUntil : "");
    }
}
