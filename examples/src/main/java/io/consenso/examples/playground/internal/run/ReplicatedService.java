// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.run;

import io.consenso.Bytes;
import io.consenso.ReplicatedState;
import io.consenso.coordination.Member;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.engine.EngineFactory;
import io.consenso.examples.Protocol;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.trace.TracedEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Set;

/** The coordination service in one process: a replica with a disk, and a client. */
public record ReplicatedService(Replica replica, Coordination coordination) implements AutoCloseable {
    /** The heartbeats, handshakes and clock readings of the engine and the runtime. */
    public static final Set<String> CHATTER = Set.of("Clock", "Heartbeat", "HeartbeatReply", "Hello", "HelloConfirmed");

    private static final long ELECTION_MILLIS = 60;
    private static final long LEASE_MILLIS = 200;

    /** The time after which the replicas usually have a leader. */
    public static long settledMillis(Timing timing) {
        return timing.millis(5 * ELECTION_MILLIS);
    }

    static EngineFactory<?> engine(Protocol protocol, Timing timing) {
        return protocol.engine(Duration.ofMillis(timing.millis(ELECTION_MILLIS)));
    }

    /** Returns the description of a message. */
    public static String describe(Protocol protocol, Bytes frame) {
        return TracedEngine.labels(engine(protocol, Timing.simulated())).label(PlayRunner.GROUP, frame);
    }

    public static ReplicatedService open(ProcessContext context, Protocol protocol) {
        CoordinationMachine machine = new CoordinationMachine();
        Replica replica = replica(context, protocol, machine);
        CoordinationOptions options = CoordinationOptions.of(context.self())
                .withLease(Duration.ofMillis(context.timing().millis(LEASE_MILLIS)));
        return new ReplicatedService(
                replica,
                Coordination.on(replica, machine, options, context.member().host()));
    }

    /** Starts the replica of a process with this state machine. */
    public static Replica replica(ProcessContext context, Protocol protocol, ReplicatedState state) {
        try {
            Member member = context.member();
            Node node = Node.start(member.transport(), _ -> context.storage().get(), member.host());
            return node.replica(member.group())
                    .voters(member.peers())
                    .engine(engine(protocol, context.timing()))
                    .stateMachine(state)
                    .options(ReplicaOptions.builder().snapshotOnClose(false).build())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        coordination.close();
        replica.close();
    }
}
