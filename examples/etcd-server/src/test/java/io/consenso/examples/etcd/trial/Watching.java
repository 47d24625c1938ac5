// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.trial;

import static io.consenso.examples.etcd.trial.Calls.watching;

import io.etcd.jetcd.api.WatchCreateRequest;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** Steers one {@link WatchClient} of a trial: it adds and cancels watches, reads slowly, stops, and changes its member. */
final class Watching {
    private static final int WATCHES_MAX = 4;
    private static final int[] WINDOWS = {1, 300, 32 << 10};

    final WatchClient client;

    private final SimulatedEtcd etcd;
    private final RandomGenerator random;

    /** Like a client that sends {@code hasleader}. The others stay on a member that is cut off. */
    private final boolean needsLeader;

    private boolean isStopped;

    Watching(SimulatedEtcd etcd, String name) {
        this.etcd = etcd;
        random = etcd.simulation.random(name);
        needsLeader = random.nextBoolean();
        client = new WatchClient(etcd, name, WINDOWS[random.nextInt(WINDOWS.length)]);
    }

    void start() {
        client.watch(Calls.inFragments(watching(Load.ALL, 0).setPrevKv(true)));
        act();
    }

    private void act() {
        if (isStopped) {
            return;
        }
        if (client.connection().filter(open -> !needsLeader || open.hasLeader()).isEmpty()) {
            move();
        }
        List<Watch> watches = client.watches();
        switch (watches.isEmpty() ? 0 : random.nextInt(16)) {
            case 0, 1, 2, 3 -> {
                if (watches.size() < WATCHES_MAX) {
                    client.watch(request());
                } else {
                    client.cancel(watches.get(random.nextInt(1, watches.size())));
                }
            }
            case 4, 5, 6 -> client.requestProgress();
            case 7 -> move();
            case 8 -> client.read(random.nextInt(3));
            case 9 -> client.readWithin(Duration.ofMillis(1L << random.nextInt(9)));
            case 10, 11, 12 -> client.read(Long.MAX_VALUE);
            default -> {}
        }
        etcd.simulation.after(Duration.ofMillis(random.nextInt(400)), this::act);
    }

    private void move() {
        client.connect(
                etcd.cluster.peers().get(random.nextInt(etcd.cluster.peers().size())));
    }

    private WatchCreateRequest.Builder request() {
        long start = random.nextInt(3) == 0 ? 0 : Load.revision(random, etcd.oracle.model.state());
        WatchCreateRequest.Builder request = watching(Load.keys(random), start)
                .setPrevKv(random.nextBoolean())
                .setProgressNotify(random.nextBoolean());
        if (random.nextInt(5) == 0) {
            request.addFilters(
                    random.nextBoolean()
                            ? WatchCreateRequest.FilterType.NOPUT
                            : WatchCreateRequest.FilterType.NODELETE);
        }
        return random.nextBoolean() ? Calls.inFragments(request) : request;
    }

    /** Ends the random actions. The client keeps its connection if it has one, and reads at full speed. */
    void calm() {
        isStopped = true;
        client.readWithin(Duration.ofMillis(1));
        client.read(Long.MAX_VALUE);
        if (client.connection().isEmpty()) {
            move();
        }
    }
}
