// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination.trial;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.election.Leadership;
import io.consenso.coordination.election.ReplicatedElection;
import io.consenso.coordination.mutex.ReplicatedMutex;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationException;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.FencedLock;
import io.consenso.coordination.service.LeaderLatch;
import io.consenso.coordination.service.MapChange;
import io.consenso.coordination.service.MapWatcher;
import io.consenso.coordination.service.SharedMap;
import io.consenso.coordination.service.VersionedValue;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.coordination.trial.Guarantees.Phase;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A process, from its start to its end, whose users act like applications: they acquire, cancel and release locks, also
 * from callbacks, and resign as leaders. They share several clients of one replica. Sometimes the process closes a
 * client and opens a new one.
 */
final class UserProcess {
    static final Duration LEASE = Duration.ofSeconds(1);
    static final int ELECTIONS = 2;
    private static final int USERS = 4;
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    /** Longer than any request timeout of a trial. */
    private static final Duration CHANGE = Duration.ofSeconds(6);

    private final SimulatedNode node;
    private final int incarnation;
    private final Host host;
    private final Function<CoordinationOptions, Coordination> opening;
    private final Guarantees guarantees;
    private final Bytes written;
    private final RandomGenerator random;
    private final Host.Lane lane;
    private final ReplicatedElection[] elections = new ReplicatedElection[ELECTIONS];
    private final List<LeaderLatch> observers = new ArrayList<>();

    /** The first client has the elections. */
    private final List<Coordination> clients = new ArrayList<>();

    private boolean isFlooded;
    private boolean isStopped;

    /** @param written the value that users write to the map */
    UserProcess(
            SimulatedNode node,
            Function<CoordinationOptions, Coordination> opening,
            Guarantees guarantees,
            Bytes written,
            RandomGenerator random) {
        this.node = node;
        this.opening = opening;
        this.guarantees = guarantees;
        this.written = written;
        this.random = random;
        incarnation = node.incarnations();
        host = node.host();
        lane = host.lane("users");
        clients.add(open());
        clients.add(open());
        campaign();
        for (int user = 0; user < USERS; user++) {
            pause();
        }
    }

    boolean isAlive() {
        return node.isUp() && node.incarnations() == incarnation;
    }

    boolean isPaused() {
        return node.isPaused();
    }

    boolean isValid(HeldGrant hold) {
        boolean[] answer = new boolean[1];
        if (isAlive()) {
            node.run(() -> answer[0] = hold.isHeld());
        }
        return answer[0];
    }

    /**
     * Returns the leader of this election as this process knows it: from its candidate, and from a latch that only
     * observes.
     */
    List<Optional<Leadership>> leaders(int election) {
        List<Optional<Leadership>> leaders = new ArrayList<>();
        if (isAlive()) {
            node.run(() -> {
                leaders.add(elections[election].current());
                leaders.add(observers
                        .get(election)
                        .leader()
                        .map(leader -> new Leadership(PeerId.of(leader.owner()), leader.epoch())));
            });
        }
        return leaders;
    }

    /** Users start no new calls. */
    void stop() {
        isStopped = true;
    }

    CompletableFuture<Void> closeAsync() {
        return CompletableFuture.allOf(
                clients.stream().map(Coordination::closeAsync).toArray(CompletableFuture[]::new));
    }

    /** Keeps this replica's queue full with commands of one client. Meanwhile another client must keep its lock. */
    void flood(Duration duration) {
        Coordination busy = clients.get(0);
        Coordination quiet = clients.get(1);
        long askedNanos = guarantees.now();
        CompletableFuture<Void> _ = quiet.lock("kept").acquire(duration).thenAccept(hold -> {
            HeldGrant held = HeldGrant.of(hold);
            guarantees.granted(this, "kept", 1, true, askedNanos, held);
            lane.after(duration.toNanos(), () -> guarantees.call(this, "release", LEASE, held.release()));
            isFlooded = true;
            long beganNanos = host.nanoTime();
            for (int i = 0; i < RecipeTrial.PENDING_MAX; i++) {
                flood(busy, beganNanos, duration.toNanos());
            }
        });
    }

