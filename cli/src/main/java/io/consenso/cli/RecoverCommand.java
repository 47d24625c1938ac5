// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.Addresses;
import io.consenso.PeerId;
import io.consenso.Words;
import io.consenso.cli.internal.PartitionName;
import io.consenso.cli.internal.RecoveryPlan;
import io.consenso.cli.internal.StoredEngine;
import io.consenso.cli.internal.StoredPartitions;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.StoredGroup;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.GroupRemoval;
import io.consenso.storage.rocksdb.ReadOnlyStorage;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyOptions;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Continues a group whose majority is lost, or all such groups among the partitions of a name. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "recover",
        description = "Offline: continues a group with one member after a majority is lost for ever.")
final class RecoverCommand extends DirectoryCommand {
    private static final String USER_NAME = "${sys:user.name}";
    private static final String ONE_OR_ALL =
            ", with --group. Recover only those that have lost their majority. To find and"
                    + " recover all of them, run 'consenso recover --lost IDS' on all surviving nodes at the same time";

    @Mixin
    private NetworkOptions network;

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "The group or the partitions, if the directory has several.")
    private String group;

    @Option(
            names = "--peers",
            required = true,
            paramLabel = "ID=HOST:PORT",
            description = "The peers with which this node is started, including itself; commas separate them.")
    private List<String> peers;

    @Option(
            names = "--lost",
            paramLabel = "ID",
            description = "Recovers all partitions that have no majority without these nodes; commas separate them."
                    + " Run it on all other nodes at the same time.")
    private List<String> lost;

    @Option(
            names = "--wait",
            defaultValue = "10m",
            paramLabel = "TIME",
            description = "With --lost, how long to wait for the other nodes; 10m by default.")
    private Duration wait;

    @Option(names = "--id", paramLabel = "ID", description = "Refuses the directory of another node.")
    private PeerId id;

    @Option(names = "--engine", paramLabel = "NAME", description = "Refuses a group of another engine: raft or paxos.")
    private String engine;

    @Option(names = "--yes", description = "Makes this replica the only member. Without it, nothing changes.")
    private boolean yes;

    @Option(
            names = "--author",
            defaultValue = USER_NAME,
            paramLabel = "NAME",
            description = "Who has decided it; your user name by default.")
    private String author;

    /** For the Helm chart, whose user continues with other commands than the advice would name. */
    @Option(names = "--no-advice", hidden = true)
    private boolean omitsAdvice;

    record Result(boolean done, long lastIndex, long lastEpoch, long committedIndex, String refusal) {}

    /** The path is null if this node has moved nothing aside. */
    record PartitionsResult(boolean done, List<RecoveryPlan> groups, String movedTo) {}

    /** What the directory says about the replica. */
    private record Survivor(PeerId self, String cluster, String group, EngineFactory<?> engine) {
        SurvivingReplica on(Node node) {
            return new SurvivingReplica(node, group, engine);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Map<PeerId, InetSocketAddress> addresses = addresses();
        if (lost != null) {
            return show(recoverPartitions(addresses));
        }
        SurvivingReplica.Report report;
        try (Progress progress = new Progress("opening " + data)) {
            report = run(addresses, progress);
        }
        print(
                Stream.concat(report.toString().lines(), omitsAdvice ? Stream.empty() : Stream.of(advice(report)))
                        .toList(),
                new Result(
                        yes,
                        report.last().index(),
                        report.last().epoch(),
                        report.committedIndex(),
                        report.refusal().orElse(null)));
        return report.refusal().isPresent() ? Consenso.FAILED : 0;
    }

    private PartitionsResult recoverPartitions(Map<PeerId, InetSocketAddress> addresses)
            throws IOException, InterruptedException {
        Set<PeerId> gone = Stream.of(String.join(",", lost).split(",", -1))
                .filter(item -> !item.isBlank())
                .map(item -> PeerId.of(item.strip()))
                .collect(Collectors.toSet());
        try (Progress progress = new Progress("opening " + data);
                ReadOnlyStorage storage = ReadOnlyStorage.open(data)) {
            requireOwner(storage);
            String set = Optional.ofNullable(group)
                    .or(() -> PartitionName.onlySetOf(new StoredPartitions(storage).groups()))
                    .filter(name -> PartitionName.isNameOfSet(name) && engine == null)
                    .orElseThrow(() -> new IllegalArgumentException(
                            "--lost needs the name of all partitions as --group, and takes no --engine"));
            RecoverySteps.Network bound =
                    (self, cluster) -> network.bind(NettyOptions.builder(self, addresses), cluster);
            List<RecoveryPlan> plans = new PartitionsRecovery(
                            data, bound, addresses.keySet(), gone, wait, yes, progress)
                    .plan(storage, set);
            Optional<Path> aside = yes
                    ? new RecoverySteps(data, bound, progress, GroupRemoval::moveAside)
                            .carryOut(plans, storage.self(), storage.cluster(), each -> each.continueAlone(author()))
                    : Optional.empty();
            return new PartitionsResult(yes, plans, aside.map(Path::toString).orElse(null));
        }
    }

    private int show(PartitionsResult result) {
        List<String> lines = new ArrayList<>();
        result.groups().forEach(plan -> plan.line().ifPresent(lines::add));
        int count = result.groups().size();
        lines.add((count - lines.size()) + " of " + count + " groups have their majority, and stay as they are.");
        if (result.movedTo() != null) {
            lines.add("The outdated copies of this node are in " + result.movedTo() + ".");
        }
        lines.add(
                yes
                        ? "Done. When all surviving nodes have printed this, start them as always."
                        : "Nothing has changed. To continue, repeat the command with --yes on all surviving nodes.");
        print(lines, result);
        return result.groups().stream().anyMatch(plan -> plan.refusal() != null) ? Consenso.FAILED : 0;
    }

    private void requireOwner(ReadOnlyStorage storage) throws IOException {
        if (id != null && !id.equals(storage.self())) {
            throw new IOException(data + " belongs to " + storage.self() + ", not to " + id);
        }
    }

    /** Opens the directory for writing only with {@code --yes}, and only when its data is known to be intact. */
    @SuppressWarnings("try") // the ownership is only held
    private SurvivingReplica.Report run(Map<PeerId, InetSocketAddress> addresses, Progress progress)
            throws IOException {
        Survivor survivor;
        try (ReadOnlyStorage storage = ReadOnlyStorage.open(data)) {
            survivor = verified(storage, progress);
            progress.step("reading the log, and trying to reach the other members");
            if (!yes) {
                try (Node node = start(survivor, addresses, _ -> storage)) {
                    return survivor.on(node).check();
                }
            }
        }
        RocksOptions options =
                RocksOptions.builder().cluster(survivor.cluster()).build();
        try (Closeable _ = FileOwnership.keep(data);
                Node node = start(survivor, addresses, RocksStorage.at(data, options))) {
            return survivor.on(node).continueAlone(author());
        }
    }

    private Survivor verified(ReadOnlyStorage storage, Progress progress) throws IOException {
        requireOwner(storage);
        StoredPartitions stored = new StoredPartitions(storage);
        List<String> groups = stored.groups();
        Optional.ofNullable(group)
                .or(() -> PartitionName.onlySetOf(groups))
                .ifPresent(named -> stored.requireOneGroup(named, ONE_OR_ALL));
        if (group == null && groups.size() != 1) {
            throw new IllegalArgumentException(data + " has the groups " + groups + "; name one with --group");
        }
        String name = group == null ? groups.getFirst() : group;
        progress.step("verifying group " + name);
        Optional<Storage.Damage> damage = storage.verify(name);
        if (damage.isPresent()) {
            throw new IOException("group " + name + " is damaged in " + data + ": "
                    + damage.get().cause()
                    + ". Nothing has changed. Continue with another replica, or restore a backup.");
        }
        EngineFactory<?> found = StoredEngine.of(new StoredGroup(storage, name));
        String word = engine == null ? found.name() : Words.keyword("--engine", engine, List.of("raft", "paxos"));
        // SurvivingReplica refuses a wrong engine.
        EngineFactory<?> named = word.equals(Paxos.engine().name()) ? Paxos.engine() : Raft.engine();
        return new Survivor(storage.self(), storage.cluster(), name, word.equals(found.name()) ? found : named);
    }

    private Node start(Survivor survivor, Map<PeerId, InetSocketAddress> addresses, Storage.Provider storage)
            throws IOException {
        return Node.start(network.bind(NettyOptions.builder(survivor.self(), addresses), survivor.cluster()), storage);
    }

    private String advice(SurvivingReplica.Report report) {
        if (yes && group != null && PartitionName.parse(group).isPresent()) {
            return "Done. Run 'consenso remove-group " + group
                    + "' on any other node that has it, then start all as always.";
        } else if (yes) {
            return "Done. Start " + report.self() + " as before, then add the others.";
        }
        return "Nothing has changed."
                + (report.refusal().isPresent() ? "" : " To continue, repeat the command with --yes.");
    }

    private Map<PeerId, InetSocketAddress> addresses() {
        return Addresses.parsePeers(Addresses.withBrackets(String.join("\n", peers)));
    }

    private String author() {
        return author.equals(USER_NAME) ? System.getProperty("user.name") : author;
    }
}
