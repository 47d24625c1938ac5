// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

/**
 * Advanced: a state whose commands emit events or set timers. Implement it beside any style of replication. A {@link
 * TypedStateMachine} is one, and offers the effects in its {@link CommandContext}.
 */
public interface EffectSource {
    /** Receives the effects of the replica. Called once, before any other method of the state. */
    void attach(Effects effects);
}
