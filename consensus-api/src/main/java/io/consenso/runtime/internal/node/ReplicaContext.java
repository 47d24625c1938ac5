// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What all parts of a replica share.
 *
 * @param version the version that this replica supports
 * @param hasDefaultTrailing whether the application has left open how much log stays before a snapshot
 * @param defaultRetentionBytes the limit of the events on disk, if it has set no retention
 * @param countsOnSeals whether it has chosen when replies are sealed, and so promises that they are deterministic
 * @param postponesSnapshots whether it may rely on its log alone, as long as it has no snapshot
 */
public record ReplicaContext(
        NodeResources node,
        String group,
        ReplicaHost host,
        ReplicaOptions options,
        Version version,
        Set<PeerId> formWithout,
        boolean replaceLostStorage,
        boolean hasDefaultTrailing,
        OptionalLong defaultRetentionBytes,
        boolean countsOnSeals,
        boolean postponesSnapshots,
        Callbacks callbacks,
        KnownIdentity identity,
        HealthProblems problems) {
    /** A leader that stops waits at most this long until another replica leads. */
    public static final long HAND_OVER_NANOS_MAX = Duration.ofSeconds(2).toNanos();

    /** A write or a call of the state machine hangs if it takes longer. */
    public static final long HANGING_NANOS = Duration.ofSeconds(2).toNanos();

    public static ConsensusException.Halted closedFault() {
        return new ConsensusException.Halted("this replica has stopped");
    }

    /** Returns the failure of the requests of a replica that halts for this cause. */
    public ConsensusException.Halted haltedFault(Throwable cause) {
        return new ConsensusException.Halted("replica " + name() + " halted: " + cause, cause);
    }

    public PeerId self() {
        return node.self();
    }

    public Transport transport() {
        return node.transport();
    }

    public Storage storage() {
        return node.storage();
    }

    /** Returns the name of the replica in log lines. */
    public String name() {
        return group + "/" + self();
    }

    /** Returns the deadline of a request that begins at this time. */
    public long deadline(long nowNanos) {
        return nowNanos + options.requestTimeout().toNanos();
    }
}
