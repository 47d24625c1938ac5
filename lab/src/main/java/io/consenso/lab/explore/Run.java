// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import static io.consenso.runtime.internal.wire.Envelope.Kind.ENGINE;
import static io.consenso.runtime.internal.wire.Envelope.Kind.FORWARD;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.lab.explore.check.Ledger;
import io.consenso.lab.explore.check.Violation;
import io.consenso.lab.explore.fault.Condition;
import io.consenso.lab.explore.fault.Fault;
import io.consenso.lab.explore.fault.Nodes;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedNetwork;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.simulation.SimulationFailure;
import io.consenso.testkit.trace.FrameLabels;
import io.consenso.testkit.trace.Trace;
import io.consenso.testkit.trace.TracedEngine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs one case: the script under its faults, some time under the last faults, and the recovery without faults. */
final class Run {
    /** How long the group may take for what it has promised. */
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Clients also write at this interval, because a phase can be long. */
    private static final Duration ROUND = Duration.ofMillis(900);

    private static final Duration SHORT_PHASE = Duration.ofMillis(2);

    private static final LinkOptions DISTANT =
            LinkOptions.reliable().withDelay(Duration.ofMillis(3), Duration.ofNanos(100_000));

    /** Replicas that answer each other without end would keep a case running for hours. */
    private static final long FRAMES_PER_SECOND_MAX = 20_000;

    private final Case explored;
    private final Script script;
    private final Simulation simulation;
    private final FrameLabels labels;
    private final Group group;
    private final Injector injector;
    private final Clients clients;
    private final Operator operator;
    private final Phases phases;
    private final Availability availability;
    private final @Nullable Consumer<Condition> messages;
    private Optional<Violation> violation = Optional.empty();
    private boolean isCounting;
    private long second;
    private long framesInSecond;

    /**
     * The result of a case.
     *
     * @param phases a line for each phase
     */
    record Outcome(Optional<Violation> violation, List<String> phases) {}

    static Outcome of(Case explored) {
        return traced(explored, Trace.hashOnly());
    }

    static Outcome traced(Case explored, Trace trace) {
        return of(explored, trace, null);
    }

    /** Also reports each message between two replicas, as the condition that loses it. */
    static Outcome of(Case explored, Trace trace, @Nullable Consumer<Condition> messages) {
        try (Simulation simulation = new Simulation(explored.seed(), trace)) {
            return new Run(explored, simulation, messages).run();
        }
    }

    private Run(Case explored, Simulation simulation, @Nullable Consumer<Condition> messages) {
        this.explored = explored;
        this.simulation = simulation;
        this.messages = messages;
        script = explored.subject().script();
        labels = TracedEngine.labels(explored.subject().engine());
        simulation.trace().labels(labels);
        group = new Group(simulation, explored, this::onEvent, this::violate);
        injector = new Injector(group, explored.faults(), labels);
        clients = new Clients(group, explored.subject(), this::violate, this::onWritten);
        operator = new Operator(group, script.steps(), this::onEvent);
        phases = new Phases(simulation, explored.faults(), this::onPhase);
        availability = new Availability(group, explored);
    }

    private Outcome run() {
        try {
            prepare();
            isCounting = true;
            phases.next("start");
            operator.start();
            repeatRounds();
            await(() -> !phases.hasChangesLeft(), Duration.ofDays(1));
            endure();
            recover();
            if (explored.isFeatured()) {
                catchUp();
            }
        } catch (SimulationFailure e) {
            violate(new Violation(Violation.Promise.NO_HALT, e.getMessage() + ": " + e.getCause()));
        }
        return new Outcome(violation, List.copyOf(phases.names()));
    }

    /** Starts the replicas and, unless the script forms the group, makes n1 the leader. */
    private void prepare() {
        SimulatedNetwork network = simulation.network();
        if (explored.isDistant()) {
            for (PeerId founder : script.founders().peers()) {
                for (PeerId added : script.nodes().without(script.founders()).peers()) {
                    network.options(founder, added, DISTANT);
                    network.options(added, founder, DISTANT);
                }
            }
        }
        network.filter(this::decide);
        group.start();
        if (!script.has(Step.Form.class)) {
            Step handOver = new Step.HandOver(Nodes.peer(1));
            Step reach = new Step.Reach(script.founders());
            Operator founder = new Operator(
                    group, script.beginsWithAutopilot() ? List.of(reach, handOver) : List.of(handOver), _ -> {});
            founder.start();
            require(Violation.Promise.RECOVERY, "n1 does not become the leader", founder::isDone);
            clients.writeEverywhere();
            require(
                    Violation.Promise.RECOVERY,
                    "the new group does not serve",
                    () -> clients.isServedBy(Nodes.peer(1)));
            Operator preparer = new Operator(group, script.start().preparation(), _ -> {});
            preparer.start();
            require(Violation.Promise.RECOVERY, "the preparation does not complete", preparer::isDone);
        }
    }

