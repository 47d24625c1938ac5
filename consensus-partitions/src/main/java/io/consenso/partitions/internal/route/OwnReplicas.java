// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.route;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.FeedHandler;
import io.consenso.runtime.NodeAccess;
import io.consenso.runtime.Replica;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The replicas in the process of a router. Thread-safe. */
public interface OwnReplicas {
    /** Those of a remote client. */
    OwnReplicas NONE = new OwnReplicas() {
        @Override
        public Optional<Replica> readable(int partition) {
            return Optional.empty();
        }

        @Override
        public void consume(int partition, String name, FeedHandler<Bytes> handler) {
            throw new ConsensusException.NotSupported(
                    "a named consumer runs on the nodes; a remote client reads events(position)");
        }

        @Override
        public void send(String group, Bytes frame) {}

        @Override
        public void receive(String group, @Nullable Consumer<Bytes> client) {}
    };

    /** Returns the replica of the partition if it serves and is meant to stay. */
    Optional<Replica> readable(int partition);

    /** Returns the replica that the clients of this process would reach here, also if its partition moves away. */
    default Optional<Replica> serving(int partition) {
        return Optional.empty();
    }

    /** Returns why a partition may not answer this node, or empty for a remote client. */
    default Optional<String> explainSilence() {
        return Optional.empty();
    }

    /** Runs the consumer on each replica that the partition has in this process, now and later. */
    void consume(int partition, String name, FeedHandler<Bytes> handler);

    /** See {@link NodeAccess#sendToReplica}. */
    void send(String group, Bytes frame);

    /** See {@link NodeAccess#receiveFromReplica}. */
    void receive(String group, @Nullable Consumer<Bytes> client);
}
