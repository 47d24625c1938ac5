// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.version;

import io.consenso.Version;
import java.util.List;
import java.util.Optional;

/**
 * Limits the version of some groups on a node, in place of their option {@code autoRaiseVersion}. Such a group rises to the
 * limit when its members support that. Only the operator can raise it further, and only without an obstacle. Thread-safe.
 */
public interface VersionCeiling {
    boolean covers(String group);

    /** Returns the version to which the group may rise now. The limit can sink, which lowers no logged version. */
    Version limit(String group);

    /** Returns why the operator may not raise the version now. */
    Optional<String> obstacle();

    /** Takes the version that a replica has stored. */
    void onLogged(Version version);

    /** Returns the modifiable list of tasks that run when a limit has changed. */
    List<Runnable> listeners();
}
