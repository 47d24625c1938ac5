// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.Addresses;
import io.consenso.PeerId;
import io.consenso.cli.internal.CopyExchange;
import io.consenso.cli.internal.PartitionName;
import io.consenso.cli.internal.RecoveryPlan;
import io.consenso.cli.internal.StoredPartitions;
import io.consenso.cli.internal.SurvivingCopy;
import io.consenso.cli.internal.TakeOverPlan;
import io.consenso.runtime.Node;
import io.consenso.runtime.StoredGroup;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.GroupRemoval;
import io.consenso.storage.rocksdb.ReadOnlyStorage;
import io.consenso.transport.netty.NettyOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Continues the groups of a lost site on the stand-by that has the most recent copy, and ends their former histories. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "take-over",
        description =
                "Offline: lets the stand-bys continue without a lost site. Run it on all of them at the same time.")
final class TakeOverCommand extends DirectoryCommand {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(4);

    @Mixin
    private NetworkOptions network;

    @Option(
            names = "--peers",
            required = true,
            paramLabel = "ID=HOST:PORT",
            description = "The surviving nodes, including this one; commas separate them. All other members are lost.")
    private List<String> peers;

    @Option(names = "--group", paramLabel = "NAME", description = "Only this group; by default, all in the directory.")
    private String group;

    @Option(names = "--archive", paramLabel = "LOCATION", description = "Refuses if this archive has newer data.")
    private String archive;

    @Option(
            names = "--wait",
            defaultValue = "10m",
            paramLabel = "TIME",
            description = "How long to wait for the other nodes; 10m by default.")
    private Duration wait;

    @Option(names = "--force", description = "Takes over even if something answers at the address of a lost member.")
    private boolean force;

    @Option(names = "--yes", description = "Takes over. Without it, nothing changes.")
    private boolean yes;

    @Option(names = "--author", paramLabel = "NAME", description = "Who has decided it; your user name by default.")
    private String author = System.getProperty("user.name");

