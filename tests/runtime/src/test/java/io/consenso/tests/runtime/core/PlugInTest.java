// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.apply.StatePart;
import io.consenso.runtime.internal.core.loop.LoopLane;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.testkit.simulation.SimulatedNetwork;
import io.consenso.tests.runtime.fixture.CoreGroup;
import io.consenso.tests.runtime.fixture.EngineTest;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests when the core calls a {@link LoopTask} and a {@link StatePart}, and what a hold stops. */
class PlugInTest extends EngineTest {
    private static final Bytes REQUEST = Bytes.ofUtf8("request");
    private static final Duration MOMENT = Duration.ofMillis(2);
    private static final List<String> STEPS =
            List.of("beforeInputs", "beforeProposals", "afterProposals", "beforeMessages", "afterPoll");

    private final List<String> plainPartCalls = new ArrayList<>();
    private final List<String> commandPartCalls = new ArrayList<>();
    private CoreGroup group;
    private CoreGroup.Member leader;
    private RecordingTask task;

    @BeforeEach
    void startAnIdleGroup() {
        // Heartbeats are rare, so that they do not cause the runs that a test expects from a task.
        group = new CoreGroup(1, protocol.engine(Duration.ofSeconds(10)), loop -> {
            loop.apply().register(List.of(recordingPart(false, plainPartCalls), recordingPart(true, commandPartCalls)));
            return List.of(new RecordingTask(loop));
        });
        leader = group.awaitLeader();
        task = leader.task(RecordingTask.class);
        useAllReplicas();
        run(Duration.ofSeconds(2));
        awaitHeartbeat();
        group.running().forEach(member -> member.task(RecordingTask.class).steps.clear());
        plainPartCalls.clear();
        commandPartCalls.clear();
    }

    @AfterEach
    void close() {
        group.close();
    }

    @Test
    void anIdleTaskTakesNoStepForCommandsAndReads() {
        useAllReplicas();
        run(Duration.ofSeconds(5));

        assertThat(group.running())
                .allSatisfy(member ->
                        assertThat(member.task(RecordingTask.class).steps).isEmpty());
    }

    @Test
    void onlyAPartThatSeesCommandsIsCalledForThem() {
        useAllReplicas();

        assertThat(plainPartCalls).isEmpty();
        assertThat(commandPartCalls)
                .containsSubsequence(
                        "mayApply",
                        "beforeEntry",
                        "beforeCommands",
                        "beforeCall",
                        "afterCall",
                        "onReply",
                        "afterCommands",
                        "afterEntry",
                        "onApplied",
                        "afterEntries",
                        "mayShow");
    }

    @Test
    void workWithoutAnAnnouncementHaltsTheReplica() {
        task.state = LoopTask.State.WATCHING;

        assertAuditFails();
    }

    @Test
    void aDeadlineWithoutAnAnnouncementHaltsTheReplica() {
        task.wakeAt = after(Duration.ofHours(1));

        assertAuditFails();
    }

    @Test
    void eachAnnouncementRunsAllStepsOnce() {
        for (Runnable announcement :
                List.<Runnable>of(task::announce, task::announceApart, leader.loop()::announceAll)) {
            task.steps.clear();
            onLeader(announcement);

            assertThat(task.steps).isEqualTo(STEPS);
        }
    }

    @Test
    void anInputActivatesItsTask() {
        onLeader(() -> task.submit(() -> task.steps.add("input")));

        assertThat(task.steps)
                .containsExactly("input", "beforeProposals", "afterProposals", "beforeMessages", "afterPoll");
    }

    @ParameterizedTest
    @EnumSource(names = {"WATCHING", "BUSY"})
    void aTaskStaysActiveUntilItIsIdle(LoopTask.State state) {
        announce(() -> task.state = state);
        assertThat(leader.loop().isIdle()).isEqualTo(state == LoopTask.State.WATCHING);
        assertThat(stepsOfOneRun()).isEqualTo(STEPS);

        task.state = LoopTask.State.IDLE;
        assertThat(stepsOfOneRun()).isEqualTo(STEPS);
        assertThat(stepsOfOneRun()).isEmpty();
    }

    @Test
    void wakeAtCausesARun() {
        announce(() -> task.wakeAt = after(Duration.ofMillis(50)));
        run(Duration.ofMillis(40));
        assertThat(stepsOfOneRun()).isEmpty();

        run(Duration.ofMillis(10));
        assertThat(task.steps).containsOnlyOnce("beforeProposals");
        assertThat(stepsOfOneRun()).isEmpty();
    }

    @Test
    void dueAtJoinsTheNextRunButCausesNone() {
        announce(() -> task.dueAt = after(Duration.ofMillis(50)));
        run(Duration.ofMillis(40));
        assertThat(stepsOfOneRun()).isEmpty();

        run(Duration.ofMillis(50));
        assertThat(task.steps).isEmpty();
        assertThat(stepsOfOneRun()).containsOnlyOnce("beforeProposals");
        assertThat(stepsOfOneRun()).isEmpty();
    }

    @Test
    void eachRunIncludesIdleTasksWhileTheDiskIsLow() {
        leader.node().disk().lowOnSpace(true);
        group.await(leader.propose(REQUEST));
        run(Duration.ofMillis(100));

        // A task may have become idle because it saw free space for a moment that the loop has missed.
        assertThat(stepsOfOneRun()).contains("afterProposals");

        leader.node().disk().lowOnSpace(false);
        run(Duration.ofSeconds(3));
        assertThat(stepsOfOneRun()).isEmpty();
    }

