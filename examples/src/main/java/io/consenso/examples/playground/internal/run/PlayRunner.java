// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Runs a play and prints its result. */
public record PlayRunner<T>(Play<T> play, Consumer<String> printer) {
    /** The name of the cluster that the processes of a play form. */
    static final String GROUP = "playground";

    /** Runs the play on real sockets. Returns whether the guarantees of the algorithm held. */
    public boolean onSockets() {
        try (SocketEnvironment<T> environment = new SocketEnvironment<>(play, printer)) {
            return run(environment);
        }
    }

    /** Runs the play in the simulator and writes a picture. Returns whether the guarantees of the algorithm held. */
    public boolean simulated(long seed, String command, Path file) throws IOException {
        try (SimulatedEnvironment<T> environment = new SimulatedEnvironment<>(play, seed, printer)) {
            boolean isOver = run(environment);
            Path folder = file.toAbsolutePath().getParent();
            if (folder != null) {
                Files.createDirectories(folder);
            }
            Files.writeString(file, environment.picture(command));
            printer.accept("picture: " + file);
            return isOver;
        }
    }

    /** Returns the picture of a simulated run. Throws {@link IllegalStateException} if the run does not end. */
    public String picture(long seed, String command) {
        try (SimulatedEnvironment<T> environment = new SimulatedEnvironment<>(play, seed, printer)) {
            if (!run(environment)) {
                throw new IllegalStateException("comes to no end: " + command);
            }
            return environment.picture(command);
        }
    }

    private boolean run(PlayEnvironment<T> environment) {
        environment.start();
        BooleanSupplier allFaults = play.faults().schedule(environment, play.crashMillis(environment.timing()));
        play.begin(environment);
        boolean isOver = environment.await(
                () -> allFaults.getAsBoolean() && play.isOver(environment),
                environment.timing().limit());
        // Messages that were sent before still arrive.
        boolean _ =
                environment.await(() -> false, environment.timing().delayMax().dividedBy(2));
        environment.journal().end();
        Outcome outcome = play.outcome(environment);
        outcome.lines().forEach(line -> printer.accept("outcome: " + line));
        if (!isOver) {
            printer.accept("outcome: not complete after "
                    + environment.timing().limit().toSeconds() + " s");
        }
        outcome.formulas().forEach(formula -> printer.accept(formula.toString()));
        printer.accept("all messages: "
                + environment.journal().counts().entrySet().stream()
                        .map(count -> count.getValue() + " " + count.getKey())
                        .collect(Collectors.joining(", ")));
        return isOver && outcome.isRight();
    }
}
