// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.PeerId;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.StoredGroup;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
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
    @Mixin
    private NetworkOptions network;

    @Option(
            names = "--peers",
            required = true,
            split = ",",
            paramLabel = "ID=HOST:PORT",
            description = "The peers with which this node is started, including itself.")
    private Map<PeerId, String> peers;

    @Option(names = "--yes", description = "Makes this replica the only member. Without it, nothing changes.")
    private boolean yes;

    @Option(
            names = "--author",
            defaultValue = "${sys:user.name}",
            paramLabel = "NAME",
            description = "Who has decided it; your user name by default.")
    private String author;

    record Result(boolean done, long lastIndex, long lastEpoch, long committedIndex, String refusal) {}

    @Override
    public Integer call() throws IOException {
        try (RocksStorage storage = openWith(network.group);
                Node node =
                        Node.start(network.bind(NettyOptions.builder(storage.self(), addresses())), self -> storage)) {
            boolean isPaxos = new StoredGroup(storage, network.group)
                    .engine()
                    .equals(Paxos.engine().name());
            SurvivingReplica survivor =
                    new SurvivingReplica(node, network.group, isPaxos ? Paxos.engine() : Raft.engine());
            SurvivingReplica.Report report = yes ? survivor.continueAlone(author) : survivor.check();
            print(
                    report + "\n" + advice(report),
                    new Result(
                            yes,
                            report.last().index(),
                            report.last().epoch(),
                            report.committedIndex(),
                            report.refusal().orElse(null)));
            return report.refusal().isPresent() ? Consenso.FAILED : 0;
        }
    }

    private String advice(SurvivingReplica.Report report) {
        if (yes) {
            return "Done. Start " + report.self() + " as before, then add the others.";
        }
        return "Nothing has changed."
                + (report.refusal().isPresent() ? "" : " To continue, repeat the command with --yes.");
    }

    private Map<PeerId, InetSocketAddress> addresses() {
        Map<PeerId, InetSocketAddress> addresses = new HashMap<>();
        peers.forEach((id, text) -> {
            if (!text.matches(".+:\\d{1,5}")) {
                throw new IllegalArgumentException("not an address of the form host:port: '" + text + "'");
            }
            int colon = text.lastIndexOf(':');
            addresses.put(
                    id,
                    InetSocketAddress.createUnresolved(
                            text.substring(0, colon), Integer.parseInt(text.substring(colon + 1))));
        });
        return addresses;
    }
}
