// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.Bytes;
import io.consenso.ReadMode;
import io.consenso.Status;
import io.consenso.runtime.Replica;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The functions of a replica that the server uses.
 *
 * @param nodeId the id of the replica
 * @param propose sends a command that needs a version of the group; the commands of one thread are applied in order
 * @param query reads the state
 * @param longestValueBytes returns a length that no stored value exceeds
 * @param batch runs an action and sends the commands and queries that it submits together
 * @param status returns the status of the replica
 * @param holds returns what commands wait for
 */
public record Backend(
        String nodeId,
        BiFunction<Bytes, Integer, CompletableFuture<Bytes>> propose,
        BiFunction<Bytes, ReadMode, CompletableFuture<Bytes>> query,
        LongSupplier longestValueBytes,
        Consumer<Runnable> batch,
        Supplier<Status> status,
        Supplier<List<String>> holds) {
    public static Backend of(Replica replica, LongSupplier longestValueBytes) {
        return new Backend(
                replica.node().self().value(),
                replica::propose,
                replica::query,
                longestValueBytes,
                replica::batch,
                replica::status,
                replica::holds);
    }
}
