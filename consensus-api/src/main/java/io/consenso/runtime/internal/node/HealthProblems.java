// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects what a replica retries without success, each with its cause and its remedy, for its health and its advice. A
 * part reports a problem at each failed attempt. It ends when the part clears it, or some time after the last report.
 * Thread-safe. Reading takes no lock, because virtual threads check the health.
 */
public final class HealthProblems {
    private static final int SHOWN_MAX = 3;

    private final Host host;

    /** Replaced under the lock, and never changed. */
    private volatile Map<Key, Problem> reported = Map.of();

    /** Where a problem appears. */
    private enum Effect {
        /** The replica is not ready. */
        STOPS,
        /** The replica may be ready, because it serves. Another member or its own future is at risk. */
        WARNS,
        /** It appears only while the replica is not ready. */
        EXPLAINS
    }

    /** What fails. The duration exceeds the longest pause between two attempts. */
    public enum Kind {
        ENTRIES_DO_NOT_ARRIVE(Effect.STOPS, 10),
        CHECKS_FOR_TAKE_OVER(Effect.STOPS, Integer.MAX_VALUE),
        FRAME_TOO_LONG(Effect.WARNS, 10),
        CONNECTION_REFUSED(Effect.WARNS, 30),
        PEER_TOO_OLD(Effect.WARNS, 30),
        SNAPSHOT_FAILS(Effect.WARNS, 3_600),
        PEER_MISSES_LOG(Effect.WARNS, 600),
        ARCHIVE_STANDS_STILL(Effect.WARNS, 60),
        ARCHIVE_GROWS(Effect.WARNS, 8 * 3_600),
        MINORITY_CAN_FOUND(Effect.WARNS, Integer.MAX_VALUE),
        FETCH_FAILS(Effect.EXPLAINS, 600),
        FOUNDING_WAITS(Effect.EXPLAINS, 30),
        OTHER_GROUP(Effect.EXPLAINS, 30),
        PEER_CANNOT_SEND(Effect.EXPLAINS, 10);

        private final Effect effect;
        private final long lastsNanos;

        Kind(Effect effect, int lastsSeconds) {
            this.effect = effect;
            lastsNanos = Duration.ofSeconds(lastsSeconds).toNanos();
        }
    }

    private record Key(Kind kind, @Nullable PeerId peer) {}

    private record Problem(String text, BooleanSupplier holds, long atNanos, Backoff lines) {}

    public HealthProblems(Host host) {
        this.host = host;
    }

    /** Reports a failed attempt. Returns true if the caller should log it, which is once a minute. */
    public boolean report(Kind kind, String text) {
        return report(kind, null, text, () -> true);
    }

    /** Reports a failed attempt with one peer. Returns true if the caller should log it. */
    public boolean report(Kind kind, PeerId peer, String text) {
        return report(kind, peer, text, () -> true);
    }

    /** Reports a problem that lasts while {@code holds} is true. Any thread calls that, so it must not wait. */
    public synchronized boolean report(Kind kind, @Nullable PeerId peer, String text, BooleanSupplier holds) {
        long now = host.nanoTime();
        Key key = new Key(kind, peer);
        Problem before = reported.get(key);
        Backoff lines = before == null ? Backoff.every(Duration.ofMinutes(1)) : before.lines();
        Map<Key, Problem> next = new LinkedHashMap<>(reported);
        next.put(key, new Problem(ForeignText.line(text), holds, now, lines));
        reported = next;
        return lines.tryNow(now);
    }

    /** Ends the problems of this kind. */
    public void clear(Kind kind) {
        clearIf(key -> key.kind() == kind);
    }

    public void clear(Kind kind, PeerId peer) {
        clearIf(new Key(kind, peer)::equals);
    }

    private synchronized void clearIf(Predicate<Key> hasEnded) {
        if (reported.keySet().stream().anyMatch(hasEnded)) {
            Map<Key, Problem> next = new LinkedHashMap<>(reported);
            next.keySet().removeIf(hasEnded);
            reported = next;
        }
    }

    /** Returns what keeps this replica from following its group. */
    public List<String> obstacles() {
        return describe(effect -> effect == Effect.STOPS);
    }

    /** Returns what an operator should correct even if the replica is ready. */
    public List<String> warnings() {
        return describe(effect -> effect == Effect.WARNS);
    }

    /** Returns the possible causes of any problem, apart from {@link #obstacles}. */
    public List<String> explanations() {
        return describe(effect -> effect != Effect.STOPS);
    }

    private List<String> describe(Predicate<Effect> isWanted) {
        if (reported.isEmpty()) {
            return List.of();
        }
        long now = host.nanoTime();
        return reported.entrySet().stream()
                .filter(each -> isWanted.test(each.getKey().kind().effect))
                .filter(each -> now - each.getValue().atNanos() < each.getKey().kind().lastsNanos)
                .map(Map.Entry::getValue)
                .filter(problem -> problem.holds().getAsBoolean())
                .map(Problem::text)
                .limit(SHOWN_MAX)
                .toList();
    }
}
