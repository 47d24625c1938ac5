// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground;

import io.consenso.PeerId;
import io.consenso.examples.playground.internal.run.Faults;
import io.consenso.examples.playground.internal.run.Names;
import io.consenso.examples.playground.internal.run.PeerMoment;
import io.consenso.examples.playground.internal.run.Play;
import io.consenso.examples.playground.internal.run.PlayRunner;
import io.consenso.examples.playground.internal.run.Timing;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of all algorithms. */
@NullUnmarked // picocli fills the fields
final class CommonOptions {
    private static final int PROCESSES_MAX = 20;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(names = "--processes", paramLabel = "N", description = "Number of processes.")
    private Integer processes;

    @Option(
            names = "--crash",
            paramLabel = "P[@MILLIS]",
            description = "Processes that crash, with an optional time in ms: 5, or 4,5@200.")
    private String crash;

    @Option(
            names = "--crash-after",
            paramLabel = "P@MESSAGES",
            description = "Processes that crash after they have sent this number of messages: 2@1.")
    private String crashAfter;

    @Option(names = "--restart", paramLabel = "P@MILLIS", description = "Processes that restart, and when: 5@400.")
    private String restart;

    @Option(
            names = "--seed",
            defaultValue = "1",
            description = "Seed for the delays of the simulated network; 1 by default.")
    private long seed;

    @Option(names = "--net", description = "Runs on real sockets of this machine instead of in the simulator.")
    private boolean net;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "File for the space-time diagram; target/playground/NAME.svg by default.")
    private Path out;

    /** Returns all processes. Throws {@link IllegalArgumentException} if there are fewer than the algorithm needs. */
    List<PeerId> peers(int usual, int min) {
        int count = processes == null ? usual : processes;
        if (count < min || count > PROCESSES_MAX) {
            throw new IllegalArgumentException(
                    "--processes is from " + min + " to " + PROCESSES_MAX + ", not " + count);
        }
        return Names.of(count);
    }

    /** Returns the crashes and restarts. */
    Faults faults() {
        return new Faults(
                crash == null ? List.of() : PeerMoment.parseAll("--crash", "milliseconds", crash),
                crashAfter == null ? List.of() : PeerMoment.parseAllNumbered("--crash-after", "messages", crashAfter),
                restart == null ? List.of() : PeerMoment.parseAllNumbered("--restart", "milliseconds", restart));
    }

    /** Returns the delays of the run. */
    Timing timing() {
        return net ? Timing.sockets() : Timing.simulated();
    }

    /** Runs the play with these options and returns the exit code. */
    <T> int run(Play<T> play) throws IOException {
        PrintWriter printer = command.commandLine().getOut();
        play.faults().check(play.peers(), play.crashMillis(timing()));
        PlayRunner<T> performance = new PlayRunner<>(play, line -> {
            synchronized (printer) {
                printer.println(line);
                printer.flush();
            }
        });
        boolean isOver = net
                ? performance.onSockets()
                : performance.simulated(seed, commandLine(), out == null ? usualFile() : out);
        return isOver ? 0 : 1;
    }

    /** Runs the play in the simulator and returns the picture. */
    <T> String picture(Play<T> play) {
        play.faults().check(play.peers(), play.crashMillis(Timing.simulated()));
        return new PlayRunner<>(play, _ -> {}).picture(seed, commandLine());
    }

    private Path usualFile() {
        return Path.of("target", "playground", command.name() + ".svg");
    }

    /** Returns the command line without the options for the output file. */
    private String commandLine() {
        StringBuilder text = new StringBuilder("examples/playground ").append(command.name());
        List<String> arguments = command.commandLine().getParseResult().originalArgs();
        for (int i = 0; i < arguments.size(); i++) {
            if (arguments.get(i).equals("--out")) {
                i++;
            } else if (!arguments.get(i).startsWith("--out=")
                    && !arguments.get(i).equals(command.name())) {
                text.append(' ').append(arguments.get(i));
            }
        }
        return text.toString();
    }
}
