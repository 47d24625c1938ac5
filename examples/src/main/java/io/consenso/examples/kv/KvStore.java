// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import io.consenso.examples.kv.KvCommand.SetMode;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The state machine: a map from byte strings to byte strings. Its commands return the same results as those of Redis.
 *
 * <p>Four rules for your own state machine:
 *
 * <ol>
 *   <li><b>Refuse a command with a reply.</b> Every replica returns the same "not an integer".
 *   <li><b>Store copies.</b> The payload of a command is a slice of a log entry. If you store the slice, the whole
 *       entry stays in memory.
 *   <li><b>Capture snapshots quickly.</b> {@link SnapshotMap} does it in constant time. It is written while further
 *       commands are applied.
 *   <li><b>Use the time of the log, not a clock.</b> Keys expire before the same command on every replica.
 * </ol>
 *
 * <p>The store also keeps a digest of its content, the sum of one hash for each pair, and the index of the last
 * command. Replicas with the same index must have the same digest.
 */
public final class KvStore implements StateMachine {
    /** The longest value in bytes. */
    static final int VALUE_BYTES_MAX = 4 << 20;

    private static final int SNAPSHOT_FORMAT = 1;
    private static final int FORMAT_WITH_EXPIRIES = 2;
    private static final Reply NOT_AN_INTEGER = Reply.error("value is not an integer or out of range");

    private final SnapshotMap map = new SnapshotMap();
    private final Expiries expiries = new Expiries();
    private long digest;
    private long lastIndex;
    private long nowMillis;

    @Override
    public Bytes apply(Command command) {
        lastIndex = command.index();
        nowMillis = command.timeMillis();
        while (expiries.nextMillis() <= nowMillis) {
            remove(expiries.nextKey());
        }
        return run(command.payload(), true).encode();
    }

    @Override
    public Bytes query(Bytes query) {
        return run(query, false).encode();
    }

    /** Returns when the next key expires. It stays until a command with this time arrives. Any thread. */
    long nextExpiryMillis() {
        return expiries.nextMillis();
    }

    private Reply run(Bytes encoded, boolean mayWrite) {
        KvCommand command;
        try {
            command = KvCommand.decode(encoded);
        } catch (IndexOutOfBoundsException e) {
            return Reply.error("not a command of this store");
        }
        if (!mayWrite && !command.op().isRead()) {
            return Reply.error("a query must not write");
        }
        return switch (command.op()) {
            case GET -> bulkOrNil(map.get(command.arg(0)));
            case EXISTS ->
                new Reply.Int(command.args().stream()
                        .filter(key -> map.get(key) != null)
                        .count());
            case STRLEN -> new Reply.Int(valueOrEmpty(command.arg(0)).length());
            case MGET ->
                new Reply.Array(command.args().stream()
                        .map(key -> bulkOrNil(map.get(key)))
                        .toList());
            case DBSIZE -> new Reply.Int(map.size());
            case DIGEST ->
                new Reply.Array(List.of(new Reply.Int(digest), new Reply.Int(lastIndex), new Reply.Int(map.size())));
            case KEYS -> scan(command.arg(0), 0, Long.MAX_VALUE).items().get(1);
            case SCAN ->
                scan(command.arg(0), command.arg(1).toLong(), command.arg(2).toLong());
            case SET -> set(command.args(), 0);
            case SET_EXPIRING ->
                set(
                        command.args().subList(1, command.args().size()),
                        command.arg(0).toLong());
            case EXPIRE -> expire(command.arg(0), command.arg(1).toLong());
            case PERSIST -> new Reply.Int(expiries.remove(command.arg(0)) ? 1 : 0);
            case TTL -> timeToLive(command.arg(0), command.arg(1).toLong());
            case TICK -> Reply.Status.OK;
            case SETNX -> setIfAbsent(command.arg(0), command.arg(1));
            case GETDEL -> bulkOrNil(remove(command.arg(0)));
            case DEL ->
                new Reply.Int(command.args().stream()
                        .filter(key -> remove(key) != null)
                        .count());
            case INCRBY -> increment(command.arg(0), command.arg(1).toLong());
            case APPEND -> append(command.arg(0), command.arg(1));
            case MSET -> setAll(command.args());
            case FLUSHALL -> flush();
        };
    }

    private Reply.Array scan(Bytes pattern, long cursor, long count) {
        List<Bytes> keys = new ArrayList<>();
        long next = map.scan(cursor, count, keys);
        List<Reply> found = keys.stream()
                .filter(new Glob(pattern)::matches)
                .<Reply>map(Reply.Bulk::new)
                .toList();
        return new Reply.Array(List.of(Reply.bulk(Long.toString(next)), new Reply.Array(found)));
    }

    private Reply expire(Bytes key, long millis) {
        if (map.get(key) == null) {
            return new Reply.Int(0);
        }
        if (millis > 0) {
            expiries.put(key, nowMillis + millis);
        } else {
            remove(key);
        }
        return new Reply.Int(1);
    }

    private Reply timeToLive(Bytes key, long unitMillis) {
        OptionalLong end = expiries.of(key);
        if (end.isEmpty()) {
            return new Reply.Int(map.get(key) == null ? -2 : -1);
        }
        return new Reply.Int((end.getAsLong() - nowMillis + unitMillis / 2) / unitMillis);
    }

