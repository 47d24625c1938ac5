// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.autopilot;

import io.consenso.cli.Consenso;
import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.Protocol;
import io.consenso.examples.kv.Kv;
import io.consenso.examples.ledger.LedgerCommand;
import io.consenso.tests.processes.availability.WriteLoad;
import io.consenso.tests.processes.cluster.ProcessCluster;
import io.consenso.tests.processes.cluster.Scripts;
import io.consenso.tests.processes.cluster.Seed;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs the nodes of an example as a StatefulSet does. Each start has another loopback address. A hosts file has the names
 * of the nodes that run, and another file has the wanted members.
 */
final class Pods extends ProcessCluster<Pod> {
    static final int COUNT_MAX = 5;
    static final String CLIENT = "client";

    private final String example;
    private final Protocol protocol;
    private final List<Integer> ports = LocalCluster.freePorts(3);
    private final String subnet = "127.34." + ThreadLocalRandom.current().nextInt(256) + ".";
    private int starts;
    private List<String> flags = List.of();

    /** @param example {@code kv} or {@code ledger} */
    Pods(String example, Protocol protocol, Path data) throws IOException {
        super(data, Duration.ofSeconds(90), Duration.ofMillis(10));
        this.example = example;
        this.protocol = protocol;
        publishNames();
    }

    String id(int ordinal) {
        return example + "-" + ordinal;
    }

    private String host(int ordinal) {
        return id(ordinal) + ".pods:" + ports.getFirst();
    }

    private String peer(int ordinal) {
        return id(ordinal) + "=" + host(ordinal);
    }

    Secret secret(String name) {
        return new Secret(path("secrets").resolve(name));
    }

    Pod pod(int ordinal) {
        return process(id(ordinal));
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
            add(new Pod(id(ordinal), command(ordinal, ip), log(id(ordinal)), peers, http))
                    .start();
        }
        publishNames();
    }

    private String nextIp() {
        starts++;
        return subnet + starts;
    }

    private List<String> command(int ordinal, String ip) {
        List<String> command = withNames(example.equals("kv") ? Kv.class : LedgerCommand.class, "node");
        command.addAll(List.of(
                "--id=" + id(ordinal),
                "--peers=" + peer(ordinal),
                "--members=file:" + path("members"),
                "--listen=" + ip + ":" + ports.get(0),
                "--http=" + ip + ":" + ports.get(1),
                "--data=" + path(id(ordinal)),
                "--engine=" + protocol.word(),
                "--tls=" + secret(id(ordinal)).directory()));
        if (example.equals("kv")) {
            command.add("--resp=" + ip + ":" + ports.get(2));
        }
        command.addAll(flags);
        return command;
    }

    private List<String> withNames(Class<?> main, String... arguments) {
        return java(main, List.of(arguments), "-Djdk.net.hosts.file=" + path("hosts"));
    }

    /** Sends SIGTERM to all at once, and requires that they end. */
    void stop(int... ordinals) throws IOException, InterruptedException {
        stop(IntStream.of(ordinals).mapToObj(this::pod).toList());
        // They have ended, so this only withdraws their names.
        kill(ordinals);
    }

    void kill(int... ordinals) throws IOException, InterruptedException {
        for (int ordinal : ordinals) {
            remove(id(ordinal));
        }
        publishNames();
    }

    void deleteVolume(int ordinal) throws IOException {
        DirectoryTree.delete(path(id(ordinal)));
    }

    void awaitReady(int... ordinals) throws Exception {
        for (int ordinal : ordinals) {
            await(id(ordinal) + " to be ready", pod(ordinal)::isReady);
        }
    }

    /** Returns the node that has led last, according to the logs. All nodes must run. */
    int leader() throws IOException {
        int leader = 0;
        for (int ordinal = 1; ordinal < processes().size(); ordinal++) {
            leader = pod(ordinal).ledEpoch() > pod(leader).ledEpoch() ? ordinal : leader;
        }
        return leader;
    }

    /** Runs {@code consenso recover} on the volume of one of three stopped nodes, whose name is then unknown. */
    void recover(int survivor) throws IOException, InterruptedException {
        String own = id(survivor) + "=" + nextIp() + ":" + ports.getFirst();
        String peers = IntStream.range(0, 3)
                .mapToObj(ordinal -> ordinal == survivor ? own : peer(ordinal))
                .collect(Collectors.joining(","));
        List<String> command = withNames(
                Consenso.class,
                "recover",
                "--yes",
                "--data=" + path(id(survivor)),
                "--peers=" + peers,
                "--tls=" + secret(id(survivor)).directory());
        Scripts.run(Path.of(command.getFirst()), command.stream().skip(1).toArray(String[]::new));
    }

    /** Starts clients that know only the first three names. */
    LoadProcess load() throws IOException {
        return new LoadProcess(
                withNames(
                        WriteLoad.class,
                        "--example=" + example,
                        "--seed=" + Seed.random().nextLong(),
                        "--at=" + IntStream.range(0, 3).mapToObj(this::host).collect(Collectors.joining(",")),
                        "--tls=" + secret(CLIENT).directory()),
                log("load"));
    }

    private void publishNames() throws IOException {
        replace(
                "hosts",
                processes().stream()
                        .map(pod -> pod.ip() + " " + pod.id() + ".pods")
                        .toList());
    }

    private void replace(String name, List<String> lines) throws IOException {
        Files.move(Files.write(path(name + ".next"), lines), path(name), StandardCopyOption.ATOMIC_MOVE);
    }
}
