// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.cli.MemberText;
import io.consenso.examples.kv.internal.request.Request;
import io.consenso.examples.kv.internal.store.Refusal;
import io.consenso.examples.kv.internal.store.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The commands for the operator of the cluster: they move leadership and change the members. */
final class Administration {
    private final Backend backend;

    Administration(Backend backend) {
        this.backend = backend;
    }

    /** Executes a command of {@link Verb.Kind#ADMINISTRATION}. */
    CompletableFuture<Reply> run(Verb verb, Request request) throws Refusal {
        return switch (verb) {
            case TRANSFER -> backend.transfer().apply(peer(request, 1)).thenApply(led -> Reply.Status.OK);
            case MEMBERS ->
                CompletableFuture.completedFuture(
                        Reply.bulk(describe(backend.status().get().membership())));
            case ADDMEMBER -> {
                PeerId added = peer(request, 1);
                String address = request.word(2).toUtf8();
                yield change(now -> now.withVoter(added, address), backend.changeMembership());
            }
            case ADDWITNESS -> {
                PeerId added = peer(request, 1);
                String address = request.word(2).toUtf8();
                yield change(now -> now.withWitness(added, address), backend.changeMembership());
            }
            case REMOVEMEMBER -> {
                PeerId removed = peer(request, 1);
                yield change(
                        now -> now.without(removed),
                        isForced(request) ? backend.forceMembership() : backend.changeMembership());
            }
            case REPLACEDISK -> changed(backend.replaceStorage().apply(peer(request, 1)));
            default -> throw new IllegalArgumentException("not for the operator: " + verb);
        };
    }

    /** Returns whether a request to remove a member ends with FORCE. */
    private static boolean isForced(Request request) throws Refusal {
        if (request.size() == 2) {
            return false;
        }
        if (request.size() > 3 || !request.upper(2).equals("FORCE")) {
            throw Refusal.syntax();
        }
        return true;
    }

    private CompletableFuture<Reply> change(
            UnaryOperator<Membership> change, Function<Membership, CompletableFuture<Membership>> submit) {
        return backend.members().get().thenCompose(now -> {
            try {
                return changed(submit.apply(change.apply(now)));
            } catch (IllegalArgumentException e) {
                return CompletableFuture.completedFuture(Refusal.of(e).reply());
            }
        });
    }

    private static CompletableFuture<Reply> changed(CompletableFuture<Membership> call) {
        return call.thenApply(members -> Reply.bulk(describe(members)));
    }

    private static PeerId peer(Request request, int word) throws Refusal {
        try {
            return PeerId.of(request.word(word).toUtf8());
        } catch (IllegalArgumentException e) {
            throw Refusal.of(e);
        }
    }

    /** Returns a line for each member. */
    private static String describe(Membership members) {
        return members.members().entrySet().stream()
                .map(member -> member.getKey() + " " + MemberText.kind(members, member.getKey()) + " "
                        + ForeignText.line(member.getValue().address()))
                .map(String::stripTrailing)
                .collect(Collectors.joining("\n"));
    }
}
