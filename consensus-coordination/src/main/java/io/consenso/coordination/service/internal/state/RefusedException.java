// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service.internal.state;

import io.consenso.coordination.service.proto.Refusal;

/**
 * Thrown when a command cannot be applied. The machine converts it to a reply, since a state machine must not throw.
 */
public final class RefusedException extends Exception {
    private static final long serialVersionUID = 1;
    private final Refusal.Reason reason;

    public RefusedException(Refusal.Reason reason, String text) {
        super(text, null, false, false);
        this.reason = reason;
    }

    public Refusal toProto() {
        return Refusal.newBuilder()
                .setReason(reason)
                .setText(String.valueOf(getMessage()))
                .build();
    }
}
