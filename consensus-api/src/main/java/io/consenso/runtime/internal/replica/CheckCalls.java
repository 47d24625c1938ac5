// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.runtime.internal.core.log.MemberKind;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.remote.ServedReplica;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.proto.CheckReply;
import java.util.concurrent.CompletableFuture;

/** Executes {@link ServedReplica#check} and {@link ServedReplica#checked}. Thread-safe. */
record CheckCalls(ReplicaContext context, MemberKind kind, ReplicaAssembly parts) {
    CompletableFuture<Long> begin() {
        if (!Format.DIGESTS.isPartOf(parts.apply.version())) {
            throw new IllegalArgumentException("a check needs version 3 of the library on all members");
        }
        CompletableFuture<Long> logged = parts.apply.features().check().next();
        context.callbacks().failAfter(context.options().requestTimeout(), logged);
        parts.loop.check();
        return logged;
    }

    CheckReply outcome(long index) {
        if (!kind.hasState()) {
            return CheckReply.newBuilder().setProblem("it is a witness").build();
        }
        boolean hasHalted = parts.loop.fault().isPresent();
        CheckReply outcome = parts.apply.features().check().outcome(index);
        return hasHalted && !outcome.hasDigest()
                ? outcome.toBuilder().setProblem("it has halted").build()
                : outcome;
    }
}
