// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples;

import io.consenso.Addresses;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.Words;
import io.consenso.autopilot.Autopilot;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.autopilot.WantedMembers;
import io.consenso.kubernetes.StatefulSetMembers;
import io.consenso.runtime.Replica;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.Resolver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The flags that turn the autopilot of a node on. */
@NullUnmarked // picocli fills the fields
public final class AutopilotFlags {
    private static final List<String> REPLACED = List.of("--join", "--form-without");

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--members",
            paramLabel = "SOURCE",
            description = "Let the group found, change and repair itself. --peers then names only this node. The wanted"
                    + " members are a=host:port,b=host:port or file:PATH or dns:NAME or statefulset:NAME."
                    + " In a list or a file, d=host:port/standby is a stand-by.")
    private String source;

    @Option(names = "--no-founding", description = "With --members: never begin a new, empty group.")
    private boolean noFounding;

    /**
     * The settings of an autopilot.
     *
     * @param wanted the source of the members
     * @param options whether it may found a group
     */
    public record Settings(WantedMembers wanted, AutopilotOptions options) {
        /** Returns the options for the transport, which finds the pods of a StatefulSet without waiting for DNS. */
        public NettyOptions network(NettyOptions plain) {
            if (!(wanted instanceof StatefulSetMembers pods)) {
                return plain;
            }
            return plain.toBuilder()
                    .resolver(address -> {
                        Optional<InetSocketAddress> pod = pods.locate(address);
                        return pod.isPresent() ? List.of(pod.get()) : Resolver.SYSTEM.resolve(address);
                    })
                    .build();
        }

        /** Starts the replica with its autopilot. */
        public Autopilot start(Replica.Builder replica) throws IOException {
            return Autopilot.start(replica, wanted, options);
        }
    }

    /**
     * Returns the settings, or empty without {@code --members}. Warns of variables that stand in for flags.
     *
     * @throws IllegalArgumentException if the source is invalid or unavailable here, or another flag contradicts it
     */
    public Optional<Settings> settings(NettyOptions network) {
        NodeVariables.warnOfIgnored(command, System.getenv());
        if (source == null) {
            require(!noFounding, "--no-founding needs --members");
            return Optional.empty();
        }
        for (String flag : REPLACED) {
            OptionSpec option = command.findOption(flag);
            require(
                    option == null
                            || option.originalStringValues().isEmpty()
                            || Boolean.FALSE.equals(option.getValue()),
                    flag + " contradicts --members, with which a node finds out by itself how it starts");
        }
        Map<PeerId, InetSocketAddress> own =
                Map.of(network.self(), network.peers().get(network.self()));
        require(
                network.peers().equals(own),
                "with --members, --peers names only this node: --peers=" + Addresses.formatPeers(own));
        try {
            return Optional.of(new Settings(
                    wanted(own.get(network.self()).getPort()),
                    AutopilotOptions.defaults().withMayFound(!noFounding)));
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException("--members: " + ForeignText.reason(e), e);
        }
    }

    private WantedMembers wanted(int port) throws IOException {
        // In a list, this flag accepts IPv6 addresses without brackets. A path must stay as it is.
        return WantedMembers.parse(hasScheme() ? source : Addresses.withBrackets(source), port);
    }

    private boolean hasScheme() {
        return source.matches("(?s)\\s*[\\w-]+:.*");
    }

    /** Returns whether the flag itself is a list with a stand-by. Other sources can change, and are not read. */
    public boolean listsStandby() {
        return source != null
                && !hasScheme()
                && Words.wantedPeers(source, _ -> {}).stream().anyMatch(Addresses::isStandby);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
