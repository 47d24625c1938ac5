// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.load;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.Divergence;
import io.consenso.PeerId;
import io.consenso.client.Admin;
import io.consenso.client.StateDigest;
import io.consenso.examples.LocalProcess;
import io.consenso.tests.processes.cluster.ProcessCluster;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Compares the whole states of running members, as {@code consenso check} does. */
public final class StateCheck {
    private StateCheck() {}

    /** Requires that all members have the same state at one entry, and that none has found a difference before. */
    public static void requireEqualStates(ProcessCluster<?> nodes, Admin admin) throws Exception {
        long index = admin.check().get();
        Set<StateDigest> digests = new HashSet<>();
        for (LocalProcess process : nodes.processes()) {
            String id = process.id();
            nodes.await("the digest of " + id, () -> {
                StateDigest digest = admin.checked(PeerId.of(id), index).get();
                require(digest.problem().isEmpty(), id + " has no digest: " + digest);
                digest.value().ifPresent(_ -> digests.add(digest));
                return digest.value().isPresent();
            });
            List<Divergence> found = admin.divergences(PeerId.of(id)).get();
            require(found.isEmpty(), id + " reports " + found);
        }
        require(digests.size() == 1, "the states differ at entry " + index + ": " + digests);
    }
}
