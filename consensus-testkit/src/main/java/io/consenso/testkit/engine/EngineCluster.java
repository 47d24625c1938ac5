// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Ready;
import io.consenso.spi.Log;
import io.consenso.spi.MalformedFrameException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A group of bare engines named n1, n2 and so on, without the runtime. The test controls time, disks and the delivery
 * of every message. The cluster checks {@link EngineInvariants} and the invariants of the protocol at every step, and
 * encodes and decodes every message. The same calls and the same seed give the same result.
 *
 * @param <M> the engines' messages
 */
public final class EngineCluster<M> {
    private static final long STEP_NANOS = Duration.ofMillis(20).toNanos();

    private final Membership membership;
    private final SplittableRandom random;
    private final EngineFactory<M> engines;
    private final EngineFactory.Codec<M> codec;
    private final EngineInvariants<M> invariants;
    private final EngineObserver<M> observer;
    private final List<Envelope<M>> network = new ArrayList<>();
    private final Map<PeerId, EngineReplica<M>> replicas = new LinkedHashMap<>();
    private final Set<String> cut = new TreeSet<>();
    private BooleanSupplier pollDeferred = () -> false;

    /** Negative, because a monotonic clock may be. An engine must not use 0 as a time in the past. */
    private long now = -1_000_000_000_000L;

    private long lastId;

    /** Creates a group that has not started yet. */
    public EngineCluster(EngineFactory<M> factory, int size, long seed, ProtocolInvariants<M> protocol) {
        this(factory, size, Set.of(), seed, protocol);
    }

    /** Creates a group that has not started yet. The replicas with the given numbers are witnesses. */
    public EngineCluster(
            EngineFactory<M> factory, int size, Set<Integer> witnesses, long seed, ProtocolInvariants<M> protocol) {
        random = new SplittableRandom(seed);
        membership = Membership.of(
                IntStream.rangeClosed(1, size)
                        .mapToObj(number -> PeerId.of("n" + number))
                        .collect(Collectors.toList()),
                witnesses.stream().map(number -> PeerId.of("n" + number)).collect(Collectors.toList()));
        Function<PeerId, Log> durable = peer -> replica(peer).disk();
        invariants = new EngineInvariants<M>(durable).quorum(protocol::isQuorum);
        observer = Observers.of(List.of(invariants, protocol.watching(durable)));
        engines = ObservedEngines.observe(factory, observer);
        codec = engines.codec();
        membership.voters().forEach(id -> replicas.put(id, new EngineReplica<>(id, this)));
    }

    /**
     * Adds a replica that is not a member yet. It starts with the founding members. Submit a change of the members to
     * make it one.
     */
    public EngineReplica<M> add(int number) {
        EngineReplica<M> added = new EngineReplica<>(PeerId.of("n" + number), this);
        replicas.put(added.id(), added);
        added.start();
        return added;
    }

    /** Starts every replica. */
    public EngineCluster<M> start() {
        replicas().forEach(EngineReplica::start);
        return this;
    }

    /** Returns the founding members. */
    public Membership membership() {
        return membership;
    }

    /** Returns all replicas in the order of their numbers. */
    public List<EngineReplica<M>> replicas() {
        return List.copyOf(replicas.values());
    }

    /** Returns a replica by its number, counted from 1. */
    public EngineReplica<M> n(int number) {
        return replica(PeerId.of("n" + number));
    }

    /** Returns a replica by its name. */
    public EngineReplica<M> replica(PeerId id) {
        return Objects.requireNonNull(replicas.get(id), () -> "no replica " + id);
    }

    /** Returns the invariants, which also know the committed entries. */
    public EngineInvariants<M> invariants() {
        return invariants;
    }

    /** Sets whether writes complete at once, which is the default, or when the test says so. */
    public void disksInstant(boolean instant) {
        replicas.values().forEach(replica -> replica.diskInstant(instant));
    }

    /** Sets a condition under which inputs are not followed by a poll, so that several are polled together. */
    public void deferPolls(BooleanSupplier deferred) {
        pollDeferred = deferred;
    }

    boolean isPollDeferred() {
        return pollDeferred.getAsBoolean();
    }

    EngineObserver<M> observer() {
        return observer;
    }

    Engine<M> create(EngineFactory.Boot boot) {
        return engines.create(boot);
    }

    long nextSeed() {
        return random.nextLong();
    }

    long nextId() {
        return ++lastId;
    }

    // Network.

    void send(EngineReplica<M> from, Ready.Send<M> send) {
        assertThat(send.to()).as("recipient of %s", send).isNotEqualTo(from.id());
        M arriving = overTheWire(send.message());
        if (!cut.contains(from.id() + ">" + send.to())) {
            network.add(new Envelope<>(from.id(), send.to(), arriving));
        }
    }

    private M overTheWire(M message) {
        try {
            M arrived = codec.decode(codec.encode(message).toBytes());
            assertThat(arrived).as("after the round trip").isEqualTo(message);
            return arrived;
        } catch (MalformedFrameException e) {
            throw new AssertionError(message.toString(), e);
        }
    }

    /** Returns the messages in transit, oldest first. */
    public List<Envelope<M>> network() {
        return Collections.unmodifiableList(network);
    }

