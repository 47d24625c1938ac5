// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.engine.EngineFactory;
import io.consenso.lab.overload.OpenLoad.Call;
import io.consenso.lab.overload.Testbed.Speeds;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Stresses a slow group as its seed says, and checks that it recovers. docs/internals/faults.md lists the checks. */
public final class OverloadTrial {
    private static final int CAPACITY = 10;
    private static final int BASE_LOAD = 2;
    private static final int CLIENTS = 3;
    private static final Duration CALM = Duration.ofSeconds(5);
    private static final Duration STRESS = Duration.ofSeconds(30);

    private final OverloadPlan plan;
    private final Speeds speeds;
    private final SimulatedTestbed bed;
    private final SimulatedCluster<NumberedCommands> group;
    private final RandomGenerator random;
    private final OpenLoad load;
    private final PayloadCount payloads = new PayloadCount();
    /** The first leader, its followers, and the remote clients. */
    private final List<SimulatedNode> callers = new ArrayList<>();

    private final Map<SimulatedNode, Client> clients = new HashMap<>();

    private OverloadTrial(OverloadPlan plan, Speeds speeds, SimulatedTestbed bed) {
        this.plan = plan;
        this.speeds = speeds;
        this.bed = bed;
        group = bed.groups.getFirst();
        random = bed.simulation.random("overload");
        load = new OpenLoad(bed, bed.simulation.random("arrivals"), this::propose);
        callers.add(group.node(group.leader().orElseThrow()));
        group.nodes().stream().filter(node -> !callers.contains(node)).forEach(callers::add);
        IntStream.range(0, CLIENTS).forEach(i -> callers.add(bed.simulation.node(PeerId.of("client" + i))));
        bed.simulation.network().filter((from, to, _, frame) -> {
            if (bed.simulation.node(to).isUp()) {
                payloads.add(from, to, frame);
            }
            return FrameFilter.Verdict.DELIVER;
        });
    }

    /** Runs one seed. Throws {@link AssertionError} with the failed check and what the seed has drawn. */
    public static void run(EngineFactory<?> engine, long seed) {
        OverloadPlan plan = OverloadPlan.draw(new SplittableRandom(seed));
        Speeds speeds = plan.limit().speeds(plan.roundTripMillis(), CAPACITY, plan.commandBytes());
        try (SimulatedTestbed bed = new SimulatedTestbed(seed, engine, plan.members(), 1, speeds)) {
            new OverloadTrial(plan, speeds, bed).run();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(e.getMessage() + System.lineSeparator() + "  " + plan, e);
        }
    }

    private void run() {
        connect(SimulatedTestbed.link(speeds));
        long epoch = bed.epoch(0);
        runBaseLoad(CALM);
        stress();
        double goodput = load.goodput(STRESS.dividedBy(2));
        Duration bound = recoveryBound();
        runBaseLoad(bound);
        long recovered = bed.nowNanos();
        require(group.leader().isPresent(), "leader: there is none " + bound.toSeconds() + " s after the stress");
        runBaseLoad(CALM);
        load.drain();
        boolean keptLeader = bed.epoch(0) == epoch;
        double copies = payloads.copies();
        checkCalls(load.calls(), converge());

        List<Call> late = load.calls().stream()
                .filter(call -> call.beganNanos() >= recovered && !call.succeeded())
                .toList();
        require(
                late.isEmpty(),
                "recovery: " + late.size() + " calls fail " + bound.toSeconds() + " s after the stress, such as "
                        + late.stream().limit(1).toList());
        require(plan.isLossy() || copies <= (keptLeader ? 1.1 : 2), "traffic: payloads are sent " + copies + " times");
        if (!plan.hasFaults()) {
            require(keptLeader, "election: load alone has deposed the leader");
        }
        if (!plan.hasFaults() || plan.hasSlowLeader()) {
            boolean isEvenPeak = plan.peak() > 0 && plan.largeCommands() == 0;
            require(
                    !isEvenPeak || goodput >= CAPACITY / 2.0,
                    "goodput: " + goodput + " of " + CAPACITY + " per second");
        }
    }

    private void stress() {
        if (plan.isLossy()) {
            LinkOptions lossy = SimulatedTestbed.link(speeds).withLoss(0.03).withDuplication(0.03);
            connect(lossy.withReplay(0.01, OpenLoad.TIMEOUT).withInOrder(false).withTail(0.1, Duration.ofMillis(500)));
        }
        SimulatedNode slow = callers.get(plan.hasSlowLeader() ? 0 : random.nextInt(plan.members()));
        switch (plan.slow()) {
            case APPLY, APPLY_OF_LEADER -> slow.workTakes(Work.APPLY, Duration.ofMillis(300));
            case DISK -> slow.disk().options(slow.disk().options().withSync(Duration.ofMillis(300), Duration.ZERO));
            case NONE -> {}
        }
        if (plan.peak() > 0) {
            load.offer(plan.peak() * CAPACITY, STRESS, () -> submit(plan.callers(), 1, plan.retries()));
        }
        for (int i = 0; i < plan.largeCommands(); i++) {
            bed.after(within(STRESS), () -> submit(plan.callers(), random.nextInt(10, 31), 0));
        }
        bed.after(within(STRESS.minus(CALM)), () -> group.leader().ifPresent(this::disturb));
        runBaseLoad(STRESS);
        SimulatedTestbed.limit(slow, speeds);
        connect(SimulatedTestbed.link(speeds));
    }

