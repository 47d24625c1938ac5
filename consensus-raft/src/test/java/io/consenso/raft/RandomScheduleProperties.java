// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.engine.EngineFactory;
import io.consenso.testkit.engine.RandomSchedule;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

class RandomScheduleProperties {
    private final TestedRaft raft = new TestedRaft();

    /**
     * The properties of figure 3.2 and the order of durability hold in every schedule, and the group works again
     * afterwards.
     */
    @Property(tries = 300, shrinking = ShrinkingMode.OFF)
    void theGroupIsSafeAndRecoversFromEverySchedule(@ForAll long seed) {
        new RandomSchedule<>(seed, raft::factory, raft.timeout(), RaftInvariants::new).run();
    }

    /** Joint consensus (4.3) is safe in every schedule, and the last change completes. */
    @Property(tries = 500, shrinking = ShrinkingMode.OFF)
    void changesOfTheMembersAreSafeInEverySchedule(@ForAll long seed) {
        new RandomSchedule<>(seed, raft::factory, raft.timeout(), RaftQuorums::watching)
                .changingMembers()
                .run();
    }

    /** No read is stale, although the leader answers most of them without messages (6.4.1). */
    @Property(tries = 300, shrinking = ShrinkingMode.OFF)
    void leasesAreSafeInEverySchedule(@ForAll long seed) {
        new RandomSchedule<>(seed, RandomScheduleProperties::leased, raft.timeout(), RaftInvariants::new)
                .changingMembers()
                .run();
    }

    private static EngineFactory<Message> leased(SplittableRandom random) {
        return new Raft.Factory(RaftClusters.OPTIONS.toBuilder()
                .leaseReads(0)
                .inFlightMax(1 + random.nextInt(4), 40 + random.nextInt(400))
                .build());
    }
}
