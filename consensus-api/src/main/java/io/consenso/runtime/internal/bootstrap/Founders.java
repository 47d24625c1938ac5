// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.Membership;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.proto.GroupConfig;
import java.util.Optional;

/**
 * Knows with whom a replica forms the group: with the founders of its start, or with those that it was given later. Loop
 * lane only.
 */
record Founders(GroupSetup<?> setup, StoredState stored) {
    /** Returns the group to form; empty if this replica waits to join one. */
    Optional<GroupConfig> config() {
        return stored.founding().or(setup::config);
    }

    Optional<Membership> members() {
        return setup.founders().or(() -> stored.founding().map(GroupSetup::foundersOf));
    }
}
