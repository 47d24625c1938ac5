// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import io.consenso.testkit.simulation.Simulation;
import java.util.Optional;

/**
 * What all groups of a run share.
 *
 * @param groups the number of groups on each node
 */
record Nodes(
        Simulation simulation,
        int groups,
        Verdict verdict,
        Application application,
        LibraryVersions library,
        Optional<RemoteClient> remote) {}
