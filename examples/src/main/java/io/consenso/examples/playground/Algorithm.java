// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Words;
import io.consenso.coordination.agreement.Aggregation;
import io.consenso.examples.Protocol;
import io.consenso.examples.playground.internal.algorithm.AgreementPlay;
import io.consenso.examples.playground.internal.algorithm.Bully;
import io.consenso.examples.playground.internal.algorithm.CentralServer;
import io.consenso.examples.playground.internal.algorithm.Consistency;
import io.consenso.examples.playground.internal.algorithm.ElectionKind;
import io.consenso.examples.playground.internal.algorithm.FailureDetectorsPlay;
import io.consenso.examples.playground.internal.algorithm.Flooding;
import io.consenso.examples.playground.internal.algorithm.MutexKind;
import io.consenso.examples.playground.internal.algorithm.ReplicatedElectionKind;
import io.consenso.examples.playground.internal.algorithm.ReplicatedMutexKind;
import io.consenso.examples.playground.internal.algorithm.RicartAgrawala;
import io.consenso.examples.playground.internal.algorithm.Ring;
import io.consenso.examples.playground.internal.algorithm.TokenRing;
import io.consenso.examples.playground.internal.run.Names;
import io.consenso.examples.playground.internal.run.Play;
import io.consenso.examples.playground.internal.style.ReplicationStyle;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * An algorithm of the playground.
 *
 * @param name the name of its command
 * @param description one line for {@code --list} and {@code --help}
 * @param options creates the options of this algorithm
 */
record Algorithm(String name, String description, Supplier<? extends Options> options) {
    /** Options of the command line, set by picocli. */
    interface Options {
        /** Returns a play with these options. Throws {@link IllegalArgumentException} if they are invalid. */
        Play<?> play(CommonOptions common);
    }

    static final List<Algorithm> ALL = List.of(
            new Algorithm("central-server", "Mutual exclusion: a server keeps the queue.", ServerOptions::new),
            new Algorithm("token-ring", "Mutual exclusion: a token circulates in a ring.", TokenRingOptions::new),
            new Algorithm(
                    "ricart-agrawala",
                    "Mutual exclusion: all other processes must agree, in the order of Lamport clocks.",
                    DetectorOptions::new),
            new Algorithm(
                    "replicated-mutex",
                    "Mutual exclusion: the queue is a replicated state machine.",
                    ReplicatedMutexOptions::new),
            new Algorithm(
                    "ring-election",
                    "Leader election: the largest id travels around the ring.",
                    RingElectionOptions::new),
            new Algorithm("bully", "Leader election: the running process with the largest id wins.", BullyOptions::new),
            new Algorithm(
                    "replicated-election",
                    "Leader election: the queue of candidates is a replicated state machine.",
                    ReplicatedElectionOptions::new),
            new Algorithm(
                    "synchronous-consensus",
                    "Agreement although f processes crash, in f+1 rounds.",
                    ConsensusOptions::new),
            new Algorithm(
                    "byzantine-oral",
                    "Byzantine generals with oral messages, OM(m).",
                    () -> new GeneralsOptions(4, false)),
            new Algorithm(
                    "byzantine-signed",
                    "Byzantine generals with signed messages, SM(m).",
                    () -> new GeneralsOptions(3, true)),
            new Algorithm(
                    "interactive-consistency",
                    "Agreement on the values of all processes although m processes lie.",
                    ConsistencyOptions::new),
            new Algorithm("failure-detectors", "Failure detectors: a fixed timeout and phi-accrual.", PhiOptions::new),
            new Algorithm(
                    "active",
                    "Replication: every replica executes every command.",
                    () -> new StyleOptions(ReplicationStyle.ACTIVE)),
            new Algorithm(
                    "semi-active",
                    "Replication: the leader decides, every replica applies.",
                    () -> new StyleOptions(ReplicationStyle.SEMI_ACTIVE)),
            new Algorithm(
                    "passive",
                    "Replication: the primary executes, every replica applies the update.",
                    () -> new StyleOptions(ReplicationStyle.PASSIVE)));

    @NullUnmarked // picocli fills the fields
    private static final class ServerOptions extends MutexOptions {
        @Option(names = "--server", defaultValue = "1", description = "The process that is the server; 1 by default.")
        private String server;

        ServerOptions() {
            super(10);
        }

        @Override
        MutexKind kind(List<PeerId> peers) {
            PeerId granting = Names.parse("--server", server);
            Names.check("--server", List.of(granting), peers);
            return new CentralServer(granting);
        }
    }

    private static final class TokenRingOptions extends MutexOptions {
        TokenRingOptions() {
            super(30);
        }

        @Override
        MutexKind kind(List<PeerId> peers) {
            return new TokenRing(peers.size());
        }
    }

