// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.run;

import io.consenso.PeerId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The crashes and restarts of a run.
 *
 * @param crashes the processes that crash, and when; without a time, the algorithm chooses a good moment
 * @param crashesAfter the processes that crash after they have sent this number of messages
 * @param restarts the processes that restart, and when
 */
public record Faults(List<PeerMoment> crashes, List<PeerMoment> crashesAfter, List<PeerMoment> restarts) {
    static final Faults NONE = new Faults(List.of(), List.of(), List.of());

    public Faults {
        crashes = List.copyOf(crashes);
        crashesAfter = List.copyOf(crashesAfter);
        restarts = List.copyOf(restarts);
    }

    public boolean isEmpty() {
        return crashes.isEmpty() && crashesAfter.isEmpty();
    }

    /** Returns all processes that crash at any time. */
    public List<PeerId> crashing() {
        return Stream.concat(crashes.stream(), crashesAfter.stream())
                .map(PeerMoment::peer)
                .distinct()
                .toList();
    }

    /** Returns the number of the last message before the process crashes, if it does. */
    Optional<Long> lastMessage(PeerId peer) {
        return crashesAfter.stream()
                .filter(moment -> moment.peer().equals(peer))
                .map(moment -> moment.number().orElseThrow())
                .findFirst();
    }

    /**
     * Throws {@link IllegalArgumentException} if a process does not exist, crashes twice, or restarts without a crash.
     */
    public void check(Collection<PeerId> peers, long crashMillis) {
        Map<PeerId, Long> crashed = new HashMap<>();
        for (PeerMoment crash : crashes) {
            if (crashed.put(crash.peer(), crash.number().orElse(crashMillis)) != null) {
                throw new IllegalArgumentException("--crash names " + crash.peer() + " twice");
            }
        }
        for (PeerMoment crash : crashesAfter) {
            if (crashed.put(crash.peer(), 0L) != null) {
                throw new IllegalArgumentException(crash.peer() + " crashes twice");
            }
            if (crash.number().orElseThrow() == 0) {
                throw new IllegalArgumentException("--crash-after counts from 1; for none at all, --crash "
                        + crash.peer().value().substring(1) + "@0");
            }
        }
        Names.check("--crash", crashes.stream().map(PeerMoment::peer).toList(), peers);
        Names.check("--crash-after", crashesAfter.stream().map(PeerMoment::peer).toList(), peers);
        Names.check("--restart", restarts.stream().map(PeerMoment::peer).toList(), peers);
        for (PeerMoment restart : restarts) {
            Long crash = crashed.get(restart.peer());
            if (crash == null || crash >= restart.number().orElseThrow()) {
                throw new IllegalArgumentException("--restart " + restart.peer() + "@"
                        + restart.number().orElseThrow() + ": " + restart.peer() + " does not crash before that");
            }
        }
    }

    /** Schedules all faults. The returned condition is true when all have occurred. */
    BooleanSupplier schedule(PlayEnvironment<?> environment, long crashMillis) {
        AtomicInteger due = new AtomicInteger(crashes.size() + restarts.size());
        for (PeerMoment crash : crashes) {
            environment.at(crash.number().orElse(crashMillis), () -> {
                environment.crash(crash.peer());
                due.decrementAndGet();
            });
        }
        for (PeerMoment restart : restarts) {
            environment.at(restart.number().orElseThrow(), () -> {
                environment.restart(restart.peer());
                due.decrementAndGet();
            });
        }
        return () -> due.get() == 0;
    }
}
