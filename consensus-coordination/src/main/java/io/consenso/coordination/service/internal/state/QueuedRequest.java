// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service.internal.state;

import io.consenso.coordination.service.proto.RequestState;

/**
 * A request in a queue.
 *
 * @param id identifies the request
 * @param owner the name of the process
 * @param permits the number of permits
 * @param token 0 while the request waits; the fencing token, above 0, when it is granted; {@link #BROKEN} if its
 *     generation of a barrier broke
 */
public record QueuedRequest(RequestId id, String owner, int permits, long token) {
    static final long WAITING = 0;
    public static final long BROKEN = -1;

    QueuedRequest withToken(long newToken) {
        return new QueuedRequest(id, owner, permits, newToken);
    }

    public boolean isWaiting() {
        return token == WAITING;
    }

    public static QueuedRequest of(RequestState state) {
        return new QueuedRequest(RequestId.of(state.getId()), state.getOwner(), state.getPermits(), state.getToken());
    }

    public RequestState toProto() {
        return RequestState.newBuilder()
                .setId(id.toProto())
                .setOwner(owner)
                .setPermits(permits)
                .setToken(token)
                .build();
    }
}
