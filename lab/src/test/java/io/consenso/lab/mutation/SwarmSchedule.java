// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.EngineFactory;
import io.consenso.testkit.engine.EngineCluster;
import io.consenso.testkit.engine.EngineReplica;
import io.consenso.testkit.engine.Envelope;
import io.consenso.testkit.engine.ProtocolInvariants;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs a group of bare engines under random events and checks only safety. The seed determines the frequency of each
 * kind of event and leaves out some kinds, so that rare combinations occur (Groce et al., "Swarm testing", ISSTA 2012).
 * Clocks differ, old messages arrive again after a change of epoch or a restart, and leaders are disconnected while the
 * other replicas elect a new one.
 *
 * <p>{@link io.consenso.testkit.engine.RandomSchedule} has fixed frequencies instead, ends without faults and then
 * checks that the group makes progress.
 *
 * @param <M> the engines' messages
 */
final class SwarmSchedule<M> {
    private static final int STEPS = 500;
    private static final int OLD_MAX = 200;

    private final SplittableRandom random;
    private final EngineCluster<M> cluster;
    private final List<Runnable> actions = new ArrayList<>();
    private final List<Envelope<M>> old = new ArrayList<>();
    private final Map<PeerId, SnapshotMeta> fetching = new HashMap<>();
    private final int lossPercent;
    private final int holdPercent;
    private final int repeatPercent;
    private final int tickPercent;
    private final long timeoutNanos;
    private int proposals;

    /**
     * @param factories creates the engines, possibly with random options
     * @param timeout about how long the engines wait for a leader
     */
    SwarmSchedule(
            long seed,
            Function<SplittableRandom, EngineFactory<M>> factories,
            Duration timeout,
            ProtocolInvariants<M> protocol) {
        random = new SplittableRandom(seed);
        timeoutNanos = timeout.toNanos();
        EngineFactory<M> factory = factories.apply(random);
        cluster = new EngineCluster<>(factory, 2 + random.nextInt(4), seed, protocol);
        cluster.disksInstant(random.nextInt(3) == 0);
        int deferred = random.nextInt(4);
        cluster.deferPolls(() -> random.nextInt(8) < deferred);
        lossPercent = seldom(30);
        holdPercent = seldom(60);
        repeatPercent = seldom(30);
        tickPercent = 50 + random.nextInt(50);
        often(6, () -> deliver(1 + random.nextInt(8)));
        often(6, this::passTime);
        often(4, () -> up(EngineReplica::finishWrite));
        often(3, () -> propose(cluster.newestLeader().orElse(any())));
        often(3, () -> up(EngineReplica::read));
        often(1, () -> up(this::propose));
        often(1, this::everythingDelivered);
        often(1, () -> up(replica -> replica.takeSnapshot(replica.applied() - random.nextInt(4))));
        often(2, () -> up(EngineReplica::finishFetch));
        often(1, () -> up(this::fetchLate));
        often(1, () -> up(replica -> replica.crash(random.nextInt(3))));
        often(2, this::startOne);
        often(1, () -> cluster.cut(any(), any()));
        often(1, cluster::heal);
        often(1, this::isolateSome);
        often(1, this::rush);
        often(1, this::depose);
        often(1, this::repeatOld);
    }

    /** Runs the schedule. Throws {@link AssertionError} if an invariant breaks. */
    void run() {
        cluster.start();
        for (int i = 0; i < STEPS; i++) {
            actions.get(random.nextInt(actions.size())).run();
        }
    }

    private int seldom(int max) {
        return random.nextBoolean() ? 0 : random.nextInt(max);
    }

    /** Adds an action. Its frequency is the weight multiplied by 0, 1, 2, 4 or 8, chosen at random. */
    private void often(int weight, Runnable action) {
        int times = switch (random.nextInt(6)) {
            case 0 -> 0;
            case 1 -> weight;
            case 2 -> 4 * weight;
            case 3 -> 8 * weight;
            default -> 2 * weight;
        };
        for (int i = 0; i < times; i++) {
            actions.add(action);
        }
    }

