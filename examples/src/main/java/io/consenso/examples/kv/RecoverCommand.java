// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.cli.Consenso;
import io.consenso.examples.Protocol;
import io.consenso.transport.netty.NettyOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs {@code consenso recover} with the options of a node, to continue a cluster whose majority is lost. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "recover",
        description = {
            "Deprecated: use 'consenso recover'.",
            "Continues a cluster with one stopped node, after the data of a majority is lost for ever. "
                    + "Without --yes, only prints what would be kept and lost."
        },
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
        List<String> command = new ArrayList<>(List.of(
                "recover",
                "--no-advice",
                "--cluster=" + network.cluster(),
                "--group=" + KvNode.GROUP,
                "--id=" + network.self(),
                "--engine=" + protocol.word(),
                "--data=" + data.toAbsolutePath(),
                "--peers=" + peers,
                "--author=" + author));
        if (tls != null) {
            command.add("--tls=" + tls.toAbsolutePath());
        }
        if (yes) {
            command.add("--yes");
        }
        int exitCode = Consenso.execute("kv", command);
        if (exitCode == 0) {
            System.out.println(advice());
        }
        return exitCode;
    }

    private String advice() {
        return yes
                ? "Done. Start " + id + " as before. It is the only member. Add others with 'consenso add'."
                : "Nothing has changed. To continue with " + id + " alone, repeat the command with --yes.";
    }
}
