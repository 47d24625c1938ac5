// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.Health;
import io.consenso.ReadMode;
import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.CoordinationQuery;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.internal.calls.LibraryCalls;
import io.consenso.runtime.Replica;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends commands and queries to the replicated group.
 *
 * @param propose see {@link Replica#propose}
 * @param query see {@link Replica#query}
 * @param requestTimeout that of the replica or the remote client
 * @param health see {@link Replica#health}
 */
record GroupAccess(
        Function<Bytes, CompletableFuture<Bytes>> propose,
        BiFunction<Bytes, ReadMode, CompletableFuture<Bytes>> query,
        Duration requestTimeout,
        Supplier<Health> health) {
    /** Creates an access whose failures show only in its futures. */
    GroupAccess(
            Function<Bytes, CompletableFuture<Bytes>> propose,
            BiFunction<Bytes, ReadMode, CompletableFuture<Bytes>> query,
            Duration requestTimeout) {
        this(propose, query, requestTimeout, () -> new Health(true, Optional.empty()));
    }

    static GroupAccess of(Replica replica) {
        return new GroupAccess(
                command -> LibraryCalls.make(() -> replica.propose(command)),
                (query, mode) -> LibraryCalls.make(() -> replica.query(query, mode)),
                replica.requestTimeout(),
                replica::health);
    }

    CompletableFuture<CoordinationReply> propose(CoordinationCommand command) {
        Bytes encoded = Bytes.wrap(command.toByteArray());
        CompletableFuture<Bytes> reply =
                command.hasKeepAlive() ? LibraryCalls.renew(encoded, propose) : propose.apply(encoded);
        return reply.thenApply(GroupAccess::parsed);
    }

    CompletableFuture<CoordinationReply> query(CoordinationQuery question, ReadMode mode) {
        return query.apply(Bytes.wrap(question.toByteArray()), mode).thenApply(GroupAccess::parsed);
    }

    private static CoordinationReply parsed(Bytes reply) {
        try {
            return CoordinationReply.parseFrom(reply.asByteBuffer());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the replica's state machine is not a CoordinationMachine", e);
        }
    }
}
