// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.snapshot;

import static io.consenso.runtime.internal.wire.Envelope.Kind.LOG_NEED;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.spi.StateDisk;
import io.consenso.testkit.engine.ForwardingEngine;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which log stays before the snapshot of a state of 16 MiB, of which 4 MiB are a quarter. */
class TrailingLogTest extends ClusterTest<TrailingLogTest.Large> {
    private long availableBytes = Long.MAX_VALUE;
    private int stateMebibytes = 16;
    private final Set<PeerId> withDamagedSnapshot = new HashSet<>();

    final class Large implements StateMachine {
        private int restores;

        @Override
        public Bytes apply(Command command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Snapshot snapshot() {
            return out -> {
                byte[] mebibyte = new byte[1 << 20];
                for (int i = 0; i < stateMebibytes; i++) {
                    out.write(mebibyte);
                }
            };
        }

        @Override
        public void restore(InputStream in) throws IOException {
            in.transferTo(OutputStream.nullOutputStream());
            restores++;
        }
    }

    @Override
    public Large machine(PeerId peer) {
        return new Large();
    }

    @Override
    public void forget() {}

    private PeerId start() {
        prepare(3, 1);
        cluster.storage((node, storage) -> new ForwardingStorage(storage) {
            @Override
            public Optional<Damage> damage(String group) {
                return withDamagedSnapshot.contains(node.peer())
                        ? Optional.of(new Damage("a checksum does not match", true, 0))
                        : Optional.empty();
            }

            @Override
            public StateDisk stateDisk() {
                return new StateDisk() {
                    @Override
                    public long availableBytes() {
                        return availableBytes;
                    }
                };
            }
        });
        return cluster.start().awaitLeader(SOON);
    }

    /** Writes 1,200 entries of this length, and takes a snapshot. */
    private void write(PeerId leader, int length) {
        String command = "x".repeat(length);
        for (int i = 0; i < 1_200; i++) {
            cluster.await(send(leader, command), SOON);
        }
        checkpoint(leader);
        run(100);
    }

    private long kept(PeerId peer) {
        return cluster.status(peer).snapshotIndex()
                - node(peer).storage().log(GROUP).floor().index();
    }

    private long keptForAbsentMember(int length) {
        PeerId leader = start();
        cluster.crash(others(leader).getFirst());
        write(leader, length);
        return kept(leader);
    }

    @Test
    void aMemberThatMissedSomeCommandsFetchesNoState() {
        PeerId leader = start();
        PeerId absent = others(leader).getFirst();
        cluster.crash(absent);
        write(leader, 8);
        cluster.restart(absent);
        cluster.awaitConverged(Duration.ofMinutes(1));

        assertThat(cluster.machine(absent).restores).isZero();
    }

    private <M> EngineFactory<M> noting(EngineFactory<M> factory, Map<PeerId, Engine<?>> engines) {
        return ForwardingEngine.around(factory, (boot, engine) -> {
            engines.put(boot.self(), engine);
            return engine;
        });
    }

    @Test
    void aLeaderKnowsWhatItsSlowestMemberHas() {
        Map<PeerId, Engine<?>> engines = new HashMap<>();
        prepare(3, 1, noting(engine(), engines));
        PeerId leader = cluster.start().awaitLeader(SOON);
        PeerId absent = others(leader).get(0);
        cluster.await(send(leader, "a"), SOON);
        run(1_000);
        long before = cluster.status(leader).commitIndex();
        cluster.crash(absent);
        cluster.await(send(leader, "b"), SOON);
        run(1_000);
        assertThat(engines.get(leader).replicatedIndex()).isEqualTo(before);
        assertThat(engines.get(others(leader).get(1)).replicatedIndex()).isEqualTo(Long.MAX_VALUE);

        cluster.restart(absent);
        run(2_000);
        assertThat(engines.get(leader).replicatedIndex())
                .isEqualTo(cluster.status(leader).commitIndex());
    }

