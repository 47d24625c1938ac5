// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Replica;
import io.consenso.testkit.simulation.SimulatedNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** Lets copies load slowly or fail to load, and checks that each one fails alone. */
final class LoadFaults {
    private static final int LOADS_PER_FAULT = 8;
    private static final int SLOW_INTERVALS_MAX = 40;

    private final RunContext run;
    private final RandomGenerator random;

    /** A failed start leaves a state machine open, so a second one in the same process could not open its own files. */
    private final boolean mayFail;

    private final Set<PeerId> haveFailed = new TreeSet<>();
    private boolean isDisturbing;
    private Optional<Broken> broken = Optional.empty();
    private boolean hasMetBroken;

    /** A copy that does not load until it is mended. It hangs or throws. */
    private record Broken(PeerId node, String group, boolean hangs) {}

    LoadFaults(RunContext run, boolean mayFail) {
        this.run = run;
        this.mayFail = mayFail;
        random = run.simulation().random("loads");
    }

    /** Sets whether random copies are affected. */
    void disturb(boolean isOn) {
        isDisturbing = isOn;
    }

    /** Blocks or throws if this copy, which is starting, is affected. */
    void loads(SimulatedNode process, String group) throws IOException {
        while (broken.filter(copy ->
                        copy.node().equals(process.peer()) && copy.group().equals(group))
                .isPresent()) {
            hasMetBroken = true;
            if (!broken.orElseThrow().hangs()) {
                throw failure();
            }
            process.takes(run.shape().interval());
        }
        mayDisturb(process, group);
    }

    /** Blocks or throws at random. The factory calls this too, because many copies have no snapshot to load. */
    void mayDisturb(SimulatedNode process, String group) throws IOException {
        if (isDisturbing && random.nextInt(LOADS_PER_FAULT) == 0) {
            boolean fails = mayFail && random.nextBoolean();
            run.operator().note(process.peer() + (fails ? " fails to load " : " slowly loads ") + group);
            run.operator().count(fails ? "failed loads" : "slow loads");
            if (fails) {
                haveFailed.add(process.peer());
                throw failure();
            }
            process.takes(run.shape().intervals(random.nextInt(1, SLOW_INTERVALS_MAX)));
        }
    }

    /** Restarts the nodes whose start has failed after a random fault. Call it in each interval. */
    void watch() {
        for (PeerId node : List.copyOf(run.cluster().refusedStarts().keySet())) {
            if (haveFailed.remove(node)) {
                run.operator().restart(node);
            }
        }
    }

    private static IOException failure() {
        return new IOException("the state cannot be loaded (injected by the trial)");
    }

    /** Restarts a node with a copy that does not load. The partitions must be at rest. */
    void check() {
        int partition = random.nextInt(run.shape().count());
        PeerId holder = Shape.oneOf(random, run.rules().partition(partition).voters());
        // A node need not start if all its partitions fail.
        boolean hangs = !mayFail || run.rules().copiesOn(holder) < 2 || random.nextInt(3) == 0;
        Broken copy =
                new Broken(holder, run.cluster().group(partition, run.shape().count()), hangs);
        String when = "while " + copy.node() + (copy.hangs() ? " still loads " : " cannot load ") + copy.group();
        Recovery recovery = run.recovery();
        takeSnapshot(copy);
        broken = Optional.of(copy);
        run.operator().note("restarts " + copy.node() + ", which does not load " + copy.group());
        restartFirst(copy.node());
        if (recovery.within(SLOW_INTERVALS_MAX, () -> hasMetBroken)) {
            run.operator()
                    .count(
                            copy.hangs()
                                    ? "runs that serve beside a loading copy"
                                    : "runs that serve beside a failed copy");
            if (!copy.hangs()) {
                requireNamed(copy, when);
            }
            recovery.servesExcept(when, run.shape().copies() < 3 ? Set.of(partition) : Set.of());
            recovery.require(
                    run.cluster().on(copy.node()).stream()
                            .allMatch(own -> own.health().isLive()),
                    when + ", it is not live");
            recovery.require(
                    replica(copy).stream().noneMatch(own -> own.status().role() == Role.LEADER),
                    when + ", that copy leads");
        }
        broken = Optional.empty();
        recovery.rests("after " + copy.node() + " can load " + copy.group() + " again");
    }

    private Optional<Replica> replica(Broken copy) {
        return run.cluster().node(copy.node()).map(node -> node.groups().get(copy.group()));
    }

    /** Gives the copy something to load. */
    private void takeSnapshot(Broken copy) {
        replica(copy).ifPresent(replica -> {
            CompletableFuture<?> taken = run.simulation().node(copy.node()).call(replica::checkpoint);
            run.recovery().within(Recovery.INTERVALS_TO_SERVE, taken::isDone);
        });
    }

    /** In half of the runs, the other nodes return later, so that the copies of this one tend to win their elections. */
    private void restartFirst(PeerId first) {
        List<SimulatedNode> others = random.nextBoolean()
                ? List.of()
                : run.lists().newest().stream()
                        .filter(node -> !node.equals(first))
                        .map(run.simulation()::node)
                        .toList();
        others.forEach(SimulatedNode::kill);
        run.operator().restart(first);
        if (!others.isEmpty()) {
            run.recovery().within(random.nextInt(10), () -> false);
            run.operator().note("restarts the other wanted nodes");
            others.forEach(SimulatedNode::restart);
        }
    }

    private void requireNamed(Broken copy, String when) {
        BooleanSupplier isNamed = () -> run.cluster()
                .on(copy.node())
                .flatMap(Partitions::advice)
                .filter(advice -> advice.contains(copy.group()))
                .isPresent();
        run.recovery()
                .require(
                        run.recovery().within(SLOW_INTERVALS_MAX, isNamed),
                        when + ", it does not start or does not name that copy");
    }
}
