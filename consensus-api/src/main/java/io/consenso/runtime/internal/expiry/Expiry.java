// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.expiry;

import io.consenso.DiskState;
import io.consenso.Version;
import io.consenso.internal.disk.ExpiringKeys;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.core.apply.StatePart;
import io.consenso.runtime.internal.feed.EventExpiry;
import io.consenso.runtime.internal.feed.Feed;
import io.consenso.runtime.internal.node.GroupSpace;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.outcome.divergence.Outcomes;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.LegacyRule;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Entry;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Removes the idempotency keys and the events that have expired at the log time, a bounded number with each entry. It tells
 * {@link ExpiryEntries} when more will expire, so that a leader logs an entry if no command arrives by then.
 *
 * <p>Keys decide about outcomes, so all replicas remove the same ones in the same entry. Each replica drops events by its own
 * options. Apply lane only, unless a method says otherwise.
 */
public final class Expiry implements StatePart {
    private final StateAccess apply;
    private final GroupSpace space;
    private final ExpiryEntries entries;
    private final Optional<EventExpiry> events;
    private final ExpiringKeys.Digest digest;

    /** Null unless the state is an open {@code RocksStateMachine}. */
    private @Nullable ExpiringKeys keys;

    /** The same keys, but null under {@link LegacyRule#KEYS_IN_INSERTION_ORDER}, where commands remove and digest them. */
    private @Nullable ExpiringKeys orderedKeys;

    private volatile boolean hasKeys;

    public Expiry(
            ReplicaContext context, StateAccess apply, Outcomes outcomes, Optional<Feed> feed, ExpiryEntries entries) {
        this.apply = apply;
        this.entries = entries;
        space = context.space();
        digest = (table, key, value) -> outcomes.calls().row(table, key, value);
        events = feed.flatMap(kept -> context.options().feedRetention().map(age -> new EventExpiry(kept, age)));
        events.ifPresent(expiring -> expiring.onRelease(this::refresh));
    }

    /** Returns whether this replica has idempotency keys, or a retention for events. Any thread. */
    public boolean hasExpiringData() {
        return hasKeys || events.isPresent();
    }

    public Optional<ExpiringKeys> keys() {
        return Optional.ofNullable(keys);
    }

    /** Returns empty unless the state has a feed with a retention by time. Any thread. */
    public Optional<EventExpiry> events() {
        return events;
    }

    /** Looks for expired data although no entry was applied, as after a start. Any thread. */
    public void refresh() {
        if (seesCommands()) {
            apply.lane().execute(() -> {
                if (!apply.isEnding()) {
                    publish();
                }
            });
        }
    }

    @Override
    public boolean seesCommands() {
        return events.isPresent()
                || apply.replication().state().feature(DiskState.class).isPresent();
    }

    @Override
    public void onVersion(Entry entry, Version before, Version raised) {
        findKeys(raised);
    }

    @Override
    public void restoreFromFiles(SnapshotHeader header, long index) {
        findKeys(apply.version());
    }

    private void findKeys(Version group) {
        keys = apply.replication()
                .state()
                .feature(ReservedRows.class)
                .map(ReservedRows::idempotencyKeys)
                .orElse(null);
        orderedKeys = LegacyRule.KEYS_IN_INSERTION_ORDER.appliesTo(group) ? null : keys;
        if (orderedKeys != null) {
            orderedKeys.orderByExpiry();
            space.allowExpiryWhile(orderedKeys::hasRoomForDeletions);
        }
    }

    /**
     * Adds the key of the command to the digest. {@code StateEffects} discards what a rejected command has added to the digest,
     * so this part must be registered after that one.
     */
    @Override
    public void afterCall(boolean hasReturned) {
        if (orderedKeys != null) {
            orderedKeys.digestNew(digest);
        }
    }

    @Override
    public void afterCommands(Entry entry, EntryCodec.Batch batch) {
        if (orderedKeys != null) {
            orderedKeys.removeExpired(apply.logMillis(), !batch.blocks().isEmpty());
        }
    }

    @Override
    public void afterEntries(long appliedIndex) {
        publish();
    }

    @Override
    public void afterRestore(long index, boolean isFetched) {
        if (isFetched) {
            publish();
        }
    }

    private void publish() {
        boolean isEmpty = keys == null || keys.isEmpty();
        if (hasKeys == isEmpty) {
            hasKeys = !isEmpty;
        }
        long eventsMillis = events.isPresent() ? events.get().drop(apply.logMillis()) : Long.MAX_VALUE;
        entries.setDue(Math.min(eventsMillis, orderedKeys == null ? Long.MAX_VALUE : orderedKeys.dueMillis()));
    }
}