    /** Sends the next command when the previous one is answered, so that the queue stays full. */
    private void flood(Coordination busy, long beganNanos, long lastingNanos) {
        if (host.nanoTime() - beganNanos >= lastingNanos) {
            isFlooded = false;
            return;
        }
        CompletableFuture<Void> _ = busy.counter("flood").add(1).handle((_, failure) -> {
            if (failure == null) {
                flood(busy, beganNanos, lastingNanos);
            } else {
                lane.after(Duration.ofMillis(1).toNanos(), () -> flood(busy, beganNanos, lastingNanos));
            }
            return null;
        });
    }

    private Coordination client() {
        return clients.get(isFlooded ? 0 : random.nextInt(clients.size()));
    }

    private Coordination open() {
        Coordination opened = opening.apply(CoordinationOptions.of(node.peer()).withLease(LEASE));
        List<Long> versions = guarantees.newWatcher();
        opened.map("map").watchPrefix("", new MapWatcher() {
            @Override
            public void onChange(MapChange change) {
                versions.add(change.version());
            }

            @Override
            public void onMissedChanges() {
                versions.add(-1L);
            }
        });
        return opened;
    }

    private void campaign() {
        observers.clear();
        for (int i = 0; i < ELECTIONS; i++) {
            observers.add(clients.getFirst().leaderLatch("election" + i));
        }
        // The order differs between processes.
        int first = random.nextInt(ELECTIONS);
        for (int i = 0; i < ELECTIONS; i++) {
            int election = (first + i) % ELECTIONS;
            elections[election] = new ReplicatedElection(clients.getFirst(), "election" + election);
        }
    }

    private void pause() {
        lane.after(Duration.ofMillis(1 + random.nextInt(300)).toNanos(), this::act);
    }

    private void act() {
        if (isStopped) {
            return;
        }
        int name = random.nextInt(2);
        switch (random.nextInt(40)) {
            case 0 -> reopen();
            case 1, 2 -> leave(random.nextInt(ELECTIONS));
            case 3, 4, 5, 6, 7, 8, 9 -> arrive();
            case 10, 11, 12 -> count();
            case 13, 14, 15 -> write("key" + random.nextInt(3));
            case 16, 17, 18, 19, 20 -> take("semaphore", 1 + random.nextInt(Guarantees.PERMITS));
            case 21, 22, 23 -> take("readWriteLock", 1);
            case 24, 25 -> take("readWriteLock", Guarantees.ALL_READERS);
            case 26, 27 -> watchOwnChange("key" + random.nextInt(3));
            case 28 -> listKeys();
            default -> take("lock" + name, 1);
        }
    }

    private void reopen() {
        if (guarantees.isBefore(Phase.CALM)) {
            int place = random.nextInt(clients.size());
            Coordination closed = clients.get(place);
            guarantees.call(this, "closeAsync", LEASE, closed.closeAsync());
            clients.set(place, open());
            if (place == 0) {
                campaign();
            }
            guarantees.call(this, "closeAsync again", LEASE, closed.closeAsync());
            guarantees.call(
                    this,
                    "acquire on a closed client",
                    LEASE,
                    closed.lock("lock0").acquire(deadline()));
        }
        pause();
    }

    CompletableFuture<Void> stepDown(int election) {
        return elections[election].stepDown();
    }

    private void leave(int election) {
        guarantees.call(this, "stepDown", LEASE, stepDown(election));
        if (random.nextBoolean()) {
            elections[election].close();
            elections[election] = new ReplicatedElection(clients.getFirst(), "election" + election);
        }
        pause();
    }

