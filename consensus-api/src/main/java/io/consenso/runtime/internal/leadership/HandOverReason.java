// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.leadership;

/** Why a leader hands over by itself. */
public enum HandOverReason {
    HANGS("the state machine or a callback hangs; take a thread dump", true),
    SLOW("it applies commands much more slowly than that member; check its CPU and its disk", true),
    SUSPENDED("it may not serve", true),
    LOW_SPACE("its disk is nearly full", false),
    DIFFERS("its state differs from that of other voters", false);

    final String text;

    /** Whether the leader stays if no voter can answer promptly. Otherwise a late answer is better than none. */
    final boolean needsPromptSuccessor;

    HandOverReason(String text, boolean needsPromptSuccessor) {
        this.text = text;
        this.needsPromptSuccessor = needsPromptSuccessor;
    }
}
