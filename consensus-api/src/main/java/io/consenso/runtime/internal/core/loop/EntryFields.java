// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.Bytes;
import io.consenso.Version;
import io.consenso.internal.race.Racy;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.Work;
import io.consenso.runtime.proto.EntryHeader;
import io.consenso.runtime.proto.LeaseStamp;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Provides the time, the seed, the seal and the lease stamp of new entries. Features set their sources. Loop lane only. */
public final class EntryFields {
    private final RandomGenerator random;

    @Racy("another thread reads it only as a hint for the health")
    private long lastMillis;

    private LongSupplier time;
    private Supplier<Bytes> seals = () -> Bytes.EMPTY;
    private Supplier<@Nullable LeaseStamp> leases = () -> null;

    EntryFields(ReplicaContext context) {
        random = context.host().random();
        time = context.node().host()::wallMillis;
    }

    /** Sets the source of the time in the entries. The default is the wall clock. */
    public void takeTimeFrom(LongSupplier millis) {
        time = millis;
    }

    /** Sets the source of the seal that ends each entry with commands. */
    public void takeSealsFrom(Supplier<Bytes> source) {
        seals = source;
    }

    public void takeLeaseStampsFrom(Supplier<@Nullable LeaseStamp> source) {
        leases = source;
    }

    Work workOf(List<CommandBlock> blocks) {
        return new Work(stamp(), nextSeed(), blocks, nextSeal(), leases.get());
    }

    void addTo(EntryHeader.Builder header, EntryKind kind, Version group) {
        if (kind.fields.contains(EntryKind.Field.SAME_VERSION)) {
            header.setVersion(EntryCodec.toProto(group));
        }
        if (kind.fields.contains(EntryKind.Field.TIME)) {
            header.setTimeMillis(stamp());
        } else if (EntryCodec.needsTime(header)) {
            header.setAppendedMillis(appendedMillis());
        }
        if (kind.fields.contains(EntryKind.Field.SEED_AND_LEASE)) {
            header.setSeed(nextSeed());
            Optional.ofNullable(leases.get()).ifPresent(header::setLease);
        }
    }

    long appendedMillis() {
        return Math.max(0, time.getAsLong());
    }

    Bytes nextSeal() {
        return seals.get();
    }

    public long nextSeed() {
        return random.nextLong();
    }

    private long stamp() {
        lastMillis = Math.max(lastMillis, time.getAsLong());
        return lastMillis;
    }

    /** Returns the time of the last entry that has one. Any thread, as a hint. */
    public long lastStamp() {
        return lastMillis;
    }
}
