// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.GroupIdentity;
import io.consenso.RequestFuture;
import io.consenso.runtime.internal.node.KnownIdentity;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A query for a position in one history of a group.
 *
 * @param identity what this replica knows about its own history
 */
public record HistoryQuery(KnownIdentity identity, GroupIdentity history, Bytes query) {
    /**
     * Runs the query, or rejects it.
     *
     * @param atIndex runs a query after the index of the position is applied
     */
    public CompletableFuture<Bytes> run(Function<Bytes, CompletableFuture<Bytes>> atIndex) {
        if (identity.get()
                .filter(own -> own.confirms(history) || own.differsFrom(history))
                .isPresent()) {
            return queryIfConfirmed(atIndex);
        }
        // The entries up to the index may contain the id.
        CompletableFuture<Bytes> answer = new CompletableFuture<>();
        Function<Bytes, CompletableFuture<Bytes>> endingWithAnswer = bytes -> {
            CompletableFuture<Bytes> step = atIndex.apply(bytes);
            var _ = answer.whenComplete((_, _) -> RequestFuture.abandon(step));
            return step;
        };
        var _ = endingWithAnswer
                .apply(Reads.BARRIER)
                .thenCompose(_ -> queryIfConfirmed(endingWithAnswer))
                .whenComplete((reply, failure) -> {
                    if (failure == null) {
                        answer.complete(reply);
                    } else {
                        answer.completeExceptionally(failure.getCause());
                    }
                });
        return answer;
    }

    private CompletableFuture<Bytes> queryIfConfirmed(Function<Bytes, CompletableFuture<Bytes>> atIndex) {
        GroupIdentity own = identity.get().orElseThrow();
        return own.confirms(history)
                ? atIndex.apply(query)
                : CompletableFuture.failedFuture(
                        new ConsensusException.Rejected("the position is of " + history + ", but this replica is of "
                                + own + ": another group, or one that was restored or recovered"));
    }
}
