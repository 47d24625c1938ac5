// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Checks the guarantees of {@code docs/build/locks-and-leases.md} against what the users of all processes
 * observed.
 */
final class Guarantees {
    /** The number of permits of the semaphore. */
    static final int PERMITS = 3;

    /** A writer takes this many permits of a read-write lock. A reader takes 1. */
    static final int ALL_READERS = 1_000;

    static final int PARTIES = 2;

    /**
     * A call that is overdue in more than this many checks is a finding. Its process may be slow, so a few are allowed.
     */
    private static final int LATE_CHECKS_MAX = 150;

    /** Without faults, a request is in the log within this time. */
    private static final long IN_THE_LOG_NANOS = Duration.ofSeconds(2).toNanos();

    private final Simulation simulation;
    private final boolean isBusy;
    private final Map<String, List<Granted>> held = new HashMap<>();
    private final Map<String, Long> highestToken = new HashMap<>();
    private final Map<String, Long> highestExclusive = new HashMap<>();
    private final Map<String, Long> turns = new HashMap<>();
    private final Map<String, NavigableMap<Long, Long>> askedByToken = new HashMap<>();
    private final Map<Long, Integer> passed = new HashMap<>();
    private final Set<Call> open = new LinkedHashSet<>();
    private final Map<String, Long> latestValue = new HashMap<>();
    private final Set<String> values = new HashSet<>();
    private final Map<Long, PeerId> leaders = new HashMap<>();
    private final List<List<Long>> watched = new ArrayList<>();
    private final List<String> findings = new ArrayList<>();
    private long lastGeneration;
    private int unknownParties;
    private Phase phase = Phase.FAULTY;
    private long phaseBeganNanos;
    private long added;
    private long perhapsAdded;

    /** The phases of a trial. */
    enum Phase {
        /** Faults are injected. */
        FAULTY,
        /** No more faults are injected. Users still cancel requests and close clients. */
        HEALTHY,
        /** Users no longer cancel requests or close clients. The effects of the faults end. */
        CALM,
        /** No grant may be lost, and requests must be served in order. */
        STRICT,
        /** Users start no new calls, and clients are closed. */
        ENDING
    }

    /**
     * @param isBusy whether the queues of the replicas are small. Then a request may be refused for a while before it
     *     is in the log, so its place in the queue is not known
     */
    Guarantees(Simulation simulation, boolean isBusy) {
        this.simulation = simulation;
        this.isBusy = isBusy;
    }

    long now() {
        return simulation.now();
    }

    private record Granted(int permits, UserProcess process, HeldGrant hold) {}

    private static final class Call {
        private final String description;
        private final UserProcess process;
        private final long dueNanos;
        private int lateChecks;

        Call(String description, UserProcess process, long dueNanos) {
            this.description = description;
            this.process = process;
            this.dueNanos = dueNanos;
        }
    }

    void enter(Phase next) {
        phase = next;
        phaseBeganNanos = simulation.now();
    }

    boolean isBefore(Phase other) {
        return phase.compareTo(other) < 0;
    }

    /** Registers a call that must be answered within this time, measured by the clock of its process. */
    void call(UserProcess process, String what, Duration limit, CompletableFuture<?> answer) {
        // A clock may be up to 5% slow.
        long limitNanos = limit.toSeconds() > 1_000_000 ? Long.MAX_VALUE / 2 : limit.toNanos() + limit.toNanos() / 16;
        Call call = new Call(what, process, simulation.now() + limitNanos);
        open.add(call);
        CompletableFuture<?> _ = answer.whenComplete((_, _) -> open.remove(call));
    }

    /** Checks and records a grant when its holder receives it. */
    void granted(UserProcess process, String name, int permits, boolean isExclusive, long askedNanos, HeldGrant hold) {
        long floor = (isExclusive ? highestToken : highestExclusive).getOrDefault(name, 0L);
        if (!hold.isHeld()) {
            find(name + " was granted to a process, but the grant is not valid");
        }
        if (hold.token() <= floor) {
            find(name + ": token " + hold.token() + " was granted after " + floor);
        }
        if (phase == Phase.STRICT) {
            // An earlier request may have been repeated, behind others, after its client lost its lease.
            if (!isBusy && askedNanos >= phaseBeganNanos) {
                requireOrder(name, hold.token(), askedNanos);
            }
            CompletableFuture<Void> _ = hold.lost()
                    .orElseGet(CompletableFuture::new)
                    .thenRun(() -> {
                        if (phase == Phase.STRICT) {
                            find(name + " was lost without a fault");
                        }
                    });
        }
        highestToken.merge(name, hold.token(), Math::max);
        if (isExclusive) {
            highestExclusive.merge(name, hold.token(), Math::max);
        }
        held.computeIfAbsent(name, _ -> new ArrayList<>()).add(new Granted(permits, process, hold));
        turns.merge(name, 1L, Long::sum);
    }

    /** Tokens increase in the order of the grants, but the holders may learn of them in a different order. */
    private void requireOrder(String name, long token, long askedNanos) {
        NavigableMap<Long, Long> asked = askedByToken.computeIfAbsent(name, _ -> new TreeMap<>());
        asked.put(token, askedNanos);
        for (long earlier : asked.headMap(token).values()) {
            if (askedNanos + IN_THE_LOG_NANOS < earlier) {
                find(name + ": a request was overtaken by a later one");
            }
        }
        for (long later : asked.tailMap(token).values()) {
            if (later + IN_THE_LOG_NANOS < askedNanos) {
                find(name + ": a request overtook an earlier one");
            }
        }
    }