    /** Sets a value and its time to live; 0 for none. */
    private void replace(Bytes key, Bytes value, long millis) {
        put(key, value);
        if (millis > 0) {
            expiries.put(key, nowMillis + millis);
        } else {
            expiries.remove(key);
        }
    }

    private Reply set(List<Bytes> args, long millis) {
        Bytes key = args.get(0);
        if (args.size() == 2) {
            replace(key, args.get(1), millis);
            return Reply.Status.OK;
        }
        SetMode mode = SetMode.decode(args.get(2));
        Bytes old = map.get(key);
        boolean sets = switch (mode.condition()) {
            case ALWAYS -> true;
            case ABSENT -> old == null;
            case PRESENT -> old != null;
            case EQUAL -> old != null && old.equals(args.get(3));
        };
        if (sets) {
            replace(key, args.get(1), millis);
        }
        if (mode.repliesOld()) {
            return bulkOrNil(old);
        }
        return sets ? Reply.Status.OK : Reply.Nil.NIL;
    }

    private Reply setIfAbsent(Bytes key, Bytes value) {
        if (map.get(key) != null) {
            return new Reply.Int(0);
        }
        put(key, value);
        return new Reply.Int(1);
    }

    private Reply increment(Bytes key, long by) {
        Bytes old = map.get(key);
        Long number = old == null ? Long.valueOf(0) : Decimal.parse(old);
        if (number == null) {
            return NOT_AN_INTEGER;
        }
        long sum = number + by;
        if (((number ^ sum) & (by ^ sum)) < 0) {
            return Reply.error("increment or decrement would overflow");
        }
        put(key, Bytes.ofUtf8(Long.toString(sum)));
        return new Reply.Int(sum);
    }

    private Reply append(Bytes key, Bytes tail) {
        Bytes old = valueOrEmpty(key);
        if (old.length() + tail.length() > VALUE_BYTES_MAX) {
            return Reply.error("string exceeds maximum allowed size (" + VALUE_BYTES_MAX + " bytes)");
        }
        put(key, Bytes.concat(List.of(old, tail)));
        return new Reply.Int(old.length() + tail.length());
    }

    private Reply setAll(List<Bytes> pairs) {
        for (int i = 0; i < pairs.size(); i += 2) {
            replace(pairs.get(i), pairs.get(i + 1), 0);
        }
        return Reply.Status.OK;
    }

    private Reply flush() {
        map.clear();
        expiries.clear();
        digest = 0;
        return Reply.Status.OK;
    }

    private Bytes valueOrEmpty(Bytes key) {
        Bytes value = map.get(key);
        return value == null ? Bytes.EMPTY : value;
    }

    private static Reply bulkOrNil(@Nullable Bytes value) {
        return value == null ? Reply.Nil.NIL : new Reply.Bulk(value);
    }

    private void put(Bytes key, Bytes value) {
        Bytes keyCopy = Bytes.wrap(key.toArray());
        Bytes valueCopy = Bytes.wrap(value.toArray());
        Bytes old = map.put(keyCopy, valueCopy);
        digest += Hash64.ofPair(key, value) - (old == null ? 0 : Hash64.ofPair(key, old));
    }

    private @Nullable Bytes remove(Bytes key) {
        Bytes old = map.remove(key);
        expiries.remove(key);
        digest -= old == null ? 0 : Hash64.ofPair(key, old);
        return old;
    }

    @Override
    public Snapshot snapshot() {
        SnapshotMap.Capture content = map.capture();
        SnapshotMap.Capture times = expiries.capture();
        long capturedDigest = digest;
        long capturedIndex = lastIndex;
        return stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            // Earlier builds can read the snapshot as long as no key expires.
            out.writeInt(times.size() == 0 ? SNAPSHOT_FORMAT : FORMAT_WITH_EXPIRIES);
            out.writeLong(capturedIndex);
            out.writeLong(capturedDigest);
            writePairs(out, content);
            if (times.size() > 0) {
                writePairs(out, times);
            }
            out.flush();
        };
    }

    @Override
    public void restore(InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        int format = in.readInt();
        if (format != SNAPSHOT_FORMAT && format != FORMAT_WITH_EXPIRIES) {
            throw new IOException("snapshot of format " + format + ", this store reads up to " + FORMAT_WITH_EXPIRIES);
        }
        flush();
        lastIndex = in.readLong();
        long expectedDigest = in.readLong();
        int size = in.readInt();
        for (int i = 0; i < size; i++) {
            put(readBytes(in), readBytes(in));
        }
        for (int left = format == FORMAT_WITH_EXPIRIES ? in.readInt() : 0; left > 0; left--) {
            expiries.put(readBytes(in), readBytes(in).toLong());
        }
        if (digest != expectedDigest) {
            throw new IOException("the content of the snapshot does not match its digest");
        }
    }

    private static void writePairs(DataOutputStream out, SnapshotMap.Capture pairs) throws IOException {
        out.writeInt(pairs.size());
        pairs.forEach((key, value) -> {
            writeBytes(out, key);
            writeBytes(out, value);
        });
    }

    private static void writeBytes(DataOutputStream out, Bytes bytes) throws IOException {
        out.writeInt(bytes.length());
        bytes.writeTo(out);
    }

    private static Bytes readBytes(DataInputStream in) throws IOException {
        byte[] array = new byte[in.readInt()];
        in.readFully(array);
        return Bytes.wrap(array);
    }
}
