// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.scale;

import io.consenso.examples.Protocol;
import io.consenso.lab.Table;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Prints how partitions scale in the simulator. Exits with 1 if a target is missed. */
@CommandLine.Command(
        name = "scale",
        description = "Adds a tenth to many simulated nodes with partitions, or measures their simulated throughput.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class Scale implements Callable<Integer> {
    @Option(names = "--engine", description = "raft (default) or paxos.")
    private Protocol protocol = Protocol.RAFT;

    @Option(names = "--nodes", description = "How many nodes there are at first; 100 by default.")
    private int nodes = 100;

    @Option(names = "--partitions", description = "How many partitions they hold; 2000 by default.")
    private int partitions = 2_000;

    @Option(
            names = "--throughput",
            split = ",",
            paramLabel = "NODES",
            description = "Measures the throughput of these numbers of nodes instead, such as 3,6,12.")
    private List<Integer> sizes = List.of();

    public static void main(String[] args) {
        System.exit(new CommandLine(new Scale())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public Integer call() {
        if (sizes.isEmpty()) {
            List<String> misses = new Growth().run(protocol.engine(Protocol.ELECTION_TIMEOUT), nodes, partitions);
            misses.forEach(target -> System.out.println("missed: " + target));
            return misses.isEmpty() ? 0 : 1;
        }
        Table table = new Table(Throughput.HEAD);
        sizes.forEach(size -> table.add(new Throughput(protocol.engine(Protocol.ELECTION_TIMEOUT)).run(size)));
        System.out.println(table.markdown());
        return 0;
    }
}
