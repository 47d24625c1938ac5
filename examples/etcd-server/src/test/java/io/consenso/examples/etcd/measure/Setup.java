// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.measure;

import io.consenso.examples.etcd.fixture.Members;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Option;

/** The options that say which members start, and where. */
@NullUnmarked // picocli fills the fields
final class Setup {
    @Option(names = "--engine", description = "raft (default) or paxos.")
    private String engine = "raft";

    @Option(
            names = "--data",
            description = "Where to create the data, which is deleted at the end; the temporary directory by default.")
    private Path data = Path.of(System.getProperty("java.io.tmpdir"));

    /** Starts this server, with further options for its JVMs. */
    Side ours(int members, String javaOptions) throws IOException, InterruptedException {
        String all = "JAVA_OPTS=" + javaOptions + " " + System.getenv().getOrDefault("JAVA_OPTS", "");
        return Side.start(
                "Consenso",
                List.of("env", all, System.getProperty("etcd.script")),
                members,
                data,
                "--engine=" + engine);
    }

    /** Starts etcd. Its default quota of 2 GiB would end a long run. */
    Side etcd() throws IOException, InterruptedException {
        return Side.start("etcd", Members.ETCD, Side.MEMBERS, data, "--quota-backend-bytes=" + (8L << 30));
    }
}
