// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.microbenchmark;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.examples.Protocol;
import io.consenso.testkit.engine.MemoryLog;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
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

/**
 * Commits entries in a group of three engines, with logs in memory and without a runtime. An operation proposes some
 * entries, one input each, and commits them on all replicas. {@code -prof gc} also reports the allocated bytes.
 */
@Fork(1)
@Warmup(time = 1)
@Measurement(time = 1)
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@NullUnmarked // JMH fills the fields
public class Engines {
    @Param({"raft", "paxos"})
    public String engine;

    /** How many entries are in flight at once. */
    @Param({"1", "64"})
    public int entries;

    private Group<?> group;

    /** Elects a leader. */
    @Setup
    public void elect() {
        group = new Group<>(Protocol.named(engine).engine(Protocol.ELECTION_TIMEOUT));
    }

    /** Returns the commit index of the leader. */
    @Benchmark
    public long commit() {
        return group.commit(entries);
    }

    /** Three replicas. Messages and writes are done in the order in which the engines request them. */
    private static final class Group<M> {
        private static final int ENTRIES_KEPT = 1_000;

        private final Membership membership = Membership.of(
                IntStream.rangeClosed(1, 3).mapToObj(i -> PeerId.of("n" + i)).toList());
        private final Map<PeerId, Member<M>> members = new LinkedHashMap<>();
        private final ArrayDeque<Sent<M>> network = new ArrayDeque<>();
        private final Bytes payload = Bytes.wrap(new byte[128]);
        private final Member<M> leader;
        private long now = 1;
        private long proposals;

        private record Sent<M>(PeerId from, PeerId to, M message) {}

        private static final class Member<M> {
            final MemoryLog log = new MemoryLog();
            final PeerId id;
            final Engine<M> engine;
            Progress progress;
            long wakeAtNanos;

            Member(PeerId id, Membership membership, EngineFactory<M> factory) {
                this.id = id;
                engine = factory.create(new EngineFactory.Boot(
                        id, membership, Optional.empty(), Optional.empty(), log, new SplittableRandom(1), 1));
            }
        }

        Group(EngineFactory<M> factory) {
            for (PeerId id : membership.voters()) {
                members.put(id, new Member<>(id, membership, factory));
            }
            leader = members.values().iterator().next();
            do {
                input(leader, _ -> {});
                settle();
                now = Math.max(now, leader.wakeAtNanos);
            } while (leader.progress.role() != Role.LEADER);
        }

        long commit(int entries) {
            for (int i = 0; i < entries; i++) {
                input(leader, engine -> engine.propose(List.of(new Engine.Proposal(++proposals, payload))));
            }
            settle();
            if (leader.progress.commitIndex() - leader.log.floor().index() >= ENTRIES_KEPT) {
                members.values().forEach(this::compact);
            }
            return leader.progress.commitIndex();
        }

        private void settle() {
            while (!network.isEmpty()) {
                Sent<M> next = network.remove();
                input(members.get(next.to()), engine -> engine.receive(next.from(), next.message()));
            }
        }

        private void input(Member<M> member, Consumer<Engine<M>> input) {
            member.engine.tick(now);
            input.accept(member.engine);
            Ready<M> ready = poll(member);
            while (!ready.persist().isEmpty()) {
                member.engine.persisted(ready.batch());
                ready = poll(member);
            }
        }

        private Ready<M> poll(Member<M> member) {
            Ready<M> ready = member.engine.poll();
            member.log.apply(ready.persist());
            member.progress = ready.progress();
            member.wakeAtNanos = ready.wakeAtNanos();
            send(member, ready.sendNow());
            send(member, ready.sendAfterPersist());
            return ready;
        }

        private void send(Member<M> from, List<Ready.Send<M>> sends) {
            for (Ready.Send<M> send : sends) {
                network.add(new Sent<>(from.id, send.to(), send.message()));
            }
        }

        private void compact(Member<M> member) {
            long index = member.progress.commitIndex();
            long epoch = member.log.epochAt(index).orElseThrow();
            input(member, engine -> engine.snapshotTaken(new SnapshotMeta(index, epoch, membership), index));
        }
    }
}
