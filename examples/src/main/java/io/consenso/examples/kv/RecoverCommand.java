// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.ForeignText;
import io.consenso.examples.Protocol;
import io.consenso.runtime.Node;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.storage.rocksdb.ReadOnlyStorage;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Continues a cluster whose majority is lost with one node that still has its data. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "recover",
        description = "Continues a cluster with one stopped node, after the data of a majority is lost for ever. "
                + "Without --yes, only prints what would be kept and lost.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class RecoverCommand implements Callable<Integer> {
    private static final String USER_NAME = "${sys:user.name}";

    @Option(names = "--id", required = true, description = "The name of the node that survives.")
    private String id;

    @Option(
            names = "--peers",
            required = true,
            description = "The nodes as they were started, including this one: a=host:port,b=host:port,c=host:port.")
    private String peers;

    @Option(names = "--data", required = true, description = "The directory of the node.")
    private Path data;

    @Option(names = "--engine", defaultValue = "raft", description = "raft (default) or paxos, as before.")
    private String engine;

    @Option(names = "--yes", description = "Make this node the only member of the cluster.")
    private boolean yes;

    @Option(
            names = "--author",
            defaultValue = USER_NAME,
            description = "Who has decided it. All nodes log the name at each start. Default: your user name.")
    private String author;

    @Option(
            names = "--tls",
            description =
                    "A directory with ca.crt, and tls.crt and tls.key or tls.p12, for mutual TLS between the nodes.")
    private Path tls;

    @Override
    public Integer call() throws IOException {
        if (!Files.isDirectory(data)) {
            throw new NoSuchFileException(data.toString());
        }
        Protocol protocol = Protocol.named(engine);
        NettyOptions network = KvNode.network(id, peers, tls).build();
        // This also refuses a directory that is in use, before anything is written.
        try (ReadOnlyStorage storage = ReadOnlyStorage.open(data)) {
            if (!storage.self().equals(network.self())) {
                throw new IOException(data + " belongs to " + storage.self() + ", not to " + id);
            }
        }
        try (Node node = yes
                ? KvNode.open(network, data, KvNode.storage().build(), false)
                : Node.start(NettyTransport.bind(network), self -> ReadOnlyStorage.open(data))) {
            SurvivingReplica survivor =
                    new SurvivingReplica(node, KvNode.GROUP, protocol.engine(Protocol.ELECTION_TIMEOUT));
            return yes ? recover(survivor) : check(survivor);
        } catch (IllegalStateException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private String author() {
        return author.equals(USER_NAME) ? System.getProperty("user.name") : author;
    }

    private static void print(SurvivingReplica.Report report) {
        report.toString().lines().forEach(line -> System.out.println(ForeignText.line(line, Integer.MAX_VALUE)));
    }

    private Integer check(SurvivingReplica survivor) throws IOException {
        SurvivingReplica.Report report = survivor.check();
        print(report);
        if (report.refusal().isPresent()) {
            return 1;
        }
        System.out.println("Nothing has changed. To continue with " + id + " alone, repeat the command with --yes.");
        return 0;
    }

    private Integer recover(SurvivingReplica survivor) throws IOException {
        print(survivor.continueAlone(author()));
        System.out.println("Done. Start " + id + " as before. It is the only member. Add others with 'kv add'.");
        return 0;
    }
}
