// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.spring;

import static java.util.stream.Collectors.joining;

import io.consenso.examples.LocalCluster;
import io.consenso.lab.process.SlowLink;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;

/** The processes of one jar. The members reach each other only through links that can be cut. */
final class Shops implements AutoCloseable {
    private static final List<String> IDS = List.of("a", "b", "c");

    private final Path jar;
    private final Path directory;
    private final List<Integer> ports = LocalCluster.freePorts(IDS.size());
    private final List<ShopProcess> processes = new CopyOnWriteArrayList<>();
    private final List<Link> links = new CopyOnWriteArrayList<>();

    private record Link(String from, String to, SlowLink link) {}

    Shops(Path jar, Path directory) {
        this.jar = jar;
        this.directory = directory;
    }

    void startMembers() throws IOException {
        for (String id : IDS) {
            StringJoiner members = new StringJoiner(",");
            for (String other : IDS) {
                int port = ports.get(IDS.indexOf(other));
                if (!other.equals(id)) {
                    SlowLink link = new SlowLink(port, Long.MAX_VALUE);
                    links.add(new Link(id, other, link));
                    port = link.port();
                }
                members.add(other + "=127.0.0.1:" + port);
            }
            start(
                    id,
                    "--spring.profiles.active=member",
                    "--consenso.id=" + id,
                    "--consenso.members=" + members,
                    "--consenso.serves-clients=true",
                    "--consenso.data=" + directory.resolve(id));
        }
    }

    /** Starts processes that know nothing of each other. */
    void startLocalOnes() throws IOException {
        for (String id : IDS) {
            start(id);
        }
    }

    ShopProcess startClient() throws IOException {
        String addresses = ports.stream().map(port -> "127.0.0.1:" + port).collect(joining(","));
        // It tries the job more often than the members, so that it gets a turn.
        return start("client", "--consenso.client.addresses=" + addresses, "--report.cron=* * * * * *");
    }

    private ShopProcess start(String id, String... properties) throws IOException {
        ShopProcess process = new ShopProcess(id, jar, directory, List.of(properties));
        processes.add(process);
        process.start();
        return process;
    }

    List<ShopProcess> all() {
        return List.copyOf(processes);
    }

    List<ShopProcess> members() {
        return all().subList(0, IDS.size());
    }

    /** Returns the runs of all processes. */
    List<Run> runs(String work) throws IOException {
        List<Run> runs = new ArrayList<>();
        for (ShopProcess process : processes) {
            runs.addAll(process.runs(work));
        }
        return runs;
    }

    void cutOff(ShopProcess member) throws IOException {
        for (ShopProcess other : members()) {
            cut(member, other);
        }
    }

    void cut(ShopProcess one, ShopProcess other) throws IOException {
        List<String> ends = List.of(one.id(), other.id());
        for (Link each : links) {
            if (ends.contains(each.from()) && ends.contains(each.to())) {
                each.link().disconnect();
            }
        }
    }

    void heal() {
        links.forEach(each -> each.link().reconnect());
    }

    /** Kills the processes. */
    @Override
    public void close() throws IOException {
        new LocalCluster<>(processes).close();
        for (Link each : links) {
            each.link().close();
        }
    }
}
