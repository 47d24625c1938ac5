// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.KvCommand.Op;
import io.consenso.examples.kv.internal.store.Refusal;
import io.consenso.examples.kv.internal.store.Reply;
import io.consenso.examples.kv.internal.store.Usage;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** What a request asks the server to do. */
sealed interface Call {
    /**
     * A command or query of the store.
     *
     * @param isLocal whether the node answers from its own state, whatever the mode of reads is
     * @param finish converts the reply of the store, or the error
     */
    record Store(KvCommand command, boolean isLocal, UnaryOperator<Reply> finish) implements Call {}

    /** Work of the connection. It starts after the requests before it have started. */
    record Here(Action action) implements Call {}

    /** Starts work whose future does not fail. */
    @FunctionalInterface
    interface Action {
        CompletableFuture<Reply> start() throws Refusal;
    }

    static Call of(KvCommand command) {
        return new Store(command, false, UnaryOperator.identity());
    }

    static Call ofUsage(boolean isLocal, UnaryOperator<Reply> finish) {
        return new Store(new KvCommand(Op.USAGE), isLocal, finish);
    }

    static Call answered(Reply reply) {
        return new Here(() -> CompletableFuture.completedFuture(reply));
    }

    /** Converts a request. The call of an invalid one returns the error. */
    static Call of(Request request, Session session, Backend backend, ClientMemory clients) {
        try {
            Verb verb = Verb.of(request);
            if (verb.kind() == Verb.Kind.STORE) {
                return of(KvRequests.translate(verb, request));
            } else if (verb.kind() == Verb.Kind.ADMINISTRATION) {
                return new Here(() -> new Administration(backend)
                        .run(verb, request)
                        .exceptionally(failure -> Failures.reply(failure, verb == Verb.TRANSFER)));
            } else if (verb == Verb.INFO) {
                return ofUsage(true, answer -> Info.render(backend, clients, request, Usage.of(answer)));
            } else if (verb == Verb.CONFIG) {
                return Config.call(request, clients);
            }
            return new Here(() -> CompletableFuture.completedFuture(session.answer(verb, request)));
        } catch (Refusal refusal) {
            return answered(refusal.reply());
        }
    }
}
