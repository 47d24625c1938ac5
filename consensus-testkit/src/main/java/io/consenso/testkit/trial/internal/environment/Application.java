// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.environment;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.runtime.ReplicaListener;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * An application that misbehaves in ways drawn from the seed: callbacks of futures and listeners block for seconds,
 * listeners throw errors, and capturing a snapshot runs out of memory. None of this may stop a replica. In some runs,
 * handing over a task of the replica runs out of memory, which may halt it.
 */
public final class Application {
    private static final int CALLS_PER_BLOCK = 50;
    private static final int CALLS_PER_ERROR = 10;
    private static final int CAPTURES_PER_ERROR = 3;
    private static final long BLOCK_MILLIS_MAX = 5_000;
    private static final int TASKS_PER_ERROR = 10_000;
    private static final int QUERIES_PER_SCAN = 8;
    private static final int SCAN_MILLIS_BITS = 12;
    private static final String NO_THREAD = "no thread";

    private final Simulation simulation;
    private final RandomGenerator random;
    private final Consumer<AssertionError> finding;
    private final boolean blocks;
    private final boolean throwsErrors;
    private final boolean runsOutOfMemory;
    private final RandomGenerator threads;
    private final RandomGenerator scans;
    private final boolean runsOutOfThreads;
    private final boolean hasSlowReads;
    private final Map<String, Long> effects = new TreeMap<>();
    private boolean isCalm;

    public Application(Simulation simulation, Consumer<AssertionError> finding) {
        this.simulation = simulation;
        this.finding = finding;
        random = simulation.random("application");
        blocks = random.nextInt(4) == 0;
        throwsErrors = random.nextInt(4) == 0;
        runsOutOfMemory = random.nextInt(4) == 0;
        threads = simulation.random("memory");
        scans = simulation.random("scans");
        runsOutOfThreads = threads.nextInt(4) == 0;
        hasSlowReads = simulation.random("reads").nextBoolean();
    }

    /** Ends the misbehavior. Blocked callbacks continue when their time is over. */
    public void calm() {
        isCalm = true;
    }

    public boolean isCalm() {
        return isCalm;
    }

    public Map<String, Long> effects() {
        return effects;
    }

    /** Observes a request to this replica. Its callback may block, unless the answer is there already. */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback has no result
    public void sent(PeerId peer, CompletableFuture<Bytes> answer) {
        if (answer.isDone()) {
            return;
        }
        answer.whenComplete((_, failure) -> {
            if (failure instanceof ConsensusException.Overloaded) {
                count("overloaded");
            }
            if (failure == null || failure instanceof ConsensusException) {
                mayBlock(peer, "callback blocks");
            }
        });
    }

    /** Called before a state machine captures a snapshot. May throw {@link OutOfMemoryError}. */
    public void captures() {
        if (runsOutOfMemory && !isCalm && random.nextInt(CAPTURES_PER_ERROR) == 0) {
            count("snapshot throws");
            throw new OutOfMemoryError("no memory for a snapshot (injected by the trial)");
        }
    }

    /** Called before a view answers a query. May block. */
    public void scans(PeerId peer) {
        if (!isCalm && scans.nextInt(QUERIES_PER_SCAN) == 0) {
            count("slow queries of views");
            simulation.node(peer).takes(Duration.ofMillis(1L << scans.nextInt(SCAN_MILLIS_BITS)));
        }
    }

    /** Returns a host whose lanes sometimes fail to accept a task, and on which states on disk sometimes prefetch. */
    public Host host(Host host) {
        Host scarce = runsOutOfThreads ? new ScarceThreads(host, this::isOutOfThreads) : host;
        return hasSlowReads ? new SlowReads(scarce) : scarce;
    }

    private boolean isOutOfThreads() {
        boolean isOut = !isCalm && threads.nextInt(TASKS_PER_ERROR) == 0;
        if (isOut) {
            count(NO_THREAD);
        }
        return isOut;
    }

    public long timesOutOfThreads() {
        return effects.getOrDefault(NO_THREAD, 0L);
    }

    public ReplicaListener listener(PeerId peer) {
        return new Listener(peer);
    }

    private void mayBlock(PeerId peer, String what) {
        if (!blocks || isCalm || random.nextInt(CALLS_PER_BLOCK) != 0) {
            return;
        }
        count(what);
        try {
            simulation.node(peer).takes(Duration.ofMillis(1 + random.nextLong(BLOCK_MILLIS_MAX)));
        } catch (IllegalStateException e) {
            finding.accept(new AssertionError(what + " a lane of " + peer + " that must not block", e));
        }
    }

    public void count(String what) {
        effects.merge(what, 1L, Long::sum);
    }

    private final class Listener implements ReplicaListener {
        private final PeerId peer;

        Listener(PeerId peer) {
            this.peer = peer;
        }

        private void called() {
            mayBlock(peer, "listener blocks");
            if (throwsErrors && !isCalm && random.nextInt(CALLS_PER_ERROR) == 0) {
                count("listener throws");
                throw new StackOverflowError("a listener throws (injected by the trial)");
            }
        }

        @Override
        public void onRole(Role role, long epoch) {
            called();
        }

        @Override
        public void onLeader(Optional<PeerId> leader, long epoch) {
            called();
        }

        @Override
        public void onMembership(Membership membership) {
            called();
        }

        @Override
        public void onSnapshot(SnapshotMeta snapshot, boolean installed) {
            called();
        }

        @Override
        public void onHalted(Throwable cause) {
            called();
        }
    }
}
