// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.lab.Printout;
import io.consenso.lab.measure.CompilerCurve;
import io.consenso.lab.measure.CpuTime;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Three processes of {@link ServiceNode}. The requests come from the threads of the leader. */
final class ConsensoContender implements Contender {
    private static final List<String> IDS = List.of("a", "b", "c");
    private static final int REPLAYED_TRANSFERS = 100_000;
    private static final int FIRST_SECONDS = 60;
    private static final int QUIET_COMPILER_SECONDS = 10;

    private final Setup setup;
    private final Protocol engine;
    private final long memoryBytes;
    private final Optional<String> otherBuild;
    private final Path directory;
    private final List<Process> nodes = new ArrayList<>();
    private String peers = "";

    /** @param otherBuild a class path that takes precedence over the classes of this build, except those of this package */
    ConsensoContender(Setup setup, Protocol engine, long memoryBytes, Optional<String> otherBuild, Path directory) {
        this.setup = setup;
        this.engine = engine;
        this.memoryBytes = memoryBytes;
        this.otherBuild = otherBuild;
        this.directory = directory;
    }

    @Override
    public void prepare(List<Mix> mixes) throws Exception {
        List<Integer> ports = Setup.freePorts();
        peers = "a=127.0.0.1:" + ports.get(0) + ",b=127.0.0.1:" + ports.get(1) + ",c=127.0.0.1:" + ports.get(2);
        Files.createDirectories(directory);
        if (otherBuild.isPresent()) {
            copyOwnClasses();
        }
        for (String id : IDS) {
            nodes.add(start(id));
        }
        for (boolean isIndexed : mixes.stream().map(Mix::isPayments).distinct().toList()) {
            ask(leader(), "open " + isIndexed);
        }
        warmUp(mixes.stream().filter(mix -> !mix.startsJvms()).toList());
    }

    private Path ownClasses() {
        return directory.resolve("classes");
    }

