// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.clock;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.runtime.internal.node.ReplicaContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;

/** Tells an operator of wrong clocks, and of a log time that is ahead. Loop lane only, except {@link #text}. */
public final class ClockAdvice {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.time.ClockAdvice");

    /** Above the error that the tolerance of {@link GroupClock} allows. */
    private static final Duration SKEW_MAX = Duration.ofSeconds(5);

    private final ReplicaContext context;
    private final GroupClock clock;
    private final Map<PeerId, Duration> skews = new ConcurrentSkipListMap<>();
    private volatile boolean isLeader;
    private int logged;

    ClockAdvice(ReplicaContext context, GroupClock clock) {
        this.context = context;
        this.clock = clock;
    }

    /** Records how far the clock of another voter is ahead of the group. */
    void measured(PeerId peer, Duration skew) {
        if (isExcessive(skew)) {
            skews.put(peer, skew);
        } else {
            skews.remove(peer);
        }
    }

    void forgetAllBut(Set<PeerId> peers) {
        skews.keySet().retainAll(peers);
    }

    /** Sets the role. Only the advice of a leader names other voters, because only a leader keeps comparing clocks. */
    void setLeader(boolean isNow) {
        isLeader = isNow;
        logNewFindings();
    }

    /** Logs the text if it has more findings than before. */
    void logNewFindings() {
        int count = findings().size();
        if (count > logged) {
            text().ifPresent(text -> LOG.warn("{}: {}", context.name(), text));
        }
        logged = count;
    }

    /** Any thread. */
    public Optional<String> text() {
        List<String> findings = findings();
        return findings.isEmpty()
                ? Optional.empty()
                : Optional.of("synchronize the clocks: " + String.join("; ", findings));
    }

    private List<String> findings() {
        List<String> findings = new ArrayList<>();
        Duration own = clock.ownSkew();
        if (isExcessive(own)) {
            findings.add("the clock of " + context.self() + " is " + relative(own) + " the group");
        }
        if (isLeader) {
            skews.forEach((peer, skew) -> findings.add(
                    "the clock of " + peer + " was " + relative(skew) + " the group at the last comparison"));
        }
        Duration log = clock.logSkew();
        if (log.compareTo(SKEW_MAX) > 0) {
            findings.add("the log time is " + relative(log) + " the time on " + context.self()
                    + ", and stands still until most voters have reached it");
        }
        return findings;
    }

    private static boolean isExcessive(Duration skew) {
        return skew.abs().compareTo(SKEW_MAX) > 0;
    }

    private static String relative(Duration skew) {
        long seconds = skew.abs().plusMillis(500).toSeconds();
        String amount = seconds < 7_200
                ? seconds + " s"
                : seconds < 172_800 ? (seconds + 1_800) / 3_600 + " hours" : (seconds + 43_200) / 86_400 + " days";
        return amount + (skew.isNegative() ? " behind" : " ahead of");
    }
}
