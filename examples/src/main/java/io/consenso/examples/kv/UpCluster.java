// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;

/** What {@code kv up} runs and its page changes: one group, or partitions. Thread-safe. */
interface UpCluster {
    /** Starts the nodes, waits until they serve, and returns sentences that tell the user so. */
    String start() throws IOException, InterruptedException;

    /** Returns the command of redis-cli, without the port. */
    String cli();

    /** Adds a node, and returns what has happened. */
    String add() throws IOException, InterruptedException;

    /** Removes a node, and returns what has happened. */
    String remove(LocalNode node) throws IOException, InterruptedException;

    /** Sends a command through a log that changes no data. */
    void write(Jedis node);

    /** Returns where the partitions are, or null for one group. Does not wait. */
    @Nullable
    PlacementView placement();
}