    @Test
    void aLeaderKeepsNothingForAMemberThatMustFetchAnyway() {
        Map<PeerId, Engine<?>> engines = new HashMap<>();
        options.trailingEntries(3);
        stateMebibytes = 0;
        prepare(3, 1, noting(engine(), engines));
        PeerId first = cluster.start().awaitLeader(SOON);
        cluster.await(send(first, "a"), SOON);
        run(1_000);
        cluster.crash(first);
        PeerId leader = cluster.awaitLeader(SOON);
        checkpoint(leader);
        run(100);
        assertThat(engines.get(leader).replicatedIndex()).isZero();

        for (int i = 0; i < 10; i++) {
            cluster.await(send(leader, "b"), SOON);
        }
        checkpoint(leader);
        run(1_000);
        assertThat(engines.get(leader).replicatedIndex())
                .isEqualTo(cluster.status(leader).commitIndex());
    }

    /** Writes more than the 32 MiB that always stay, and less than a quarter of the state. */
    private void writeLongLog(PeerId leader) {
        writeLongLog(leader, 36);
    }

    private void writeLongLog(PeerId leader, int mebibytes) {
        stateMebibytes = 160;
        for (int i = 0; i < mebibytes; i++) {
            cluster.await(send(leader, "x".repeat(1 << 20)), SOON);
        }
        run(100);
    }

    @Test
    @Tag("long")
    void aMemberGetsALongLogFromTheLeader() {
        PeerId leader = start();
        PeerId absent = others(leader).getFirst();
        cluster.crash(absent);
        writeLongLog(leader);
        checkpoint(leader);
        run(100);
        cluster.restart(absent);
        cluster.awaitConverged(Duration.ofMinutes(1));

        assertThat(cluster.machine(absent).restores).isZero();
    }

    @Test
    @Tag("long")
    void aMemberGetsALongLogFromTheNextLeader() {
        PeerId leader = start();
        PeerId absent = others(leader).get(0);
        PeerId next = others(leader).get(1);
        run(1_000);
        cluster.crash(absent);
        writeLongLog(leader);
        checkpoint(next);
        run(100);
        cluster.crash(leader);
        cluster.restart(absent);
        runUntil(() -> cluster.replica(absent).isPresent()
                && cluster.status(absent).appliedIndex() >= cluster.status(next).snapshotIndex());

        assertThat(cluster.machine(absent).restores).isZero();
    }

    @Test
    @Tag("long")
    void aFollowerKeepsNoLongLogThatNobodyLacks() {
        PeerId leader = start();
        PeerId follower = others(leader).getFirst();
        run(1_000);
        writeLongLog(leader);
        checkpoint(follower);
        run(100);

        assertThat(node(follower).storage().log(GROUP).floor().index()).isPositive();
    }

    @Test
    @Tag("long")
    void theLogStaysIfTheSnapshotIsDamagedBeforeTheLeaderHasAnswered() {
        PeerId leader = start();
        PeerId follower = others(leader).getFirst();
        run(1_000);
        writeLongLog(leader);
        simulation.network().filter((from, to, _, frame) -> {
            if (from.equals(leader) && LOG_NEED.isOf(frame)) {
                withDamagedSnapshot.add(to);
            }
            return Verdict.DELIVER;
        });
        checkpoint(follower);
        run(100);

        assertThat(withDamagedSnapshot).containsExactly(follower);
        assertThat(node(follower).storage().log(GROUP).floor().index()).isZero();
    }

    @Test
    @Tag("long")
    void withoutAnAnswerOnlyAQuarterOfTheStateStays() {
        PeerId leader = start();
        PeerId follower = others(leader).get(0);
        dropWhere(LOG_NEED::isOf, leader);
        // A third copy of the log would not fit into the heap.
        cluster.crash(others(leader).get(1));
        writeLongLog(leader, 46);
        checkpoint(follower);
        run(100);

        assertThat(kept(follower)).isBetween(38L, 43L);
    }

    @Test
    @Tag("long")
    void aQuarterOfTheStateStays() {
        assertThat(keptForAbsentMember(3_700)).isBetween(1_080L, 1_120L);
    }

    @Test
    @Tag("long")
    void theLogGivesWayOnANearlyFullDisk() {
        availableBytes = 100_000;
        assertThat(keptForAbsentMember(8)).isEqualTo(1_000);
    }

    @Test
    @Tag("long")
    void anExplicitOptionCountsAlthoughItHasTheDefaultValue() {
        options.trailingEntries(1_000);
        assertThat(keptForAbsentMember(8)).isEqualTo(1_000);
    }

    @Test
    @Tag("long")
    void aSmallStateKeepsNoMore() {
        stateMebibytes = 1;
        assertThat(keptForAbsentMember(8)).isEqualTo(1_000);
    }
}