    void find(String finding) {
        findings.add(finding);
    }

    long turns(String name) {
        return turns.getOrDefault(name, 0L);
    }

    /**
     * Records that a party passed the barrier. From the strict phase on, each party of a generation must report this.
     */
    void passed(long generation) {
        if (!isBefore(Phase.STRICT) && generation > lastGeneration) {
            passed.merge(generation, 1, Integer::sum);
        } else {
            lastGeneration = Math.max(lastGeneration, generation);
        }
        turns.merge("barrier", 1L, Long::sum);
    }

    /** Records the failure of a party whose queue is full. Its withdrawal may be refused, so that another party passes. */
    void failedWhileFlooded(Throwable failure) {
        if (cause(failure) instanceof ConsensusException.OutcomeUnknown) {
            unknownParties++;
        }
    }

    private static Throwable cause(Throwable failure) {
        return failure != null && failure.getCause() != null ? failure.getCause() : failure;
    }

    void adding() {
        perhapsAdded++;
    }

    void added(Throwable failure) {
        if (failure == null) {
            added++;
        }
        if (!(cause(failure) instanceof ConsensusException refused) || !refused.mayBeApplied()) {
            perhapsAdded--;
        }
    }

    /** Returns the latest value of a counter, or version of an entry, that any user has seen. */
    long latestValue(String name) {
        return latestValue.getOrDefault(name, 0L);
    }

    /** Checks a value that only grows. It was read after a user saw {@code before}. */
    void read(String name, long before, long value) {
        if (value < before) {
            find(name + " was " + value + " after " + before);
        }
        latestValue.merge(name, value, Math::max);
    }

    /** Checks a value that only grows and that this change created. A user saw {@code before} earlier. */
    void changed(String name, long before, long value) {
        read(name, before + 1, value);
        if (!values.add(name + " " + value)) {
            find(name + " became " + value + " by two changes");
        }
    }

    /** Checks that this version of an entry was replaced only once. */
    void replaced(String key, long version, long next) {
        changed(key, version, next);
        if (!values.add(key + " after " + version)) {
            find("version " + version + " of " + key + " was replaced twice");
        }
    }

    /** Checks that no other process leads in this epoch. */
    void leads(int election, long epoch, PeerId leader) {
        PeerId other = leaders.putIfAbsent(epoch, leader);
        if (other != null && !other.equals(leader)) {
            find(other + " and " + leader + " lead election " + election + " in epoch " + epoch);
        }
    }

    /** Returns a list for the versions that a watcher receives. -1 means that it missed changes. */
    List<Long> newWatcher() {
        List<Long> versions = new ArrayList<>();
        watched.add(versions);
        return versions;
    }

    /** Checks that no resource has more permits granted than it has, and that no call is overdue. */
    void check() {
        requireNoFindings();
        held.forEach((name, all) -> {
            all.removeIf(granted -> isOver(name, granted));
            int out = 0;
            for (Granted granted : all) {
                out += granted.permits;
            }
            int capacity = switch (name) {
                case "semaphore" -> PERMITS;
                case "readWriteLock" -> ALL_READERS;
                default -> 1;
            };
            if (out > capacity) {
                find(out + " permits of " + name + " are granted at once");
            }
        });
        long now = simulation.now();
        for (Iterator<Call> calls = open.iterator(); calls.hasNext(); ) {
            Call call = calls.next();
            if (!call.process.isAlive()) {
                calls.remove();
            } else if (now > call.dueNanos && !call.process.isPaused() && ++call.lateChecks > LATE_CHECKS_MAX) {
                find("no answer in time to " + call.description);
            }
        }
    }

    /**
     * Returns whether the grant has ended. If the user has not released it, the user must soon be told that it is lost.
     */
    private boolean isOver(String name, Granted granted) {
        HeldGrant hold = granted.hold;
        if (granted.process.isValid(hold)) {
            return false;
        }
        hold.lost()
                .ifPresent(lost -> call(
                        granted.process,
                        "the loss of " + name,
                        Duration.ZERO,
                        CompletableFuture.anyOf(lost, hold.released())));
        return true;
    }

    void requireNoFindings() {
        assertThat(findings).isEmpty();
    }

    boolean areAllAnswered() {
        return open.stream().noneMatch(call -> call.process.isAlive());
    }

    void requireAnswers() {
        assertThat(open.stream().filter(call -> call.process.isAlive()).map(call -> call.description))
                .as("calls without an answer")
                .isEmpty();
    }

    /** Checks that all parties of each generation passed the barrier and were told so, or that they may have. */
    void requireWholeGenerations() {
        assertThat(passed.values())
                .as("parties that passed a barrier together")
                .isNotEmpty()
                .allMatch(parties -> parties <= PARTIES);
        assertThat(passed.values().stream()
                        .mapToInt(parties -> PARTIES - parties)
                        .sum())
                .as("parties that were not told that they passed, of the generations %s", passed)
                .isLessThanOrEqualTo(unknownParties);
    }

    void requireSum(long value) {
        assertThat(value).as("the counter").isBetween(added, added + perhapsAdded);
    }

    /** Checks that each watcher received every change once and in order, or was told that it missed some. */
    void requireWatchersMissNothing() {
        TreeSet<Long> all = new TreeSet<>();
        watched.forEach(list -> list.stream().filter(version -> version > 0).forEach(all::add));
        for (List<Long> list : watched) {
            long before = -1;
            for (long version : list) {
                if (version > 0 && before > 0) {
                    assertThat(all.higher(before))
                            .as("the change after %s", before)
                            .isEqualTo(version);
                }
                before = version;
            }
        }
    }
}
