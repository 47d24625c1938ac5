// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.load;

import io.consenso.ForeignText;
import io.consenso.UserData;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.spi.Host;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Knows which copies have failed, and when each may start again. The lane of the agent changes it; any thread reads. */
public final class CopyFailures {
    private static final Logger LOG = ForeignText.logger(CopyFailures.class);

    private final Settings settings;
    private final Host host;
    private final Map<Integer, String> reasons = new ConcurrentSkipListMap<>();

    /** Outlives the reason, because a copy may start well and then halt again. Lane only. */
    private final Map<Integer, Backoff> backoffs = new HashMap<>();

    private record Backoff(long delayNanos, long untilNanos) {}

    public CopyFailures(Settings settings, Host host) {
        this.settings = settings;
        this.host = host;
    }

    /**
     * Throws the failure if it concerns the whole node, such as a wrong engine.
     *
     * @param mayFailAlone false if each failure concerns the whole node
     */
    public static void throwIfOfNode(@Nullable Throwable failure, boolean mayFailAlone) throws IOException {
        if (failure == null || (mayFailAlone && !isOfConfiguration(failure))) {
            return;
        } else if (failure instanceof RuntimeException unchecked) {
            throw unchecked;
        } else if (failure instanceof Error error) {
            throw error;
        }
        throw failure instanceof IOException checked ? checked : new IOException(failure);
    }

    /** An exception with an explanation comes from a state machine that reads its data, whatever its class. */
    private static boolean isOfConfiguration(Throwable failure) {
        return failure instanceof CheckedFactory.ReusedMachineException
                || (failure instanceof IllegalArgumentException
                        && ForeignText.explanation(failure).isEmpty());
    }

    /** Records a failure, and logs the stack trace of the first one in a row. */
    public void add(int partition, Throwable failure) {
        if (!contains(partition)) {
            LOG.warn("{}: the copy on this node has failed", settings.group(partition), failure);
        }
        add(
                partition,
                UserData.reason(failure)
                        + ForeignText.explanation(failure)
                                .map(note -> "; " + note)
                                .orElse(""));
    }

    /** Records a failure. The delay doubles, unless the copy had recovered for some time. */
    public void add(int partition, String reason) {
        long nowNanos = host.nanoTime();
        long longest = 4 * settings.graceNanos();
        Backoff last = backoffs.get(partition);
        long delay = last != null && (contains(partition) || nowNanos - last.untilNanos() < longest)
                ? Math.min(longest, 2 * last.delayNanos())
                : settings.freshNanos();
        backoffs.put(partition, new Backoff(delay, nowNanos + delay));
        reasons.put(partition, reason);
    }

    public void remove(int partition) {
        reasons.remove(partition);
    }

    public boolean contains(int partition) {
        return reasons.containsKey(partition);
    }

    /** Returns whether the delay after the last failure has passed. Lane only. */
    public boolean mayStart(int partition) {
        Backoff backoff = backoffs.get(partition);
        return backoff == null || host.nanoTime() - backoff.untilNanos() >= 0;
    }

    /** Returns a line for operators about the failed copies that pass the test. */
    public Optional<String> problem(IntPredicate isIncluded) {
        List<Map.Entry<Integer, String>> all = reasons.entrySet().stream()
                .filter(each -> isIncluded.test(each.getKey()))
                .toList();
        return all.stream()
                .findFirst()
                .map(first -> "cannot run " + settings.group(first.getKey()) + ", and tries again: " + first.getValue()
                        + (all.size() > 1 ? "; " + all.size() + " copies have failed here" : ""));
    }
}
