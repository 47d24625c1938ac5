// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import io.consenso.ReplicatedState;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.faults.FaultSchedules;
import io.consenso.testkit.picture.SpaceTimeDiagram;
import io.consenso.testkit.trace.Trace;
import io.consenso.testkit.trial.internal.run.FailedRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Analyzes a failed run: removes unnecessary faults and draws the result. */
final class FailureAnalysis<S extends ReplicatedState> {
    private static final int RUNS_MAX = 150;
    private static final int SUMMARY_LENGTH = 30;
    private static final int EVENTS_DRAWN = 20_000;

    private final Trial<S> trial;
    private final long seed;
    private final Replay replay;
    private final FailedRun first;
    private FailedRun smallest;

    FailureAnalysis(Trial<S> trial, long seed, Replay replay, FailedRun first) {
        this.trial = trial;
        this.seed = seed;
        this.replay = replay;
        this.first = first;
        smallest = first;
    }

    /** Prints the seed first, because the analysis can take minutes, and the process may be stopped meanwhile. */
    TrialFailure failure() {
        System.out.println("seed " + seed + " has failed: " + first.headline() + System.lineSeparator()
                + "looking for fewer faults; to repeat the run: " + replay.line(seed));
        FaultSchedule few = FaultSchedules.shrink(first.schedule, this::failsAlike, RUNS_MAX);
        Trace trace = Trace.recordingLast(EVENTS_DRAWN);
        Optional<FailedRun> again = failedRun(few, trace);
        Optional<Path> picture = again.map(_ -> draw(trace, few));
        return new TrialFailure(seed, few, picture, message(few, again, picture), first.why);
    }

    private boolean failsAlike(FaultSchedule fewer) {
        return failedRun(fewer, Trace.hashOnly())
                .filter(wrong -> summary(wrong).equals(summary(first)))
                .isPresent();
    }

    /** Returns the message without numbers and quoted names, which differ between runs. */
    private static String summary(FailedRun wrong) {
        String line = wrong.headline().replaceAll("\"[^\"]*\"|[0-9]+", "");
        return line.substring(0, Math.min(SUMMARY_LENGTH, line.length()));
    }

    private Optional<FailedRun> failedRun(FaultSchedule schedule, Trace trace) {
        try {
            trial.attempt(seed, Optional.of(schedule), trace);
            return Optional.empty();
        } catch (FailedRun wrong) {
            smallest = wrong;
            return Optional.of(wrong);
        }
    }

    private String message(FaultSchedule few, Optional<FailedRun> again, Optional<Path> picture) {
        String end = System.lineSeparator();
        StringBuilder text = new StringBuilder("seed " + seed + ": " + first.reason() + end);
        text.append("again:   ").append(replay.line(seed)).append(end);
        if (again.isEmpty()) {
            return text
                    + "the same seed succeeded the second time: some code uses its own clock, threads or random numbers"
                    + end;
        }
        text.append("fewest:  ").append(replay.line(seed, few)).append(end);
        text.append("         ").append(smallest.reason()).append(end);
        text.append(few.faults().isEmpty() ? "it fails without any fault" : few).append(end);
        picture.ifPresent(path -> text.append("picture: ").append(path).append(end));
        return text.toString();
    }

    private Path draw(Trace trace, FaultSchedule few) {
        Path folder = Replay.directory();
        try {
            Files.createDirectories(folder);
            trace.writeTo(folder.resolve("seed-" + seed + ".trace"));
            return SpaceTimeDiagram.of(trace)
                    .title("seed " + seed + ": " + smallest.headline())
                    .replay(replay.line(seed, few))
                    .writeHtml(folder.resolve("seed-" + seed + ".html"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot draw into " + folder, e);
        }
    }
}
