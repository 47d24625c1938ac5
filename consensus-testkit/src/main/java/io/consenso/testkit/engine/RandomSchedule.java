// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress.ReadGrant;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * Runs a group of bare engines under random events: lost, repeated and reordered messages, slow disks, crashes, cuts
 * and snapshots. Then it ends all faults and checks that the group makes progress.
 *
 * @param <M> the engines' messages
 */
public final class RandomSchedule<M> {
    private static final int STEPS = 600;

    private final SplittableRandom random;
    private final EngineCluster<M> cluster;
    private final long timeoutNanos;
    private final int crashes;
    private final int liveliness;
    private boolean changesMembers;
    private int proposals;

    /**
     * Creates a schedule.
     *
     * @param factories returns the engines' factory, with options that may depend on the generator
     * @param timeout the approximate election timeout; the group must elect a leader within eight times this duration
     */
    public RandomSchedule(
            long seed,
            Function<SplittableRandom, EngineFactory<M>> factories,
            Duration timeout,
            ProtocolInvariants<M> protocol) {
        random = new SplittableRandom(seed);
        timeoutNanos = timeout.toNanos();
        EngineFactory<M> factory = factories.apply(random);
        cluster = new EngineCluster<>(factory, 1 + random.nextInt(5), seed, protocol);
        cluster.disksInstant(random.nextInt(4) == 0);
        crashes = random.nextInt(3);
        liveliness = random.nextInt(6);
        int deferred = random.nextInt(4);
        cluster.deferPolls(() -> random.nextInt(4) < deferred);
    }

    /** Adds two replicas to the cluster, and random changes of the members to the events. */
    public RandomSchedule<M> changingMembers() {
        changesMembers = true;
        return this;
    }

    /** Runs the schedule. Throws {@link AssertionError} if an invariant is violated or progress is missing. */
    public void run() {
        cluster.start();
        for (int i = 0; changesMembers && i < 2; i++) {
            cluster.add(cluster.replicas().size() + 1).diskInstant(random.nextBoolean());
        }
        for (int i = 0; i < STEPS; i++) {
            step();
        }
        recover();
    }

    private void step() {
        EngineReplica<M> replica = anyReplica();
        int dice = random.nextInt(100);
        if (!replica.isUp()) {
            if (dice < 20) {
                replica.start();
            }
        } else if (dice < 25) {
            replica.pollIfDirty();
            replica.finishWrite();
        } else if (dice < 40) {
            passTime();
        } else if (dice < 50) {
            propose(dice < 47 ? cluster.newestLeader().orElse(replica) : replica);
        } else if (dice < 55) {
            replica.read();
        } else if (dice < 58) {
            replica.pollIfDirty();
            replica.takeSnapshot(replica.applied() - random.nextInt(4));
        } else if (dice < 62) {
            replica.finishFetch();
        } else {
            rare(replica, dice);
        }
        deliverSome();
    }

    private void rare(EngineReplica<M> replica, int dice) {
        if (dice < 62 + crashes) {
            replica.crash(random.nextInt(3));
        } else if (dice == 65) {
            cluster.cut(replica, anyReplica());
        } else if (dice == 66) {
            cluster.heal();
        } else if (dice == 67) {
            EngineReplica<M> other = anyReplica();
            replica.input(engine -> engine.disconnected(other.id()));
        } else if (dice == 68) {
            cluster.isolate(cluster.newestLeader().orElse(replica));
        } else if (dice == 69) {
            cluster.drop(_ -> random.nextBoolean());
        } else if (dice == 70) {
            PeerId to = anyReplica().id();
            cluster.newestLeader().orElse(replica).input(engine -> engine.transferLeadership(to));
        } else if (dice == 71 && changesMembers) {
            cluster.newestLeader().orElse(replica).changeMembership(this::change);
        } else {
            replica.tick();
        }
    }

    /** Changes between one and three members. */
    private Membership change(Membership membership) {
        Membership changed = membership;
        for (int i = random.nextInt(3); i >= 0; i--) {
            PeerId peer = anyReplica().id();
            boolean isLastVoter = changed.voters().equals(Set.of(peer));
            changed = switch (isLastVoter ? 0 : random.nextInt(4)) {
                case 0, 1 -> changed.withVoter(peer, "");
                case 2 -> changed.withLearner(peer, "");
                default -> changed.without(peer);
            };
        }
        return changed;
    }

    private void propose(EngineReplica<M> replica) {
        String[] payloads = new String[1 + random.nextInt(3)];
        for (int i = 0; i < payloads.length; i++) {
            payloads[i] = "p" + proposals++ + "x".repeat(random.nextInt(60));
        }
        replica.propose(payloads);
    }

    private void passTime() {
        cluster.advance(random.nextLong(random.nextInt(4) == 0 ? timeoutNanos : timeoutNanos / 10));
        for (EngineReplica<M> replica : cluster.replicas()) {
            if (replica.isDue() && random.nextInt(8) > 0) {
                replica.tick();
            }
        }
    }

    /** Delivers some messages in random order. Some are lost and some arrive twice. */
    private void deliverSome() {
        int deliveries = random.nextInt(2 + liveliness);
        for (int i = 0; i < deliveries && !cluster.network().isEmpty(); i++) {
            List<Envelope<M>> network = cluster.network();
            Envelope<M> envelope = network.get(random.nextInt(random.nextBoolean() ? network.size() : 1));
            int dice = random.nextInt(20);
            if (dice == 0) {
                cluster.take(envelope);
            } else if (dice == 1) {
                cluster.deliverCopy(envelope);
            } else {
                cluster.deliver(envelope);
            }
        }
    }

    private EngineReplica<M> anyReplica() {
        return cluster.replicas().get(random.nextInt(cluster.replicas().size()));
    }

    private List<EngineReplica<M>> members() {
        Membership membership = cluster.leaders().getFirst().progress().membership();
        return cluster.replicas().stream()
                .filter(replica -> membership.contains(replica.id()))
                .toList();
    }

    /** Ends all faults. A leader must then commit on all members within a few timeouts. */
    private void recover() {
        cluster.heal();
        cluster.disksInstant(true);
        cluster.deferPolls(() -> false);
        for (EngineReplica<M> replica : cluster.replicas()) {
            if (replica.isUp()) {
                replica.poll();
                replica.finishWrites();
            } else {
                replica.start();
            }
        }
        cluster.settle();
        cluster.run((changesMembers ? 16 : 8) * timeoutNanos);
        assertThat(cluster.leaders()).as("leaders of %s", cluster).hasSize(1);
        cluster.leaders().getFirst().propose("last");
        cluster.run(timeoutNanos);
        List<EngineReplica<M>> members = members();
        for (EngineReplica<M> replica : members) {
            assertThat(replica.appliedPayloads()).as("%s", cluster).endsWith("last");
            assertThat(replica.progress().membership().change())
                    .as("%s", cluster)
                    .isEmpty();
        }
        long readId = members.get(random.nextInt(members.size())).read();
        cluster.run(timeoutNanos);
        assertThat(cluster.replicas())
                .as("%s", cluster)
                .anyMatch(replica ->
                        replica.granted().stream().map(ReadGrant::readId).anyMatch(id -> id == readId));
    }
}
