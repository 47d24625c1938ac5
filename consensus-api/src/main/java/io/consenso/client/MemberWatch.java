// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.PeerId;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Makes sure that each member knows this client, even if it is idle. A member reports changes of the members to the
 * clients that have asked for its location on their current connection. Client lane only.
 */
final class MemberWatch {
    /** A busy client asks the members anyway within this time. */
    private static final long FIRST_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    /** A node accepts connections before its replica has started, or may have none. The rounds take 17 minutes. */
    private static final int ROUNDS = 10;

    private final Host.Lane lane;
    private final Consumer<PeerId> ask;
    private final Set<PeerId> answered = new HashSet<>();
    private final Set<PeerId> missing = new TreeSet<>();
    private int round = ROUNDS;
    private long lastTimer;

    MemberWatch(Host.Lane lane, Consumer<PeerId> ask) {
        this.lane = lane;
        this.ask = ask;
    }

    /** Begins with these peers, unless a request finds a member soon. Any thread. */
    void start(Supplier<Set<PeerId>> peers) {
        lane.after(FIRST_PAUSE_NANOS, () -> {
            if (answered.isEmpty()) {
                peers.get().forEach(this::expect);
            }
        });
    }

    /** Asks the peer soon, unless it has answered. */
    void expect(PeerId peer) {
        if (!answered.contains(peer)) {
            missing.add(peer);
            connected(peer);
        }
    }

    void answered(PeerId peer) {
        missing.remove(peer);
        answered.add(peer);
    }

    void connected(PeerId peer) {
        if (missing.contains(peer) && round > 0) {
            round = 0;
            askLater();
        }
    }

    void disconnected(PeerId peer) {
        if (answered.remove(peer)) {
            // Not every transport reports the next connection.
            expect(peer);
        }
    }

    private void askLater() {
        long timer = ++lastTimer;
        lane.after(FIRST_PAUSE_NANOS << round, () -> {
            if (timer == lastTimer) {
                missing.forEach(ask);
                if (++round < ROUNDS && !missing.isEmpty()) {
                    askLater();
                }
            }
        });
    }
}
