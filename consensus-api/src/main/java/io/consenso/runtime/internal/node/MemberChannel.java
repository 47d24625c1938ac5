// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.runtime.proto.MemberCall;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Carries forwarded calls between members. They bypass the loop, so they wake no group, and an answer also arrives if the
 * call has removed its sender or its receiver. Thread-safe.
 */
public final class MemberChannel {
    /** No group has such a name, and a transport takes no such frame from a client. */
    private static final String PREFIX = Transport.TO_CLIENT + Transport.TO_CLIENT;

    private final ReplicaContext context;

    /** Most replicas never need it. */
    private @Nullable RandomGenerator random;

    public MemberChannel(ReplicaContext context) {
        this.context = context;
    }

    public String name() {
        return PREFIX + context.group();
    }

    public void send(PeerId to, MemberCall.Builder call) {
        context.transport().send(name(), to, Frame.of(Bytes.wrap(call.build().toByteArray())));
    }

    /** Returns a number that is not 0, and that no earlier process has used. */
    public synchronized long newNumber() {
        if (random == null) {
            random = context.host().random();
        }
        return random.nextLong() | 1;
    }
}
