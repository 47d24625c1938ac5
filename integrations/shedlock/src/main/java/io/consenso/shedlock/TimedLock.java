// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import io.consenso.Bytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.UUID;

/** The latest grant of a name. After its holder has unlocked it, it may still last for {@code lockAtLeastFor}. */
record TimedLock(String name, UUID holder, boolean isUnlocked, long sinceMillis, long untilMillis) {
    static final Comparator<TimedLock> BY_END =
            Comparator.comparingLong(TimedLock::untilMillis).thenComparing(TimedLock::name);

    static TimedLock granted(LockCommand command, long nowMillis) {
        return new TimedLock(command.name(), command.holder(), false, nowMillis, plus(nowMillis, command.millis()));
    }

    TimedLock unlocked(long atLeastMillis, long nowMillis) {
        long endMillis = Math.min(untilMillis, Math.max(nowMillis, plus(sinceMillis, atLeastMillis)));
        return new TimedLock(name, holder, true, sinceMillis, endMillis);
    }

    private static long plus(long timeMillis, long millis) {
        long sum = timeMillis + millis;
        return sum < timeMillis ? Long.MAX_VALUE : sum;
    }

    boolean belongsTo(UUID caller) {
        return !isUnlocked && holder.equals(caller);
    }

    boolean hasEndedAt(long timeMillis) {
        return untilMillis <= timeMillis;
    }

    void writeTo(DataOutputStream out) throws IOException {
        Bytes text = Bytes.ofUtf8(name);
        out.writeShort(text.length());
        text.writeTo(out);
        out.writeLong(holder.getMostSignificantBits());
        out.writeLong(holder.getLeastSignificantBits());
        out.writeBoolean(isUnlocked);
        out.writeLong(sinceMillis);
        out.writeLong(untilMillis);
    }

    static TimedLock readFrom(DataInputStream in) throws IOException {
        byte[] text = new byte[in.readUnsignedShort()];
        in.readFully(text);
        String name = LockCommand.name(Bytes.wrap(text))
                .orElseThrow(() -> new IOException("a snapshot of ShedLock's locks contains an invalid name"));
        return new TimedLock(
                name, new UUID(in.readLong(), in.readLong()), in.readBoolean(), in.readLong(), in.readLong());
    }
}
