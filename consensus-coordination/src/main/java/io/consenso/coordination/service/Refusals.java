// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.ForeignText;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.Refusal;

/** Converts the refusals of a {@link CoordinationMachine} to exceptions. */
final class Refusals {
    private Refusals() {}

    /**
     * The request would have to wait, but the caller asked for an immediate answer. Callers of the public API never see
     * this exception.
     */
    static final class Busy extends RuntimeException {
        private static final long serialVersionUID = 1;

        Busy(String message) {
            super(message, null, false, false);
        }
    }

    static RuntimeException of(Refusal refusal) {
        return refusal.getReason() == Refusal.Reason.BUSY
                ? new Busy(ForeignText.line(refusal.getText()))
                : new CoordinationException.Refused(ForeignText.line(refusal.getText()));
    }

    /** Returns the reply, or throws an exception if it is a refusal. */
    static CoordinationReply accepted(CoordinationReply reply) {
        if (reply.hasRefusal()) {
            throw of(reply.getRefusal());
        }
        return reply;
    }
}
