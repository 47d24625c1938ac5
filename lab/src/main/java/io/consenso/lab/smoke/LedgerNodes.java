// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.smoke;

import io.consenso.Divergence;
import io.consenso.PeerId;
import io.consenso.client.Admin;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.client.StateDigest;
import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.examples.ledger.LedgerCommand;
import io.consenso.lab.process.FaultyDisk;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/** Three processes of {@code examples/ledger} on simulated faulty disks, and a client of theirs. */
final class LedgerNodes implements AutoCloseable {
    static final int TRAILING_ENTRIES = 10;

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Map<String, String> addresses = new LinkedHashMap<>();
    private final Map<String, LocalProcess> members = new LinkedHashMap<>();
    private final Protocol protocol;
    private final Path data;
    private final long snapshotEntries;
    private final FaultyDisk disk;
    private final NettyTransport transport;
    final Client client;
    final Admin admin;

    /** Creates the processes without starting them. */
    LedgerNodes(Path launcher, Protocol protocol, Path data, long snapshotEntries) throws Exception {
        this.protocol = protocol;
        this.data = data.toRealPath();
        this.snapshotEntries = snapshotEntries;
        disk = FaultyDisk.compile(launcher, data);
        List<String> founders = List.of("a", "b", "c");
        String peers = founders.stream().map(this::peer).collect(Collectors.joining(","));
        founders.forEach(id -> create(id, "--peers=" + peers));
        transport = NettyTransport.client(String.join(",", addresses.values()));
        client = Client.open(
                transport, LedgerCommand.GROUP, ClientOptions.defaults().withRequestTimeout(TIMEOUT));
        admin = client.admin();
    }

    private String peer(String id) {
        addresses.put(id, "127.0.0.1:" + LocalCluster.freePorts(1).get(0));
        return id + "=" + addresses.get(id);
    }

    private void create(String id, String... flags) {
        List<String> command = LocalProcess.java(
                LedgerCommand.class,
                List.of(
                        "node",
                        "--id=" + id,
                        "--data=" + data.resolve(id),
                        "--engine=" + protocol.word(),
                        "--snapshot-entries=" + snapshotEntries,
                        "--trailing-entries=" + TRAILING_ENTRIES));
        command.addAll(List.of(flags));
        List<String> options = new ArrayList<>(List.of(SmokeCluster.JAVA_OPTIONS.split(" ", -1)));
        options.add("-Dlogback.configurationFile=logback.xml");
        command.addAll(command.indexOf("-cp"), options);
        members.put(id, new LocalProcess(id, command, data.resolve(id + ".log")));
    }

    List<String> ids() {
        return List.copyOf(members.keySet());
    }

    LocalProcess process(String id) {
        return Objects.requireNonNull(members.get(id));
    }

    /** Returns the file whose existence makes the disk of this node full. */
    Path fullMark(String id) {
        return data.resolve(id + ".full");
    }

    /** Returns the file whose existence cuts the power of all nodes. */
    Path powerOffMark() {
        return data.resolve("power-off");
    }

    void startAll() throws IOException {
        for (String id : ids()) {
            start(id, Map.of());
        }
    }

    /** Starts a node with these further variables for its disk. */
    void start(String id, Map<String, String> faults) throws IOException {
        Map<String, String> environment = new HashMap<>(disk.under(Files.createDirectories(data.resolve(id))));
        // The simulated disk numbers its removed files from 0 at each start.
        DirectoryTree.delete(Files.createDirectories(data.resolve(id + ".removed")));
        environment.put(
                "FAULTY_SEED", Integer.toString(ThreadLocalRandom.current().nextInt(1 << 30)));
        environment.put("FAULTY_FULL", fullMark(id).toString());
        environment.put("FAULTY_POWER_OFF", powerOffMark().toString());
        environment.put("FAULTY_REPORT", data.resolve(id + ".faults").toString());
        environment.putAll(faults);
        process(id).start(environment);
    }

    /** Adds a new node, and then removes and stops an old one. */
    void replace(String old, String fresh) throws Exception {
        create(fresh, "--peers=" + peer(fresh), "--join");
        start(fresh, Map.of());
        await(fresh + " to start", () -> timesLogged(fresh, "started, with its data") > 0);
        String address = Objects.requireNonNull(addresses.get(fresh));
        admin.changeMembership(admin.members().get().withVoter(PeerId.of(fresh), address))
                .get();
        admin.changeMembership(admin.members().get().without(PeerId.of(old))).get();
        process(old).kill();
        members.remove(old);
    }

    String leader() throws ExecutionException, InterruptedException {
        admin.members().get();
        return admin.status().get().id().value();
    }

    /** Returns the last entry that a node has applied, or -1 if it does not answer soon. */
    long applied(String id) throws InterruptedException {
        try {
            return admin.status(PeerId.of(id), Duration.ofMillis(500)).get().appliedIndex();
        } catch (ExecutionException e) {
            return -1;
        }
    }

    /** Waits until a node has applied what the client has seen. */
    void awaitCaughtUp(String id) throws Exception {
        long index = client.index();
        await(id + " to catch up", () -> {
            Smoke.require(process(id).isRunning(), id + " has ended");
            return applied(id) >= index;
        });
    }

    long timesLogged(String id, String text) throws IOException {
        return process(id).logLines().stream()
                .filter(line -> line.contains(text))
                .count();
    }

    /** Requires that all members have the same state at one entry, and that none has found a difference before. */
    void requireEqualStates() throws Exception {
        for (String id : ids()) {
            awaitCaughtUp(id);
        }
        long index = admin.check().get();
        Set<StateDigest> digests = new HashSet<>();
        for (String id : ids()) {
            await("the digest of " + id, () -> {
                StateDigest digest = admin.checked(PeerId.of(id), index).get();
                Smoke.require(digest.problem().isEmpty(), id + " has no digest: " + digest);
                digest.value().ifPresent(value -> digests.add(digest));
                return digest.value().isPresent();
            });
            List<Divergence> found = admin.divergences(PeerId.of(id)).get();
            Smoke.require(found.isEmpty(), id + " reports " + found);
        }
        Smoke.require(digests.size() == 1, "the states differ at entry " + index + ": " + digests);
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        long began = System.nanoTime();
        while (!condition.call()) {
            Smoke.require(System.nanoTime() - began < TIMEOUT.toNanos(), "waited in vain for " + what);
            Thread.sleep(10);
        }
    }

    @Override
    public void close() throws IOException {
        try (transport) {
            client.close();
        } finally {
            new LocalCluster<>(List.copyOf(members.values())).close();
        }
    }
}
