// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.flow;

import java.util.Locale;

/** How many commands of a sender an overloaded group completes, and what probably limits it. */
public record Capacity(double perSecond, boolean isOfStateMachine) {
    public Capacity plus(Capacity other) {
        return new Capacity(perSecond + other.perSecond, isOfStateMachine || other.isOfStateMachine);
    }

    /** Returns a sentence for an operator, without a subject. */
    public String describe() {
        return String.format(
                Locale.ROOT,
                "sheds load above about %.0f commands per second, limited by %s",
                Math.max(1, perSecond),
                isOfStateMachine ? "the state machine" : "the disks or the network");
    }
}
