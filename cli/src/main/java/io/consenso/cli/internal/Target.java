// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Admin;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.spi.Transport;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** What the option {@code --group} names on running nodes: a group, one partition, or all partitions of a name. */
public final class Target implements AutoCloseable {
    /** How much later than one of its groups a node may answer for its partitions. */
    public static final Duration ANSWER_DELAY_MAX = Duration.ofSeconds(2);

    private final Optional<RemotePartitions> all;
    private final Supplier<Admin> admin;
    private final Runnable closing;

    private Target(Optional<RemotePartitions> all, Supplier<Admin> admin, Runnable closing) {
        this.all = all;
        this.admin = admin;
        this.closing = closing;
    }

    /** Asks the nodes. Fails like the call of a client if none knows the name. */
    public static Target find(Transport transport, String name, ClientOptions options) {
        Optional<PartitionName> part = PartitionName.parse(name);
        String set = part.map(PartitionName::set).orElse(name);
        if (PartitionName.isNameOfSet(set)) {
            RemotePartitions partitions = RemotePartitions.open(transport, set, options, part.isPresent());
            try {
                awaitAnyAnswer(transport, name, options, partitions);
                if (partitions.exist(part.isPresent() ? ANSWER_DELAY_MAX : Duration.ZERO)) {
                    return part.isPresent() ? one(partitions, part.get()) : all(partitions);
                }
            } catch (RuntimeException e) {
                partitions.close();
                throw e;
            }
            partitions.close();
        }
        Client client = Client.open(transport, name, options);
        return new Target(Optional.empty(), client::admin, client::close);
    }

    private static Target all(RemotePartitions partitions) {
        return new Target(Optional.of(partitions), () -> partitions.admin(PartitionName.DIRECTORY), partitions::close);
    }

    private static Target one(RemotePartitions partitions, PartitionName name) {
        if (!name.isDirectory() && name.count() != partitions.count()) {
            throw new IllegalArgumentException("there is no group " + name.group() + "; the partitions are "
                    + partitions.group(0) + " to " + partitions.group(partitions.count() - 1));
        }
        return new Target(Optional.empty(), () -> partitions.admin(name.number()), partitions::close);
    }

    private static void awaitAnyAnswer(
            Transport transport, String group, ClientOptions options, RemotePartitions partitions) {
        Observed observed = new Observed(transport);
        try (Client probe = Client.open(observed, group, options)) {
            CompletableFuture.anyOf(probe.admin().status(), observed.firstFrame, partitions.heard())
                    .join();
        }
    }

    /** Returns the partitions, if the name is that of all of them. */
    public Optional<RemotePartitions> partitions() {
        return all;
    }

    /** Returns the operations of the one group. For all partitions, that is their directory. */
    public Admin admin() {
        return admin.get();
    }

    @Override
    public void close() {
        closing.run();
    }

    /** Any frame shows that the group exists, also while it has no leader. */
    private static final class Observed extends ForwardingTransport {
        private final CompletableFuture<PeerId> firstFrame = new CompletableFuture<>();

        Observed(Transport transport) {
            super(transport);
        }

        @Override
        public void subscribe(String group, Receiver client) {
            super.subscribe(group, new Receiver() {
                @Override
                public void onFrame(PeerId from, Bytes frame) {
                    firstFrame.complete(from);
                }

                @Override
                public void onConnect(PeerId peer) {
                    client.onConnect(peer);
                }

                @Override
                public void onRefusal(PeerId peer, String reason, boolean isLasting) {
                    client.onRefusal(peer, reason, isLasting);
                }
            });
        }
    }
}
