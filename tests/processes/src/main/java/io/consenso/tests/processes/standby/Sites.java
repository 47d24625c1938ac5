// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.standby;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.Addresses;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.cli.Consenso;
import io.consenso.client.Admin;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.examples.ledger.LedgerCommand;
import io.consenso.tests.processes.cluster.ProcessCluster;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.tests.processes.cluster.SlowLink;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Nodes of {@code examples/ledger} with the autopilot, in two sites. All nodes must have the same addresses in their
 * lists, so each site has its own hosts file. There, the names of the other site lead to links that delay the data.
 */
public final class Sites extends ProcessCluster<LocalProcess> {
    private static final String LINKS = "127.0.0.2";
    private static final String DOMAIN = ".sites";
    private static final long BYTES_PER_SECOND = 125_000_000;

    private final Protocol protocol;
    private final Duration roundTrip;
    private final List<SlowLink> links = new ArrayList<>();
    private int commands;

    /** Connects the sites, but starts no node. */
    public Sites(Protocol protocol, Path data, Duration roundTrip) throws IOException, Scenario.NotRun {
        super(data, Duration.ofSeconds(60), Duration.ofMillis(20));
        if (!System.getProperty("os.name").equals("Linux")) {
            throw new Scenario.NotRun("only Linux has many loopback addresses");
        }
        this.protocol = protocol;
        this.roundTrip = roundTrip;
        for (Site site : Site.values()) {
            Files.write(
                    path(site + ".hosts"),
                    all().map(id -> ip(site, id) + " " + id + DOMAIN).toList());
        }
        connectSites();
    }

    private static Stream<String> all() {
        return Stream.of(Site.values()).flatMap(site -> site.ids().stream());
    }

    private static String ip(Site from, String id) {
        return from.ids().contains(id) ? LOOPBACK : LINKS;
    }

    private String host(String id) {
        return id + DOMAIN + ":" + port(id);
    }

    String peer(String id) {
        return id + "=" + host(id);
    }

    private String hostsOption(String id) {
        return "-Djdk.net.hosts.file=" + path(Site.of(id) + ".hosts");
    }

    void connectSites() throws IOException {
        for (String id : all().toList()) {
            links.add(new SlowLink(
                    new InetSocketAddress(LINKS, port(id)), port(id), BYTES_PER_SECOND, roundTrip.dividedBy(2)));
        }
    }

    void separateSites() throws IOException {
        for (SlowLink link : links) {
            link.disconnect();
        }
        for (SlowLink link : links) {
            link.close();
        }
        links.clear();
    }

    /** Gives both sites the list with voters in this one, and stand-bys in the other. */
    public void wantVotersIn(Site site) throws IOException {
        for (Site reader : Site.values()) {
            want(reader, site.ids(), site.other().ids());
        }
    }

    /** Replaces the list that the nodes of one site read. */
    public void want(Site reader, List<String> voters, List<String> standbys) throws IOException {
        List<String> lines = Stream.concat(
                        voters.stream().map(this::peer), standbys.stream().map(id -> Addresses.asStandby(peer(id))))
                .toList();
        Files.move(Files.write(path("next"), lines), path(reader + ".members"), StandardCopyOption.ATOMIC_MOVE);
    }

    public void start(List<String> ids) throws IOException {
        for (String id : ids) {
            add(new LocalProcess(id, java(LedgerCommand.class, arguments(id), hostsOption(id)), log(id)))
                    .start();
        }
    }

    private List<String> arguments(String id) {
        return List.of(
                "node",
                "--id=" + id,
                "--peers=" + peer(id),
                "--members=file:" + path(Site.of(id) + ".members"),
                "--data=" + path(id),
                "--engine=" + protocol.word());
    }

    /** Returns the transport of a client in this site. */
    NettyTransport client(Site site) throws IOException {
        return NettyTransport.bind(NettyOptions.client(
                        site.ids().stream().map(this::host).toList())
                .resolver(address -> List.of(new InetSocketAddress(
                        ip(site, address.getHostString().replace(DOMAIN, "")), address.getPort())))
                .build());
    }

    /** Waits until the group has exactly these voters and learners, and no change is in progress. */
    public void awaitMembers(Admin admin, List<String> voters, List<String> learners) throws InterruptedException {
        await("the voters " + voters + " and the learners " + learners, Duration.ofMillis(200), () -> {
            Stream.concat(voters.stream(), learners.stream()).forEach(id -> requireRunning(process(id)));
            try {
                Membership members = admin.members().get();
                return members.change().isEmpty()
                        && names(members.voters()).equals(voters)
                        && names(members.learners()).equals(learners);
            } catch (ExecutionException _) {
                return false;
            }
        });
    }

    private static List<String> names(Collection<PeerId> peers) {
        return peers.stream().map(PeerId::value).toList();
    }

    /** Drops the data that is under way between the sites, and kills the nodes of this one. The sites stay apart. */
    public void lose(Site site) throws IOException, InterruptedException {
        separateSites();
        site.ids().forEach(id -> process(id).process().destroyForcibly());
        for (String id : site.ids()) {
            process(id).kill();
        }
    }

    /** Takes steps 2 to 4 of the take-over in docs/operate/standby.md. Returns the plan that the first node printed. */
    public String takeOver(Site site) throws IOException, InterruptedException {
        stop(site.ids().stream().map(this::process).toList());
        String peers = "--peers=" + site.ids().stream().map(this::peer).collect(Collectors.joining(","));
        Map<String, String> plans = consenso(site, "take-over", peers);
        consenso(site, "take-over", peers, "--yes");
        want(site, site.ids(), List.of());
        start(site.ids());
        return plans.values().iterator().next();
    }

    /** Runs a command on the data of all nodes of a site at the same time. Requires success, and returns the outputs. */
    Map<String, String> consenso(Site site, String... arguments) throws IOException, InterruptedException {
        List<LocalProcess> running = new ArrayList<>();
        commands++;
        try {
            for (String id : site.ids()) {
                List<String> command = java(Consenso.class, List.of(arguments), hostsOption(id));
                command.add("--data=" + path(id));
                LocalProcess process = new LocalProcess(id, command, log(commands + "-" + arguments[0] + "-" + id));
                running.add(process);
                process.start();
            }
            Map<String, String> outputs = new LinkedHashMap<>();
            for (LocalProcess process : running) {
                await("the end of " + process.log(), () -> !process.isRunning());
                String output = String.join("\n", process.logLines());
                require(process.process().exitValue() == 0, "consenso " + arguments[0] + " failed: " + output);
                outputs.put(process.id(), output);
            }
            return outputs;
        } finally {
            for (LocalProcess process : running) {
                process.kill();
            }
        }
    }

    @Override
    public void close() throws IOException {
        try {
            separateSites();
        } finally {
            super.close();
        }
    }
}
