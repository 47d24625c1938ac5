// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.engine.EngineFactory;
import io.consenso.examples.Protocol;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.Raft;
import io.consenso.raft.RaftOptions;
import java.time.Duration;

/** A script with an engine and its settings. */
record Subject(Script script, Protocol protocol, boolean hasLeases) {
    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    // Heartbeats and the no-ops of a change would take most of the CPU time with the defaults.
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(250);
    private static final int SLOTS_MAX = 16;

    private static final double DRIFT = 0.01;

    EngineFactory<?> engine() {
        return switch (protocol) {
            case RAFT -> {
                var options =
                        RaftOptions.builder().electionTimeout(ELECTION_TIMEOUT).heartbeatInterval(HEARTBEAT_INTERVAL);
                yield Raft.engine((hasLeases ? options.leaseReads(DRIFT) : options).build());
            }
            case PAXOS -> {
                var options = PaxosOptions.builder()
                        .electionTimeout(ELECTION_TIMEOUT)
                        .heartbeatInterval(HEARTBEAT_INTERVAL)
                        .slotsMax(SLOTS_MAX);
                if (script.start().hasFixedQuorums()) {
                    options.quorums(Start.ELECTION_QUORUM, Start.WRITE_QUORUM);
                }
                yield Paxos.engine((hasLeases ? options.leaseReads(DRIFT) : options).build());
            }
        };
    }

    /** Returns the options of {@code lab/explore} that select this subject. */
    @Override
    public String toString() {
        return "--script=" + script.name() + " --engine=" + protocol.word() + " --leases=" + (hasLeases ? "on" : "off");
    }
}