    /** Keeps the last faults until all sides could elect a leader, and until the group serves if it must. */
    private void endure() {
        List<Condition> holding = injector.holding().stream()
                .filter(condition -> condition.kind().lasts)
                .toList();
        if (holding.isEmpty()) {
            return;
        }
        clients.mark();
        await(() -> false, Phases.SILENCE);
        BooleanSupplier serves = () -> group.cluster().peers().stream()
                .anyMatch(peer -> group.entered(peer).equals(group.history()) && clients.isServedBy(peer));
        if (!serves.getAsBoolean() && availability.isPromised(holding)) {
            await(serves, LIMIT);
            if (!serves.getAsBoolean() && availability.isPromised(holding)) {
                fail(Violation.Promise.AVAILABILITY, "no replica serves although a majority is connected");
            }
        }
    }

    /** Repairs everything but empty disks. An empty disk can keep a change from completing. */
    private void recover() {
        if (!explored.faults().isEmpty()) {
            isCounting = false;
            simulation.note("all faults end");
            injector.begin(Fault.END);
        }
        if (script.hasAutopilot()) {
            awaitAutopilots();
        } else if (Condition.Kind.LOSSES.stream()
                .allMatch(loss -> explored.hitBy(loss).isEmpty())) {
            await(operator::isDone, LIMIT);
            if (!operator.isDone() && !lacksDamagedVoter() && group.unmigrated().isEmpty()) {
                fail(Violation.Promise.RECOVERY, operator.step() + " does not complete");
            }
        } else {
            await(() -> false, Phases.SILENCE);
            awaitReplacements();
        }
        clients.mark();
        clients.writeEverywhere();
        for (long end = simulation.now() + LIMIT.toNanos(); violation.isEmpty() && !isRecovered(); ) {
            List<PeerId> servers = availability.servers();
            await(() -> servers.stream().allMatch(clients::isServedBy), ROUND);
            if (simulation.now() >= end && !isRecovered()) {
                List<PeerId> silent = availability.servers().stream()
                        .filter(peer -> !clients.isServedBy(peer))
                        .toList();
                fail(Violation.Promise.RECOVERY, silent + " do not serve after all faults have ended");
            }
        }
    }

    /** A group that serves, and is not within another change, replaces each disk that the operator has confirmed. */
    private void awaitReplacements() {
        BooleanSupplier isOver = () -> {
            Membership members = group.history().events().committed();
            return members.change().isPresent()
                    || !availability.isPromised(List.of())
                    || group.disks().confirmed().peers().stream()
                            .filter(peer ->
                                    members.isVoter(peer) && group.entered(peer).equals(group.history()))
                            .allMatch(peer -> group.disks().isKept(peer, members));
        };
        if (!poll(isOver)) {
            fail(
                    Violation.Promise.RECOVERY,
                    "the lost disks of " + group.disks().confirmed() + " are not replaced");
        }
    }

    /** Waits for a condition that is too expensive to evaluate after each event. Returns whether it holds. */
    private boolean poll(BooleanSupplier condition) {
        long end = simulation.now() + LIMIT.toNanos();
        do {
            await(() -> false, Autopilots.INTERVAL);
        } while (violation.isEmpty() && !condition.getAsBoolean() && simulation.now() < end);
        return condition.getAsBoolean();
    }

    /** The autopilots also replace empty disks. If they cannot, they say why. */
    private void awaitAutopilots() {
        Autopilots autopilots = group.autopilots();
        BooleanSupplier isOver = () -> (operator.isDone() && autopilots.haveReached(script.goal()))
                || (autopilots.tellOfLoss() && !availability.isPromised(List.of()));
        if (!poll(isOver)) {
            fail(Violation.Promise.RECOVERY, "the autopilots neither reach " + script.goal() + " nor lack a majority");
        } else if (!availability.isPromised(List.of())) {
            // Long enough for a second group, which the clients would notice.
            await(() -> false, Phases.SILENCE);
        }
    }

