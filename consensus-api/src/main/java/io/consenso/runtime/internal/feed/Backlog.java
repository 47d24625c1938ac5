// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.ForeignText;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps events on disk beyond the retention while the slowest consumer has not handled them, up to {@code
 * consumerBacklogBytesMax}. Reports that consumer when its backlog reaches a quarter of this limit.
 */
final class Backlog {
    private static final Logger LOG = ForeignText.logger(Feed.class);

    private final String name;
    private final Host host;
    private final long bytesMax;
    private volatile @Nullable Holder holder;

    /** A consumer before this place has a large backlog. */
    private volatile Place largeBefore = ConsumerPositions.FIRST;

    // Apply lane only.
    private boolean isDisabled;
    private final Backoff holdWarnings = Backoff.every(Duration.ofMinutes(10));
    private final Backoff lossWarnings = Backoff.every(Duration.ofMinutes(10));

    /** The slowest consumer. */
    record Holder(String name, Place handled) {}

    Backlog(String name, Host host, long bytesMax) {
        this.name = name;
        this.host = host;
        this.bytesMax = bytesMax;
    }

    void disable() {
        isDisabled = true;
    }

    /** Any thread. */
    void holdFor(@Nullable Holder slowest) {
        holder = slowest;
    }

    /** Returns the name of the slowest consumer, if there is any. */
    Optional<String> slowest() {
        return Optional.ofNullable(holder).map(Holder::name);
    }

    /** Returns whether a consumer has not handled all events before this place. */
    boolean needs(Place end) {
        Holder slowest = holder;
        return slowest != null && slowest.handled().isBefore(end);
    }

    /**
     * Returns whether the events before this place, which have passed the retention, may be dropped. Apply lane.
     *
     * @param laterBytes the size of the events that would stay
     */
    boolean releases(Place end, long laterBytes) {
        Holder slowest = holder;
        if (isDisabled || slowest == null || !slowest.handled().isBefore(end)) {
            return true;
        } else if (laterBytes < bytesMax / 4) {
            return false;
        }
        largeBefore = end;
        boolean isLost = laterBytes >= bytesMax;
        warn(slowest, isLost);
        return isLost;
    }

    private void warn(Holder slowest, boolean isLost) {
        long now = host.nanoTime();
        if (isLost && lossWarnings.tryNow(now)) {
            LOG.error(
                    "{}: the consumer {} loses events, because it is behind by more than the retention and"
                            + " consumerBacklogBytesMax ({} bytes)",
                    name,
                    slowest.name(),
                    bytesMax);
        } else if (!isLost && holdWarnings.tryNow(now)) {
            LOG.warn("{}: the consumer {}", name, describe(slowest));
        }
    }

    /** Names the consumer with a large backlog, if there is one. Any thread. */
    Optional<String> advice() {
        return Optional.ofNullable(holder)
                .filter(slowest -> slowest.handled().isBefore(largeBefore))
                .map(this::describe);
    }

    private String describe(Holder slowest) {
        return slowest.name() + " keeps events beyond the retention, and loses them at consumerBacklogBytesMax ("
                + bytesMax + " bytes); let it catch up, or retire it";
    }
}
