// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import io.consenso.internal.calls.Leases;
import io.consenso.shedlock.LockReply.Outcome;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Stores the locks of a {@link ConsensoLockProvider}. Give each replica of the group a new one.
 *
 * <p>Locks end by {@linkplain Command#timeMillis log time}, which follows the wall clocks of most voters.
 * If they jump ahead, locks end early by the difference. If they go back, log time stands still and no lock ends by time
 * until they have caught up.
 *
 * <p>A group holds at most 100,000 locks at once. It forgets a lock with the first command a minute after its end.
 */
public final class ShedLockMachine implements StateMachine {
    static final int LOCKS_MAX = 100_000;

    /** An ended lock shows that a request is late. This is much longer than a caller waits for its reply. */
    static final long REMEMBERED_MILLIS = 60_000;

    private static final int FORMAT = 1;

    private final Map<String, TimedLock> byName = new HashMap<>();
    private final TreeSet<TimedLock> byEnd = new TreeSet<>(TimedLock.BY_END);

    /** Creates a state without locks. */
    public ShedLockMachine() {}

    /** Tells the replica that it renews leases, so that no callback holds up an extension. */
    @Override
    public <T> Optional<T> feature(Class<T> type) {
        return type == Leases.class ? Optional.of(type.cast(Leases.FEATURE)) : StateMachine.super.feature(type);
    }

    @Override
    public Bytes apply(Command command) {
        Leases.declare();
        long now = command.timeMillis();
        return LockCommand.decode(command.payload())
                .map(decoded -> apply(decoded, now))
                .orElseGet(() -> new LockReply(Outcome.MALFORMED, now, 0))
                .encode();
    }

    private LockReply apply(LockCommand command, long now) {
        while (!byEnd.isEmpty() && byEnd.first().hasEndedAt(now - REMEMBERED_MILLIS)) {
            forgetFirst();
        }
        TimedLock latest = byName.get(command.name());
        Outcome outcome =
                command.verb() == LockCommand.Verb.LOCK ? lock(command, latest, now) : change(command, latest, now);
        return new LockReply(outcome, now, untilMillis(command.name()));
    }

    /** A holder may repeat its request, even after the end of its lock, as long as nobody else has had the lock. */
    private Outcome lock(LockCommand command, @Nullable TimedLock latest, long now) {
        if (latest != null && !latest.belongsTo(command.holder())) {
            if (!latest.hasEndedAt(now)) {
                return Outcome.BUSY;
            }
            if (!latest.hasEndedAt(command.askedAtMillis())) {
                return Outcome.LATE;
            }
        }
        if (latest == null && byName.size() >= LOCKS_MAX) {
            if (!byEnd.first().hasEndedAt(now)) {
                return Outcome.FULL;
            }
            forgetFirst();
        }
        put(TimedLock.granted(command, now));
        return Outcome.DONE;
    }

    private Outcome change(LockCommand command, @Nullable TimedLock latest, long now) {
        if (latest == null || !latest.belongsTo(command.holder()) || latest.hasEndedAt(now)) {
            return Outcome.ENDED;
        }
        boolean isExtension = command.verb() == LockCommand.Verb.EXTEND;
        put(isExtension ? TimedLock.granted(command, now) : latest.unlocked(command.millis(), now));
        return Outcome.DONE;
    }

    private void put(TimedLock lock) {
        TimedLock replaced = byName.put(lock.name(), lock);
        if (replaced != null) {
            byEnd.remove(replaced);
        }
        byEnd.add(lock);
    }

    private void forgetFirst() {
        TimedLock first = byEnd.first();
        byEnd.remove(first);
        byName.remove(first.name());
    }

    private long untilMillis(String name) {
        TimedLock lock = byName.get(name);
        return lock == null ? 0 : lock.untilMillis();
    }

    /**
     * Takes the name of a lock in UTF-8, and returns the log time at which it ends or has ended, as {@link Bytes#ofLong}.
     * Returns 0 for an unknown name.
     */
    @Override
    public Bytes query(Bytes query) {
        return Bytes.ofLong(LockCommand.name(query).map(this::untilMillis).orElse(0L));
    }

    @Override
    public Snapshot snapshot() {
        List<TimedLock> locks = List.copyOf(byEnd);
        return stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            out.writeInt(FORMAT);
            out.writeInt(locks.size());
            for (TimedLock lock : locks) {
                lock.writeTo(out);
            }
            out.flush();
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        Leases.declare();
        try {
            read(new DataInputStream(in));
        } catch (EOFException e) {
            throw new IOException("a snapshot of ShedLock's locks is truncated", e);
        }
    }

    private void read(DataInputStream in) throws IOException {
        int format = in.readInt();
        if (format != FORMAT) {
            throw new IOException("this build reads format " + FORMAT + " of ShedLock's locks, but the snapshot has "
                    + format + "; a newer build or another state machine has written it");
        }
        int count = in.readInt();
        if (count < 0 || count > LOCKS_MAX) {
            throw new IOException("a snapshot of ShedLock's locks cannot contain " + count + " of them");
        }
        byName.clear();
        byEnd.clear();
        for (int i = 0; i < count; i++) {
            put(TimedLock.readFrom(in));
        }
    }
}