    @Test
    void aNewLeaderActivatesIdleTasks() {
        group.simulation().network().disconnectHints(0);
        leader.node().crash();
        group.awaitLeader();

        assertThat(group.running())
                .allSatisfy(member -> assertThat(member.task(RecordingTask.class).steps)
                        .containsSubsequence("onLeader", "afterPoll", "beforeProposals"));
    }

    @ParameterizedTest
    @EnumSource(names = {"PROPOSALS", "COMMANDS"})
    void commandsWaitUntilTheLastHoldIsReleased(Holds.Scope scope) {
        Holds holds = leader.loop().holds();
        Holds.Hold first = holds.create("a backup", scope);
        Holds.Hold second = holds.create("an inspection", scope);
        long applied = leader.machine().size();
        announce(() -> first.set(true));
        List<CompletableFuture<Bytes>> commands =
                group.running().stream().map(member -> member.propose(REQUEST)).toList();
        run(Duration.ofSeconds(1));
        announce(() -> second.set(true));
        assertThat(holds.names(0)).containsExactly("a backup", "an inspection");
        assertThat(holds.names(Duration.ofSeconds(1).toNanos())).containsExactly("a backup");

        announce(() -> first.set(false));
        run(Duration.ofSeconds(1));
        assertThat(holds.names(0)).containsExactly("an inspection");
        assertThat(commands).noneMatch(CompletableFuture::isDone);
        assertThat(group.await(leader.query(REQUEST))).isEqualTo(applied);

        announce(() -> second.set(false));
        run(Duration.ofMillis(50));
        assertThat(holds.names(0)).isEmpty();
        assertThat(commands).allMatch(CompletableFuture::isDone);
        assertThat(commands.stream().map(group::await))
                .containsExactlyInAnyOrder(applied + 1, applied + 2, applied + 3);
    }

    private void assertAuditFails() {
        assertThat(stepsOfOneRun()).isEmpty();
        assertThat(leader.loop().end().fault().orElseThrow())
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("RecordingTask has work that it has not announced");
    }

    private void useAllReplicas() {
        for (CoreGroup.Member member : group.running()) {
            long applied = group.await(member.propose(REQUEST));
            assertThat(group.await(member.query(REQUEST))).isEqualTo(applied);
        }
    }

    private void awaitHeartbeat() {
        SimulatedNetwork network = group.simulation().network();
        long sent = network.sent();
        assertThat(group.simulation().runUntil(() -> network.sent() > sent, Duration.ofSeconds(10)))
                .isTrue();
        run(Duration.ofMillis(50));
    }

    /** Makes a change, announces it, and forgets the steps that follow from that. */
    private void announce(Runnable change) {
        onLeader(() -> {
            change.run();
            task.announce();
        });
        task.steps.clear();
    }

    private List<String> stepsOfOneRun() {
        task.steps.clear();
        onLeader(() -> leader.loop().lane().wake(LoopLane.Place.HERE));
        return task.steps;
    }

    private void onLeader(Runnable action) {
        leader.node().run(action);
        run(MOMENT);
    }

    private void run(Duration duration) {
        group.simulation().run(duration);
    }

    private long after(Duration duration) {
        return leader.node().host().nanoTime() + duration.toNanos();
    }

    /** Returns a proxy, so that no method of the interface is left out. */
    private static StatePart recordingPart(boolean seesCommands, List<String> calls) {
        return (StatePart) Proxy.newProxyInstance(
                StatePart.class.getClassLoader(), new Class<?>[] {StatePart.class}, (proxy, method, arguments) -> {
                    calls.add(method.getName());
                    return method.getName().equals("seesCommands")
                            ? seesCommands
                            : InvocationHandler.invokeDefault(proxy, method, arguments);
                });
    }

    private static final class RecordingTask extends LoopTask {
        final List<String> steps = new ArrayList<>();
        State state = State.IDLE;
        long wakeAt = NEVER;
        long dueAt = NEVER;

        RecordingTask(ReplicaLoop<?> loop) {
            super(loop);
        }

        @Override
        protected State state() {
            return state;
        }

        @Override
        protected long wakeAt(long nowNanos) {
            return wakeAt;
        }

        @Override
        protected long dueAt(long nowNanos) {
            return dueAt;
        }

        @Override
        protected void beforeInputs() {
            steps.add("beforeInputs");
        }

        @Override
        protected void beforeProposals(long nowNanos) {
            steps.add("beforeProposals");
            wakeAt = nowNanos < wakeAt ? wakeAt : NEVER;
            dueAt = nowNanos < dueAt ? dueAt : NEVER;
        }

        @Override
        protected void afterProposals(long nowNanos) {
            steps.add("afterProposals");
        }

        @Override
        protected void beforeMessages(Ready<?> ready, long nowNanos) {
            steps.add("beforeMessages");
        }

        @Override
        protected void afterPoll(Progress progress, long nowNanos) {
            steps.add("afterPoll");
        }

        @Override
        protected void onEnvelope(PeerId from, Envelope envelope, boolean isOtherStorage, long nowNanos) {
            steps.add("onEnvelope");
        }

        @Override
        protected void onLeader(Progress before, Progress after) {
            steps.add("onLeader");
        }
    }
}
