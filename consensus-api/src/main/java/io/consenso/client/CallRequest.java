// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.ConsensusException;
import io.consenso.internal.calls.LibraryCalls;
import io.consenso.runtime.internal.wire.ClientFrame;
import io.consenso.runtime.proto.ClientRequest;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A request other than a command. It may wait for callbacks, so it keeps only the decoded answer, and not the frame. */
final class CallRequest<T> extends Request<T> implements Calls.Caller {
    private final Calls calls;
    private final Completions completions;
    private final ClientRequest.Builder request;
    private final Calls.Target target;
    private final long startNanos;
    private final Function<Calls.Answer, T> decode;

    /** Whether it ends when the caller completes or cancels its future. */
    final boolean isDroppable;

    CallRequest(
            Calls calls,
            Completions completions,
            ClientRequest.Builder request,
            Calls.Target target,
            long limitNanos,
            long startNanos,
            Function<Calls.Answer, T> decode) {
        // Each subscription always has one request, and their number has a limit of its own.
        super(
                LibraryCalls.originOf(null),
                request.getQuery().getQuery().size(),
                !request.getFeed().hasFrom(),
                startNanos + limitNanos);
        this.calls = calls;
        this.completions = completions;
        this.request = request;
        this.target = target;
        this.startNanos = startNanos;
        this.decode = decode;
        isDroppable = !ClientFrame.isChange(request);
    }

    @Override
    void begin(long nowNanos) {
        calls.add(request, target, this, deadlineNanos - startNanos, startNanos, nowNanos);
    }

    @Override
    public boolean hasLeft() {
        return isDroppable && future.isDone();
    }

    @Override
    public void end(Calls.@Nullable Answer answer, @Nullable ConsensusException failure) {
        if (hasLeft()) {
            return;
        }
        T value;
        try {
            value = answer == null ? null : decode.apply(answer);
        } catch (Throwable t) {
            completions.add(this, null, t);
            return;
        }
        completions.add(this, value, failure);
    }
}
