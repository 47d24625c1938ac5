// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.SnapshotMeta;
import io.consenso.runtime.internal.log.LogMemory;
import io.consenso.runtime.internal.log.LogTail;
import io.consenso.runtime.internal.log.ReadAhead;
import io.consenso.runtime.internal.member.GroupFormation;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.repair.SnapshotDemand;
import io.consenso.runtime.internal.repair.SnapshotSupplier;
import io.consenso.spi.MemoryBudget;
import java.util.Optional;

/**
 * The parts that run on the loop lane.
 *
 * @param <M> the engine's message type
 */
record LoopWiring<M>(
        ShortPath shortPath,
        CurrentEngine<M> current,
        Ordering ordering,
        GroupEntries groupEntries,
        Operations operations,
        Pacing pacing,
        LogMemory memory,
        ReadAhead readAhead,
        GroupFormation formation,
        SnapshotSupplier supplier) {
    /** @param restored the snapshot that the state machine has restored */
    static <M> LoopWiring<M> of(LoopParts<M> parts, Optional<SnapshotMeta> restored) {
        ReplicaContext context = parts.context();
        LogTail tail = parts.log().tail();
        MemoryBudget budget = context.node().budget();
        Runnable wake = parts.lane()::wakeApart;
        LogMemory memory = new LogMemory(budget, tail, wake);
        ReadAhead readAhead = new ReadAhead(tail, context.host().lane(context.name() + "-read"), budget, wake);
        Ordering ordering = new Ordering(parts, memory);
        SnapshotDemand demand = new SnapshotDemand(
                context.host(), parts.apply(), parts.snapshots().store(), tail, wake);
        SnapshotSupplier supplier =
                new SnapshotSupplier(context, parts.setup(), parts.frames(), parts.log(), parts.apply(), demand);
        GroupFormation formation =
                new GroupFormation(context, parts.setup(), parts.log().stored(), parts.frames());
        Pacing pacing = new Pacing(parts);
        CurrentEngine<M> current = new CurrentEngine<>(parts, formation, demand, pacing, readAhead, restored);
        GroupEntries groupEntries = new GroupEntries(parts, ordering, supplier);
        ShortPath shortPath = new ShortPath(parts.log().stored().peers());
        Operations operations =
                new Operations(parts, current, demand, formation, groupEntries, pacing, shortPath, memory);
        return new LoopWiring<>(
                shortPath, current, ordering, groupEntries, operations, pacing, memory, readAhead, formation, supplier);
    }
}
