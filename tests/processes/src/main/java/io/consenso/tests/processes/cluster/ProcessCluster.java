// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.cluster;

import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Processes on this machine, with their ports, their files and the links between them. A subclass adds what only its
 * application knows: the command of a process, and how to ask it. One thread at a time.
 *
 * @param <P> the class of the processes
 */
public class ProcessCluster<P extends LocalProcess> implements AutoCloseable {
    /** The ids of the processes that found a group. */
    public static final List<String> FOUNDERS = List.of("a", "b", "c");

    public static final String LOOPBACK = "127.0.0.1";

    /** The processes live for seconds, so the optimizing compiler would only take CPU time. */
    public static final List<String> JAVA_OPTIONS = List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    private final Path directory;
    private final Duration timeout;
    private final Duration interval;
    private final Map<String, P> processes = new LinkedHashMap<>();
    private final Map<String, Integer> ports = new HashMap<>();

    /** Each link, with the ids of the processes that it belongs to. */
    private final Map<SlowLink, List<String>> links = new LinkedHashMap<>();

    /** Looks at the processes. */
    public interface Probe<T, E extends Exception> {
        T get() throws E, InterruptedException;
    }

    /**
     * Creates a cluster without processes.
     *
     * @param timeout how long {@link #await} waits
     * @param interval how long it pauses between two looks
     */
    public ProcessCluster(Path directory, Duration timeout, Duration interval) {
        this.directory = directory;
        this.timeout = timeout;
        this.interval = interval;
    }

    /** Returns a command that runs a class of this JVM with {@link #JAVA_OPTIONS} and these further options. */
    public static List<String> java(Class<?> main, List<String> arguments, String... options) {
        List<String> command = new ArrayList<>(LocalProcess.java(main, arguments));
        command.addAll(command.indexOf("-cp"), JAVA_OPTIONS);
        command.add(command.indexOf("-cp"), "-Dlogback.configurationFile=logback-examples.xml");
        command.addAll(command.indexOf("-cp"), List.of(options));
        return command;
    }

    /** Returns how many lines of the log contain the text. */
    public static long timesLogged(LocalProcess process, String text) {
        try {
            return process.logLines().stream()
                    .filter(line -> line.contains(text))
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a path in the directory of the cluster. The data of a process is under its id. */
    public final Path path(String name) {
        return directory.resolve(name);
    }

    public final Path log(String id) {
        return path(id + ".log");
    }

    /** Returns the port on which a process listens for its peers. The first call chooses a free one. */
    public final int port(String id) {
        return ports.computeIfAbsent(id, _ -> LocalCluster.freePorts(1).getFirst());
    }

    public final String address(String id) {
        return LOOPBACK + ":" + port(id);
    }

    /** Returns the founders with these addresses, as {@code a=host:port,b=host:port,c=host:port}. */
    public static String peers(UnaryOperator<String> address) {
        return FOUNDERS.stream().map(id -> id + "=" + address.apply(id)).collect(Collectors.joining(","));
    }

    /** Opens a link from this founder to each other one, and returns the {@link #peers} as it must know them. */
    public final String linkedPeers(String from) {
        return peers(
                to -> to.equals(from) ? address(to) : LOOPBACK + ":" + link(to, Long.MAX_VALUE, List.of(from, to)));
    }

    /** Opens a link through which all others can reach a process, and returns its port. */
    public final int link(String to, long bytesPerSecond) {
        return link(to, bytesPerSecond, List.of(to));
    }

    private int link(String to, long bytesPerSecond, List<String> ends) {
        try {
            SlowLink link = new SlowLink(port(to), bytesPerSecond);
            links.put(link, ends);
            return link.port();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Cuts all links of one process, or those between two, until {@link #reconnect} is called. */
    public final void disconnect(String... ends) throws IOException {
        for (Map.Entry<SlowLink, List<String>> link : links.entrySet()) {
            if (link.getValue().containsAll(List.of(ends))) {
                link.getKey().disconnect();
            }
        }
    }

    public final void reconnect() {
        links.keySet().forEach(SlowLink::reconnect);
    }

    /** Closes the connections of all links. The processes may connect again immediately. */
    public final void cutConnections() throws IOException {
        for (SlowLink link : links.keySet()) {
            link.cut();
        }
    }

    /** Adds a process without starting it, and returns it. It replaces one with the same id, which must have ended. */
    public final P add(P process) {
        P before = processes.get(process.id());
        if (before != null && before.isRunning()) {
            throw new IllegalStateException(process.id() + " is still running");
        }
        processes.put(process.id(), process);
        return process;
    }

    /** Kills a process if it still runs, and forgets it. */
    public final void remove(String id) throws InterruptedException {
        process(id).kill();
        processes.remove(id);
    }

    public final P process(String id) {
        return Objects.requireNonNull(processes.get(id), id);
    }

    /** Returns the processes in the order in which they were added. */
    public final List<P> processes() {
        return List.copyOf(processes.values());
    }

    public void start() throws IOException, InterruptedException {
        new LocalCluster<>(processes()).start();
    }

    /** Throws {@link IllegalStateException} if a process has ended. */
    public final void requireRunning() {
        processes.values().forEach(ProcessCluster::requireRunning);
    }

    public static void requireRunning(LocalProcess process) {
        if (!process.isRunning()) {
            throw new IllegalStateException(process.id() + " has ended; see " + process.log());
        }
    }

    /** Waits until the condition holds. Throws {@link IllegalStateException} after the timeout. */
    public final <E extends Exception> void await(String what, Probe<Boolean, E> condition)
            throws E, InterruptedException {
        await(what, interval, condition);
    }

    /** Waits with this interval, which limits the precision of a measured time. */
    public final <E extends Exception> void await(String what, Duration interval, Probe<Boolean, E> condition)
            throws E, InterruptedException {
        long began = System.nanoTime();
        while (!condition.get()) {
            if (System.nanoTime() - began > timeout.toNanos()) {
                throw new IllegalStateException(
                        "after " + timeout.toSeconds() + " s still waiting for " + what + describe());
            }
            Thread.sleep(interval.toMillis());
        }
    }

    /** Waits until the search finds something, and returns it. */
    public final <T, E extends Exception> T find(String what, Probe<Optional<T>, E> search)
            throws E, InterruptedException {
        List<T> found = new ArrayList<>();
        await(what, () -> search.get().map(found::add).isPresent());
        return found.getFirst();
    }

    /** Returns what the message of a timeout tells about the processes. */
    protected String describe() {
        return "";
    }

    /** Asks all processes to end, and kills those that do not in time. Returns whether all ended by themselves. */
    public final boolean stopOrKill() throws InterruptedException {
        return new LocalCluster<>(processes()).stop();
    }

    /** Asks all processes to end. Throws {@link IllegalStateException} if one had to be killed. */
    public final void stop() throws InterruptedException {
        stop(processes());
    }

    /** Like {@link #stop()}, for some of the processes. */
    public final void stop(List<P> some) throws InterruptedException {
        if (!new LocalCluster<>(some).stop()) {
            throw new IllegalStateException("a node did not stop in time");
        }
    }

    /** Kills all processes and closes the links. */
    @Override
    public void close() throws IOException {
        new LocalCluster<>(processes()).close();
        for (SlowLink link : links.keySet()) {
            link.close();
        }
    }
}
