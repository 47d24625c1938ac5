// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.ForwardingHost;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the autopilot outlives errors, and that it ends when it is told to. */
class AutopilotLifecycleTest extends PilotedTest {
    @Test
    void outlivesAnErrorOfItsSource() {
        piloted(1, 1, 1);
        AtomicBoolean isBroken = new AtomicBoolean(true);
        cluster.autopilot(
                peer -> () -> {
                    if (isBroken.get()) {
                        throw new AssertionError("a bug");
                    }
                    return Map.of(peer, peer.value());
                },
                _ -> pilotOptions);
        boot(1);
        run(1_000);
        assertThat(advice(1)).contains("cannot read the wanted members", "a bug");
        isBroken.set(false);
        awaitVoters(1);
    }

    @Test
    void changesNothingWhileItsSourceHangs() {
        piloted(2, 1, 1);
        AtomicBoolean hangs = new AtomicBoolean();
        cluster.autopilot(
                peer -> () -> {
                    if (peer.equals(n(1)) && hangs.get()) {
                        node(peer).takes(Duration.ofHours(1));
                    }
                    return lists.get(peer).stream().collect(Collectors.toMap(Function.identity(), PeerId::value));
                },
                _ -> pilotOptions);
        boot(1);
        awaitVoters(1);
        want(1, 2);
        run(5_000);
        hangs.set(true);
        run(20_000);
        boot(2);
        assertUnchanged(n(1));
        assertThat(advice(1)).endsWith("the source does not answer");
    }

    @Test
    void outlivesATimerThatRunsOutOfMemory() {
        piloted(1, 1, 1);
        Set<String> failed = new HashSet<>();
        cluster.host((_, host) -> new ForwardingHost(host) {
            @Override
            public Lane lane(String name) {
                Lane lane = super.lane(name);
                return name.endsWith("-autopilot") || name.endsWith("-wanted-members")
                        ? failingOnce(lane, name, failed)
                        : lane;
            }
        });
        boot(1);
        awaitVoters(1);
        assertThat(failed).hasSize(2);
    }

    @Test
    void readsASlowSourceAgainAfterItsTaskHadNoMemory() {
        AtomicBoolean fails = startWithFailingTask("-wanted-members", Duration.ofMillis(5));
        fails.set(true);
        run(1_000);
        fails.set(false);

        want(1, 2);
        awaitVoters(1, 2);
    }

    @Test
    void wakesAlthoughItsTaskHadNoMemory() {
        AtomicBoolean fails = startWithFailingTask("-autopilot", Duration.ZERO);
        fails.set(true);
        lists.remove(n(1));
        run(2_000);
        assertThat(advice(1)).isEmpty();

        fails.set(false);
        runUntil(() -> advice(1).contains("the source is down"));
    }

    /** Lets n1 rest alone. Returns a switch that lets that lane refuse new tasks. */
    private AtomicBoolean startWithFailingTask(String suffix, Duration read) {
        piloted(2, 1, 1);
        AtomicBoolean fails = new AtomicBoolean();
        cluster.autopilot(
                peer -> () -> {
                    node(peer).takes(read);
                    return source(peer).read();
                },
                _ -> pilotOptions);
        cluster.host((_, host) -> new ForwardingHost(host) {
            @Override
            public Lane lane(String name) {
                Lane lane = super.lane(name);
                return name.endsWith("n1" + suffix) ? failingIfSet(lane, fails) : lane;
            }
        });
        boot(1, 2);
        awaitVoters(1);
        run(5_000);
        return fails;
    }

    private static Host.Lane failingIfSet(Host.Lane lane, AtomicBoolean fails) {
        return new Host.Lane() {
            @Override
            public void execute(Runnable task) {
                if (fails.get()) {
                    throw new OutOfMemoryError("no task");
                }
                lane.defer(task);
            }

            @Override
            public void after(long delayNanos, Runnable task) {
                lane.after(delayNanos, task);
            }

            @Override
            public void close() {
                lane.close();
            }
        };
    }

    private static Host.Lane failingOnce(Host.Lane lane, String name, Set<String> failed) {
        return new Host.Lane() {
            @Override
            public void execute(Runnable task) {
                lane.execute(task);
            }

            @Override
            public void after(long delayNanos, Runnable task) {
                if (failed.add(name)) {
                    throw new OutOfMemoryError("no timer");
                }
                lane.after(delayNanos, task);
            }

            @Override
            public void close() {
                lane.close();
            }
        };
    }

    @Test
    @Tag("slow")
    void closeEndsWhenTheReplicaIsClosedMeanwhile() {
        for (long seed = 1; seed <= 4; seed++) {
            PeerId peer = unwantedWithoutMajority(seed);
            CompletableFuture<Boolean> closed = cluster.closeAutopilot(peer);
            node(peer).run(replica(peer)::close);
            cluster.await(closed, Duration.ofSeconds(1));
        }
    }

    @Test
    void twoCallsOfCloseEndTogether() {
        PeerId peer = unwantedWithoutMajority(1);
        CompletableFuture<Boolean> first = cluster.closeAutopilot(peer);
        run(1_000);
        CompletableFuture<Boolean> second = cluster.closeAutopilot(peer);
        boot(1, 2);
        cluster.await(second, Duration.ofSeconds(10));
        cluster.await(first, Duration.ofSeconds(1));
    }

    private PeerId unwantedWithoutMajority(long seed) {
        piloted(3, seed, 1, 2, 3);
        boot(1, 2, 3);
        awaitVoters(1, 2, 3);
        ids(1, 2).forEach(cluster::crash);
        want(1, 2);
        run(3_000);
        return n(3);
    }
}
