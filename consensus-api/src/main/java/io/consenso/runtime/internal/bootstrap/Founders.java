// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.Membership;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.proto.GroupConfig;
import java.util.Optional;

/**
 * Provides the founders with which a replica forms the group: those in its settings, or those that it was given after
 * its start. Loop lane only.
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
