// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Standing;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.HistoryWriter;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.history.store.SnapshotPart;
import io.consenso.runtime.internal.history.store.SnapshotTime;
import io.consenso.spi.Entry;
import io.consenso.spi.Storage;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import io.consenso.tests.runtime.fixture.Restores;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The archive has nine commands, a change of the members, and snapshots after the third and the sixth command. */
@Tag("slow")
class ArchiveRestoreTest extends ReplicaTest {
    private static final PeerId FIRST = PeerId.of("n1");
    private static final PeerId SECOND = PeerId.of("n2");

    private final MemoryArchiveStore archive = new MemoryArchiveStore();
    private final List<Command> commands = new ArrayList<>();
    private GroupIdentity original;
    private LogPoint end = LogPoint.ZERO;

    /** Writes one segment for each entry, so that a test can damage exactly one. */
    @BeforeEach
    void record() throws IOException {
        PeerId leader = start(3);
        run(1_000);
        original = replica(leader).identity().orElseThrow();
        HistoryWriter writer = new Archive(archive).writer(GROUP, original, 1, Duration.ofDays(1));
        for (int count = 1; count <= 9; count++) {
            propose(leader, "c" + count);
            if (count == 1) {
                cluster.await(
                        cluster.changeMembership(
                                leader, now -> now.without(others(leader).getFirst())),
                        SOON);
            }
            run(200);
            for (Entry entry : log(leader).entries(end.index() + 1, log(leader).lastIndex() + 1, Long.MAX_VALUE)) {
                end = writer.append(end, List.of(entry));
            }
            if (count == 3 || count == 6) {
                assertThat(checkpoint(leader).index()).isEqualTo(end.index());
                var stored = snapshots(leader).latest().orElseThrow();
                var upload = writer.snapshot(
                        end,
                        new SnapshotTime(0, end.timeMillis()),
                        List.of(new SnapshotPart(0, stored.length(), stored.checksum())));
                while (!upload.step((offset, length) -> snapshots(leader).read(stored, offset, length))) {}
            }
        }
        commands.addAll(cluster.machine(leader).journal().commands());
    }

    private void prepareRestore(Object until) {
        prepare(2, 2);
        Restores.prepare(cluster, archive, until);
    }

    private long indexOf(int command) {
        return commands.get(command - 1).index();
    }

    private Instant timeOf(int command) {
        return Instant.ofEpochMilli(commands.get(command - 1).timeMillis());
    }

    private void awaitReady() {
        runUntil(() ->
                cluster.replica(FIRST).filter(first -> first.health().isReady()).isPresent());
    }

    private void crashAndRestart() {
        cluster.crash(FIRST);
        restart(FIRST);
    }

    private void assertContinuesAfter(int count) {
        awaitReady();
        assertThat(cluster.machine(FIRST).journal().commands()).isEqualTo(commands.subList(0, count));
        assertThat(propose(FIRST, "new")).isEqualTo(count + 1);
        GroupIdentity restored = replica(FIRST).identity().orElseThrow();
        assertThat(restored.groupId()).isEqualTo(original.groupId());
        assertThat(restored.historyId()).isNotZero();
        cluster.await(cluster.changeMembership(FIRST, now -> now.withVoter(SECOND, "")), SOON);
        crashAndRestart();
        assertThat(propose(SECOND, "newer")).isEqualTo(count + 2);
        assertAllAgree();
        assertThat(hooks(SECOND).applies)
                .as("a new member gets no restored entry")
                .isEqualTo(2);
    }

    private Throwable failureOfRestore(Object until) {
        prepare(1, 2);
        List<Throwable> thrown = new ArrayList<>();
        cluster.storage((_, storage) -> {
                    thrown.add(catchThrowable(() -> Restores.restore(archive, until, storage, FIRST)));
                    return storage;
                })
                .start();
        run(1_000);
        return thrown.getFirst();
    }

    @Test
    void everyIndexGivesItsState() {
        // Multi-Paxos fills about a thousand slots after a change of the members.
        for (long index = 2; index <= end.index(); index = index == 8 ? Math.max(9, indexOf(2) - 1) : index + 1) {
            long last = index;
            prepare(2, 2, index % 3 == 0 ? Raft.engine() : Paxos.engine());
            Restores.prepare(cluster, archive, index);
            cluster.start();
            assertContinuesAfter(
                    (int) commands.stream().filter(each -> each.index() <= last).count());
        }
    }