    /** The path is null if this node has moved nothing aside. */
    record Result(boolean done, List<RecoveryPlan> groups, String movedTo) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (peers.stream().flatMap(list -> Stream.of(list.split(",", -1))).anyMatch(Addresses::isStandby)) {
            throw new IllegalArgumentException("--peers takes only the surviving nodes, without /standby");
        }
        Map<PeerId, InetSocketAddress> addresses = Addresses.parsePeers(String.join("\n", peers));
        RecoverySteps.Network bound = (self, cluster) -> network.bind(NettyOptions.builder(self, addresses), cluster);
        List<String> lines = new ArrayList<>();
        Result result;
        try (Progress progress = new Progress("opening " + data);
                ReadOnlyStorage storage = open()) {
            if (!addresses.containsKey(storage.self())) {
                throw new IllegalArgumentException("--peers must name this node, " + storage.self());
            }
            List<RecoveryPlan> plans = plan(storage, bound, addresses.keySet(), progress, lines);
            // The groups of an application may depend on each other, so they move together.
            boolean acts = yes && plans.stream().allMatch(plan -> plan.refusal() == null);
            Optional<Path> aside = acts
                    ? new RecoverySteps(data, bound, progress, GroupRemoval::moveOutdatedAside)
                            .carryOut(plans, storage.self(), storage.cluster(), replica -> replica.takeOver(author))
                    : Optional.empty();
            result = new Result(acts, plans, aside.map(Path::toString).orElse(null));
        }
        return show(result, lines);
    }

    private ReadOnlyStorage open() throws IOException {
        try {
            return ReadOnlyStorage.open(data);
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage() + " (If this node has lost its data, leave it out of --peers, and start it empty"
                            + " after the take-over.)",
                    e);
        }
    }

    /** Agrees on the plans with the other nodes, and adds what only this one knows to the lines. Closes the storage. */
    private List<RecoveryPlan> plan(
            ReadOnlyStorage storage,
            RecoverySteps.Network bound,
            Set<PeerId> survivors,
            Progress progress,
            List<String> lines)
            throws IOException, InterruptedException {
        List<String> groups = groupsIn(storage);
        try (ArchiveStore store = archive == null ? null : ArchiveStore.open(archive);
                Node node = Node.start(bound.bind(storage.self(), storage.cluster()), _ -> storage)) {
            List<SurvivingCopy> own = new ArrayList<>();
            for (String name : groups) {
                progress.step("verifying group " + name);
                Optional<SurvivingCopy> copy = SurvivingCopy.read(node, storage, name);
                copy.ifPresent(own::add);
                if (copy.filter(found -> found.problem() == null).isPresent()) {
                    new StoredGroup(storage, name)
                            .lastCommandMillis()
                            .ifPresent(millis -> lines.add("The copy of " + name + " on " + storage.self()
                                    + " has the commands up to " + Instant.ofEpochMilli(millis) + "."));
                }
            }
            // A node that reaches a lost member takes no part, and so stops the others, too.
            requireSilence(node.transport(), own, survivors, progress);
            Set<PeerId> others = new TreeSet<>(survivors);
            others.remove(storage.self());
            String options = "--peers " + new TreeSet<>(survivors) + (group == null ? "" : " --group " + group)
                    + (archive == null ? "" : " --archive") + (yes ? " --yes" : "");
            List<SurvivingCopy> all = new CopyExchange(node.transport(), "take-over", others, options)
                    .exchange(own, wait, progress::step);
            lines.addAll(TakeOverPlan.describeLost(all, survivors));
            List<RecoveryPlan> plans =
                    TakeOverPlan.ofAll(all, Optional.ofNullable(store).map(Archive::new));
            lines.addAll(TakeOverPlan.describeUncertain(plans, all));
            return plans;
        }
    }

    private List<String> groupsIn(ReadOnlyStorage storage) {
        List<String> groups = new StoredPartitions(storage)
                .groups().stream()
                        .filter(name -> group == null
                                || group.equals(name)
                                || PartitionName.setOf(name).equals(Optional.of(group)))
                        .toList();
        if (groups.stream().anyMatch(name -> PartitionName.parse(name).isPresent())) {
            throw new IllegalArgumentException(
                    "partitions have no stand-bys. Use 'consenso restore --take-over', or name another group with --group");
        }
        return groups;
    }

    private void requireSilence(Transport transport, List<SurvivingCopy> own, Set<PeerId> survivors, Progress progress)
            throws IOException {
        Map<PeerId, String> lost = new TreeMap<>();
        own.forEach(copy -> copy.members().forEach((id, address) -> lost.put(PeerId.of(id), address)));
        lost.keySet().removeAll(survivors);
        if (!force) {
            if (lost.containsValue("")) {
                throw new IllegalStateException("the group has not stored the addresses of all of " + lost.keySet()
                        + ". Nothing has changed here. Make sure that these nodes do not run, and use --force");
            }
            progress.step("trying to reach " + lost.keySet());
            lost.forEach(transport::connect);
            Map<PeerId, String> answering = transport.probe(lost.keySet(), PROBE_TIMEOUT);
            if (!answering.isEmpty()) {
                throw new IllegalStateException("something answers at " + answering + ". Nothing has changed here."
                        + " If the group still works, move it by changing the wanted members, which loses nothing."
                        + " Otherwise stop these nodes, or use --force");
            }
        }
    }

    private int show(Result result, List<String> lines) {
        result.groups().forEach(plan -> lines.add(TakeOverPlan.describe(plan)));
        boolean isRefused = result.groups().stream().anyMatch(plan -> plan.refusal() != null);
        if (result.movedTo() != null) {
            lines.add("The outdated copies of this node are in " + result.movedTo()
                    + ". The node deletes them if the new copies need the room.");
        }
        if (result.done()) {
            lines.add(
                    "Done. When all these nodes have printed this, start them with only themselves as wanted members.");
        } else if (isRefused
                || result.groups().stream().allMatch(plan -> plan.line().isEmpty())) {
            lines.add("Nothing has changed.");
        } else {
            lines.add("Nothing has changed. A take-over stops the other members for good, as soon as they learn of it."
                    + " To take over, repeat the command with --yes on all these nodes.");
        }
        print(lines, result);
        return isRefused ? Consenso.FAILED : 0;
    }
}
