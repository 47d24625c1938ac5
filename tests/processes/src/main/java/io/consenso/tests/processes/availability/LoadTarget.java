// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.availability;

import io.consenso.GroupCalls;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.client.Admin;
import io.consenso.client.Client;
import io.consenso.client.MemberStatus;
import io.consenso.partitions.PartitionClient;
import io.consenso.partitions.Placement;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;

/** The remote client of one group, or of all partitions. */
sealed interface LoadTarget extends AutoCloseable {
    /** Opens a client with connections of its own. The number of partitions is 0 for one group. */
    static LoadTarget open(NettyOptions network, String name, int partitions) throws IOException {
        NettyTransport transport = NettyTransport.bind(network);
        return partitions == 0
                ? new OneGroup(transport, Client.open(transport, name))
                : new AllPartitions(transport, PartitionClient.open(transport, name), partitions);
    }

    List<GroupCalls> groups();

    /** Returns the highest index that this client has seen, or 0 if the groups have no common one. */
    long index();

    /** Throws {@link ExecutionException} unless this many members are ready, have the index, and do not change. */
    void requireMembers(long count, long index) throws ExecutionException, InterruptedException;

    /** Ends the pending requests at once. */
    @Override
    void close();

    record OneGroup(NettyTransport transport, Client client) implements LoadTarget {
        @Override
        public List<GroupCalls> groups() {
            return List.of(client);
        }

        @Override
        public long index() {
            return client.index();
        }

        @Override
        public void requireMembers(long count, long index) throws ExecutionException, InterruptedException {
            Admin admin = client.admin();
            Membership members = admin.members().get();
            if (members.voters().size() != count || members.change().isPresent()) {
                throw new ExecutionException("the members are " + members, null);
            }
            for (PeerId voter : members.voters()) {
                MemberStatus status = admin.status(voter, Duration.ofSeconds(1)).get();
                if (!status.health().isReady()
                        || status.appliedIndex() < index
                        || !status.membership().equals(members)) {
                    throw new ExecutionException(
                            "a member is behind index " + index + " or not ready: " + status, null);
                }
            }
        }

        @Override
        public void close() {
            try (transport) {
                client.close();
            }
        }
    }

    record AllPartitions(NettyTransport transport, PartitionClient client, int partitions) implements LoadTarget {
        @Override
        public List<GroupCalls> groups() {
            return IntStream.range(0, partitions).mapToObj(client::partition).toList();
        }

        @Override
        public long index() {
            return 0;
        }

        @Override
        public void requireMembers(long count, long index) throws ExecutionException, InterruptedException {
            Placement placement = client.placement().get();
            if (!placement.isSettled()
                    || placement.nodes().size() != count
                    || placement.nodes().stream().anyMatch(node -> node.copies() == 0)) {
                throw new ExecutionException("the placement is " + placement, null);
            }
        }

        @Override
        public void close() {
            try (transport) {
                client.close();
            }
        }
    }
}
