// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.mutex;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.coordination.Member;
import io.consenso.testkit.simulation.SimulatedGroup;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** A simulated group with one mutex, whose entries are checked. */
final class MutexGroup {
    static final Duration LONG = Duration.ofMinutes(5);

    final Simulation simulation;
    final SimulatedGroup<ExpiringMutex> group;
    final Entries entries = new Entries();

    MutexGroup(Simulation simulation, int size, Function<Member, ExpiringMutex> join) {
        this.simulation = simulation;
        group = SimulatedGroup.of(simulation, size, (node, peers) -> {
            ExpiringMutex mutex = join.apply(new Member("mutex", node.peer(), peers, node.transport(), node.host()));
            mutex.listen(grant -> entries.ended(grant, simulation.now()));
            return mutex;
        });
    }

    /** From now on, fails if there are two holders or a token does not grow. */
    MutexGroup strict() {
        simulation.afterEachEvent(() -> {
            if (!entries.overlaps().isEmpty() || !entries.tokensBackwards().isEmpty()) {
                throw new AssertionError(entries.overlaps() + " " + entries.tokensBackwards());
            }
        });
        return this;
    }

    MutexGroup start() {
        group.start();
        return this;
    }

    PeerId peer(int number) {
        return group.peer(number);
    }

    SimulatedNode node(int number) {
        return group.node(peer(number));
    }

    ExpiringMutex mutex(int number) {
        return group.process(peer(number)).orElseThrow();
    }

    /** Requests the resource. The entry is recorded at the moment when the process receives the grant. */
    CompletableFuture<MutexGrant> acquire(int number, String resource, Duration deadline) {
        SimulatedNode node = node(number);
        int life = node.incarnations();
        long asked = simulation.now();
        return group.call(
                peer(number),
                mutex -> mutex.acquire(resource, deadline).whenComplete((grant, failure) -> {
                    if (failure == null) {
                        entries.granted(node, life, grant, asked, simulation.now());
                    } else {
                        entries.ended(node, resource, simulation.now());
                    }
                }));
    }

    CompletableFuture<MutexGrant> acquire(int number, String resource) {
        return acquire(number, resource, LONG);
    }

    /** Requests the resource and waits for the grant. */
    MutexGrant enter(int number, String resource) {
        return group.await(acquire(number, resource), LONG);
    }

    CompletableFuture<Void> release(int number, MutexGrant grant) {
        return group.call(peer(number), mutex -> {
            entries.ended(grant, simulation.now());
            return mutex.release(grant);
        });
    }

    /** Releases the grant after this time. */
    void releaseAfter(Duration duration, int number, MutexGrant grant) {
        simulation.after(duration, () -> {
            CompletableFuture<Void> _ = release(number, grant);
        });
    }

    /** Releases the grant and waits until all messages about it have arrived. */
    void leave(int number, MutexGrant grant) {
        group.await(release(number, grant), LONG);
        run(Duration.ofMillis(5));
    }

    void close(int number) {
        entries.all().stream()
                .filter(entry -> entry.node() == node(number))
                .forEach(entry -> entries.ended(entry.grant(), simulation.now()));
        node(number).run(() -> mutex(number).close());
    }

    void run(Duration duration) {
        simulation.run(duration);
    }

    /** Checks that a holder that does not release is notified of the end of its grant before the next one gets it. */
    void checkExpiry(int holder, int waiting) {
        MutexGrant held = enter(holder, "r");
        List<Boolean> nextWasGranted = new ArrayList<>();
        CompletableFuture<MutexGrant> next = acquire(waiting, "r");
        mutex(holder).listen(_ -> nextWasGranted.add(next.isDone()));
        run(Duration.ofMillis(190));
        assertThat(next).isNotDone();
        assertThat(mutex(holder).holds(held)).isTrue();
        run(Duration.ofMillis(20));
        assertThat(nextWasGranted).containsExactly(false);
        assertThat(mutex(holder).holds(held)).isFalse();
        assertThat(next).isCompleted();
        leave(holder, held);
        assertThat(mutex(waiting).holds(next.join())).isTrue();
    }

    /** Returns a member of a group of these peers, for a process that the test calls itself. */
    static Member member(Simulation simulation, PeerId self, PeerId... peers) {
        SimulatedNode node = simulation.node(self);
        return new Member("mutex", self, List.of(peers), node.transport(), node.host());
    }

    /** Returns an observer that records the grants. */
    static MutexObserver recording(List<MutexGrant> grants) {
        return new MutexObserver() {
            @Override
            public void granted(Request request, MutexGrant grant, long untilNanos) {
                grants.add(grant);
            }

            @Override
            public void failed(Request request, MutexException why) {}

            @Override
            public void lost(MutexGrant grant) {}
        };
    }

    /** Returns the number of messages that all processes have sent. */
    long messages() {
        return group.peers().stream()
                .map(group::process)
                .flatMap(Optional::stream)
                .mapToLong(ExpiringMutex::messagesSent)
                .sum();
    }

    /** Returns the exception of the future. */
    static Throwable failure(CompletableFuture<?> future) {
        assertThat(future).isCompletedExceptionally();
        return future.handle((_, thrown) ->
                        thrown instanceof CompletionException e && e.getCause() != null ? e.getCause() : thrown)
                .join();
    }
}
