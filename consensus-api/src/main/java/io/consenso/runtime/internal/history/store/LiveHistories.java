// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.GroupIdentity;
import io.consenso.runtime.proto.Continuation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the histories that are being written beside another one with the same group name. Not thread-safe. */
public final class LiveHistories {
    /** An idle group writes its heartbeat once a minute. */
    private static final long SILENCE_MILLIS_MAX = 300_000;

    /** An idle group needs a minute to learn of a take-over. */
    private static final long STOP_MILLIS_MAX = 120_000;

    private final Archive archive;

    /** A search that continues from here needs only two requests for a history that has stopped. */
    private final Map<GroupIdentity, LogPoint> seen = new HashMap<>();

    public LiveHistories(Archive archive) {
        this.archive = archive;
    }

    /** Returns the others that were written in the last minutes, and after this one began. Empty until it is registered. */
    public List<GroupIdentity> beside(String group, GroupIdentity own, long nowMillis) throws IOException {
        List<GroupIdentity> live = new ArrayList<>();
        for (ArchivedHistory other : archive.histories(group)) {
            if (other.identity().equals(own)) {
                continue;
            }
            LogPoint before = seen.get(other.identity());
            LogPoint last = before == null ? other.lastActivity() : other.lastActivitySince(before);
            seen.put(other.identity(), last);
            long millis = last.timeMillis();
            if (millis > nowMillis - SILENCE_MILLIS_MAX
                    && millis <= nowMillis + HistoryChoice.CLOCK_ERROR_MILLIS_MAX
                    && millis > beganMillis(archive.history(group, own))
                    && millis
                            > other.endedBy().map(LiveHistories::stoppedMillis).orElse(0L)) {
                live.add(other.identity());
            }
        }
        return live;
    }

    /**
     * Returns the others that may have newer data, unless a take-over has ended them. They were written after this one had
     * begun, and up to its last minutes or later.
     */
    public List<GroupIdentity> outlasting(String group, GroupIdentity own) throws IOException {
        ArchivedHistory history = archive.history(group, own);
        long lastMillis = history.lastActivity().timeMillis();
        long beganMillis = Math.min(beganMillis(history), lastMillis);
        List<GroupIdentity> found = new ArrayList<>();
        for (ArchivedHistory other : archive.histories(group)) {
            if (other.identity().equals(own) || other.endedBy().isPresent()) {
                continue;
            }
            long millis = other.lastActivity().timeMillis();
            // An earlier history that ends in the future had a wrong clock, which may be why it was replaced.
            boolean hadWrongClock = beganMillis(other) < beganMillis
                    && millis > Moment.nowMillis() + HistoryChoice.CLOCK_ERROR_MILLIS_MAX;
            if (millis > Math.max(beganMillis, lastMillis - SILENCE_MILLIS_MAX) && !hadWrongClock) {
                found.add(other.identity());
            }
        }
        return found;
    }

    private static long beganMillis(ArchivedHistory history) throws IOException {
        return history.registration().map(Registration::beganMillis).orElse(Long.MAX_VALUE);
    }

    private static long stoppedMillis(Continuation takeOver) {
        return takeOver.getTimeMillis() + STOP_MILLIS_MAX;
    }
}