    private void arrive() {
        Duration deadline = deadline();
        CompletableFuture<Long> party =
                client().barrier("barrier", Guarantees.PARTIES).await(deadline);
        guarantees.call(this, "await", deadline.equals(FOREVER) ? FOREVER : deadline.plus(LEASE), party);
        CompletableFuture<Void> _ = party.handle((generation, failure) -> {
            if (failure == null) {
                guarantees.passed(generation);
            } else if (isFlooded) {
                guarantees.failedWhileFlooded(failure);
            }
            pause();
            return null;
        });
        cancelPerhaps(party);
    }

    private void count() {
        long before = guarantees.latestValue("counter");
        if (random.nextInt(4) == 0) {
            CompletableFuture<Long> value = client().counter("counter").get();
            then("get of a counter", value, sum -> guarantees.read("counter", before, sum));
            return;
        }
        guarantees.adding();
        CompletableFuture<Long> added = client().counter("counter").add(1);
        CompletableFuture<Long> _ = added.whenComplete((_, failure) -> guarantees.added(failure));
        then("add", added, sum -> guarantees.changed("counter", before, sum));
    }

    private void write(String key) {
        SharedMap map = client().map("map");
        long before = guarantees.latestValue(key);
        if (random.nextBoolean()) {
            then("put", map.put(key, written), version -> guarantees.changed(key, before, version));
            return;
        }
        CompletableFuture<Optional<Long>> replaced = map.get(key).thenCompose(entry -> {
            long version = entry.map(VersionedValue::version).orElse(0L);
            guarantees.read(key, before, version);
            return map.compareAndSet(key, version, written).thenApply(made -> {
                made.ifPresent(next -> guarantees.replaced(key, version, next));
                return made;
            });
        });
        then("get and compareAndSet", CHANGE.multipliedBy(2), replaced, _ -> {});
    }

    /** Checks that a new watcher is told of a change that follows at once. */
    private void watchOwnChange(String key) {
        Coordination client = client();
        SharedMap map = client.map("watched");
        Bytes value = Bytes.ofLong(random.nextLong());
        CompletableFuture<Void> told = new CompletableFuture<>();
        AutoCloseable watch = map.watch(key, new MapWatcher() {
            @Override
            public void onChange(MapChange change) {
                if (change.value().equals(Optional.of(value))) {
                    told.complete(null);
                }
            }

            @Override
            public void onMissedChanges() {
                told.complete(null);
            }
        });
        CompletableFuture<Void> _ = told.thenRun(() -> close(watch));
        then("put", map.put(key, value), _ -> {
            if (clients.contains(client)) {
                guarantees.call(this, "a new watcher", Duration.ZERO, told);
            }
        });
    }

