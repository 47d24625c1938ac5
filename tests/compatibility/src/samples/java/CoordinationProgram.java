// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.SharedMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/**
 * Uses each recipe that stores state, in three groups that differ in where their snapshot is. The node c stops while it
 * holds and waits for locks. The nodes a and b are killed while they do.
 */
final class CoordinationProgram {
    private static final Duration LEASE = Duration.ofSeconds(3);
    private static final Duration WAIT = Duration.ofHours(1);

    private final Cluster cluster;
    private final String group;
    private final Map<String, Coordination> clients = new TreeMap<>();
    private final Map<String, CoordinationMachine> machines = new TreeMap<>();
    private final List<String> queues = new ArrayList<>();
    private final List<Callable<CompletableFuture<Void>>> releases = new ArrayList<>();

    private CoordinationProgram(Cluster cluster, String group) {
        this.cluster = cluster;
        this.group = group;
    }

    static void write(Draft draft) throws Exception {
        Cluster cluster = new Cluster(draft, List.of("a", "b", "c"), List.of("in-log", "in-both", "in-snapshot"));
        Map<String, CoordinationProgram> programs = new TreeMap<>();
        cluster.groups.forEach(group -> programs.put(group, new CoordinationProgram(cluster, group)));
        for (String id : List.of("a", "b", "c")) {
            // The session of c ends before its lease does.
            Duration sessionTtl = id.equals("c") ? LEASE.minusMillis(300) : Cluster.CENTURY;
            cluster.start(id, sessionTtl, group -> programs.get(group).machine(id));
        }
        for (CoordinationProgram program : programs.values()) {
            program.begin();
        }
        programs.get("in-both").checkpoint("a", "b", "c");
        for (CoordinationProgram program : programs.values()) {
            program.use("late");
        }
        cluster.stop("c");
        CompletableFuture.allOf(programs.values().stream()
                        .map(CoordinationProgram::outliveC)
                        .toArray(CompletableFuture[]::new))
                .get();
        for (CoordinationProgram program : programs.values()) {
            program.end();
        }
        programs.get("in-snapshot").checkpoint("a", "b");
        draft.expect("lease millis", LEASE.toMillis());
    }

    private CoordinationMachine machine(String id) {
        return machines.computeIfAbsent(id, unused -> new CoordinationMachine());
    }

    private void begin() throws Exception {
        for (String id : machines.keySet()) {
            CoordinationOptions options = CoordinationOptions.of(PeerId.of(id)).withLease(LEASE);
            clients.put(id, Coordination.on(cluster.replica(id, group), machine(id), options));
            clients.get(id).counter("clients").add(1).get();
        }
        use("early");
    }

    private void use(String prefix) throws Exception {
        useLocks(prefix);
        usePermits(prefix);
        useBarriers(prefix);
        useValues(prefix);
    }

    private void useLocks(String prefix) throws Exception {
        Coordination a = clients.get("a");
        Coordination b = clients.get("b");
        Coordination c = clients.get("c");
        a.lock(prefix + "-released").acquire(WAIT).get().release().get();
        awaitRequests("LOCK/" + prefix + "-released", 0);

        a.lock(prefix + "-held").acquire(WAIT).get();
        b.lock(prefix + "-held").tryAcquire(WAIT).get();
        b.lock(prefix + "-held").acquire(WAIT);
        awaitRequests("LOCK/" + prefix + "-held", 2);

        c.lock(prefix + "-expired").acquire(WAIT).get();
        b.lock(prefix + "-expired").acquire(WAIT);
        awaitRequests("LOCK/" + prefix + "-expired", 2);

        releases.add(a.lock(prefix + "-passed").acquire(WAIT).get()::release);
        c.lock(prefix + "-passed").acquire(WAIT);
        awaitRequests("LOCK/" + prefix + "-passed", 2);
        b.lock(prefix + "-passed").acquire(WAIT);
        awaitRequests("LOCK/" + prefix + "-passed", 3);
    }

