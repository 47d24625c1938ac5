// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.operator;

import io.consenso.PeerId;
import io.consenso.autopilot.WantedMembers;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * The list of the wanted members, and what the source of each process makes of it. Until {@link #agreeOn}, a source may
 * show a change late, after a restart or never, and may fail or hang.
 */
public final class WantedLists {
    private static final int READS_KEPT = 400;

    private final SimulatedCluster<?> cluster;
    private final Simulation simulation;
    private final RandomGenerator random;
    private final Duration interval;
    private final int sizeMin;
    private final boolean mayDiffer;
    private final Map<PeerId, Source> sources = new HashMap<>();
    private Set<PeerId> wanted;
    private boolean isAgreed;

    /** What a process reads. */
    private static final class Source {
        Set<PeerId> list = Set.of();
        boolean changesAtStart;
        long failsUntil;
        long hangsUntil;

        /** The newest first. */
        final Deque<Set<PeerId>> reads = new ArrayDeque<>();
    }

    public WantedLists(SimulatedCluster<?> cluster, Duration interval) {
        this.cluster = cluster;
        this.interval = interval;
        simulation = cluster.simulation();
        random = simulation.random("wanted members");
        sizeMin = random.nextInt(3) == 0 ? 1 : Math.min(3, cluster.peers().size());
        mayDiffer = random.nextInt(3) > 0;
        wanted = draw();
        boolean differsAtFirst = mayDiffer && random.nextInt(4) == 0;
        for (PeerId peer : cluster.peers()) {
            source(peer).list = differsAtFirst && random.nextInt(3) == 0 ? draw() : wanted;
        }
    }

    public Set<PeerId> wanted() {
        return wanted;
    }

    /** Draws any list that can be a group. */
    public Set<PeerId> draw() {
        Set<PeerId> list = new TreeSet<>();
        while (!isGroup(list)) {
            list.clear();
            cluster.peers().stream().filter(_ -> random.nextInt(5) < 3).forEach(list::add);
        }
        return list;
    }

    boolean isGroup(Set<PeerId> list) {
        return list.size() >= sizeMin
                && 2 * list.stream().filter(cluster::isWitness).count() <= list.size();
    }

    /** Changes the list, unless {@link #agreeOn} was called. */
    void change(Set<PeerId> next) {
        if (!isAgreed) {
            simulation.note("the wanted members are " + next);
            wanted = next;
            cluster.peers().forEach(peer -> deliver(source(peer)));
        }
    }

    private void deliver(Source source) {
        switch (mayDiffer ? random.nextInt(16) : -1) {
            case 0 -> {}
            case 1 -> source.changesAtStart = true;
            case 2 -> source.list = draw();
            case 3, 4, 5, 6 -> simulation.after(intervals(12), () -> source.list = wanted);
            default -> source.list = wanted;
        }
    }

    /** Lets the source of this process fail or hang for some time, or show the right list again. */
    void disturb(PeerId peer) {
        Source source = source(peer);
        long until =
                simulation.now() + intervals(random.nextInt(4) == 0 ? 50 : 10).toNanos();
        switch (random.nextInt(4)) {
            case 0 -> source.failsUntil = until;
            case 1 -> source.hangsUntil = until;
            default -> source.list = wanted;
        }
    }

    private Duration intervals(int countMax) {
        return Duration.ofNanos(random.nextLong(countMax * interval.toNanos()));
    }

    /** From now on, all sources work and show this list. */
    public void agreeOn(Set<PeerId> list) {
        simulation.note("all agree on the members " + list);
        isAgreed = true;
        wanted = list;
    }

    /** Returns the source of a process that starts. */
    public WantedMembers start(PeerId peer) {
        Source source = source(peer);
        source.reads.clear();
        if (source.changesAtStart) {
            source.changesAtStart = false;
            source.list = wanted;
        }
        return () -> read(peer, source);
    }

    private Map<PeerId, String> read(PeerId peer, Source source) throws IOException {
        // A source that hangs returns an old list.
        Set<PeerId> list = isAgreed ? wanted : source.list;
        while (!isAgreed && simulation.now() < source.hangsUntil) {
            cluster.node(peer).takes(interval);
        }
        if (!isAgreed && simulation.now() < source.failsUntil) {
            throw new IOException("the source fails (injected by the trial)");
        }
        source.reads.addFirst(list);
        if (source.reads.size() > READS_KEPT) {
            source.reads.removeLast();
        }
        Map<PeerId, String> addresses = new TreeMap<>();
        list.forEach(member -> addresses.put(member, member.value()));
        return addresses;
    }

    /** Returns the last lists that the process has read. */
    List<Set<PeerId>> lastReads(PeerId peer, long count) {
        return source(peer).reads.stream().limit(count).toList();
    }

    private Source source(PeerId peer) {
        return sources.computeIfAbsent(peer, _ -> new Source());
    }
}