    @Test
    void aTimeIncludesTheCommandsUpToItsMillisecond() {
        Map.of(timeOf(5), 5, timeOf(5).minusMillis(1), 4, "latest", 9).forEach((until, count) -> {
            prepareRestore(until);
            cluster.start();
            assertContinuesAfter(count);
        });
    }

    @Test
    void requestsWaitForTheWholeLog() {
        prepareRestore("latest");
        hooks(FIRST).apply = _ -> node(FIRST).takes(Duration.ofMillis(300));
        List<Integer> seen = new ArrayList<>();
        hooks(FIRST).history = () -> seen.add(texts(FIRST).size());
        hooks(FIRST).writing = () -> node(FIRST).takes(Duration.ofSeconds(1));
        cluster.start();
        runUntil(() -> hooks(FIRST).applies == 1);
        var query = cluster.query(FIRST, Bytes.EMPTY, ReadMode.LOCAL);
        var command = send(FIRST, "early");
        assertThat(replica(FIRST).health().problem().orElseThrow()).startsWith("applies the restored log");
        run(1_500);
        assertThat(query).isNotDone();
        assertThat(cluster.await(command, SOON).toLong()).isEqualTo(10);
        assertThat(query).isCompleted();
        assertThat(seen).containsExactly(9);
    }

    @Test
    void theAutopilotFormsTheGroupAfterALongLog() {
        prepareRestore("latest");
        hooks(FIRST).writing = () -> node(FIRST).takes(Duration.ofMinutes(1));
        cluster.autopilot(_ -> () -> Map.of(FIRST, "n1", SECOND, "n2"), _ -> AutopilotOptions.defaults())
                .start();
        run(55_000);
        assertThat(replica(FIRST).standing().phase()).isEqualTo(Standing.Phase.RESTORED);
        assertThat(replica(SECOND).standing().phase()).isEqualTo(Standing.Phase.EMPTY);
        assertThat(replica(SECOND).advice().orElseThrow()).contains("waits until n1 has started the restored group");
        runUntil(() -> texts(SECOND).size() == 9);
    }

    @Test
    void aCrashDuringTheFirstStartLosesNothing() {
        for (int count : new int[] {2, 8}) {
            for (int millis = 0; millis < 90; millis += 2 * Seeds.stride()) {
                prepareRestore(indexOf(count));
                hooks(FIRST).apply = _ -> node(FIRST).takes(Duration.ofMillis(5));
                cluster.start();
                runUntil(() -> hooks(FIRST).applies > 0);
                run(millis);
                crashAndRestart();
                assertContinuesAfter(count);
            }
        }
    }

    @Test
    void anInterruptedRestoreDoesNotStartAndCanBeRepeated() {
        // The number of commands, and the write that fails.
        for (int[] each : new int[][] {{2, 2}, {2, 3}, {8, 2}, {8, 3}, {8, 4}}) {
            prepareRestore("latest");
            cluster.storage((node, storage) -> {
                if (node.peer().equals(FIRST) && node.incarnations() == 1) {
                    assertThat(catchThrowable(() ->
                                    Restores.restore(archive, indexOf(each[0]), failing(storage, each[1]), FIRST)))
                            .hasMessageContaining("power failure");
                } else if (node.peer().equals(FIRST) && node.incarnations() == 2) {
                    Restores.restore(archive, indexOf(4), storage, FIRST);
                    assertThat(catchThrowable(() -> Restores.restore(archive, indexOf(1), storage, FIRST)))
                            .hasMessageContaining("has data");
                }
                return storage;
            });
            cluster.start();
            run(1_000);
            assertThat(cluster.halted().get(FIRST)).hasMessageContaining("not restored completely");
            crashAndRestart();
            awaitReady();
            assertThat(cluster.machine(FIRST).journal().commands()).isEqualTo(commands.subList(0, 4));
        }
    }

    private static Storage failing(Storage storage, int write) {
        AtomicInteger writes = new AtomicInteger();
        return new ForwardingStorage(storage) {
            @Override
            public void write(List<GroupBatch> batches) throws IOException {
                if (writes.incrementAndGet() == write) {
                    throw new IOException("power failure");
                }
                super.write(batches);
            }
        };
    }

