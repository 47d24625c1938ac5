// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.batch;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException.Rejected;
import io.consenso.Effects;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.io.IOError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the first outcome of each idempotency key until it expires. The rows depend only on the log, except for the
 * texts of rejections. Both families are created by the first key. One thread uses it, between the writes of commands.
 *
 * <p>The constants decide about outcomes and rows, so all builds need the same.
 */
public final class IdempotencyKeys {
    /** By key: the number in the queue, the fingerprint of the command, the kind of the outcome, and its bytes. */
    private static final String OUTCOMES = "$idempotency-keys";

    /** By consecutive numbers: the time of expiry and the key. The key is missing if it was used again since. */
    private static final String QUEUE = "$idempotency-queue";

    public static final List<String> FAMILIES = List.of(OUTCOMES, QUEUE);

    private static final int KEY_BYTES_MAX = 1_024;
    private static final int REMOVALS_PER_COMMAND = 16;
    private static final int FINGERPRINT_BYTES = 16;
    private static final int KIND_OFFSET = Long.BYTES + FINGERPRINT_BYTES;
    private static final byte REPLY = 0;
    private static final byte REJECTION = 1;

    /** The command may succeed once the group has a higher version. */
    private static final Set<String> NOT_YET = Set.of("TOO_EARLY", "NO_INDEX");

    private final IndexedBatch batch;
    private final MessageDigest sha256;

    // The queue has the numbers from first to next - 1. Both are 0 if it is empty, as they would be after a restart.
    private long first;
    private long next;

    /** No key expires before this time. */
    private long firstExpiryMillis;

    /** The key of a command that is being applied for the first time. */
    public static final class NewKey {
        private final byte[] key;
        private final byte[] fingerprint;
        private final long expiryMillis;

        private NewKey(byte[] key, byte[] fingerprint, long expiryMillis) {
            this.key = key;
            this.fingerprint = fingerprint;
            this.expiryMillis = expiryMillis;
        }
    }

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

    public IdempotencyKeys(IndexedBatch batch) {
        this.batch = batch;
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        load();
    }

    /** Finds the ends of the queue. Call it after the rows were replaced. */
    public void load() {
        first = firstNumber(KeyRange.ALL).orElse(0L);
        next = firstNumber(KeyRange.ALL.descending()).orElse(-1L) + 1;
        firstExpiryMillis = Long.MIN_VALUE;
    }

    private Optional<Long> firstNumber(KeyRange range) {
        return batch.scan(QUEUE, range).findFirst().map(row -> leadingNumber(row.getKey()));
    }

    public boolean isEmpty() {
        return first == next;
    }

    /** Removes the oldest keys if they have expired, but only a few. Saves the batch. */
    public void removeExpired(long timeMillis) {
        for (int i = 0; i < REMOVALS_PER_COMMAND && !isEmpty() && firstExpiryMillis <= timeMillis; i++) {
            byte[] queued = queued(first);
            firstExpiryMillis = leadingNumber(queued);
            if (firstExpiryMillis <= timeMillis) {
                if (queued.length > Long.BYTES) {
                    batch.put(OUTCOMES, Arrays.copyOfRange(queued, Long.BYTES, queued.length), null);
                }
                batch.put(QUEUE, bytesOf(first++), null);
                batch.save();
                if (isEmpty()) {
                    first = 0;
                    next = 0;
                }
            }
        }
    }

    private byte[] queued(long number) {
        byte[] row = batch.get(QUEUE, bytesOf(number));
        if (row == null) {
            throw new IOError(new IOException("the queue of idempotency keys lacks the row " + number));
        }
        return row;
    }

    /**
     * Returns what remembers the outcome of this command, unless its key has one. Saves the batch.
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
        if (known != null) {
            long expiredMillis = leadingNumber(queued(leadingNumber(known)));
            if (expiredMillis > command.timeMillis()) {
                throw outcomeOf(known, fingerprint);
            }
            batch.put(OUTCOMES, key, null);
            batch.put(QUEUE, Arrays.copyOf(known, Long.BYTES), bytesOf(expiredMillis));
            batch.save();
        }
        long expiryMillis = command.timeMillis() + keptMillis;
        return new NewKey(key, fingerprint, expiryMillis < command.timeMillis() ? Long.MAX_VALUE : expiryMillis);
    }

    private static RuntimeException outcomeOf(byte[] row, byte[] fingerprint) {
        if (!Arrays.equals(row, Long.BYTES, KIND_OFFSET, fingerprint, 0, FINGERPRINT_BYTES)) {
            return new Rejected("IDEMPOTENCY_KEY_REUSED", "another command has had this idempotency key");
        }
        Bytes outcome = Bytes.wrap(row).slice(KIND_OFFSET + 1, row.length);
        return row[KIND_OFFSET] == REPLY ? new KnownReply(outcome) : new Rejected(outcome.toUtf8());
    }

    /**
     * Remembers a reply, and saves the batch. A rejected command adds nothing to the digest. So if only some replicas have
     * remembered a rejection, it is the number of this row that shows the difference.
     */
    public void rememberReply(NewKey key, Bytes reply, @Nullable Effects digest) {
        if (digest != null) {
            digest.digestRow(QUEUE, Bytes.ofLong(next), Bytes.wrap(queueRow(key)));
        }
        remember(key, REPLY, reply);
    }

    /** Remembers the rejection that the caller gets for an exception, unless it only says "not yet". Saves the batch. */
    public void rememberRejection(NewKey key, Exception thrown) {
        Rejected rejection = Rejected.by(thrown);
        if (rejection.code().filter(NOT_YET::contains).isEmpty()) {
            remember(key, REJECTION, Bytes.ofUtf8(String.valueOf(rejection.getMessage())));
        }
    }

    private void remember(NewKey key, byte kind, Bytes outcome) {
        ByteBuffer row = ByteBuffer.allocate(KIND_OFFSET + 1 + outcome.length());
        row.putLong(next).put(key.fingerprint).put(kind).put(outcome.asByteBuffer());
        batch.put(OUTCOMES, key.key, row.array());
        if (isEmpty()) {
            firstExpiryMillis = key.expiryMillis;
        }
        batch.put(QUEUE, bytesOf(next++), queueRow(key));
        batch.save();
    }

    private static byte[] queueRow(NewKey key) {
        return ByteBuffer.allocate(Long.BYTES + key.key.length)
                .putLong(key.expiryMillis)
                .put(key.key)
                .array();
    }

    /** Returns what replicas compare of a row of any family. Builds and JVMs may word a rejection differently. */
    public static byte[] comparablePart(String family, byte[] row) {
        return family.equals(OUTCOMES) && row[KIND_OFFSET] == REJECTION ? Arrays.copyOf(row, KIND_OFFSET + 1) : row;
    }

    private static long leadingNumber(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong();
    }

    private static byte[] bytesOf(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