    private void disturb(PeerId leader) {
        switch (plan.event()) {
            case CRASH -> group.crash(leader);
            case RESTART -> {
                group.crash(leader);
                bed.after(within(CALM), group.node(leader)::restart);
            }
            case HAND_OVER -> {
                int next = (group.peers().indexOf(leader) + 1) % plan.members();
                Future<?> _ = group.transferLeadership(leader, group.peers().get(next));
            }
            case NONE -> {}
        }
    }

    /** Each retry can prolong the peak by a timeout. After a fault, a member may also have to catch up. */
    private Duration recoveryBound() {
        var applied = group.nodes().stream()
                .filter(SimulatedNode::isUp)
                .mapToInt(node -> group.machine(node.peer()).applied.size())
                .summaryStatistics();
        Duration lag = Duration.ofSeconds(applied.getMax() - applied.getMin()).dividedBy(CAPACITY - BASE_LOAD);
        Duration bound = OpenLoad.TIMEOUT.multipliedBy(plan.peak() > 0 ? 1 + plan.retries() : 1);
        return plan.hasFaults() ? bound.plus(OpenLoad.TIMEOUT).plus(lag) : bound;
    }

    /** Removes all limits, so that whatever still waits is applied. Returns the commands that all members applied. */
    private List<Integer> converge() {
        Speeds fast = Speeds.ofLink(2, 1_000);
        connect(SimulatedTestbed.link(fast));
        group.nodes().forEach(node -> SimulatedTestbed.limit(node, fast));
        group.nodes().stream().filter(node -> !node.isUp()).forEach(SimulatedNode::restart);
        bed.run(CALM);
        require(group.halted().isEmpty(), "halted: " + group.halted());
        group.awaitConverged(Duration.ofMinutes(10));
        List<List<Integer>> states = group.peers().stream()
                .map(peer -> group.machine(peer).applied)
                .distinct()
                .toList();
        require(states.size() == 1, "agreement: the members have applied different commands");
        return states.getFirst();
    }

    /** Compares what the callers were told with what was applied. */
    static void checkCalls(List<Call> calls, List<Integer> applied) {
        Map<Integer, Call> unapplied = new TreeMap<>();
        calls.forEach(call -> unapplied.put(call.number(), call));
        Map<Integer, Integer> lastOfCaller = new HashMap<>();
        for (int number : applied) {
            Call call = unapplied.remove(number);
            if (call == null) {
                throw new AssertionError("applied twice: command " + number);
            } else if (call.wasRefused()) {
                throw new AssertionError("refused, but applied: " + call);
            } else if (call.succeeded() && lastOfCaller.merge(call.caller(), number, Math::max) != number) {
                throw new AssertionError("applied after a later command of its caller: " + call);
            }
        }
        List<Call> lost = unapplied.values().stream().filter(Call::succeeded).toList();
        require(lost.isEmpty(), "acknowledged, but not applied: " + lost);
    }

    private void connect(LinkOptions link) {
        bed.simulation.network().options(link);
        LinkOptions near = link.withDelay(Duration.ofMillis(1), link.delayMean());
        for (int i = 0; plan.hasRegions() && i < plan.members() - 1; i++) {
            PeerId neighbor = callers.get(1 + (i ^ 1)).peer();
            bed.simulation.network().options(callers.get(1 + i).peer(), neighbor, near);
        }
    }

    private void runBaseLoad(Duration time) {
        load.offer(BASE_LOAD, time, () -> submit(OverloadPlan.Callers.ALL, 1, 0));
        bed.run(time);
    }

    private void submit(OverloadPlan.Callers among, int sizeFactor, int retries) {
        int caller = switch (among) {
            case LEADER -> 0;
            case FOLLOWERS -> random.nextInt(1, plan.members());
            case CLIENTS -> random.nextInt(plan.members(), callers.size());
            case ALL -> random.nextInt(callers.size());
        };
        // At most one member is down. Its callers move to the next node.
        load.submit(callers.get(caller).isUp() ? caller : caller + 1, sizeFactor * plan.commandBytes(), retries);
    }

    private CompletableFuture<Bytes> propose(int caller, Bytes command) {
        SimulatedNode node = callers.get(caller);
        return caller < plan.members()
                ? group.propose(node.peer(), command)
                : node.call(() -> clients.computeIfAbsent(node, key -> bed.openClient(key, ClientOptions.defaults()))
                        .propose(command));
    }

    private Duration within(Duration time) {
        return Duration.ofNanos(random.nextLong(time.toNanos()));
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new AssertionError(otherwise);
        }
    }
}
