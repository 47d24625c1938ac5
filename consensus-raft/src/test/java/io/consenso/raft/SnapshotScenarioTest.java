// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import static io.consenso.raft.EngineHarness.N2;
import static io.consenso.raft.EngineHarness.T;
import static io.consenso.raft.EngineHarness.THREE;
import static io.consenso.raft.EngineHarness.at;
import static io.consenso.raft.EngineHarness.entry;
import static io.consenso.raft.EngineHarness.to;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.SnapshotMeta;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.Progress.Fetch;
import io.consenso.engine.Ready;
import io.consenso.spi.Log;
import io.consenso.testkit.engine.EngineCluster;
import io.consenso.testkit.engine.EngineReplica;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests log compaction (5) with scenarios in which other implementations had bugs. */
class SnapshotScenarioTest {
    private static SnapshotMeta meta(long index, long term) {
        return new SnapshotMeta(index, term, THREE);
    }

    /** Returns a follower with three entries of term 1. Two of them are committed. */
    private static EngineHarness follower() {
        EngineHarness harness = new EngineHarness().having(1, 1, 1, 1).start();
        harness.receive(N2, new Message.Append(1, at(3, 1), 2, List.of())).poll();
        return harness;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void r19_anOfferedSnapshotOfCommittedEntriesIsAnsweredAsInstalled(long index) {
        EngineHarness harness = follower();
        Ready<Message> ready = harness.receive(N2, new Message.SnapshotOffer(1, meta(index, 1)))
                .poll();
        assertThat(ready.sendNow()).containsExactly(to(N2, new Message.SnapshotInstalled(1, 2)));
        assertThat(ready.progress().fetch()).isEmpty();
    }

    @Test
    void r19_anOfferWhoseLastEntryIsInTheLogCommitsIt() {
        EngineHarness harness = follower();
        Ready<Message> ready =
                harness.receive(N2, new Message.SnapshotOffer(1, meta(3, 1))).poll();
        assertThat(ready.sendNow()).containsExactly(to(N2, new Message.SnapshotInstalled(1, 3)));
        assertThat(ready.progress().commitIndex()).isEqualTo(3);
    }

    @Test
    void r19_aNewerSnapshotReplacesAConflictingSuffix() {
        EngineHarness harness = follower();
        Ready<Message> ready =
                harness.receive(N2, new Message.SnapshotOffer(3, meta(3, 2))).pollAndPersist();
        assertThat(ready.progress().fetch()).contains(new Fetch(N2, meta(3, 2)));
        harness.engine().snapshotInstalled(meta(3, 2));
        ready = harness.poll();
        assertThat(ready.persist())
                .isEqualTo(new Log.Batch(Optional.empty(), OptionalLong.of(1), List.of(), Optional.of(at(3, 2))));
        assertThat(ready.sendAfterPersist()).containsExactly(to(N2, new Message.SnapshotInstalled(3, 3)));
        assertThat(ready.progress().commitIndex()).isEqualTo(3);
        assertThat(ready.progress().fetch()).isEmpty();
        assertThat(harness.log).hasToString("3.2|");
    }

    /**
     * Figure 5.3, step 6: "if existing log entry has same index and term as snapshot's last entry, retain the entries
     * following it".
     */
    @Test
    void r19_aSnapshotWhoseLastEntryIsInTheLogKeepsTheSuffix() {
        EngineHarness harness = new EngineHarness().having(1, 1, 1, 1).start();
        harness.engine().snapshotInstalled(meta(2, 1));
        assertThat(harness.poll().persist())
                .isEqualTo(new Log.Batch(Optional.empty(), OptionalLong.empty(), List.of(), Optional.of(at(2, 1))));
        assertThat(harness.log).hasToString("2.1| 3.1");
    }

    @Test
    void r19_atBootASnapshotNewerThanTheLogReplacesIt() {
        EngineHarness harness = new EngineHarness().having(3, 1, 1);
        harness.snapshot = Optional.of(meta(9, 3));
        Ready<Message> ready = harness.start().poll();
        assertThat(harness.log).hasToString("9.3|");
        assertThat(ready.progress().commitIndex()).isEqualTo(9);
    }

    @Test
    void r19_atBootASnapshotThatConflictsWithTheLogReplacesIt() {
        EngineHarness harness = new EngineHarness().having(3, 1, 1, 1, 1);
        harness.snapshot = Optional.of(meta(2, 3));
        harness.start().poll();
        assertThat(harness.log).hasToString("2.3|");
    }

    @Test
    void r19_atBootALogThatAgreesWithTheSnapshotIsKept() {
        EngineHarness harness = new EngineHarness().having(3, 1, 1, 1, 1);
        harness.snapshot = Optional.of(meta(2, 1));
        assertThat(harness.start().poll().persist()).isEqualTo(Log.Batch.EMPTY);
        assertThat(harness.log.lastIndex()).isEqualTo(4);
    }

    @Test
    void aGapBetweenSnapshotAndLogStopsTheReplica() {
        EngineHarness harness = new EngineHarness().having(1, 1, 1, 1);
        harness.log.apply(new Log.Batch(Optional.empty(), OptionalLong.empty(), List.of(), Optional.of(at(2, 1))));
        assertThatThrownBy(harness::start)
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("there is no snapshot");
        harness.snapshot = Optional.of(meta(1, 1));
        assertThatThrownBy(harness::start)
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("the entries between them are lost");
    }

    @Test
    void theLogIsCompactedAsFarAsAllowedAndNeverBeyondTheSnapshot() {
        EngineHarness harness = follower();
        harness.engine().snapshotTaken(meta(2, 1), 1);
        assertThat(harness.poll().persist().compactTo()).contains(at(1, 1));
        harness.engine().snapshotTaken(meta(2, 1), 3);
        assertThat(harness.poll().persist().compactTo()).contains(at(2, 1));
        harness.engine().snapshotTaken(meta(2, 1), 1);
        assertThat(harness.poll().persist()).isEqualTo(Log.Batch.EMPTY);
        assertThatThrownBy(() -> harness.engine().snapshotTaken(meta(3, 1), 3)).isInstanceOf(InvariantViolation.class);
    }

    @Test
    void aNewerOfferSupersedesAnOlderOne() {
        EngineHarness harness = follower();
        harness.receive(N2, new Message.SnapshotOffer(1, meta(7, 1)));
        harness.receive(N2, new Message.SnapshotOffer(1, meta(9, 1)));
        harness.receive(N2, new Message.SnapshotOffer(1, meta(7, 1)));
        assertThat(harness.poll().progress().fetch()).contains(new Fetch(N2, meta(9, 1)));
    }

    @Test
    void anAppendThatReachesBelowTheFloorIsTakenFromTheCommitIndexOn() {
        EngineHarness harness = follower();
        harness.engine().snapshotTaken(meta(2, 1), 2);
        harness.pollAndPersist();
        Ready<Message> ready = harness.receive(
                        N2,
                        new Message.Append(1, at(0, 0), 0, List.of(entry(1, 1), entry(2, 1), entry(3, 1), entry(4, 1))))
                .poll();
        assertThat(ready.persist()).isEqualTo(EngineHarness.writes(entry(4, 1)));
        assertThat(ready.sendAfterPersist()).containsExactly(to(N2, new Message.AppendAccepted(1, 4)));
    }

    /** Isolates n3. The other replicas commit entries and compact their logs. */
    private static EngineCluster<Message> withFollowerBehind() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.isolate(cluster.n(3));
        commitAndCompact(cluster, "a");
        return cluster;
    }

