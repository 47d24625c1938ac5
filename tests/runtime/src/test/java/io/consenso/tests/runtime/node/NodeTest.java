// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.EngineTest;
import io.consenso.tests.runtime.fixture.HookedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a node whose replicas start, close and are removed on several threads at once. */
@SuppressWarnings("NullAway.Init") // startNode sets the fields
class NodeTest extends EngineTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final HookedMachine.Hooks hooks = new HookedMachine.Hooks();
    private Simulation simulation;
    private SimulatedNode process;
    private SlowStorage storage;
    private Node node;

    @BeforeEach
    void startNode() throws IOException {
        startNode(1);
    }

    private void startNode(long seed) throws IOException {
        simulation = new Simulation(seed);
        process = simulation.node(PeerId.of("alone"));
        storage = new SlowStorage(process.storage());
        node = Node.start(process.transport(), _ -> storage, process.host());
    }

    @AfterEach
    void closeSimulation() {
        simulation.close();
    }

    @Test
    void aSecondCloseDoesNotCloseTheStorageUnderARunningReplica() {
        Replica replica = start("a");
        hooks.apply = _ -> process.takes(SECOND);
        CompletableFuture<Bytes> slow = propose(replica, "slow");
        simulation.run(Duration.ofMillis(500));
        CompletableFuture<?> first = inThread(node::close);
        CompletableFuture<?> second = inThread(node::close);
        simulation.run(Duration.ofMillis(100));
        assertThat(second).isCompleted();
        assertThat(storage.isClosed).isFalse();
        simulation.run(SECOND);
        assertThat(slow).isDone();
        assertThat(first).isCompleted();
        assertThat(storage.isClosed).isTrue();
    }

    @Test
    void theStorageIsClosedAfterAReplicaThatAnotherThreadCloses() {
        Replica replica = start("a");
        hooks.apply = _ -> process.takes(SECOND);
        var _ = propose(replica, "slow");
        simulation.run(Duration.ofMillis(500));
        CompletableFuture<?> closed = inThread(replica::close);
        simulation.run(Duration.ofMillis(1));
        CompletableFuture<?> nodeClosed = inThread(node::close);
        simulation.run(Duration.ofMillis(100));
        assertThat(nodeClosed).isCompleted();
        assertThat(storage.isClosed).isFalse();
        simulation.run(SECOND);
        assertThat(closed).isCompleted();
        assertThat(storage.isClosed).isTrue();
    }

    /** Neither callback may wait for the end of the other. */
    @Test
    void callbacksOfTwoGroupsMayCloseTheNodeAtTheSameTime() throws IOException {
        for (long seed = 1; seed <= Seeds.share(20); seed++) {
            simulation.close();
            startNode(seed);
            List<CompletableFuture<?>> closed = List.of(
                    propose(start("a"), "a").thenRun(this::closeSlowly),
                    propose(start("b"), "b").thenRun(this::closeSlowly));
            simulation.run(Duration.ofSeconds(10));
            assertThat(closed).as("seed %s", seed).allMatch(CompletableFuture::isDone);
            assertThat(storage.isClosed).isTrue();
        }
    }

    @Test
    void aCommandMayCloseTheNode() {
        Replica replica = start("a");
        hooks.apply = _ -> closeNode();
        CompletableFuture<Bytes> answer = propose(replica, "closes");
        simulation.run(SECOND);
        assertThat(answer).isDone();
        assertThat(storage.isClosed).isTrue();
    }

    @Test
    void aReplicaThatStartsWhileTheNodeClosesIsClosedBeforeTheStorage() {
        storage.logTakes = SECOND;
        CompletableFuture<Replica> starting = starting("a");
        simulation.run(Duration.ofMillis(500));
        CompletableFuture<?> closed = inThread(node::close);
        simulation.run(Duration.ofMillis(100));
        assertThat(closed).isCompleted();
        assertThat(storage.isClosed).isFalse();
        simulation.run(SECOND);
        assertThat(storage.isClosed).isTrue();
        assertThat(propose(starting.join(), "late")).failsWithin(Duration.ZERO);
        assertThatThrownBy(() -> start("b")).isInstanceOf(IllegalStateException.class);
    }

    /** Otherwise the new replica could miss a vote that the old one has given. */
    @Test
    void aGroupStartsAgainOnlyAfterTheLastWriteOfItsClosedReplica() {
        Replica replica = start("a");
        storage.writeTakes = SECOND;
        var _ = propose(replica, "written late");
        simulation.run(Duration.ofMillis(500));
        CompletableFuture<?> closed = inThread(replica::close);
        simulation.run(Duration.ofMillis(1));
        assertThatThrownBy(() -> start("a")).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> process.run(() -> remove("a"))).isInstanceOf(IllegalStateException.class);
        simulation.run(Duration.ofSeconds(5));
        assertThat(closed).isCompleted();
        start("a");
    }

    /** A write to a removed log would fail, and this failure would halt all groups of the node. */
    @Test
    void aGroupCannotStartWhileItIsRemovedNorBeRemovedWhileItStarts() {
        Replica other = start("other");
        storage.logTakes = SECOND;
        CompletableFuture<Replica> starting = starting("a");
        simulation.run(Duration.ofMillis(500));
        assertThatThrownBy(() -> process.run(() -> remove("a"))).isInstanceOf(IllegalStateException.class);
        simulation.run(SECOND);
        storage.logTakes = Duration.ZERO;
        process.run(starting.join()::close);
        storage.removeTakes = SECOND;
        CompletableFuture<?> removed = inThread(() -> node.removeGroup("a"));
        simulation.run(Duration.ofMillis(500));
        assertThatThrownBy(() -> start("a")).isInstanceOf(IllegalStateException.class);
        simulation.run(SECOND);
        assertThat(removed).isCompleted();
        CompletableFuture<Bytes> answer = propose(other, "goes on");
        simulation.run(SECOND);
        assertThat(answer).isCompleted();
    }

    @Test
    void aReplicaThatDoesNotStartLeavesItsGroupFree() {
        storage.failure = new UncheckedIOException(new IOException("EIO"));
        assertThatThrownBy(() -> start("a")).hasRootCauseMessage("EIO");
        storage.failure = null;
        CompletableFuture<Bytes> answer = propose(start("a"), "works");
        simulation.run(SECOND);
        assertThat(answer).isCompleted();
    }

    private Replica start(String group) {
        Replica[] started = new Replica[1];
        process.run(() -> started[0] = startHere(group));
        return started[0];
    }

    private CompletableFuture<Replica> starting(String group) {
        return process.call(() -> CompletableFuture.completedFuture(startHere(group)));
    }

    private Replica startHere(String group) {
        try {
            return node.replica(group)
                    .engine(engine())
                    .stateMachine(new HookedMachine(hooks))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private CompletableFuture<Bytes> propose(Replica replica, String command) {
        return process.call(() -> replica.propose(Bytes.ofUtf8(command)));
    }

    private void closeSlowly() {
        process.takes(Duration.ofMillis(100));
        closeNode();
    }

    private void closeNode() {
        try {
            node.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void remove(String group) {
        try {
            node.removeGroup(group);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private interface Action {
        void run() throws IOException;
    }

    /** Runs the action on a thread of its own. The result completes when the action has returned. */
    private CompletableFuture<?> inThread(Action action) {
        return process.call(() -> {
            try {
                action.run();
                return CompletableFuture.completedFuture(Bytes.EMPTY);
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        });
    }

    /** A storage whose calls take time or fail. */
    private final class SlowStorage extends ForwardingStorage {
        private Duration logTakes = Duration.ZERO;
        private Duration writeTakes = Duration.ZERO;
        private Duration removeTakes = Duration.ZERO;
        private @Nullable RuntimeException failure;
        private boolean isClosed;

        SlowStorage(Storage storage) {
            super(storage);
        }

        @Override
        public Log log(String group) {
            // Only the first call opens the log.
            Duration takes = logTakes;
            logTakes = Duration.ZERO;
            process.takes(takes);
            if (failure != null) {
                throw failure;
            }
            return super.log(group);
        }

        @Override
        public void write(List<GroupBatch> batches) throws IOException {
            process.takes(writeTakes);
            super.write(batches);
        }

        @Override
        public void removeGroup(String group) throws IOException {
            process.takes(removeTakes);
            super.removeGroup(group);
        }

        @Override
        public void close() throws IOException {
            isClosed = true;
            super.close();
        }
    }
}
