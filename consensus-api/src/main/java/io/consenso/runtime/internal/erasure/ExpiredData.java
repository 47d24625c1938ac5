// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.erasure;

import io.consenso.internal.disk.ErasableState.Step;
import io.consenso.internal.disk.ExpiringKeys;
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.expiry.Expiry;
import io.consenso.runtime.internal.expiry.ExpiryEntries;
import io.consenso.runtime.internal.feed.EventExpiry;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.EraseReply;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Makes an erasure include the keys and events that had expired when it began. Data expires by the log time, which stands still
 * in an idle group. So the leader first advances that time, and each member then waits until its expired data is gone.
 */
public final class ExpiredData {
    /** Long enough for an election, or for a consumer that keeps up to store its position. */
    private static final long STALL_NANOS = Duration.ofSeconds(10).toNanos();

    private final Host host;
    private final AppliedState apply;
    private final Expiry expiry;
    private final ExpiryEntries entries;

    public ExpiredData(ReplicaContext context, AppliedState apply, Expiry expiry, ExpiryEntries entries) {
        host = context.node().host();
        this.apply = apply;
        this.expiry = expiry;
        this.entries = entries;
    }

    /** Returns whether this member has data that expires. Any thread. */
    boolean mayExist() {
        return expiry.hasExpiringData();
    }

    /** Advances the log time if this member leads, and notes that in its first reply. Any thread. */
    CompletableFuture<EraseReply.Builder> prepare(EraseReply.Builder reply) {
        boolean mayExist = mayExist();
        reply.setHasExpiringData(mayExist)
                .setFeedRetentionMillis(
                        expiry.events().map(EventExpiry::retentionMillis).orElse(0L));
        if (!mayExist) {
            return CompletableFuture.completedFuture(reply);
        }
        // An event that has just expired can go only when the events that are stored with it have expired too.
        long furtherMillis = expiry.events().isPresent() ? EventExpiry.PRECISION_MILLIS : 0;
        return entries.advanceTime(furtherMillis).thenApply(reply::setHasAdvancedTime);
    }

    /**
     * Returns the steps that wait for the data that has expired at the present log time. Apply lane.
     *
     * @param remains receives a description of the data for which a step has given up
     */
    List<Step> steps(Consumer<String> remains) {
        long logMillis = apply.logMillis();
        List<Step> steps = new ArrayList<>();
        expiry.keys()
                .map(keys -> keys.searchExpired(logMillis))
                .ifPresent(search ->
                        steps.add(await("removing expired keys", () -> keysLeft(search), search::progress, remains)));
        expiry.events()
                .ifPresent(events -> steps.add(await(
                        "dropping expired events", () -> events.erase(logMillis), events::oldestMillis, remains)));
        return steps;
    }

    private Optional<String> keysLeft(ExpiringKeys.Search search) {
        if (search.isClear()) {
            return Optional.empty();
        }
        return Optional.of("expired idempotency keys, for whose removal the leader logs no entries");
    }

    /** Gives up without failing the erasure at once, so that the later steps still erase everything else. */
    private Step await(
            String activity, Supplier<Optional<String>> left, LongSupplier progress, Consumer<String> remains) {
        var stall = new Stall(host, STALL_NANOS);
        return new Step(
                activity,
                true,
                () -> {
                    Optional<String> found = left.get();
                    if (found.isPresent() && !stall.isTooLong(progress.getAsLong())) {
                        return false;
                    }
                    found.ifPresent(remains);
                    return true;
                },
                progress);
    }
}
