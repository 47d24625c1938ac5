// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.environment;

import io.consenso.PeerId;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/**
 * Takes the nodes of a run from an old build of the application to a new one, while the faults last. Each change of a
 * build is a crash, so that the next process applies the log again. A third of the runs restart all nodes at once, a
 * third one by one, and a third also go back with some nodes first.
 *
 * <p>The first step waits until the old build has applied some commands, because faults can keep a group from starting.
 * After two thirds of the time, the steps begin anyway, but the new build is <em>held back</em>: it declares the old
 * version. Such a run goes back after the faults, and takes all steps again. Any other run then takes those that are
 * left.
 */
public final class RolloutSteps {
    /** How many commands the old build applies before the first step. */
    private static final int OLD_COMMANDS = 20;

    private static final Duration LOOK_AGAIN = Duration.ofMillis(100);

    private final Simulation simulation;
    private final boolean raisesVersion;
    private final RandomGenerator random;
    private final Set<PeerId> upgraded = new HashSet<>();
    private final Map<String, Long> effects = new TreeMap<>();
    private List<SimulatedNode> nodes = List.of();
    private BooleanSupplier hasRisen = () -> false;
    private final Deque<Runnable> steps = new ArrayDeque<>();
    private List<Runnable> allSteps = List.of();
    private IntSupplier commands = () -> 0;
    private int commandsBeforeReturn;
    private boolean isHeldBack;
    private boolean isPaused;
    private long restarts;

    public RolloutSteps(Simulation simulation, boolean raisesVersion) {
        this.simulation = simulation;
        this.raisesVersion = raisesVersion;
        random = simulation.random("rollout");
    }

    /**
     * Spreads the steps for these nodes over this time.
     *
     * @param applied returns how many commands of the load were applied
     * @param isFinal returns whether a new version has closed the way back
     */
    public void start(List<SimulatedNode> all, Duration within, IntSupplier applied, BooleanSupplier isFinal) {
        nodes = all;
        commands = applied;
        hasRisen = isFinal;
        List<SimulatedNode> order = new ArrayList<>(all);
        for (int i = 1; i < order.size(); i++) {
            Collections.swap(order, i, random.nextInt(i + 1));
        }
        allSteps = drawSteps(order);
        steps.addAll(allSteps);
        awaitCommands(within, within.dividedBy(3));
    }

    private void awaitCommands(Duration left, Duration leftMin) {
        if (missingCommands() > 0 && left.minus(LOOK_AGAIN).compareTo(leftMin) >= 0) {
            simulation.after(LOOK_AGAIN, () -> awaitCommands(left.minus(LOOK_AGAIN), leftMin));
        } else {
            isHeldBack = missingCommands() > 0;
            stepLater(left.dividedBy(Math.max(nodes.size(), steps.size()) + 1L));
        }
    }

    /** Returns how many more commands the old build must apply before the upgrade. */
    public int missingCommands() {
        return Math.max(0, commandsBeforeReturn + OLD_COMMANDS - commands.getAsInt());
    }

    private void stepLater(Duration mean) {
        simulation.after(Duration.ofNanos(1 + (long) (mean.toNanos() * (0.5 + random.nextDouble()))), () -> {
            if (!isPaused && step()) {
                stepLater(mean);
            }
        });
    }

    /** Leaves the remaining steps to the caller. */
    public void pause() {
        isPaused = true;
        effects.put("runs that replace nodes during the faults", restarts > 0 ? 1L : 0L);
    }

    /** If the new build is held back, restarts its nodes with the old one, resets the steps, and returns true. */
    public boolean returnIfHeldBack() {
        if (!isHeldBack) {
            return false;
        }
        List<SimulatedNode> returning =
                nodes.stream().filter(node -> upgraded.contains(node.peer())).toList();
        isHeldBack = false;
        upgraded.clear();
        steps.clear();
        steps.addAll(allSteps);
        commandsBeforeReturn = commands.getAsInt();
        restart(returning, "old", "runs that first hold the new build back");
        return true;
    }

    /** Takes the next step. Returns false if there is none. */
    public boolean step() {
        Runnable step = steps.poll();
        if (step != null) {
            step.run();
        }
        return step != null;
    }

    private List<Runnable> drawSteps(List<SimulatedNode> order) {
        int kind = random.nextInt(3);
        if (kind == 0) {
            return List.of(() -> upgrade(order, "upgrades of all nodes at once"));
        }
        List<Runnable> upgrades = new ArrayList<>();
        order.forEach(node -> upgrades.add(() -> upgrade(List.of(node), "upgrades of one node")));
        List<Runnable> drawn = new ArrayList<>();
        // The last upgrade lets the version rise.
        int mayGoBack = raisesVersion ? order.size() - 1 : order.size();
        if (kind == 1 && mayGoBack > 0) {
            int count = 1 + random.nextInt(mayGoBack);
            drawn.addAll(upgrades.subList(0, count));
            order.subList(0, count).forEach(node -> drawn.add(() -> goBack(node)));
        }
        drawn.addAll(upgrades);
        return Collections.unmodifiableList(drawn);
    }

    private void upgrade(List<SimulatedNode> some, String effect) {
        some.forEach(node -> upgraded.add(node.peer()));
        restart(some, "new", effect);
    }

    private void goBack(SimulatedNode node) {
        if (!hasRisen.getAsBoolean()) {
            upgraded.remove(node.peer());
            restart(List.of(node), "old", "returns to the old build");
        }
    }

    /** Crashes and restarts all nodes, which have the new build. */
    public void restartAll() {
        restart(nodes, "new", "restarts of all upgraded nodes");
    }

    private void restart(List<SimulatedNode> some, String build, String effect) {
        List<SimulatedNode> up = some.stream().filter(SimulatedNode::isUp).toList();
        up.forEach(node -> simulation.note(node.peer() + " is restarted with the " + build + " build"));
        up.forEach(SimulatedNode::crash);
        up.forEach(SimulatedNode::restart);
        restarts += up.size();
        effects.merge(effect, 1L, Long::sum);
    }

    /**
     * Returns whether a process that starts now has the new build. A group can rise without a node that it has removed.
     */
    public boolean startsNew(PeerId peer) {
        return upgraded.contains(peer) || hasRisen.getAsBoolean();
    }

    public boolean isHeldBack() {
        return isHeldBack;
    }

    /** Draws whether a client has the new build. The clients change with the nodes, unless it is held back. */
    boolean drawsNewClient(RandomGenerator drawn) {
        return drawn.nextInt(nodes.size()) < upgraded.size() && !isHeldBack;
    }

    public long restarts() {
        return restarts;
    }

    public Map<String, Long> effects() {
        return effects;
    }
}
