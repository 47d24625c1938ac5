// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.ledger;

import io.consenso.PeerId;
import io.consenso.client.Admin;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.examples.ledger.LedgerCommand;
import io.consenso.tests.processes.cluster.FaultyDisk;
import io.consenso.tests.processes.cluster.ProcessCluster;
import io.consenso.tests.processes.load.StateCheck;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three processes of {@code examples/ledger} on simulated faulty disks, and a client of theirs. */
final class LedgerNodes extends ProcessCluster<LocalProcess> {
    static final int TRAILING_ENTRIES = 10;

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Protocol protocol;
    private final long snapshotEntries;
    private final FaultyDisk disk;
    private final NettyTransport transport;
    final Client client;
    final Admin admin;

    /** Creates the processes without starting them. */
    LedgerNodes(Path launcher, Protocol protocol, Path data, long snapshotEntries) throws Exception {
        super(data.toRealPath(), TIMEOUT, Duration.ofMillis(10));
        this.protocol = protocol;
        this.snapshotEntries = snapshotEntries;
        disk = FaultyDisk.compile(launcher, data);
        FOUNDERS.forEach(id -> create(id, "--peers=" + peers(this::address)));
        transport = NettyTransport.client(FOUNDERS.stream().map(this::address).collect(Collectors.joining(",")));
        client = Client.open(
                transport, LedgerCommand.GROUP, ClientOptions.defaults().withRequestTimeout(TIMEOUT));
        admin = client.admin();
    }

    private void create(String id, String... flags) {
        add(new LocalProcess(id, java(LedgerCommand.class, arguments(id, flags)), log(id)));
    }

    /** Starts a founder with the script of a released build, on a disk without faults. */
    void startReleased(String id, Path script) throws Exception {
        process(id).stop();
        List<String> command = arguments(id, "--peers=" + peers(this::address));
        command.add(0, script.toString());
        add(new LocalProcess(id, command, log(id))).start();
    }

    /** Stops a founder, and starts it with the current build and these further flags, on a disk without faults. */
    void upgrade(String id, String... flags) throws Exception {
        process(id).stop();
        create(
                id,
                Stream.concat(Stream.of("--peers=" + peers(this::address)), Stream.of(flags))
                        .toArray(String[]::new));
        process(id).start();
    }

    private List<String> arguments(String id, String... flags) {
        List<String> arguments = new ArrayList<>(List.of(
                "node",
                "--id=" + id,
                "--data=" + path(id),
                "--engine=" + protocol.word(),
                "--snapshot-entries=" + snapshotEntries,
                "--trailing-entries=" + TRAILING_ENTRIES));
        arguments.addAll(List.of(flags));
        return arguments;
    }

    List<String> ids() {
        return processes().stream().map(LocalProcess::id).toList();
    }

    /** Returns the file whose existence makes the disk of this node full. */
    Path fullMark(String id) {
        return path(id + ".full");
    }

    /** Returns the file whose existence cuts the power of all nodes. */
    Path powerOffMark() {
        return path("power-off");
    }

    @Override
    public void start() throws IOException {
        for (String id : ids()) {
            start(id, Map.of());
        }
    }

    /** Starts a node with these further variables for its disk. */
    void start(String id, Map<String, String> faults) throws IOException {
        Map<String, String> environment = new HashMap<>();
        environment.put("FAULTY_FULL", fullMark(id).toString());
        environment.put("FAULTY_POWER_OFF", powerOffMark().toString());
        environment.put("FAULTY_REPORT", path(id + ".faults").toString());
        environment.putAll(faults);
        disk.startAgain(process(id), path(id), environment);
    }

    /** Adds a new node, and then removes and stops an old one. */
    void replace(String old, String fresh) throws Exception {
        create(fresh, "--peers=" + fresh + "=" + address(fresh), "--join");
        start(fresh, Map.of());
        await(fresh + " to start", () -> timesLogged(fresh, "started, with its data") > 0);
        admin.changeMembership(admin.members().get().withVoter(PeerId.of(fresh), address(fresh)))
                .get();
        admin.changeMembership(admin.members().get().without(PeerId.of(old))).get();
        remove(old);
    }

    String leader() throws ExecutionException, InterruptedException {
        admin.members().get();
        return admin.status().get().id().value();
    }

    /** Returns the last entry that a node has applied, or -1 if it does not answer soon. */
    long applied(String id) throws InterruptedException {
        try {
            return admin.status(PeerId.of(id), Duration.ofMillis(500)).get().appliedIndex();
        } catch (ExecutionException _) {
            return -1;
        }
    }

    /** Waits until a node has applied what the client has seen. */
    void awaitCaughtUp(String id) throws Exception {
        long index = client.index();
        await(id + " to catch up", () -> {
            requireRunning(process(id));
            return applied(id) >= index;
        });
    }

    long timesLogged(String id, String text) {
        return timesLogged(process(id), text);
    }

    /** Requires that all members have the same state at one entry, and that none has found a difference before. */
    void requireEqualStates() throws Exception {
        for (String id : ids()) {
            awaitCaughtUp(id);
        }
        StateCheck.requireEqualStates(this, admin);
    }

    /** Closes {@link #client} and its connections. */
    void disconnect() {
        try (transport) {
            client.close();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            disconnect();
        } finally {
            super.close();
        }
    }
}