    private EngineReplica<M> any() {
        return cluster.replicas().get(random.nextInt(cluster.replicas().size()));
    }

    private void up(Consumer<EngineReplica<M>> action) {
        EngineReplica<M> replica = any();
        if (replica.isUp()) {
            replica.pollIfDirty();
            action.accept(replica);
        }
    }

    /** Delivers a snapshot that was requested earlier, unless there is a newer one. */
    private void fetchLate(EngineReplica<M> replica) {
        SnapshotMeta late = fetching.remove(replica.id());
        if (late != null
                && late.index() > replica.snapshot().map(SnapshotMeta::index).orElse(0L)) {
            replica.install(late);
        }
        replica.progress().fetch().ifPresent(wanted -> fetching.put(replica.id(), wanted.meta()));
    }

    private void startOne() {
        cluster.replicas().stream()
                .filter(replica -> !replica.isUp())
                .findFirst()
                .ifPresent(EngineReplica::start);
    }

    private void propose(EngineReplica<M> replica) {
        if (replica.isUp()) {
            replica.propose("p" + proposals++ + "x".repeat(random.nextInt(60)));
        }
    }

    private void passTime() {
        cluster.advance(random.nextLong(random.nextInt(4) == 0 ? timeoutNanos : timeoutNanos / 10));
        for (EngineReplica<M> replica : cluster.replicas()) {
            if (replica.isUp() && replica.wakeAt() <= cluster.now() && random.nextInt(100) < tickPercent) {
                replica.tick();
            }
        }
    }

    private void everythingDelivered() {
        deliver(200);
    }

    private void deliver(int count) {
        for (int i = 0; i < count && !cluster.network().isEmpty(); i++) {
            List<Envelope<M>> network = cluster.network();
            Envelope<M> envelope = network.get(random.nextInt(100) < holdPercent ? random.nextInt(network.size()) : 0);
            keep(envelope);
            if (random.nextInt(100) < lossPercent) {
                cluster.take(envelope);
            } else if (random.nextInt(100) < repeatPercent) {
                cluster.deliverCopy(envelope);
            } else {
                cluster.deliver(envelope);
            }
        }
    }

    private void keep(Envelope<M> envelope) {
        if (old.size() < OLD_MAX) {
            old.add(envelope);
        } else {
            old.set(random.nextInt(OLD_MAX), envelope);
        }
    }

    private void repeatOld() {
        if (!old.isEmpty()) {
            cluster.deliverCopy(old.get(random.nextInt(old.size())));
        }
    }

    private void isolateSome() {
        cluster.isolate(
                cluster.replicas().stream().filter(_ -> random.nextBoolean()).toList());
    }

    /** Moves the clock of one replica ahead of the others, until they reach the same time. */
    private void rush() {
        EngineReplica<M> replica = any();
        if (replica.isUp() && replica.wakeAt() < Long.MAX_VALUE) {
            long now = cluster.now();
            cluster.now(Math.max(now, replica.wakeAt()));
            replica.tick();
            cluster.now(now);
        }
    }

    /** Disconnects the leader. All other replicas notice this at once and elect a new leader. */
    private void depose() {
        EngineReplica<M> leader = cluster.newestLeader().orElse(any());
        cluster.isolate(leader);
        for (EngineReplica<M> other : cluster.replicas()) {
            if (other != leader && other.isUp()) {
                other.input(engine -> engine.disconnected(leader.id()));
            }
        }
        cluster.advance(timeoutNanos / 5);
        for (EngineReplica<M> other : cluster.replicas()) {
            if (other != leader && other.isUp() && other.wakeAt() <= cluster.now()) {
                other.tick();
            }
        }
        if (random.nextBoolean()) {
            everythingDelivered();
        }
    }
}
