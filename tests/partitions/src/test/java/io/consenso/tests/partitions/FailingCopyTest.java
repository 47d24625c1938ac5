// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.consenso.CommandContext;
import io.consenso.GroupIdentity;
import io.consenso.Role;
import io.consenso.runtime.Replica;
import io.consenso.runtime.StoredGroup;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Copies that cannot load, load slowly or halt. The hooks get the node and the partition. */
@Tag("slow")
class FailingCopyTest extends PartitionedTest {
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private BiConsumer<Integer, Integer> onCreate = (_, _) -> {};
    private BiConsumer<Integer, Integer> onRestore = (_, _) -> {};
    private BiConsumer<Integer, Integer> onApply = (_, _) -> {};
    private int failures;
    private int inFactory;
    private int loading;

    private void found(int count) {
        found(count, 3);
    }

    private void found(int count, int copies) {
        prepare(count);
        cluster.settings = (node, builder) -> builder.copies(copies).stateMachine(partition -> {
            onCreate.accept(node, partition);
            return new Tally() {
                @Override
                protected Long apply(Long command, CommandContext<Long, Long> context) {
                    onApply.accept(node, partition);
                    return super.apply(command, context);
                }

                @Override
                public void restore(InputStream in) throws IOException {
                    onRestore.accept(node, partition);
                    super.restore(in);
                }
            };
        });
        cluster.found(IntStream.rangeClosed(1, copies).toArray());
        addToAll(cluster.member(1), 1);
        cluster.run(300);
        for (int node : cluster.running()) {
            cluster.on(node)
                    .replicas()
                    .values()
                    .forEach(copy -> cluster.await(cluster.node(node).call(copy::checkpoint)));
        }
    }

    private BiConsumer<Integer, Integer> inFirstPartition(List<Integer> nodes, Runnable fault) {
        return (node, partition) -> {
            if (partition == 0 && nodes.contains(node)) {
                failures++;
                fault.run();
            }
        };
    }

    private static void misread() {
        throw new NumberFormatException("odd value");
    }

    private static void overflow() {
        throw new StackOverflowError("too deep");
    }

    private void hang() {
        cluster.node(1).host().await(released, PartitionedCluster.LONG.toNanos());
    }

    private void restart(int... nodes) {
        cluster.crash(nodes);
        cluster.boot(nodes);
    }

