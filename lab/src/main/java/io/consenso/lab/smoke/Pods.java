// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.smoke;

import io.consenso.cli.Consenso;
import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.examples.kv.Kv;
import io.consenso.examples.ledger.LedgerCommand;
import io.consenso.lab.Scripts;
import io.consenso.lab.availability.WriteLoad;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs the nodes of an example as a StatefulSet does. Each start has another loopback address. A hosts file has the names
 * of the nodes that run, and another file has the wanted members.
 */
final class Pods implements AutoCloseable {
    static final int COUNT_MAX = 5;
    static final String CLIENT = "client";

    private final String example;
    private final Protocol protocol;
    private final Path data;
    private final List<Integer> ports = LocalCluster.freePorts(3);
    private final String subnet = "127.34." + ThreadLocalRandom.current().nextInt(256) + ".";
    private final Map<Integer, Pod> running = new TreeMap<>();
    private int starts;
    private List<String> flags = List.of();

    /** @param example {@code kv} or {@code ledger} */
    Pods(String example, Protocol protocol, Path data) throws IOException {
        this.example = example;
        this.protocol = protocol;
        this.data = data;
        publishNames();
    }

    String id(int ordinal) {
        return example + "-" + ordinal;
    }

    private String address(int ordinal) {
        return id(ordinal) + ".pods:" + ports.get(0);
    }

    private String peer(int ordinal) {
        return id(ordinal) + "=" + address(ordinal);
    }

    Secret secret(String name) {
        return new Secret(data.resolve("secrets").resolve(name));
    }

    Pod pod(int ordinal) {
        return Objects.requireNonNull(running.get(ordinal));
    }

    /** Sets further flags for all later starts. */
    void setFlags(List<String> next) {
        flags = next;
    }

    /** Changes the wanted members, but starts and stops nothing. */
    void want(int count) throws IOException {
        replace("members", IntStream.range(0, count).mapToObj(this::peer).toList());
    }

    void start(int... ordinals) throws IOException {
        for (int ordinal : ordinals) {
            String ip = nextIp();
            InetSocketAddress peers = new InetSocketAddress(ip, ports.get(0));
            InetSocketAddress http = new InetSocketAddress(ip, ports.get(1));
            Pod pod = new Pod(id(ordinal), command(ordinal, ip), data.resolve(id(ordinal) + ".log"), peers, http);
            running.put(ordinal, pod);
            pod.start();
        }
        publishNames();
    }

    private String nextIp() {
        starts++;
        return subnet + starts;
    }

    private List<String> command(int ordinal, String ip) {
        List<String> command = java(example.equals("kv") ? Kv.class : LedgerCommand.class, "node");
        command.addAll(List.of(
                "--id=" + id(ordinal),
                "--peers=" + peer(ordinal),
                "--members=file:" + data.resolve("members"),
                "--listen=" + ip + ":" + ports.get(0),
                "--http=" + ip + ":" + ports.get(1),
                "--data=" + data.resolve(id(ordinal)),
                "--engine=" + protocol.word(),
                "--tls=" + secret(id(ordinal)).directory()));
        if (example.equals("kv")) {
            command.add("--resp=" + ip + ":" + ports.get(2));
        }
        command.addAll(flags);
        return command;
    }

    private List<String> java(Class<?> main, String... arguments) {
        List<String> command = LocalProcess.java(main, List.of(arguments));
        List<String> options = new ArrayList<>(List.of(SmokeCluster.JAVA_OPTIONS.split(" ", -1)));
        options.addAll(
                List.of("-Dlogback.configurationFile=logback.xml", "-Djdk.net.hosts.file=" + data.resolve("hosts")));
        command.addAll(command.indexOf("-cp"), options);
        return command;
    }

    /** Sends SIGTERM to all at once, and requires that they end. */
    void stop(int... ordinals) throws IOException, InterruptedException {
        Smoke.require(processes(ordinals).stop(), "a node did not stop in time");
        forget(ordinals);
    }

    void kill(int... ordinals) throws IOException {
        processes(ordinals).close();
        forget(ordinals);
    }

    private LocalCluster<Pod> processes(int... ordinals) {
        return new LocalCluster<>(IntStream.of(ordinals).mapToObj(this::pod).toList());
    }

    private void forget(int... ordinals) throws IOException {
        IntStream.of(ordinals).forEach(running::remove);
        publishNames();
    }

    void deleteVolume(int ordinal) throws IOException {
        DirectoryTree.delete(data.resolve(id(ordinal)));
    }

    void awaitReady(int... ordinals) throws Exception {
        for (int ordinal : ordinals) {
            LedgerNodes.await(id(ordinal) + " to be ready", pod(ordinal)::isReady);
        }
    }

    /** Returns the node that has led last, according to the logs. */
    int leader() throws IOException {
        int leader = 0;
        for (int ordinal : running.keySet()) {
            leader = pod(ordinal).ledEpoch() > pod(leader).ledEpoch() ? ordinal : leader;
        }
        return leader;
    }

    /** Runs {@code consenso recover} on the volume of one of three stopped nodes, whose name is then unknown. */
    void recover(int survivor) throws IOException, InterruptedException {
        String own = id(survivor) + "=" + nextIp() + ":" + ports.get(0);
        String peers = IntStream.range(0, 3)
                .mapToObj(ordinal -> ordinal == survivor ? own : peer(ordinal))
                .collect(Collectors.joining(","));
        List<String> command = java(
                Consenso.class,
                "recover",
                "--yes",
                "--data=" + data.resolve(id(survivor)),
                "--peers=" + peers,
                "--tls=" + secret(id(survivor)).directory());
        Scripts.run(Path.of(command.get(0)), command.stream().skip(1).toArray(String[]::new));
    }

    /** Starts clients that know only the first three names. */
    LoadProcess load() throws IOException {
        return new LoadProcess(
                java(
                        WriteLoad.class,
                        "--example=" + example,
                        "--at=" + IntStream.range(0, 3).mapToObj(this::address).collect(Collectors.joining(",")),
                        "--tls=" + secret(CLIENT).directory()),
                data.resolve("load.log"));
    }

    private void publishNames() throws IOException {
        replace(
                "hosts",
                running.values().stream()
                        .map(pod -> pod.ip() + " " + pod.id() + ".pods")
                        .toList());
    }

    private void replace(String name, List<String> lines) throws IOException {
        Files.move(
                Files.write(data.resolve(name + ".next"), lines), data.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void close() {
        new LocalCluster<>(List.copyOf(running.values())).close();
    }
}
