// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Bytes;
import io.consenso.spi.SnapshotStore.Stored;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The snapshots of one group on a disk. */
final class DiskSnapshots {
    private final List<Complete> complete = new ArrayList<>();
    private @Nullable Partial fetching;

    /** Returns a copy of the snapshots that are durable at that time, without incomplete transfers. */
    DiskSnapshots copy(long now) {
        DiskSnapshots copy = new DiskSnapshots();
        for (Complete one : complete) {
            if (one.safeAt <= now) {
                Complete same = new Complete(one.stored, one.content, Long.MIN_VALUE, one.damaged);
                same.isDescriptionDamaged = one.isDescriptionDamaged;
                copy.complete.add(same);
            }
        }
        return copy;
    }

    @Nullable
    Complete latest(long now) {
        for (int i = complete.size() - 1; i >= 0; i--) {
            if (complete.get(i).safeAt <= now) {
                return complete.get(i);
            }
        }
        return null;
    }

    /** Finds a snapshot. An older one is deleted when a newer one is durable. */
    @Nullable
    Complete find(Stored stored, long now) {
        Complete latest = latest(now);
        return latest != null && latest.stored.equals(stored) ? latest : null;
    }

    void add(Stored stored, Bytes content, long safeAt) {
        Complete newer = new Complete(stored, content, safeAt, false);
        long now = safeAt;
        // The newest snapshot until now is kept until the new one is durable.
        Complete latest = latest(now);
        complete.removeIf(old -> old != latest);
        complete.add(newer);
    }

    boolean isAny() {
        return !complete.isEmpty();
    }

    void damageLatest() {
        if (!complete.isEmpty()) {
            complete.getLast().damaged = true;
        }
    }

    void damageLatestDescription() {
        damageLatest();
        if (!complete.isEmpty()) {
            complete.getLast().isDescriptionDamaged = true;
        }
    }

    /** Returns whether the snapshot that is visible at that time is damaged. */
    boolean isDamaged(long now) {
        Complete latest = latest(now);
        return latest != null && latest.damaged;
    }

    boolean isDescriptionDamaged(long now) {
        Complete latest = latest(now);
        return latest != null && latest.isDescriptionDamaged;
    }

    /** Returns whether a damaged snapshot is visible at that time or later. */
    boolean isOrWillBeDamaged(long now) {
        return isDamaged(now) || isDamaged(Long.MAX_VALUE);
    }

    void deleteAll() {
        complete.clear();
    }

    /** Flips a bit in the received part of a snapshot. Returns false if there is none. */
    boolean damageFetch(RandomGenerator random) {
        Partial partial = fetching;
        if (partial == null || partial.length() == 0) {
            return false;
        }
        partial.flipBit(random.nextInt(partial.length()), random.nextInt(8));
        return true;
    }

    @Nullable
    Partial fetching() {
        return fetching;
    }

    void fetching(@Nullable Partial partial) {
        fetching = partial;
    }

    /** Loses or keeps a rename that was not synced, and truncates incomplete transfers, as drawn from the seed. */
    void powerLost(long now, RandomGenerator random) {
        complete.removeIf(one -> one.safeAt > now && random.nextBoolean());
        flushed();
        Partial cut = fetching;
        if (cut != null) {
            cut.truncate(random.nextInt(cut.length() + 1));
        }
    }

    void flushed() {
        complete.forEach(one -> one.safeAt = Long.MIN_VALUE);
    }

    /** A complete snapshot. */
    static final class Complete {
        final Stored stored;
        final Bytes content;
        boolean damaged;
        private boolean isDescriptionDamaged;
        private long safeAt;

        Complete(Stored stored, Bytes content, long safeAt, boolean damaged) {
            this.stored = stored;
            this.content = content;
            this.safeAt = safeAt;
            this.damaged = damaged;
        }
    }

    /** A snapshot that is being written. */
    static final class Partial extends OutputStream {
        /** The complete snapshot, if it is known. */
        final @Nullable Stored expected;

        private byte[] bytes = new byte[256];
        private int length;

        Partial(@Nullable Stored expected) {
            this.expected = expected;
        }

        @Override
        public void write(int value) {
            reserve(1);
            bytes[length++] = (byte) value;
        }

        @Override
        public void write(byte[] source, int offset, int count) {
            Objects.checkFromIndexSize(offset, count, source.length);
            reserve(count);
            System.arraycopy(source, offset, bytes, length, count);
            length += count;
        }

        int length() {
            return length;
        }

        void truncate(int to) {
            length = to;
        }

        void flipBit(int at, int bit) {
            bytes[at] ^= (byte) (1 << bit);
        }

        /** Returns the written bytes without a copy. Nothing is written after the snapshot is complete. */
        Bytes content() {
            return Bytes.wrap(bytes, 0, length);
        }

        private void reserve(int count) {
            if (length + count > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(length + count, bytes.length * 2));
            }
        }
    }
}