    /** Cuts one direction. Messages in transit are lost. */
    public void cut(EngineReplica<M> from, EngineReplica<M> to) {
        cut.add(from.id() + ">" + to.id());
        network.removeIf(
                envelope -> envelope.from().equals(from.id()) && envelope.to().equals(to.id()));
    }

    /** Cuts both directions. */
    public void cutBoth(EngineReplica<M> one, EngineReplica<M> other) {
        cut(one, other);
        cut(other, one);
    }

    /** Cuts all connections between these replicas and the others. */
    public void isolate(List<EngineReplica<M>> inside) {
        for (EngineReplica<M> one : inside) {
            for (EngineReplica<M> other : replicas()) {
                if (!inside.contains(other)) {
                    cutBoth(one, other);
                }
            }
        }
    }

    /** Cuts all connections of this replica. */
    public void isolate(EngineReplica<M> alone) {
        isolate(List.of(alone));
    }

    /** Heals all connections. */
    public void heal() {
        cut.clear();
    }

    /** Delivers a message. */
    public void deliver(Envelope<M> envelope) {
        take(envelope);
        deliverCopy(envelope);
    }

    /** Removes this message object from the network without delivering it. */
    @SuppressWarnings("ReferenceEquality")
    public void take(Envelope<M> envelope) {
        for (int i = 0; i < network.size(); i++) {
            if (network.get(i) == envelope) {
                network.remove(i);
                return;
            }
        }
    }

    /** Delivers a message and keeps it in transit, so that it can arrive again. */
    public void deliverCopy(Envelope<M> envelope) {
        EngineReplica<M> to = replica(envelope.to());
        if (to.isUp()) {
            to.input(engine -> engine.receive(envelope.from(), envelope.message()));
        }
    }

    /** Delivers the oldest message of this type from one replica to the other and returns it. */
    public <K extends M> K deliver(EngineReplica<M> from, EngineReplica<M> to, Class<K> kind) {
        Envelope<M> envelope =
                find(from, to, kind).orElseThrow(() -> new AssertionError("no " + kind + " in " + network));
        deliver(envelope);
        return kind.cast(envelope.message());
    }

    /** Finds the oldest message of this type from one replica to the other. */
    public Optional<Envelope<M>> find(EngineReplica<M> from, EngineReplica<M> to, Class<? extends M> kind) {
        return network.stream()
                .filter(envelope ->
                        envelope.from().equals(from.id()) && envelope.to().equals(to.id()))
                .filter(envelope -> kind.isInstance(envelope.message()))
                .findFirst();
    }

    /** Loses all messages that match. */
    public void drop(Predicate<Envelope<M>> which) {
        network.removeIf(which);
    }

    /** Delivers all messages, including those sent in response, until none is in transit. No time passes. */
    public void settle() {
        for (int i = 0; i < 100_000 && !network.isEmpty(); i++) {
            deliver(network.getFirst());
        }
        assertThat(network).as("chatter without end").isEmpty();
    }

    // Time.

    /** Returns the time. */
    public long now() {
        return now;
    }

    /** Sets the time. The time that a replica sees never goes back. */
    public void now(long nanos) {
        now = nanos;
    }

    /** Lets time pass without telling the replicas. */
    public void advance(long nanos) {
        now += nanos;
    }

    /** Lets time pass in steps. Messages and snapshots are delivered at once. */
    public void run(long nanos) {
        long end = now + nanos;
        while (now < end) {
            now = Math.min(end, now + STEP_NANOS);
            tickDue();
            settle();
            replicas().stream().filter(EngineReplica::isUp).forEach(EngineReplica::finishFetch);
            settle();
        }
    }

    /** Ticks all replicas that are due. */
    public void tickDue() {
        for (EngineReplica<M> replica : replicas()) {
            if (replica.isDue()) {
                replica.tick();
            }
        }
    }

    /** Lets time pass until the condition holds. Throws {@link AssertionError} after 40 s. */
    public void runUntil(BooleanSupplier goal) {
        for (int i = 0; i < 2_000 && !goal.getAsBoolean(); i++) {
            run(STEP_NANOS);
        }
        assertThat(goal.getAsBoolean()).as("never: %s", this).isTrue();
    }

    /** Lets time pass until this replica is the leader. */
    public void elect(EngineReplica<M> replica) {
        for (int i = 0; i < 50 && !replica.isLeader(); i++) {
            now += Math.max(0, replica.wakeAt() - replica.now());
            replica.tick();
            settle();
        }
        assertThat(replica.isLeader()).as("%s leads", replica).isTrue();
    }

    /** Returns all replicas that are leader, of any epoch. */
    public List<EngineReplica<M>> leaders() {
        return replicas().stream().filter(EngineReplica::isLeader).toList();
    }

    /** Returns the leader of the highest epoch. */
    public Optional<EngineReplica<M>> newestLeader() {
        return leaders().stream().max((a, b) -> Long.compare(a.epoch(), b.epoch()));
    }

    @Override
    public String toString() {
        return replicas().stream()
                .map(EngineReplica::toString)
                .collect(Collectors.joining("\n  ", "\n  ", "\n  cut " + cut));
    }
}
