// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.Bytes;
import io.consenso.ReadMode;
import io.consenso.examples.kv.internal.request.Request;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.KvCommand.Op;
import io.consenso.examples.kv.internal.store.Refusal;
import io.consenso.examples.kv.internal.store.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/** What a request asks the server to do. */
sealed interface Call {
    /**
     * A command or query of the store.
     *
     * @param isLocal whether the node answers from its own state, whatever the mode of reads is
     * @param finish converts the reply of the store, or the error
     */
    record Store(Target target, KvCommand command, boolean isLocal, UnaryOperator<Reply> finish) implements Call {}

    /** Where a command or query of the store runs. {@link Backend} describes the functions. */
    record Target(
            BiFunction<Bytes, Integer, CompletableFuture<Bytes>> propose,
            BiFunction<Bytes, ReadMode, CompletableFuture<Bytes>> query,
            LongSupplier longestValueBytes) {}

    /** Work of the connection. It starts after the requests before it have started. */
    record Here(Action action) implements Call {}

    /** Computes a reply without the store. */
    @FunctionalInterface
    interface Action {
        Reply run() throws Refusal;
    }

    static Call of(Target target, KvCommand command) {
        return new Store(target, command, false, UnaryOperator.identity());
    }

    static Call ofUsage(Target target, boolean isLocal, UnaryOperator<Reply> finish) {
        return new Store(target, new KvCommand(Op.USAGE), isLocal, finish);
    }

    static Call answered(Reply reply) {
        return new Here(() -> reply);
    }

    /** Converts a request. The call of an invalid one returns the error. */
    static Call of(Request request, Session session, Service service, ClientMemory clients) {
        if (!session.isAdmitted() && !Verb.needsNoPassword(request)) {
            return answered(new Reply.Failure("NOAUTH Authentication required."));
        }
        try {
            Transaction transaction = session.transaction();
            return transaction.handles(request)
                    ? transaction.call(request, session, service)
                    : service.call(request, session, clients);
        } catch (Refusal refusal) {
            return answered(refusal.reply());
        }
    }
}