    private static final class DetectorOptions extends MutexOptions {
        @Option(names = "--detector", description = "Uses a failure detector to skip crashed processes.")
        private boolean detector;

        DetectorOptions() {
            super(10);
        }

        @Override
        MutexKind kind(List<PeerId> peers) {
            return new RicartAgrawala(peers.size(), detector);
        }
    }

    private static final class ReplicatedMutexOptions extends MutexOptions {
        @Mixin
        private final EngineOption engine = new EngineOption();

        ReplicatedMutexOptions() {
            super(300);
        }

        @Override
        MutexKind kind(List<PeerId> peers) {
            return new ReplicatedMutexKind(engine.protocol());
        }
    }

    private static final class RingElectionOptions extends ElectionOptions {
        RingElectionOptions() {
            super(5);
        }

        @Override
        ElectionKind kind(List<PeerId> peers) {
            return new Ring(peers.size());
        }
    }

    private static final class BullyOptions extends ElectionOptions {
        BullyOptions() {
            super(5);
        }

        @Override
        ElectionKind kind(List<PeerId> peers) {
            return new Bully();
        }
    }

    private static final class ReplicatedElectionOptions extends ElectionOptions {
        @Mixin
        private final EngineOption engine = new EngineOption();

        ReplicatedElectionOptions() {
            super(3);
        }

        @Override
        ElectionKind kind(List<PeerId> peers) {
            return new ReplicatedElectionKind(engine.protocol());
        }
    }

    /** Selects the engine that replicates the state machine. */
    @NullUnmarked // picocli fills the fields
    static final class EngineOption {
        @Option(names = "--engine", defaultValue = "raft", description = "raft (default) or paxos.")
        private String engine;

        Protocol protocol() {
            return Protocol.named(engine);
        }
    }

    /** Sets the proposal of each process. */
    @NullUnmarked // picocli fills the fields
    private static final class ValuesOption {
        @Option(
                names = "--values",
                paramLabel = "V,V,...",
                description = "Proposals of p1, p2 and so on; v1,v2,... by default.")
        private String values;

        /** Returns one value for each process. The default is v1, v2 and so on. */
        Map<PeerId, Bytes> proposals(List<PeerId> peers) {
            Map<PeerId, Bytes> proposals = new LinkedHashMap<>();
            List<String> parts = values == null ? List.of() : Words.list(values);
            if (values != null && parts.size() != peers.size()) {
                throw new IllegalArgumentException(
                        "--values has " + parts.size() + " values for " + peers.size() + " processes");
            }
            for (int i = 0; i < peers.size(); i++) {
                String value = values == null ? "v" + (i + 1) : parts.get(i);
                proposals.put(peers.get(i), Bytes.ofUtf8(value));
            }
            return proposals;
        }
    }

    @NullUnmarked // picocli fills the fields
    private static final class ConsensusOptions implements Options {
        private static final int CRASHES_MAX = 10;

        @Option(names = "--f", defaultValue = "1", description = "Number of crashes to tolerate; 1 by default.")
        private int f;

        @Mixin
        private ValuesOption values;

        @Option(
                names = "--aggregation",
                defaultValue = "minimum",
                description = "Function that decides from the known values: minimum (default) or majority.")
        private String aggregation;

        @Override
        public Play<?> play(CommonOptions common) {
            List<PeerId> peers = common.peers(4, 1);
            if (f < 0 || f > CRASHES_MAX) {
                throw new IllegalArgumentException("--f is from 0 to " + CRASHES_MAX + ", not " + f);
            }
            Flooding flooding = new Flooding(values.proposals(peers), f, aggregation());
            return new AgreementPlay<>(flooding, peers, common.faults(), "f", f);
        }

        private Aggregation aggregation() {
            return Words.keyword("--aggregation", aggregation, List.of("minimum", "majority"))
                            .equals("minimum")
                    ? Aggregation.minimum()
                    : Aggregation.majority();
        }
    }

    @NullUnmarked // picocli fills the fields
    private static final class ConsistencyOptions implements Options {
        @Mixin
        private TraitorOptions traitors;

        @Mixin
        private ValuesOption values;

        @Override
        public Play<?> play(CommonOptions common) {
            List<PeerId> peers = common.peers(4, 2);
            Consistency consistency = new Consistency(values.proposals(peers), traitors.max(), traitors.all(peers));
            return new AgreementPlay<>(consistency, peers, common.faults(), "m", traitors.max());
        }
    }

    private static final class PhiOptions implements Options {
        @Option(
                names = "--phi",
                defaultValue = "8",
                description = "The phi at which a process is suspected; 8 by default.")
        private double phi;

        @Override
        public Play<?> play(CommonOptions common) {
            return new FailureDetectorsPlay(common.peers(3, 2), common.faults(), phi);
        }
    }
}
