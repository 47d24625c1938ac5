// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.PeerId;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the replicas of one node share.
 *
 * @param cachedBytes the size of the log entries that all groups keep in memory
 * @param awakeGroups the number of replicas that do not sleep
 * @param waitingLeaders the number of leaders with slow clocks that wait for a commit
 * @param snapshotBandwidth the limit for the snapshots that all groups send, if there is one
 */
public record NodeResources(
        AddressBook addresses,
        Storage storage,
        Host host,
        LogLane log,
        MemoryBudget budget,
        ClientMemory clientMemory,
        OptionMemory optionMemory,
        AtomicLong cachedBytes,
        AtomicInteger awakeGroups,
        AtomicInteger waitingLeaders,
        Optional<SharedBandwidth> snapshotBandwidth) {
    public static NodeResources of(
            AddressBook addresses, Storage storage, Host host, LogLane log, MemoryBudget budget) {
        return of(addresses, storage, host, log, budget, OptionalLong.empty());
    }

    public static NodeResources of(
            AddressBook addresses,
            Storage storage,
            Host host,
            LogLane log,
            MemoryBudget budget,
            OptionalLong snapshotBytesPerSecond) {
        return new NodeResources(
                addresses,
                storage,
                host,
                log,
                budget,
                new ClientMemory(budget),
                new OptionMemory(budget),
                new AtomicLong(),
                new AtomicInteger(),
                new AtomicInteger(),
                snapshotBytesPerSecond.isPresent()
                        ? Optional.of(new SharedBandwidth(host, snapshotBytesPerSecond.getAsLong()))
                        : Optional.empty());
    }

    public PeerId self() {
        return addresses.self();
    }

    public Transport transport() {
        return addresses.transport();
    }
}