    /** In a group that serves, the timers that are set by now fire, and the subscribers get what clients have seen. */
    private void catchUp() {
        List<PeerId> servers = availability.servers();
        if (violation.isPresent() || servers.isEmpty() || !availability.isPromised(List.of())) {
            return;
        }
        Ledger ledger = group.history().ledger();
        List<Long> timers = ledger.unfired();
        long seen = ledger.seen();
        require(
                Violation.Promise.TIMERS,
                "some of the timers " + timers + " do not fire",
                () -> timers.stream().allMatch(ledger::isApplied));
        require(
                Violation.Promise.FEED,
                "a subscriber does not get event " + seen,
                () -> availability.servers().stream().allMatch(peer -> group.hasRead(peer, seen)));
    }

    /** Returns whether the group has no majority without a replica that waits for its repair. */
    private boolean lacksDamagedVoter() {
        return group.cluster().peers().stream().anyMatch(group::isDamaged) && !availability.isPromised(List.of());
    }

    private boolean isRecovered() {
        return availability.servers().stream().allMatch(clients::isServedBy) || !availability.isPromised(List.of());
    }

    private void require(Violation.Promise promise, String otherwise, BooleanSupplier condition) {
        await(condition, LIMIT);
        if (!condition.getAsBoolean()) {
            fail(promise, otherwise);
        }
    }

    private void await(BooleanSupplier condition, Duration limit) {
        simulation.runUntil(() -> violation.isPresent() || condition.getAsBoolean(), limit);
        group.cluster().halted().forEach((peer, cause) -> {
            if (!group.isExplained(peer, cause)) {
                violate(new Violation(Violation.Promise.NO_HALT, peer + ": " + cause));
            }
        });
    }

    private void fail(Violation.Promise promise, String what) {
        violate(new Violation(promise, what + ": " + group.describe()));
    }

    private void violate(Violation found) {
        if (violation.isEmpty()) {
            violation = Optional.of(found);
            simulation.trace().failure(found.toString());
        }
    }

    private void repeatRounds() {
        simulation.after(ROUND, () -> {
            if (operator.isDone() || !(operator.step() instanceof Step.Idle)) {
                clients.writeEverywhere();
            }
            repeatRounds();
        });
    }

    private FrameFilter.Verdict decide(PeerId from, PeerId to, String name, Bytes frame) {
        countFrame();
        boolean isOfGroup = name.equals(Group.NAME);
        if (!isCounting || !(isOfGroup || name.equals(Autopilots.CHANNEL))) {
            return FrameFilter.Verdict.DELIVER;
        }
        // Other frames than these are rare.
        if (isOfGroup && !ENGINE.isOf(frame) && !FORWARD.isOf(frame)) {
            group.history().events().once("first " + Injector.kindOf(labels, name, frame));
        }
        if (messages != null) {
            messages.accept(Condition.of(
                    Condition.Kind.LOSE, Nodes.of(from), Nodes.of(to), Injector.kindOf(labels, name, frame)));
        }
        return injector.loses(from, to, name, frame) ? FrameFilter.Verdict.DROP : FrameFilter.Verdict.DELIVER;
    }

    private void countFrame() {
        long now = simulation.now() / Duration.ofSeconds(1).toNanos();
        framesInSecond = now == second ? framesInSecond + 1 : 1;
        second = now;
        if (framesInSecond == FRAMES_PER_SECOND_MAX) {
            violate(new Violation(Violation.Promise.TRAFFIC, framesInSecond + " frames within a second"));
        }
    }

    private void onEvent(String event) {
        if (isCounting) {
            phases.next(event);
        }
    }

    /** After the script, each command that is acknowledged ends a phase. */
    private void onWritten() {
        if (operator.isDone() && phases.hasChangesLeft()) {
            onEvent("command acknowledged");
        }
    }

    private void onPhase(int phase) {
        injector.begin(phase);
        if (phases.hasChangesLeft()) {
            clients.mark();
        }
        // After the faults of this phase have hit the processes.
        simulation.after(Duration.ZERO, clients::readEverywhere);
        simulation.after(explored.isBusy() ? Duration.ZERO : SHORT_PHASE, () -> {
            if (phases.current() == phase) {
                clients.writeEverywhere();
            }
        });
    }
}
