// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.internal.advice.WaitLog.Advice;
import java.util.Optional;

/** What the autopilot does next. */
sealed interface Step {
    /** Returns a line for operators, unless all is as wanted. */
    Optional<Advice> advice();

    /** The group has the wanted members, and all are ready. */
    record Rest() implements Step {
        @Override
        public Optional<Advice> advice() {
            return Optional.empty();
        }
    }

    /** Nothing can be done safely. */
    record Wait(Advice reason) implements Step {
        static Wait expected(String reason) {
            return new Wait(Advice.expected(reason));
        }

        static Wait fault(String reason) {
            return new Wait(Advice.fault(reason));
        }

        @Override
        public Optional<Advice> advice() {
            return Optional.of(reason);
        }
    }

    /** This replica begins to form a group. */
    record Found(Membership founders, boolean isRestored) implements Step {
        @Override
        public Optional<Advice> advice() {
            return Optional.of(Advice.expected(
                    isRestored ? "starts the group from the restored data" : "founds the group " + founders));
        }
    }

    /** The leader changes the members. */
    record Change(String purpose, Membership next) implements Step {
        @Override
        public Optional<Advice> advice() {
            return Optional.of(Advice.expected("the leader " + purpose));
        }
    }

    /** The leader is not wanted any more. */
    record HandOver(PeerId to) implements Step {
        @Override
        public Optional<Advice> advice() {
            return Optional.of(Advice.expected("the leader hands over to " + to + ", because it is not wanted"));
        }
    }
}