    private static void commitAndCompact(EngineCluster<Message> cluster, String payload) {
        cluster.n(1).propose(payload);
        cluster.settle();
        cluster.n(1).takeSnapshot(Long.MAX_VALUE);
        cluster.settle();
    }

    /** Advances the time without fetching snapshots. */
    private static void heartbeats(EngineCluster<Message> cluster) {
        for (int i = 0; i < 3; i++) {
            cluster.advance(T / 10);
            cluster.n(1).tick();
            cluster.settle();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void r20_aReplicaRecoversFromACrashAtAnyStepOfAnInstall(int step) {
        EngineCluster<Message> cluster = withFollowerBehind();
        EngineReplica<Message> behind = cluster.n(3);
        cluster.heal();
        heartbeats(cluster);
        cluster.disksInstant(false);
        SnapshotMeta wanted = behind.progress().fetch().orElseThrow().meta();
        if (step == 1) {
            // The snapshot is durable, but the engine has not been told yet.
            behind.store(wanted);
        } else if (step > 1) {
            behind.install(wanted);
        }
        behind.crash(step == 3 ? 9 : 0);
        cluster.drop(_ -> true);
        behind.start();
        cluster.disksInstant(true);
        behind.finishWrites();
        cluster.n(1).propose("b");
        cluster.run(2 * T);
        assertThat(behind.appliedPayloads()).containsExactly("a", "b");
        assertThat(cluster.leaders()).hasSize(1);
    }

    @Test
    void r21_aFollowerThatIsBehindAgainWhenItFinishesIsOfferedTheNextSnapshot() {
        EngineCluster<Message> cluster = withFollowerBehind();
        EngineReplica<Message> behind = cluster.n(3);
        cluster.heal();
        heartbeats(cluster);
        SnapshotMeta first = behind.progress().fetch().orElseThrow().meta();
        cluster.isolate(behind);
        commitAndCompact(cluster, "b");
        cluster.heal();
        behind.install(first);
        cluster.settle();
        heartbeats(cluster);
        assertThat(behind.progress().fetch().orElseThrow().meta())
                .isEqualTo(cluster.n(1).snapshot().orElseThrow());
        cluster.run(T);
        assertThat(behind.appliedPayloads()).containsExactly("a", "b");
    }

    @Test
    void r22_aProbedPeerIsOfferedASnapshotAfterCompactionPastItsNextIndex() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        EngineReplica<Message> behind = cluster.n(3);
        cluster.n(1).propose("a");
        cluster.drop(envelope -> envelope.to().equals(behind.id()));
        cluster.settle();
        // The probe is lost. Then the log is compacted beyond its index before the next probe.
        cluster.n(1).input(engine -> engine.disconnected(behind.id()));
        cluster.cut(cluster.n(1), behind);
        commitAndCompact(cluster, "b");
        cluster.heal();
        cluster.run(T);
        assertThat(behind.appliedPayloads()).containsExactly("a", "b");
        assertThat(behind.snapshot()).isPresent();
    }
}
