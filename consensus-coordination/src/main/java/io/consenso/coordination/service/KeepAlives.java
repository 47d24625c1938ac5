// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.KeepAlive;
import io.consenso.spi.Host;

/**
 * Renews the lease of a client while the client holds or waits for something and sends no other commands. Used on the
 * client's lane.
 */
final class KeepAlives {
    private static final int IN_FLIGHT_MAX = 3;

    private final CoordinationClient client;
    private final Host host;
    private final Lease lease;
    private final LaneTimer timer;
    private int inFlight;

    KeepAlives(CoordinationClient client, Host host, Host.Lane lane) {
        this.client = client;
        this.host = host;
        lease = client.lease();
        timer = new LaneTimer(host, lane, this::sendIfDue);
    }

    /** Sends the next keep-alive after a third of a lease. */
    void schedule() {
        timer.in(lease.lastingNanos() / 3);
    }

    /** A keep-alive is due a third of a lease after the latest answered command was proposed. */
    private void sendIfDue() {
        if (!client.acquires().isEmpty()) {
            long dueNanos = lease.endNanos() - 2 * (lease.lastingNanos() / 3);
            if (dueNanos - host.nanoTime() > 0) {
                timer.at(dueNanos);
            } else {
                sendNow();
                schedule();
            }
        }
    }

    /** Sends a keep-alive now, unless too many are in flight. */
    void sendNow() {
        if (inFlight < IN_FLIGHT_MAX) {
            inFlight++;
            client.send(
                    CoordinationCommand.newBuilder().setKeepAlive(KeepAlive.getDefaultInstance()),
                    _ -> inFlight--,
                    this::failed);
        }
    }

    private void failed(Throwable failure) {
        inFlight--;
        if (CoordinationClient.isTemporary(failure)) {
            timer.in(Math.min(CoordinationClient.RETRY_NANOS, lease.lastingNanos() / 10));
        } else {
            // The replica has stopped, so the client will not learn when a waiting request is granted.
            client.acquires().failWaiting(failure);
        }
    }
}
