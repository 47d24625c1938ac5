// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.Addresses;
import io.consenso.PeerId;
import io.consenso.Words;
import io.consenso.cli.internal.PartitionName;
import io.consenso.cli.internal.StoredPartitions;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.StoredGroup;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.ReadOnlyStorage;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyOptions;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Continues a group whose majority is lost. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "recover",
        description = "Offline: continues a group with one member after a majority is lost for ever.")
final class RecoverCommand extends DirectoryCommand {
    private static final String USER_NAME = "${sys:user.name}";
    private static final String ONE_BY_ONE =
            ", with --group. Recover only those that have lost their majority, and each on"
                    + " one node: 'consenso status' lists them while the remaining nodes run";

    @Mixin
    private NetworkOptions network;

    @Option(names = "--group", paramLabel = "NAME", description = "The group, if the directory has several.")
    private String group;

    @Option(
            names = "--peers",
            required = true,
            paramLabel = "ID=HOST:PORT",
            description = "The peers with which this node is started, including itself; commas separate them.")
    private List<String> peers;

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

    /** For a program that runs this command and names its own commands in the advice. */
    @Option(names = "--no-advice", hidden = true)
    private boolean omitsAdvice;

    record Result(boolean done, long lastIndex, long lastEpoch, long committedIndex, String refusal) {}

    /** What the directory says about the replica. */
    private record Survivor(PeerId self, String cluster, String group, EngineFactory<?> engine) {
        SurvivingReplica on(Node node) {
            return new SurvivingReplica(node, group, engine);
        }
    }

    @Override
    public Integer call() throws IOException {
        Map<PeerId, InetSocketAddress> addresses = addresses();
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

    /** Opens the directory for writing only with {@code --yes}, and only when its data is known to be intact. */
    @SuppressWarnings("try") // the ownership is only held
    private SurvivingReplica.Report run(Map<PeerId, InetSocketAddress> addresses, Progress progress)
            throws IOException {
        Survivor survivor;
        try (ReadOnlyStorage storage = ReadOnlyStorage.open(data)) {
            survivor = verified(storage, progress);
            progress.step("reading the log, and trying to reach the other members");
            if (!yes) {
                try (Node node = start(survivor, addresses, self -> storage)) {
                    return survivor.on(node).check();
                }
            }
        }
        RocksOptions options =
                RocksOptions.builder().cluster(survivor.cluster()).build();
        try (Closeable ownership = FileOwnership.keep(data);
                Node node = start(survivor, addresses, RocksStorage.at(data, options))) {
            return survivor.on(node).continueAlone(author());
        }
    }

    private Survivor verified(ReadOnlyStorage storage, Progress progress) throws IOException {
        if (id != null && !id.equals(storage.self())) {
            throw new IOException(data + " belongs to " + storage.self() + ", not to " + id);
        }
        StoredPartitions stored = new StoredPartitions(storage);
        List<String> groups = stored.groups();
        Optional.ofNullable(group)
                .or(() -> PartitionName.onlySetOf(groups))
                .ifPresent(named -> stored.requireOneGroup(named, ONE_BY_ONE));
        if (group == null && groups.size() != 1) {
            throw new IllegalArgumentException(data + " has the groups " + groups + "; name one with --group");
        }
        String name = group == null ? groups.get(0) : group;
        progress.step("verifying group " + name);
        Optional<Storage.Damage> damage = storage.verify(name);
        if (damage.isPresent()) {
            throw new IOException("group " + name + " is damaged in " + data + ": "
                    + damage.get().cause()
                    + ". Nothing has changed. Continue with another replica, or restore a backup.");
        }
        // SurvivingReplica refuses a wrong engine.
        String word = engine == null
                ? new StoredGroup(storage, name).engine()
                : Words.keyword("--engine", engine, List.of("raft", "paxos"));
        boolean isPaxos = word.equals(Paxos.engine().name());
        return new Survivor(storage.self(), storage.cluster(), name, isPaxos ? Paxos.engine() : Raft.engine());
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