    private void usePermits(String name) throws Exception {
        Coordination a = clients.get("a");
        Coordination b = clients.get("b");
        a.readWriteLock(name).read().acquire(WAIT).get();
        b.readWriteLock(name).read().acquire(WAIT).get();
        b.readWriteLock(name).write().acquire(WAIT);
        awaitRequests("READ_WRITE_LOCK/" + name, 3);

        a.semaphore(name, 5).acquire(1, WAIT).get();
        b.semaphore(name, 5).acquire(2, WAIT).get();
        a.semaphore(name, 5).acquire(3, WAIT);
        awaitRequests("SEMAPHORE/" + name, 3);

        b.leaderLatch(name).campaign();
        awaitRequests("LEADER_LATCH/" + name, 1);
        a.leaderLatch(name).campaign();
        awaitRequests("LEADER_LATCH/" + name, 2);
    }

    private void useBarriers(String prefix) throws Exception {
        Coordination a = clients.get("a");
        Coordination b = clients.get("b");
        a.barrier(prefix + "-passed", 2).await(WAIT);
        b.barrier(prefix + "-passed", 2).await(WAIT).get();
        awaitRequests("BARRIER/" + prefix + "-passed", 0);

        // A party of c breaks this generation when c expires.
        a.barrier(prefix + "-broken", 3).await(WAIT);
        clients.get("c").barrier(prefix + "-broken", 3).await(WAIT);
        awaitRequests("BARRIER/" + prefix + "-broken", 2);

        a.barrier(prefix + "-waiting", 3).await(WAIT);
        awaitRequests("BARRIER/" + prefix + "-waiting", 1);
    }

    private void useValues(String name) throws Exception {
        var counter = clients.get("a").counter(name);
        counter.add(5).get();
        counter.compareAndSet(5, -40).get();
        counter.compareAndSet(5, 1_000).get();
        counter.add(-2).get();

        SharedMap map = clients.get("b").map(name);
        map.put("put", Bytes.ofUtf8("first")).get();
        long version = map.put("swapped", Bytes.ofUtf8("old")).get();
        map.compareAndSet("swapped", version, Bytes.ofUtf8("new")).get();
        map.compareAndSet("swapped", version, Bytes.ofUtf8("stale")).get();
        map.removeIf("swapped", version).get();
        map.compareAndSet("empty", 0, Bytes.EMPTY).get();
        map.removeIf("removed", map.put("removed", Bytes.ofUtf8("x")).get()).get();
        map.put("gone", Bytes.ofUtf8("x")).get();
        map.remove("gone").get();
    }

    /** Releases the locks that c waited for as soon as it no longer does, and waits until c has lost its own. */
    private CompletableFuture<Void> outliveC() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Runnable steps = () -> {
            try {
                awaitRequests("LOCK/late-passed", 2);
                for (Callable<CompletableFuture<Void>> release : releases) {
                    release.call().get();
                }
                awaitRequests("LOCK/late-expired", 1);
                awaitRequests("BARRIER/early-broken", 0);
                awaitRequests("BARRIER/late-broken", 0);
                done.complete(null);
            } catch (Exception e) {
                done.completeExceptionally(e);
            }
        };
        new Thread(steps).start();
        return done;
    }

    private void end() throws Exception {
        Draft draft = cluster.draft;
        Coordination a = clients.get("a");
        for (String name : List.of("clients", "early", "late")) {
            draft.expect("counter/" + group + "/" + name, a.counter(name).get().get());
        }
        draft.expect(
                "last token/" + group, a.map("late").put("last", Bytes.EMPTY).get());
        for (String map : List.of("early", "late")) {
            for (String key : List.of("put", "swapped", "empty", "removed", "gone", "last")) {
                String entry = a.map(map)
                        .get(key)
                        .get()
                        .map(found -> "'" + found.value().toUtf8() + "', version " + found.version())
                        .orElse("none");
                draft.expect("entry/" + group + "/" + map + "/" + key, entry);
            }
        }
        for (String queue : new TreeSet<>(queues)) {
            draft.expect("queue/" + group + "/" + queue, requests(queue));
        }
        awaitRequests("SEMAPHORE/early", 3); // fails if a or b has lost its lease
    }

    private void checkpoint(String... ids) throws Exception {
        LedgerProgram.checkpoint(cluster, List.of(group), ids);
    }

    private void awaitRequests(String queue, int count) throws Exception {
        queues.add(queue);
        WriteSamples.await(() -> requests(queue).size() == count);
    }

    private List<String> requests(String queue) throws Exception {
        String[] kindAndName = queue.split("/");
        return Release.requests(cluster.replica("a", group), kindAndName[0], kindAndName[1]);
    }
}
