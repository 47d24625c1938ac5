// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.Bytes;
import io.consenso.GroupAdmin;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Status;
import io.consenso.runtime.Replica;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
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
 * @param members returns the members that the leader knows
 * @param transfer hands leadership over to another replica
 * @param changeMembership changes the members of the cluster
 * @param forceMembership does the same although too few of the new voters answer
 * @param replaceStorage replaces the lost storage of a member
 */
public record Backend(
        String nodeId,
        BiFunction<Bytes, Integer, CompletableFuture<Bytes>> propose,
        BiFunction<Bytes, ReadMode, CompletableFuture<Bytes>> query,
        LongSupplier longestValueBytes,
        Consumer<Runnable> batch,
        Supplier<Status> status,
        Supplier<List<String>> holds,
        Supplier<CompletableFuture<Membership>> members,
        Function<PeerId, CompletableFuture<?>> transfer,
        Function<Membership, CompletableFuture<Membership>> changeMembership,
        Function<Membership, CompletableFuture<Membership>> forceMembership,
        Function<PeerId, CompletableFuture<Membership>> replaceStorage) {
    public static Backend of(Replica replica, LongSupplier longestValueBytes) {
        GroupAdmin admin = replica.admin();
        return new Backend(
                replica.node().self().value(),
                replica::propose,
                replica::query,
                longestValueBytes,
                replica::batch,
                replica::status,
                replica::holds,
                admin::members,
                admin::transferLeadership,
                admin::changeMembership,
                admin::forceMembership,
                admin::replaceStorage);
    }
}
