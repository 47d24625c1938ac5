// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.examples.kv.internal.cluster.ClusterNode;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.transport.netty.NettyOptions;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The flags that divide the store into partitions. */
@NullUnmarked // picocli fills the fields
final class PartitionFlags {
    private static final List<String> DEPENDENT =
            List.of("--copies", "--zone", "--move-from-silent-node-after", "--drain-timeout", "--announce");
    private static final List<String> OF_ONE_GROUP = List.of("--join", "--form-without", "--witnesses");

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "Spread the keys over so many groups, and speak Redis Cluster. The number never changes.")
    private Integer count;

    @Option(
            names = "--copies",
            paramLabel = "N",
            defaultValue = "3",
            description = "How many nodes hold each partition; 3 by default.")
    private int copies;

    @Option(names = "--zone", description = "The zone of this node. The copies of a partition are in different zones.")
    private String zone = "";

    @Option(
            names = "--move-from-silent-node-after",
            paramLabel = "TIME",
            description = "Replace the copies of a node that is silent for so long, as in 30m. Never by default.")
    private Duration silence;

    @Option(
            names = "--drain-timeout",
            paramLabel = "TIME",
            description =
                    "How long an unwanted node that stops waits for its copies while no move makes progress; 10m by default.")
    private Duration drainTimeout;

    @Option(
            names = "--announce",
            paramLabel = "HOST:PORT",
            description =
                    "Where clients of the cluster reach this node. By default --resp, or for 0.0.0.0 its host in --peers.")
    private InetSocketAddress announce;

    /**
     * The settings of the partitions.
     *
     * @param builder has the values of the flags
     * @param self the address to which clients are redirected
     */
    record Settings(int count, Partitions.Builder builder, ClusterNode self) {}

    /** Returns empty without {@code --partitions}. Throws {@link IllegalArgumentException} if the flags cannot work. */
    Optional<Settings> settings(NettyOptions network, InetSocketAddress resp, ReplicaOptions replicas) {
        if (count == null) {
            refuse(DEPENDENT, " needs --partitions");
            return Optional.empty();
        }
        refuse(OF_ONE_GROUP, " is for one group, and contradicts --partitions");
        Partitions.Builder builder = Partitions.builder(KvNode.GROUP)
                .partitions(count)
                .copies(copies)
                .options(replicas);
        if (!isGiven("--members") && network.peers().size() < copies) {
            throw new IllegalArgumentException(copies + " copies need as many nodes, but --peers has "
                    + network.peers().size() + "; add nodes, or lower --copies");
        }
        // A chart passes an empty zone if the machine has none.
        if (!zone.isBlank()) {
            builder.zone(zone.strip());
        }
        if (silence != null) {
            if (silence.compareTo(Duration.ofSeconds(5)) < 0) {
                throw new IllegalArgumentException(
                        "--move-from-silent-node-after must be at least 5s; a number without a unit is in milliseconds");
            }
            builder.moveFromSilentNodeAfter(silence);
        }
        if (drainTimeout != null) {
            builder.drainTimeout(drainTimeout);
        }
        return Optional.of(new Settings(count, builder, self(network, resp)));
    }

    private ClusterNode self(NettyOptions network, InetSocketAddress resp) {
        InetSocketAddress peer = network.peers().get(network.self());
        InetSocketAddress given = announce == null ? resp : announce;
        boolean isWildcard = given.getHostString().matches("[0.:]+");
        return new ClusterNode(
                network.self(), (isWildcard ? peer : given).getHostString(), given.getPort(), peer.getPort());
    }

    private void refuse(List<String> flags, String reason) {
        for (String flag : flags) {
            if (isGiven(flag)) {
                throw new IllegalArgumentException(flag + reason);
            }
        }
    }

    private boolean isGiven(String flag) {
        OptionSpec option = command.findOption(flag);
        return option.originalStringValues().stream().anyMatch(value -> !value.isBlank())
                && !Boolean.FALSE.equals(option.getValue());
    }
}
