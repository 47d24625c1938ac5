// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.batch;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException.Rejected;
import io.consenso.Effects;
import io.consenso.internal.disk.ExpiringKeys;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the first outcome of each idempotency key until it expires. The rows depend only on the log, except for the
 * texts of rejections. One thread uses it, between the writes of commands.
 *
 * <p>Each key is also in one of two queues. Until the replica calls {@link #orderByExpiry}, new keys enter the {@link
 * InsertionQueue}, and each command removes a few expired ones. Afterwards they enter the {@link ExpiryQueue}, and each
 * entry of the log removes expired keys and moves some from the former queue.
 *
 * <p>The constants decide about outcomes and rows, so all builds need the same.
 */
public final class IdempotencyKeys implements ExpiringKeys {
    /**
     * By key: its place, the fingerprint of the command, the kind of the outcome, and the bytes of that. The place is the
     * number that the key got in the {@link InsertionQueue}, or else the time of expiry with all bits inverted, which is negative.
     */
    public static final String OUTCOMES = "$idempotency-keys";

    public static final List<String> FAMILIES = List.of(OUTCOMES, InsertionQueue.FAMILY, ExpiryQueue.FAMILY);

    private static final int KEY_BYTES_MAX = 1_024;
    private static final int REMOVALS_PER_COMMAND = 16;

    /** How many keys an entry with commands removes. It removes two more for each key that it adds. */
    private static final int AWAITED_STEP_KEYS = 64;

    /** How many keys an entry without commands removes, and one step of a search checks. */
    private static final int STEP_KEYS = 1_000;

    private static final int FINGERPRINT_BYTES = 16;
    private static final int KIND_OFFSET = Long.BYTES + FINGERPRINT_BYTES;
    private static final byte REPLY = 0;
    private static final byte REJECTION = 1;

    /** The command may succeed once the group has a higher version. */
    private static final Set<String> NOT_YET = Set.of("TOO_EARLY", "NO_INDEX");

    private final StateDatabase database;
    private final IndexedBatch batch;
    private final InsertionQueue inserted;
    private final ExpiryQueue expiring;
    private final MessageDigest sha256;
    private final List<NewKey> undigested = new ArrayList<>();
    private boolean isOrderedByExpiry;
    private int newKeysOfEntry;
    private long removals;

    /** The key of a command that is being applied for the first time. */
    public static final class NewKey {
        private final byte[] key;
        private final byte[] fingerprint;
        private final long expiryMillis;

        /** An earlier use of the key, which has expired but is not removed yet. */
        private final @Nullable Use expired;

        private NewKey(byte[] key, byte[] fingerprint, long expiryMillis, @Nullable Use expired) {
            this.key = key;
            this.fingerprint = fingerprint;
            this.expiryMillis = expiryMillis;
            this.expired = expired;
        }
    }

    /** When a stored key expires, and how to take it out of its queue. */
    private record Use(long expiryMillis, Runnable dequeue) {}

    /** Ends a repeated command. It passes the stored bytes around the codec, which may have changed since. */
    public static final class KnownReply extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient Bytes reply;

        private KnownReply(Bytes reply) {
            super(null, null, false, false);
            this.reply = reply;
        }