    private static List<String> warningsDuring(Runnable action) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.consenso");
        Level before = logger.getLevel();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.WARN);
        try {
            action.run();
        } finally {
            logger.setLevel(before);
            logger.detachAppender(log);
        }
        return log.list.stream()
                .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    private void awaitDeletion(String line) {
        cluster.simulation.runUntil(() -> cluster.deletions().contains(line), Duration.ofSeconds(20));
        assertThat(cluster.deletions()).as(cluster::describe).contains(line);
    }

    @Test
    void aRollingRestartLogsNoWarning() {
        found(2);
        onRestore = (node, partition) -> cluster.node(node).takes(Duration.ofSeconds(partition));
        assertThat(warningsDuring(() -> List.of(1, 2, 3).forEach(node -> {
                    cluster.await(cluster.stop(node));
                    cluster.run(100);
                    cluster.boot(node);
                    cluster.awaitReady(node);
                    addToAll(cluster.member(node), node + 1L);
                })))
                .isEmpty();
    }

    @Test
    void aReplacedCopyThatCannotLoadIsDeleted() {
        found(2);
        onRestore = inFirstPartition(List.of(1), FailingCopyTest::misread);
        restart(1);
        cluster.want(2, 3, 4);
        cluster.boot(4);
        awaitDeletion("n1 orders.0-of-2");
        cluster.await(cluster.stop(1));
        assertThat(cluster.warnings()).noneMatch(line -> line.contains("stops before"));
        addToAll(cluster.member(4), 2);
    }

    @Test
    void aReturningCopyThatCannotLoadLeavesAgain() {
        found(2);
        cluster.want(2, 3, 4);
        cluster.boot(4);
        awaitDeletion("n1 orders.0-of-2");
        cluster.awaitSettled();
        onCreate = inFirstPartition(List.of(1), FailingCopyTest::misread);
        cluster.want(1, 2, 3);
        cluster.until(() -> failures > 0);

        cluster.want(2, 3, 4);
        cluster.run(10_000);

        assertThat(cluster.on(1).advice().orElse("")).doesNotContain("cannot run");
        cluster.awaitSettled();
    }

    @Test
    void aReplacedCopyThatCannotLoadIsKeptIfItIsABackup() {
        found(2);
        byte[] backup = cluster.backup(0);
        cluster.offline(1, storage -> storage.removeGroup(cluster.group(0)));
        cluster.restore(1, 0, backup);
        onCreate = inFirstPartition(List.of(1), FailingCopyTest::overflow);
        cluster.want(2, 3, 4);
        cluster.boot(1, 4);
        cluster.awaitPlacement(
                placement -> holders(placement).stream().noneMatch(nodes -> nodes.contains(PartitionedCluster.n(1))));
        cluster.run(4_000);
        assertThat(cluster.deletions()).contains("n1 orders.1-of-2").doesNotContain("n1 orders.0-of-2");
    }

    @Test
    void aLeavingCopyThatHaltsStartsAgainForItsSuccessor() {
        found(2, 1);
        onCreate = (_, _) -> overflow();
        cluster.want(2);
        cluster.boot(2);
        awaitAdvice(2, "2 copies have failed");
        onApply = inFirstPartition(List.of(1), FailingCopyTest::overflow);
        var _ = cluster.member(1).add(0);
        cluster.runUntil(() -> failures > 0);
        onApply = (_, _) -> {};
        onCreate = (_, _) -> {};
        awaitDeletion("n1 orders.0-of-2");
        assertThat(cluster.await(cluster.member(2).read(0))).isEqualTo(2);
    }

    @Test
    void storedDataPrecedesOnlyTheLaterChangesOfItsOwnHistory() {
        found(1);
        cluster.found(new int[] {1, 2, 4}, 4);
        Replica copy = cluster.on(1).replicas().values().iterator().next();
        GroupIdentity own = copy.identity().orElseThrow();
        long index = copy.status().membership().index();
        // The change is only in the log of n1, but in the last snapshot of n2.
        cluster.await(cluster.stop(2));
        for (int node : List.of(1, 2)) {
            cluster.offline(node, storage -> {
                StoredGroup stored = new StoredGroup(storage, cluster.group(0));
                assertThat(stored.precedes(own, index)).isTrue();
                assertThat(stored.precedes(own, index - 1)).isFalse();
                assertThat(stored.precedes(new GroupIdentity(own.groupId(), 7), index))
                        .isFalse();
                assertThat(stored.precedes(new GroupIdentity(7, 0), index)).isFalse();
            });
        }
    }

    @Test
    void aConsumerContinuesAfterItsCopyHasRestarted() {
        found(2, 1);
        List<Long> handled = new ArrayList<>();
        cluster.on(1).typed(Tally.SCHEMA).consumeAll("mail", event -> handled.add(event.value()));
        cluster.run(500);
        addToAll(cluster.member(1), 2);
        cluster.until(() -> handled.contains(2L));
        onApply = inFirstPartition(List.of(1), FailingCopyTest::overflow);
        var _ = cluster.member(1).add(0);
        cluster.runUntil(() -> failures > 0);
        onApply = (_, _) -> {};
        cluster.awaitSettled();
        assertThat(cluster.await(cluster.member(1).add(0))).isEqualTo(4);
        cluster.run(1_000);
        assertThat(handled).endsWith(3L, 4L);
    }

    @Test
    void closeEndsTheCopiesThatWaitForTheirRestart() {
        found(6, 1);
        onApply = (_, _) -> overflow();
        onCreate = (_, _) -> {
            inFactory++;
            hang();
        };
        onRestore = (_, _) -> loading++;
        for (int partition = 0; partition < 5; partition++) {
            var _ = cluster.member(1).add(partition);
        }
        cluster.run(1_500);
        var node = cluster.on(1).directory().orElseThrow().node();
        cluster.node(1).run(cluster.on(1)::close);
        cluster.run(12_000);
        assertThat(node.groups()).isEmpty();

        released.complete(true);
        cluster.run(1_000);
        assertThat(inFactory).isEqualTo(1);
        assertThat(loading).isZero();
    }

    @Test
    void aCopyThatCannotLoadStopsARolloutAndIsRetriedLessAndLessOften() {
        found(2);
        onRestore = inFirstPartition(List.of(1), FailingCopyTest::misread);
        restart(1);
        awaitAdvice(2, "n1: cannot run orders.0-of-2, and tries again: odd value");
        addToAll(cluster.member(1), 2);
        cluster.crash(3);
        cluster.run(8_000);
        assertThat(failures).isBetween(3, 5);
        assertThat(cluster.on(1).health().isLive()).isTrue();
        assertThat(cluster.on(1).health().problem().orElseThrow()).contains("orders.0-of-2", "odd value");

        onRestore = (_, _) -> {};
        cluster.awaitReady(1);
        addToAll(cluster.member(1), 3);
    }

    @Test
    void aPartitionThatLoadsNowhereLeavesTheNodesReady() {
        found(2);
        onRestore = inFirstPartition(List.of(1, 2, 3), FailingCopyTest::misread);
        restart(1, 2, 3);
        List.of(1, 2, 3).forEach(cluster::awaitReady);
        assertThat(cluster.await(cluster.member(1).read(1))).isEqualTo(1);

        onRestore = (_, _) -> {};
        cluster.awaitSettled();
        addToAll(cluster.member(1), 2);
    }

    @Test
    void aCommandThatHaltsAPartitionLeavesTheNodesReady() {
        found(2);
        onApply = inFirstPartition(List.of(1, 2, 3), FailingCopyTest::overflow);
        var _ = cluster.member(1).add(0);
        cluster.run(5_000);
        for (int i = 0; i < 100; i++) {
            cluster.run(100);
            assertThat(cluster.running()).as(cluster::describe).allMatch(cluster::isReady);
        }
        assertThat(cluster.await(cluster.member(1).add(1))).isEqualTo(2);

        onApply = (_, _) -> {};
        cluster.awaitSettled();
        addToAll(cluster.member(2), 3);
    }

    @Test
    void aHaltedCopyStartsAgainUnlessItsStateDiffers() {
        found(2);
        onApply = inFirstPartition(List.of(1), FailingCopyTest::overflow);
        addToAll(cluster.member(2), 2);
        cluster.until(() -> !cluster.isReady(1));
        assertThat(cluster.on(1).health().isLive()).isTrue();
        onApply = (_, _) -> {};
        var settled = cluster.awaitSettled();

        // An exception is a rejection, which a leader would give to the caller.
        int follower = PartitionedCluster.number(
                                settled.partitions().getFirst().leader().orElseThrow())
                        % 3
                + 1;
        onApply = inFirstPartition(List.of(follower), FailingCopyTest::misread);
        addToAll(cluster.member(2), 3);
        cluster.until(() -> !cluster.isReady(follower));
        onApply = (_, _) -> {};
        cluster.run(4_000);
        assertThat(cluster.on(follower).health().isLive()).isTrue();
        assertThat(cluster.on(follower).health().problem().orElseThrow()).contains("halted");
    }

    @Test
    void aLackOfMemoryCallsForANewProcess() {
        found(2);
        onApply = inFirstPartition(List.of(1), () -> {
            throw new OutOfMemoryError("no heap");
        });
        addToAll(cluster.member(2), 2);
        cluster.run(2_000);
        assertThat(cluster.on(1).health().isLive()).isFalse();
        assertThat(failures).isEqualTo(1);
    }

    @Test
    void aCopyThatHangsHoldsUpNeitherTheOthersNorTheEnd() {
        found(2);
        onRestore = inFirstPartition(List.of(1), this::hang);
        cluster.crash(1, 2, 3);
        cluster.boot(1);
        cluster.run(1_000);
        cluster.boot(2, 3);
        cluster.awaitReady(2);
        addToAll(cluster.member(2), 2);
        assertThat(cluster.running()).doesNotContain(1);

        awaitAdvice(2, "n1: is still loading [orders.0-of-2]");
        assertThat(cluster.on(1).replicas()).containsOnlyKeys(1);
        assertThat(cluster.isReady(1)).isFalse();

        var node = cluster.on(1).directory().orElseThrow().node();
        cluster.node(1).run(cluster.on(1)::close);
        cluster.run(12_000);
        assertThat(node.groups()).isEmpty();
        released.complete(true);
        cluster.run(2_000);
        assertThat(node.groups()).isEmpty();
    }

    @Test
    void aStartingNodeThatAloneCanWinAnElectionHandsOver() {
        found(2);
        cluster.crash(2);
        addToAll(cluster.member(1), 2);
        onRestore = inFirstPartition(List.of(1), this::hang);
        cluster.crash(1, 3);
        cluster.boot(1, 2);
        assertThat(warningsDuring(() -> cluster.until(() -> cluster.running().contains(2)
                        && cluster.on(2).replicas().values().stream()
                                .anyMatch(copy -> copy.status().role() == Role.LEADER))))
                .noneMatch(line -> line.contains("hands leadership over"));
        assertThat(cluster.await(cluster.member(2).add(1))).isEqualTo(3);
        assertThat(cluster.running()).containsExactly(2);
    }

    @Test
    void fourCopiesLoadAtATimeButOnlyOneIsInTheFactory() {
        found(6);
        onCreate = (node, _) -> {
            failures += inFactory++;
            cluster.node(node).takes(Duration.ofMillis(50));
            inFactory--;
        };
        onRestore = (_, _) -> {
            loading++;
            hang();
        };
        restart(1);
        cluster.run(2_000);
        assertThat(loading).isEqualTo(4);
        cluster.run(9_000);
        assertThat(loading).isEqualTo(6);
        assertThat(failures).isZero();
        released.complete(true);
        cluster.awaitSettled();
    }

    @Test
    void aCopyThatLoadsLateDoesNotServeAReplacedHistory() {
        found(2);
        byte[] backup = cluster.backup(0);
        cluster.crash(1);
        cluster.offline(2, storage -> storage.removeGroup(cluster.group(0)));
        cluster.offline(3, storage -> storage.removeGroup(cluster.group(0)));
        cluster.restore(2, 0, backup);
        cluster.found(new int[] {2, 3, 4}, 2, 3, 4);

        onRestore = inFirstPartition(List.of(1), FailingCopyTest::misread);
        cluster.want(1, 2, 3, 4);
        cluster.boot(1);
        cluster.run(3_000);
        onRestore = (_, _) -> {};
        assertThat(cluster.simulation.runUntil(() -> cluster.on(1).replicas().containsKey(0), Duration.ofSeconds(6)))
                .isFalse();
        assertThat(cluster.replicasOf(cluster.group(0)))
                .anyMatch(copy -> copy.node().self().value().equals("n1"));
    }

    @Test
    void theStartThrowsIfNoPartitionLoadsOrASettingIsWrong() {
        found(2);
        onRestore = (_, _) -> misread();
        restart(1);
        cluster.run(2_000);
        assertThat(cluster.refusedStart(1).orElseThrow()).isInstanceOf(NumberFormatException.class);

        onRestore = (_, _) -> {};
        cluster.options.version(2).oldestVersion(2);
        restart(1);
        cluster.run(2_000);
        assertThat(cluster.refusedStart(1).orElseThrow()).hasMessageContaining("version");
    }
}
