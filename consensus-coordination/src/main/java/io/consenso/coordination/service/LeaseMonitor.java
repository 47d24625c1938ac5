// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.Expire;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Monitors the leases of the other clients and proposes to expire a client that was silent for too long.
 *
 * <p>A lease counts from the moment when this replica applied the latest command of the client. The monitor waits a
 * quarter longer than the lease, because this process's clock may run a quarter faster than the clock of the client. If
 * this replica applies a command late, or again after a restart, the lease only expires later.
 *
 * <p>Missed events do not restart a lease, so a process that misses them often still expires the others. It may then
 * propose once to expire a client that is gone.
 */
final class LeaseMonitor {
    private static final long MILLIS = Duration.ofMillis(1).toNanos();

    private final GroupAccess group;
    private final Host host;
    private final Host.Lane lane;
    private final long checkEveryNanos;
    private final LaneTimer timer;
    private final Map<Long, LatestCommand> latest = new ConcurrentSkipListMap<>();
    private final Set<Long> expiring = new HashSet<>();
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private volatile long ownClient;

    /**
     * The latest command of a client.
     *
     * @param index its log entry
     * @param heardNanos when this replica applied it
     */
    private record LatestCommand(long index, long heardNanos, long ttlNanos) {
        boolean isOverdue(long nowNanos) {
            return nowNanos - heardNanos > ttlNanos + ttlNanos / 4;
        }
    }

    LeaseMonitor(GroupAccess group, Host host, Host.Lane lane, long ownClient, long checkEveryNanos) {
        this.group = group;
        this.host = host;
        this.lane = lane;
        this.ownClient = ownClient;
        this.checkEveryNanos = checkEveryNanos;
        timer = new LaneTimer(host, lane, this::check);
    }

    /** Called when the replica applies a command of the client, on the replica's thread. */
    void heard(long client, long index, long ttlMillis) {
        LatestCommand known = latest.get(client);
        long heardNanos = known != null && known.index == index ? known.heardNanos : host.nanoTime();
        latest.put(client, new LatestCommand(index, heardNanos, ttlMillis * MILLIS));
        if (!isChecking.getAndSet(true)) {
            lane.execute(() -> timer.in(checkEveryNanos));
        }
    }

    void forget(long client) {
        latest.remove(client);
    }

    void forgetAll() {
        latest.clear();
    }

    /** Forgets the clients of a former history. This client's former id is then another client. */
    void beginAgain(long newId) {
        forgetAll();
        ownClient = newId;
    }

    private void check() {
        // In this order, a client that is added now is either seen here, or starts the timer itself.
        isChecking.set(false);
        if (!latest.isEmpty()) {
            isChecking.set(true);
            long now = host.nanoTime();
            latest.forEach((client, command) -> {
                if (client != ownClient && command.isOverdue(now) && expiring.add(client)) {
                    expire(client, command);
                }
            });
            timer.in(checkEveryNanos);
        }
    }

    private void expire(long client, LatestCommand command) {
        Expire.Builder expire = Expire.newBuilder().setClient(client).setLastHeard(command.index);
        CompletableFuture<CoordinationReply> _ = group.propose(
                        CoordinationCommand.newBuilder().setExpire(expire).build())
                .whenComplete((_, failure) -> lane.execute(() -> {
                    expiring.remove(client);
                    if (failure == null) {
                        latest.remove(client, command);
                    }
                }));
    }
}