        public Bytes reply() {
            return reply;
        }
    }

    public IdempotencyKeys(StateDatabase database, IndexedBatch batch) {
        this.database = database;
        this.batch = batch;
        inserted = new InsertionQueue(batch);
        expiring = new ExpiryQueue(batch);
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        load();
    }

    /** Finds the ends of the queues. Call it after the rows were replaced. */
    public void load() {
        inserted.load();
        expiring.load();
    }

    @Override
    public boolean isEmpty() {
        return inserted.isEmpty() && expiring.isEmpty();
    }

    @Override
    public void orderByExpiry() {
        isOrderedByExpiry = true;
    }

    /** Removes a few expired keys, unless the replica does that. Saves the batch. */
    public void beforeCommand(long timeMillis) {
        if (!isOrderedByExpiry) {
            takeInserted(timeMillis, timeMillis, REMOVALS_PER_COMMAND);
        }
    }

    /** Takes the first keys out of the {@link InsertionQueue}, while they expire by {@code untilMillis}. */
    private void takeInserted(long timeMillis, long untilMillis, int countMax) {
        for (int count = 0; count < countMax; count++) {
            InsertionQueue.Queued head = inserted.poll(untilMillis);
            if (head == null) {
                return;
            } else if (head.key.length > 0 && head.expiryMillis <= timeMillis) {
                batch.put(OUTCOMES, head.key, null);
            } else if (head.key.length > 0) {
                expiring.add(head.expiryMillis, head.key, true);
            }
            removals++;
            batch.save();
        }
    }

    @Override
    public void removeExpired(long timeMillis, boolean isAwaited) {
        int newKeys = newKeysOfEntry;
        newKeysOfEntry = 0;
        if (dueMillis() > timeMillis) {
            return;
        }
        // Two for each new key, so that a backlog shrinks under any load.
        int countMax = (isAwaited ? AWAITED_STEP_KEYS : STEP_KEYS) + 2 * newKeys;
        takeInserted(timeMillis, Long.MAX_VALUE, countMax);
        expiring.removeExpired(timeMillis, countMax, key -> {
            batch.put(OUTCOMES, key, null);
            removals++;
        });
        batch.save();
        if (!isAwaited) {
            // In an idle group, the deletions would stay in the heap, where they free no space.
            FAMILIES.forEach(batch::write);
        }
    }

    @Override
    public long dueMillis() {
        return inserted.isEmpty() ? expiring.firstMillis() : Long.MIN_VALUE;
    }

    @Override
    public boolean hasRoomForDeletions() {
        return database.canCompact();
    }

    @Override
    public Search searchExpired(long timeMillis) {
        return new Search() {
            // No row of the InsertionQueue below this number has an expired key.
            private long number;

            @Override
            public boolean isClear() {
                number = Math.max(number, inserted.first());
                for (int count = 0; number < inserted.next(); count++, number++) {
                    InsertionQueue.Queued row = inserted.get(number);
                    if (count == STEP_KEYS || (row.key.length > 0 && row.expiryMillis <= timeMillis)) {
                        return false;
                    }
                }
                return expiring.firstMillis() > timeMillis;
            }

            @Override
            public long progress() {
                return number + removals;
            }
        };
    }

    /**
     * Returns what remembers the outcome of this command, unless its key has one.
     *
     * @throws KnownReply if the command has had a reply
     * @throws Rejected if the command has been rejected, if another command has had the key, or if the key is invalid
     */
    public NewKey requireNew(String name, Command command, Duration retention) {
        byte[] key = name.getBytes(StandardCharsets.UTF_8);
        if (key.length == 0 || key.length > KEY_BYTES_MAX) {
            throw new Rejected(
                    "BAD_IDEMPOTENCY_KEY",
                    "an idempotency key has 1 to " + KEY_BYTES_MAX + " bytes, but this one has " + key.length);
        }
        long keptMillis = TimeUnit.MILLISECONDS.convert(retention);
        if (keptMillis <= 0) {
            throw new IllegalArgumentException("the retention of idempotency keys must be positive: " + retention);
        }
        sha256.update(command.payload().asByteBuffer());
        byte[] fingerprint = Arrays.copyOf(sha256.digest(), FINGERPRINT_BYTES);
        byte[] known = batch.get(OUTCOMES, key);
        Use earlier = null;
        if (known != null) {
            earlier = useOf(key, ByteBuffer.wrap(known).getLong());
            if (earlier.expiryMillis() > command.timeMillis()) {
                throw outcomeOf(known, fingerprint);
            }
        }
        long expiryMillis = command.timeMillis() + keptMillis;
        var added = new NewKey(
                key, fingerprint, expiryMillis < command.timeMillis() ? Long.MAX_VALUE : expiryMillis, earlier);
        if (earlier != null && !isOrderedByExpiry) {
            // Members with release 0.7 remove the earlier use now, even if the command is then not remembered.
            earlier.dequeue().run();
            batch.put(OUTCOMES, key, null);
            batch.save();
        }
        return added;
    }

    private Use useOf(byte[] key, long place) {
        OptionalLong ordered = place < 0 ? OptionalLong.of(~place) : expiring.expiryOfMoved(key);
        if (ordered.isPresent()) {
            return new Use(ordered.getAsLong(), () -> expiring.remove(ordered.getAsLong(), key, place >= 0));
        }
        long expiryMillis = inserted.get(place).expiryMillis;
        return new Use(expiryMillis, () -> inserted.clearKey(place, expiryMillis));
    }

    private static RuntimeException outcomeOf(byte[] row, byte[] fingerprint) {
        if (!Arrays.equals(row, Long.BYTES, KIND_OFFSET, fingerprint, 0, FINGERPRINT_BYTES)) {
            return new Rejected("IDEMPOTENCY_KEY_REUSED", "another command has had this idempotency key");
        }
        Bytes outcome = Bytes.wrap(row).slice(KIND_OFFSET + 1, row.length);
        return row[KIND_OFFSET] == REPLY ? new KnownReply(outcome) : new Rejected(outcome.toUtf8());
    }

    /**
     * Remembers a reply, and saves the batch.
     *
     * @param digest null if the replicas do not compare their writes
     */
    public void rememberReply(NewKey key, Bytes reply, @Nullable Effects digest) {
        remember(key, REPLY, reply, digest);
    }

    /** Remembers the rejection that the caller gets for an exception, unless it only says "not yet". Saves the batch. */
    public void rememberRejection(NewKey key, Exception thrown, @Nullable Effects digest) {
        Rejected rejection = Rejected.by(thrown);
        if (rejection.code().filter(NOT_YET::contains).isEmpty()) {
            remember(key, REJECTION, Bytes.ofUtf8(String.valueOf(rejection.getMessage())), digest);
        }
    }

    private void remember(NewKey key, byte kind, Bytes outcome, @Nullable Effects digest) {
        long place = isOrderedByExpiry ? ~key.expiryMillis : inserted.next();
        ByteBuffer row = ByteBuffer.allocate(KIND_OFFSET + 1 + outcome.length());
        row.putLong(place).put(key.fingerprint).put(kind).put(outcome.asByteBuffer());
        batch.put(OUTCOMES, key.key, row.array());
        if (isOrderedByExpiry) {
            // The expired use goes here, and not when it is found. A former build that cannot decode the command never
            // finds it. If the new build says TOO_EARLY, neither build remembers the command, and both must keep the
            // same rows.
            if (key.expired != null) {
                key.expired.dequeue().run();
            }
            expiring.add(key.expiryMillis, key.key, false);
            newKeysOfEntry++;
            if (digest != null) {
                // Not through the effects, because the replica discards those of a rejected command.
                undigested.add(key);
            }
        } else {
            byte[] queued = inserted.add(key.expiryMillis, key.key);
            if (digest != null && kind == REPLY) {
                digest.digestRow(InsertionQueue.FAMILY, Bytes.ofLong(place), Bytes.wrap(queued));
            }
        }
        batch.save();
    }

    @Override
    public void digestNew(Digest digest) {
        for (int i = 0; i < undigested.size(); i++) {
            NewKey key = undigested.get(i);
            digest.row(OUTCOMES, Bytes.wrap(key.key), Bytes.ofLong(key.expiryMillis));
        }
        undigested.clear();
    }

    /** Returns what replicas compare of a row of any family. Builds and JVMs may word a rejection differently. */
    public static byte[] comparablePart(String family, byte[] row) {
        return family.equals(OUTCOMES) && row[KIND_OFFSET] == REJECTION ? Arrays.copyOf(row, KIND_OFFSET + 1) : row;
    }
}
