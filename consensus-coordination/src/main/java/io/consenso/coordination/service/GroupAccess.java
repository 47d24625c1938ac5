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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends commands and queries to the replicated group.
 *
 * @param propose see {@link Replica#propose}
 * @param query see {@link Replica#query}
 * @param health see {@link Replica#health}
 */
record GroupAccess(
        Function<Bytes, CompletableFuture<Bytes>> propose,
        Function<Bytes, CompletableFuture<Bytes>> query,
        Supplier<Health> health) {
    /** Creates an access whose failures show only in its futures. */
    GroupAccess(Function<Bytes, CompletableFuture<Bytes>> propose, Function<Bytes, CompletableFuture<Bytes>> query) {
        this(propose, query, () -> new Health(true, Optional.empty()));
    }

    static GroupAccess of(Replica replica) {
        return new GroupAccess(
                command -> LibraryCalls.make(() -> replica.propose(command)),
                query -> LibraryCalls.make(() -> replica.query(query, ReadMode.LINEARIZABLE)),
                replica::health);
    }

    CompletableFuture<CoordinationReply> propose(CoordinationCommand command) {
        Bytes encoded = Bytes.wrap(command.toByteArray());
        CompletableFuture<Bytes> reply =
                command.hasKeepAlive() ? LibraryCalls.renew(encoded, propose) : propose.apply(encoded);
        return reply.thenApply(GroupAccess::parsed);
    }

    CompletableFuture<CoordinationReply> query(CoordinationQuery question) {
        return query.apply(Bytes.wrap(question.toByteArray())).thenApply(GroupAccess::parsed);
    }

    private static CoordinationReply parsed(Bytes reply) {
        try {
            return CoordinationReply.parseFrom(reply.asByteBuffer());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the replica's state machine is not a CoordinationMachine", e);
        }
    }
}
