// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.microbenchmark;

import io.consenso.Bytes;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.spi.MalformedFrameException;
import io.consenso.testkit.engine.EngineCluster;
import io.consenso.testkit.engine.EngineReplica;
import io.consenso.testkit.engine.ProtocolInvariants;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Encodes and decodes the message with which a leader replicates an entry. */
@Fork(1)
@Warmup(time = 1)
@Measurement(time = 1)
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@NullUnmarked // JMH fills the fields
public class Codec {
    @Param({"raft", "paxos"})
    public String engine;

    @Param({"128", "16384"})
    public int bytes;

    private Message<?> message;
    private Bytes encoded;

    private record Message<M>(EngineFactory.Codec<M> codec, M message) {
        static <M> Message<M> replicating(EngineFactory<M> factory, Bytes payload) {
            EngineCluster<M> cluster = new EngineCluster<>(factory, 3, 1, ProtocolInvariants.none()).start();
            EngineReplica<M> leader = cluster.n(1);
            cluster.elect(leader);
            cluster.settle();
            leader.input(proposer -> proposer.propose(List.of(new Engine.Proposal(1, payload))));
            return new Message<>(factory.codec(), cluster.network().getFirst().message());
        }

        Bytes encode() {
            return codec.encode(message).toBytes();
        }
    }

    /** Lets a leader propose an entry. */
    @Setup
    public void propose() {
        Bytes payload = Bytes.wrap(new byte[bytes]);
        message = engine.equals("raft")
                ? Message.replicating(Raft.engine(), payload)
                : Message.replicating(Paxos.engine(), payload);
        encoded = message.encode();
    }

    @Benchmark
    public Bytes encode() {
        return message.encode();
    }

    @Benchmark
    public Object decode() throws MalformedFrameException {
        return message.codec().decode(encoded);
    }
}