    @Test
    void earlierDataReplacesADamagedSnapshot() {
        for (int snapshot : new int[] {1, 0}) {
            archive.damage(archive.keys("/chunks/").get(snapshot));
            prepareRestore("latest");
            cluster.start();
            awaitReady();
            assertThat(hooks(FIRST).applies).isEqualTo(9 - 3 * snapshot);
            assertContinuesAfter(9);
        }
    }

    @Test
    void aMomentThatIsLostNamesTheNearestOne() {
        String last = "the last moment that can be restored is entry ";
        assertThat(failureOfRestore(end.index() + 1)).hasMessageContaining(last + end.index());
        assertThat(failureOfRestore(timeOf(9).plusSeconds(60))).hasMessageContaining(last + end.index());
        assertThat(failureOfRestore(timeOf(1).minusSeconds(60))).hasMessageContaining("the first moment");
        archive.damage(archive.keys("/log/").get((int) indexOf(8) - 1));
        assertThat(failureOfRestore("latest")).hasMessageContaining(last + (indexOf(8) - 1));
        archive.objects().remove(archive.keys("/log/").get((int) indexOf(4) - 1));
        assertThat(failureOfRestore(timeOf(5))).hasMessageContaining(last + (indexOf(4) - 1));
        prepareRestore(indexOf(8) - 1);
        cluster.start();
        assertContinuesAfter(7);
    }

    @Test
    void aBuildWithOtherResultsKeepsTheLogForTheRightOne() {
        options.haltOnDivergence(true);
        prepareRestore("latest");
        hooks(FIRST).reply = _ -> Bytes.ofUtf8("other");
        cluster.start();
        run(30_000);
        assertThat(replica(FIRST).health().problem().orElseThrow())
                .contains("start the build that has acknowledged it");
        hooks(FIRST).reply = reply -> reply;
        crashAndRestart();
        assertContinuesAfter(9);
    }

    private void restoreWithOtherReplies() {
        prepareRestore("latest");
        hooks(FIRST).reply = _ -> Bytes.ofUtf8("other");
        cluster.start();
        run(30_000);
        assertThat(replica(FIRST).health().problem().orElse("ready"))
                .contains("start the build that has acknowledged it", "set haltOnDivergence(false)");
    }

    @Test
    void aPlainStateMachineWithOtherRepliesKeepsTheLogToo() {
        restoreWithOtherReplies();
        hooks(FIRST).reply = reply -> reply;
        crashAndRestart();
        assertContinuesAfter(9);
    }

    @Test
    void repliesThatMayDifferAreRestoredWithTheOptionThatTheMessageNames() {
        restoreWithOtherReplies();
        cluster.options(options.haltOnDivergence(false).build());
        crashAndRestart();
        awaitReady();
        assertThat(cluster.machine(FIRST).journal().commands()).isEqualTo(commands);
    }

    @Test
    void aBuildWithOtherResultsNamesTheLastMomentThatItCanRestore() {
        options.haltOnDivergence(true);
        prepareRestore("latest");
        hooks(FIRST).reply = reply -> reply.toLong() < 8 ? reply : Bytes.ofUtf8("other");
        cluster.start();
        run(30_000);
        assertThat(replica(FIRST).health().problem().orElseThrow()).contains("--until " + indexOf(7) + ".");
    }

    @Test
    void aNewerVersionBeginsAfterTheRestoredLog() {
        options.version(2);
        prepareRestore(indexOf(2));
        List<Integer> seen = new ArrayList<>();
        hooks(FIRST).version = _ -> seen.add(texts(FIRST).size());
        cluster.start();
        awaitReady();
        runUntil(() -> cluster.status(FIRST).version().application() == 2);
        assertThat(seen).containsExactly(2);
    }

    @Test
    @SuppressWarnings("JUnitMethodInvoked") // the same test with another setting
    void aStubIsAlsoNoticedIfTheSnapshotAtCloseIsTurnedOff() {
        options.snapshotOnClose(false);
        aStubOfASnapshotDoesNotReplaceTheLog();
    }

    @Test
    void aStubOfASnapshotDoesNotReplaceTheLog() {
        options.snapshotEvery(Long.MAX_VALUE, Long.MAX_VALUE, Duration.ofDays(365));
        prepareRestore(indexOf(2));
        hooks(FIRST).writesNothing = true;
        cluster.start();
        run(5_000);
        assertThat(replica(FIRST).health().problem().orElse("ready")).contains("snapshot() has written nothing");
        hooks(FIRST).writesNothing = false;
        crashAndRestart();
        assertContinuesAfter(2);
    }
}
