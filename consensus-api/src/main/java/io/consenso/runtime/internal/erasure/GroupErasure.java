// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.erasure;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.GroupAdmin;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.wire.ClientFrame;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.runtime.proto.EraseReply;
import io.consenso.runtime.proto.EraseRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Leads the members through an erasure, in the process of the caller. There are four rounds of requests:
 *
 * <ol>
 *   <li>Each member prepares. The leader waits for its seals, and advances the log time if keys or events can expire.
 *   <li>Each member applies all acknowledged commands, and what the leader has logged in the first round. So none needs a
 *       snapshot when the others drop these entries.
 *   <li>Each member erases its files.
 *   <li>Each member confirms that. One that was quick may have fetched the old files of a slower one meanwhile.
 * </ol>
 */
public final class GroupErasure {
    private final GroupAdmin admin;
    private final BiFunction<PeerId, ClientRequest.Builder, CompletableFuture<ClientReply>> calls;
    private final CompletableFuture<Long> result = new CompletableFuture<>();

    private GroupErasure(
            GroupAdmin admin, BiFunction<PeerId, ClientRequest.Builder, CompletableFuture<ClientReply>> calls) {
        this.admin = admin;
        this.calls = calls;
    }

    /** Implements {@link GroupAdmin#eraseDeleted} with a function that sends a request to one member. */
    public static CompletableFuture<Long> run(
            GroupAdmin admin, BiFunction<PeerId, ClientRequest.Builder, CompletableFuture<ClientReply>> calls) {
        var erasure = new GroupErasure(admin, calls);
        var _ = admin.members().thenCompose(erasure::begin).whenComplete((index, failure) -> {
            if (failure == null) {
                erasure.result.complete(index);
            } else {
                erasure.result.completeExceptionally(causeOf(failure));
            }
        });
        return erasure.result;
    }

    private CompletableFuture<Long> begin(Membership members) {
        if (members.change().isPresent()) {
            throw new ConsensusException.ChangeRefused("nothing is erased while the members change");
        }
        return askEach(members, EraseRequest.getDefaultInstance())
                .thenCompose(prepared -> {
                    requireExpiry(prepared);
                    return askEach(
                            members,
                            EraseRequest.newBuilder().setIsPrepared(true).build());
                })
                .thenCompose(applied -> erase(members, applied));
    }

    private CompletableFuture<Map<PeerId, EraseReply>> askEach(Membership members, EraseRequest request) {
        return onEach(
                members,
                member -> ask(member, request),
                problems -> new ConsensusException.ChangeRefused("nothing is erased; " + problems));
    }

    private CompletableFuture<Long> erase(Membership members, Map<PeerId, EraseReply> prepared) {
        long index = prepared.values().stream()
                .filter(EraseReply::hasAppliedIndex)
                .mapToLong(EraseReply::getAppliedIndex)
                .min()
                .orElseThrow();
        Function<PeerId, CompletableFuture<EraseReply>> untilDone = member -> {
            long run = Objects.requireNonNull(prepared.get(member)).getRun();
            var done = new CompletableFuture<EraseReply>();
            poll(member, EraseRequest.newBuilder().setRun(run).setIndex(index).build(), done);
            return done;
        };
        return onEach(members, untilDone, GroupErasure::incomplete)
                .thenCompose(_ -> onEach(members, untilDone, GroupErasure::incomplete))
                .thenCompose(_ -> admin.members())
                .thenApply(now -> {
                    if (!now.equals(members)) {
                        throw incomplete("the members have changed, and a new one may have fetched old files");
                    }
                    return index;
                });
    }

    /** Refuses the erasure if a member could keep expired keys or events without noticing it. */
    private static void requireExpiry(Map<PeerId, EraseReply> prepared) {
        if (prepared.values().stream().noneMatch(EraseReply::getHasExpiringData)) {
            return;
        }
        Map<Long, List<PeerId>> byRetention = new TreeMap<>();
        new TreeMap<>(prepared).forEach((member, reply) -> {
            if (reply.hasHasExpiringData()) {
                byRetention
                        .computeIfAbsent(reply.getFeedRetentionMillis(), _ -> new ArrayList<>())
                        .add(member);
            }
        });
        if (byRetention.size() > 1) {
            throw refused(
                    "the members " + byRetention.values() + " differ in their feedRetention; set the same on all");
        } else if (prepared.values().stream().noneMatch(EraseReply::getHasAdvancedTime)) {
            throw refused("the leader has changed; repeat the call");
        }
    }

    private static ConsensusException refused(String reason) {
        return new ConsensusException.ChangeRefused("nothing is erased, because " + reason);
    }

    private static ConsensusException incomplete(String problems) {
        return new ConsensusException.OutcomeUnknown("the erasure is incomplete and must be repeated; " + problems);
    }

    /** A member that is not done delays its answer, so this needs no pause. */
    private void poll(PeerId member, EraseRequest request, CompletableFuture<EraseReply> done) {
        var _ = ask(member, request).whenComplete((reply, failure) -> {
            if (failure != null) {
                done.completeExceptionally(failure);
            } else if (reply.getDone()) {
                done.complete(reply);
            } else if (!result.isDone()) {
                poll(member, request, done);
            }
        });
    }

    private CompletableFuture<EraseReply> ask(PeerId member, EraseRequest request) {
        return CompletableFuture.completedFuture(request)
                .thenCompose(
                        erase -> calls.apply(member, ClientFrame.newRequest().setErase(erase)))
                .thenApply(ClientReply::getErase);
    }

    /** Waits for all members, so that a failure names each one that has a problem. */
    private static CompletableFuture<Map<PeerId, EraseReply>> onEach(
            Membership members,
            Function<PeerId, CompletableFuture<EraseReply>> call,
            Function<String, ConsensusException> toFailure) {
        Map<PeerId, CompletableFuture<EraseReply>> replies = new TreeMap<>();
        members.members().keySet().forEach(member -> replies.put(member, call.apply(member)));
        return CompletableFuture.allOf(replies.values().toArray(CompletableFuture<?>[]::new))
                .handle((_, anyFailure) -> {
                    if (anyFailure != null) {
                        throw toFailure.apply(replies.entrySet().stream()
                                .filter(each -> each.getValue().isCompletedExceptionally())
                                .map(each -> "member " + each.getKey() + ": " + problemOf(each.getValue()))
                                .collect(Collectors.joining("; ")));
                    }
                    return replies.entrySet().stream()
                            .collect(Collectors.toMap(
                                    Map.Entry::getKey, each -> each.getValue().join()));
                });
    }

    private static String problemOf(CompletableFuture<?> failed) {
        Throwable cause = causeOf(failed.handle((_, failure) -> failure).join());
        return (cause instanceof ConsensusException.NotLeader ? "not reached, " : "") + ForeignText.reason(cause);
    }

    private static Throwable causeOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}
