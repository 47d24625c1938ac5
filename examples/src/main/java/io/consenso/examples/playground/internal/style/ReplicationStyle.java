// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.style;

import io.consenso.examples.playground.internal.run.ProcessContext;

/** A style of replication: which replica executes a command, and what is in the log. */
public enum ReplicationStyle {
    ACTIVE("Active replication"),
    SEMI_ACTIVE("Semi-active replication"),
    PASSIVE("Passive replication");

    private final String title;

    ReplicationStyle(String title) {
        this.title = title;
    }

    /** Returns the title of the picture. */
    String title() {
        return title;
    }

    /** Returns an empty state for a process. */
    RequestList list(ProcessContext context, ActionCounts actions) {
        return switch (this) {
            case ACTIVE -> new RequestList.Active(context, actions);
            case SEMI_ACTIVE -> new RequestList.SemiActive(context, actions);
            case PASSIVE -> new RequestList.Passive(context, actions);
        };
    }
}