    private static void close(AutoCloseable watch) {
        try {
            watch.close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** No user removes a key, so each list contains the keys that any user has seen before. */
    private void listKeys() {
        List<String> seen = Stream.of("key0", "key1", "key2")
                .filter(key -> guarantees.latestValue(key) > 0)
                .toList();
        then("keys", client().map("map").keys("key", 3), keys -> {
            if (!keys.containsAll(seen)) {
                guarantees.find("the keys were " + keys + " after " + seen);
            }
        });
    }

    private <T> void then(String call, CompletableFuture<T> answer, Consumer<T> check) {
        then(call, CHANGE, answer, check);
    }

    /** Registers a call that must be answered within this time. The user continues after the answer. */
    private <T> void then(String call, Duration limit, CompletableFuture<T> answer, Consumer<T> check) {
        guarantees.call(this, call, limit, answer);
        CompletableFuture<Void> _ = answer.handle((value, failure) -> {
            if (failure == null) {
                check.accept(value);
            }
            pause();
            return null;
        });
    }

    private void take(String name, int permits) {
        boolean isExclusive = name.startsWith("lock") || permits == Guarantees.ALL_READERS;
        boolean isSemaphore = name.equals("semaphore");
        Coordination client = client();
        Duration deadline = deadline();
        switch (random.nextInt(8)) {
            case 0, 1 ->
                await(
                        name,
                        permits,
                        isExclusive,
                        deadline,
                        isSemaphore
                                ? client.semaphore(name, Guarantees.PERMITS).tryAcquire(permits, deadline)
                                : lock(client, name, isExclusive).tryAcquire(deadline),
                        granted -> granted.map(HeldGrant::of));
            case 2 -> {
                ReplicatedMutex mutex = new ReplicatedMutex(client, node.peer());
                await(
                        "lock0",
                        1,
                        true,
                        deadline,
                        mutex.acquire("lock0", deadline),
                        grant -> Optional.of(HeldGrant.of(mutex, grant)));
            }
            default ->
                await(
                        name,
                        permits,
                        isExclusive,
                        deadline,
                        isSemaphore
                                ? client.semaphore(name, Guarantees.PERMITS).acquire(permits, deadline)
                                : lock(client, name, isExclusive).acquire(deadline),
                        hold -> Optional.of(HeldGrant.of(hold)));
        }
    }

    private static FencedLock lock(Coordination client, String name, boolean isExclusive) {
        if (name.startsWith("lock")) {
            return client.lock(name);
        }
        return isExclusive
                ? client.readWriteLock(name).write()
                : client.readWriteLock(name).read();
    }

    private <T> void await(
            String name,
            int permits,
            boolean isExclusive,
            Duration deadline,
            CompletableFuture<T> asked,
            Function<T, Optional<HeldGrant>> granted) {
        long askedNanos = guarantees.now();
        guarantees.call(this, "request for " + name, deadline, asked);
        CompletableFuture<Void> _ = asked.handle((answer, failure) -> {
            Optional<HeldGrant> held = failure == null ? granted.apply(answer) : Optional.empty();
            if (held.isPresent()) {
                guarantees.granted(this, name, permits, isExclusive, askedNanos, held.get());
                use(held.get());
            } else {
                requireLate(name, askedNanos, deadline, failure);
                pause();
            }
            return null;
        });
        cancelPerhaps(asked);
    }

    /** Checks that a request was not given up before its deadline. The clock of this process may be up to 5% fast. */
    private void requireLate(String name, long askedNanos, Duration deadline, @Nullable Throwable failure) {
        long waited = guarantees.now() - askedNanos;
        if (failure instanceof CoordinationException.DeadlinePassed
                && (deadline.equals(FOREVER) || waited < deadline.toNanos() / 10 * 9)) {
            guarantees.find(name + ": a request was given up before its deadline");
        }
    }

    /** Runs on the client's lane. Some users release in the callback, others later, a few after more than a lease. */
    private void use(HeldGrant hold) {
        if (random.nextInt(3) == 0) {
            release(hold);
        } else {
            int millis = random.nextInt(random.nextInt(5) == 0 ? 3_000 : 200);
            lane.after(Duration.ofMillis(millis).toNanos(), () -> release(hold));
        }
    }

    private void release(HeldGrant hold) {
        CompletableFuture<Void> released = hold.release();
        guarantees.call(this, "release", LEASE, released);
        CompletableFuture<Void> _ = released.thenRun(this::pause);
    }

    /** Cancels some requests at about the time of their answer. */
    private void cancelPerhaps(CompletableFuture<?> future) {
        if (random.nextInt(4) == 0 && guarantees.isBefore(Phase.CALM)) {
            boolean isCancelled = random.nextBoolean();
            long micros = random.nextInt(random.nextBoolean() ? 1_500 : 100_000);
            lane.after(1_000 * micros, () -> {
                if (isCancelled) {
                    future.cancel(false);
                } else {
                    future.completeExceptionally(new TimeoutException());
                }
            });
        }
    }

    private Duration deadline() {
        if (random.nextInt(40) == 0 && guarantees.isBefore(Phase.CALM)) {
            return FOREVER;
        }
        return Duration.ofMillis(random.nextInt(random.nextInt(4) == 0 ? 50 : 5_000));
    }
}