    /** Another build has its own version of this package, which may not know the mixes or the arguments of a node. */
    private void copyOwnClasses() throws Exception {
        String folder = getClass().getPackageName().replace('.', '/');
        Path source = Path.of(
                getClass().getProtectionDomain().getCodeSource().getLocation().toURI());
        Path target = Files.createDirectories(ownClasses().resolve(folder));
        try (FileSystem jar = Files.isDirectory(source) ? null : FileSystems.newFileSystem(source);
                Stream<Path> files = Files.list(jar == null ? source.resolve(folder) : jar.getPath(folder))) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(String.valueOf(file.getFileName())));
            }
        }
    }

    /**
     * Runs the mixes in turn, a second each, until the compilers are quiet or the time is up. A mix that starts JVMs
     * needs none.
     */
    private void warmUp(List<Mix> mixes) throws Exception {
        CpuTime cpu = cpuTime();
        var compilers = new CompilerCurve();
        int seconds = 0;
        while (!mixes.isEmpty() && seconds < setup.warmUpSeconds() && !compilers.isQuietFor(QUIET_COMPILER_SECONDS)) {
            request(mixes.get(seconds++ % mixes.size()), 1);
            compilers.add(cpu.used().compilerNanos());
        }
        Printout.print("%s has warmed up for %d s", directory.getFileName(), seconds);
    }

    private CpuTime cpuTime() throws IOException {
        return new CpuTime(nodes.stream().map(Process::toHandle).toList());
    }

    private Process start(String id) throws IOException {
        List<String> arguments = List.of(
                id,
                peers,
                directory.resolve(id).toString(),
                engine.word(),
                String.valueOf(setup.rows()),
                String.valueOf(setup.threads()),
                String.valueOf(setup.parallelQueries()),
                String.valueOf(memoryBytes));
        List<String> command = new ArrayList<>(LocalProcess.java(ServiceNode.class, arguments));
        int classPath = command.indexOf("-cp") + 1;
        otherBuild.ifPresent(other -> command.set(
                classPath, String.join(File.pathSeparator, ownClasses().toString(), other, command.get(classPath))));
        return setup.disk()
                .attach(new ProcessBuilder(command))
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        directory.resolve(id + ".log").toFile()))
                .start();
    }

    @Override
    public Turn run(Mix mix, double seconds) throws Exception {
        Setup.fillPageCache(directory, name -> name.endsWith(".sst"));
        if (mix == Mix.SLOW_REPLAY_UNIFORM) {
            return replay();
        } else if (mix == Mix.RESTART_UNIFORM) {
            restart();
            return measure(mix, FIRST_SECONDS);
        }
        double[] _ = request(mix == Mix.SNAPSHOT_ZIPFIAN ? Mix.TRANSFERS_ZIPFIAN : mix, 1);
        return measure(mix, seconds);
    }

    private Turn measure(Mix mix, double seconds) throws Exception {
        CpuTime cpu = cpuTime();
        double[] answer = request(mix, seconds);
        Setup.awaitQuietMachine();
        CpuTime.Used used = cpu.used();
        return new Turn(
                answer[0] * 1e9 / answer[1],
                (double) used.workNanos() / 1e3 / answer[0],
                100.0 * used.compilerNanos() / answer[1],
                answer[2] / 1e3,
                mix.readPercent == 0 ? answer[3] / 1e6 : Double.NaN);
    }

    /** Starts all nodes again from a snapshot, so that no replay fills their caches. */
    private void restart() throws Exception {
        String awaiting = "await " + ask(leader(), "applied");
        for (Process node : nodes) {
            ask(node, awaiting);
            ask(node, "snapshot");
        }
        close();
        nodes.clear();
        for (String id : IDS) {
            nodes.add(start(id));
        }
        ask(leader(), awaiting);
    }

    /** Kills a follower, and measures its new JVM from the start of the node until it has applied the whole log. */
    private Turn replay() throws Exception {
        Process leader = leader();
        int follower = (nodes.indexOf(leader) + 1) % nodes.size();
        ask(nodes.get(follower), "await " + ask(leader, "applied"));
        ask(nodes.get(follower), "snapshot");
        ask(leader, "transfers " + REPLAYED_TRANSFERS);
        String awaiting = "await " + ask(leader, "applied");
        ask(nodes.get(follower), awaiting);
        Setup.awaitQuietMachine();
        nodes.get(follower).destroyForcibly().onExit().join();
        double[] answer = numbers(setup.disk().during(true, () -> {
            nodes.set(follower, start(IDS.get(follower)));
            return ask(nodes.get(follower), awaiting);
        }));
        Printout.print("%s has replayed %.0f commands in %.1f s", directory.getFileName(), answer[0], answer[1] / 1e9);
        return new Turn(answer[0] * 1e9 / answer[1], Double.NaN, Double.NaN, Double.NaN, Double.NaN);
    }

    private double[] request(Mix mix, double seconds) throws Exception {
        return numbers(setup.disk()
                .during(mix.isSlow(), () -> ask(leader(), mix.word() + " " + (long) (seconds * 1e9))));
    }

    private static double[] numbers(String answer) {
        return Arrays.stream(answer.split(" ", -1))
                .mapToDouble(Double::parseDouble)
                .toArray();
    }

    private Process leader() throws Exception {
        for (int attempt = 0; attempt < 600; attempt++) {
            for (Process node : nodes) {
                if (Boolean.parseBoolean(ask(node, "leads"))) {
                    return node;
                }
            }
            Thread.sleep(100);
        }
        throw new IOException("no leader after a minute");
    }

    private static String ask(Process node, String request) throws IOException {
        Writer out = node.outputWriter(UTF_8);
        out.write(request + "\n");
        out.flush();
        for (String line; (line = node.inputReader(UTF_8).readLine()) != null; ) {
            if (line.startsWith(ServiceNode.ANSWER)) {
                return line.substring(ServiceNode.ANSWER.length());
            }
        }
        throw new IOException("a node has ended during '" + request + "'");
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.destroyForcibly().onExit().join());
    }
}
