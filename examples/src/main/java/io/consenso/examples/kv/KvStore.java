// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import io.consenso.examples.kv.internal.store.ContentDigest;
import io.consenso.examples.kv.internal.store.Decimal;
import io.consenso.examples.kv.internal.store.Expiries;
import io.consenso.examples.kv.internal.store.Glob;
import io.consenso.examples.kv.internal.store.GrowingValues;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.KvCommand.ExpireIf;
import io.consenso.examples.kv.internal.store.KvCommand.Op;
import io.consenso.examples.kv.internal.store.KvCommand.SetMode;
import io.consenso.examples.kv.internal.store.LongestValue;
import io.consenso.examples.kv.internal.store.MemoryLimit;
import io.consenso.examples.kv.internal.store.Refusal;
import io.consenso.examples.kv.internal.store.Reply;
import io.consenso.examples.kv.internal.store.SnapshotMap;
import io.consenso.examples.kv.internal.store.SnapshotRoom;
import io.consenso.examples.kv.internal.store.StoreGauges;
import io.consenso.examples.kv.internal.store.Usage;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine: a map from byte strings to byte strings. Its commands return the same results as those of Redis.
 *
 * <p>Five rules for your own state machine:
 *
 * <ol>
 *   <li><b>Refuse a command with a reply.</b> Every replica returns the same "not an integer".
 *   <li><b>Store copies.</b> The payload of a command is a slice of a log entry. If you store the slice, the whole
 *       entry stays in memory.
 *   <li><b>Capture snapshots quickly.</b> {@link SnapshotMap} does it in constant time. It is written while further
 *       commands are applied.
 *   <li><b>Use the time of the log, not a clock.</b> Keys expire before the same command on every replica.
 *   <li><b>Bound the state and the replies.</b> Every replica holds them. The {@link MemoryLimit} is part of the state,
 *       because replicas that asked their own heaps would differ.
 * </ol>
 *
 * <p>The store also keeps a {@link ContentDigest} and the index of the last command. Replicas with
 * the same index must have the same digest.
 */
public final class KvStore implements StateMachine {
    /** The longest answer to a query. It may depend on the heap, because a query changes nothing. */
    static final long ANSWER_BYTES_MAX = Math.max(
            KvCommand.COMMAND_BYTES_MAX, Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 16));

    private static final int SNAPSHOT_FORMAT = 1;
    private static final int FORMAT_WITH_EXPIRIES = 2;
    private static final int FORMAT_WITH_LIMIT = 3;
    private static final Reply NOT_A_COMMAND = Reply.error("not a command of this store");
    private static final Reply NO_ROOM_IN_REPLY = Reply.longerThan(KvCommand.VALUE_BYTES_MAX);
    private static final Reply NOT_AN_INTEGER = Reply.error("value is not an integer or out of range");

    private final SnapshotMap map = new SnapshotMap();
    private final Expiries expiries = new Expiries();
    private final MemoryLimit limit = new MemoryLimit();
    private final LongestValue longest = new LongestValue();
    private final GrowingValues growing = new GrowingValues();
    private final ContentDigest digest = new ContentDigest();
    private final StoreGauges gauges = new StoreGauges(longest, expiries);
    private final SnapshotRoom room;
    private volatile int version = 1;
    private long lastIndex;
    private long nowMillis;

    /** Creates an empty store. */
    public KvStore() {
        this(Runtime.getRuntime().maxMemory());
    }

    KvStore(long heapBytes) {
        this(new SnapshotRoom(heapBytes));
    }

    KvStore(SnapshotRoom room) {
        this.room = room;
    }

    @Override
    public void versionRaised(int raised) {
        version = raised;
    }

    @Override
    public Bytes apply(Command command) {
        lastIndex = command.index();
        nowMillis = command.timeMillis();
        removeExpired();
        try {
            KvCommand decoded = KvCommand.decode(command.payload());
            // Until the version rises, a member with an earlier build may apply this command, too.
            return within(KvCommand.COMMAND_BYTES_MAX, decoded.op().version() <= version ? run(decoded) : NOT_A_COMMAND)
                    .encode();
        } catch (IndexOutOfBoundsException | IllegalArgumentException | IllegalStateException | ArithmeticException _) {
            return NOT_A_COMMAND.encode();
        } finally {
            gauges.publish(map, limit);
        }
    }

    @Override
    public Bytes query(Bytes query) {
        try {
            KvCommand decoded = KvCommand.decode(query);
            if (decoded.op() != Op.WITHIN) {
                return read(decoded).encode();
            }
            Reply answer = read(KvCommand.decode(decoded.arg(1)));
            long size = answer.size();
            return (size <= decoded.arg(0).toLong() ? answer : new Reply.TooLong(size)).encode();
        } catch (IndexOutOfBoundsException | IllegalStateException _) {
            return NOT_A_COMMAND.encode();
        }
    }

    /** Returns when the next key expires. It stays until a command with this time arrives. Any thread. */
    long nextExpiryMillis() {
        return expiries.nextMillis();
    }

    /** Returns a length that no value exceeds. Any thread. */
    long longestValueBytes() {
        return longest.bytes();
    }

    StoreGauges gauges() {
        return gauges;
    }

    /** Returns the version of the group. Any thread. */
    int version() {
        return version;
    }

    /** Any thread. */
    MemoryLimit.Setting limit() {
        return limit.setting();
    }

    private Reply read(KvCommand query) {
        return query.op().isRead() ? within(ANSWER_BYTES_MAX, run(query)) : Reply.error("a query must not write");
    }

    /** Refuses a long list before it is encoded. Until then, it only refers to the stored keys and values. */
    private static Reply within(long bytesMax, Reply reply) {
        return reply instanceof Reply.Array && reply.size() > bytesMax ? Reply.longerThan(bytesMax) : reply;
    }

    private Reply run(KvCommand command) {
        return limit.isExceeded() && command.has(Op::needsMemory) ? MemoryLimit.FULL : execute(command, false);
    }

    /** @param isAdmitted whether it is part of a transaction that began within the limit on the size */
    private Reply execute(KvCommand command, boolean isAdmitted) {
        return switch (command.op()) {
            case GET -> bulkOrNil(map.get(command.arg(0)));
            case EXISTS ->
                new Reply.Int(command.args().stream()
                        .filter(key -> map.get(key) != null)
                        .count());
            case STRLEN -> new Reply.Int(valueOrEmpty(command.arg(0)).length());
            case MGET -> getAll(command.args());
            case DBSIZE -> new Reply.Int(map.size());
            case DIGEST ->
                new Reply.Array(
                        List.of(new Reply.Int(digest.sum()), new Reply.Int(lastIndex), new Reply.Int(map.size())));
            case USAGE -> usage().toReply();
            case WITHIN -> NOT_A_COMMAND;
            case KEYS -> keys(command.arg(0));
            case SCAN ->
                scan(command.arg(0), command.arg(1).toLong(), command.arg(2).toLong());
            case SET -> set(command.args(), OptionalLong.empty());
            case SET_KEEPING_TTL -> set(command.args(), expiries.of(command.key()));
            case SET_EXPIRING ->
                setFor(
                        command.arg(0).toLong(),
                        command.args().subList(1, command.args().size()));
            case SET_UNTIL ->
                setUntil(
                        command.arg(0).toLong(),
                        command.args().subList(1, command.args().size()));
            case TRANSACTION ->
                command.args().size() > KvCommand.STEPS_MAX ? NOT_A_COMMAND : executeAll(command.steps());
            case EXPIRE -> expire(command.arg(0), command.arg(1).toLong(), 0, isAdmitted);
            case EXPIRE_IF ->
                expire(command.arg(0), command.arg(1).toLong(), command.arg(2).get(0), isAdmitted);
            case PERSIST -> new Reply.Int(persist(command.arg(0)) ? 1 : 0);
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
            case LIMIT -> setLimit(limit::set, command);
            case LIMIT_BY_OPTION -> setLimit(limit::setByOption, command);
            case LIMIT_BY_DEFAULT -> setLimit(limit::setByDefault, command);
        };
    }

    /** As in Redis, a command that fails does not stop the others, and neither does the limit on the size. */
    private Reply executeAll(List<KvCommand> steps) {
        if (!steps.stream().allMatch(step -> step.op().canBeStep() && step.op().version() <= version)) {
            return NOT_A_COMMAND;
        }
        List<Reply> replies = new ArrayList<>();
        boolean isAdmitted = !limit.isExceeded();
        long roomBytes = KvCommand.VALUE_BYTES_MAX;
        for (KvCommand step : steps) {
            Reply reply = executeWithin(roomBytes, step, isAdmitted);
            roomBytes -= reply.size() - Reply.FRAMING_BYTES;
            replies.add(reply);
        }
        return new Reply.Array(replies);
    }

    /** Refuses a write before it runs if the reply has no room for the old value, which would otherwise be lost. */
    private Reply executeWithin(long roomBytes, KvCommand step, boolean isAdmitted) {
        try {
            if (!step.op().isRead()
                    && step.valuesInReply() > 0
                    && valueOrEmpty(step.key()).length() > roomBytes) {
                return NO_ROOM_IN_REPLY;
            }
            Reply reply = execute(step, isAdmitted);
            return reply.size() - Reply.FRAMING_BYTES > roomBytes ? NO_ROOM_IN_REPLY : reply;
        } catch (IndexOutOfBoundsException | IllegalArgumentException | IllegalStateException | ArithmeticException _) {
            return NOT_A_COMMAND;
        }
    }

    private static Reply setLimit(LongConsumer setter, KvCommand command) {
        setter.accept(command.arg(0).toLong());
        return Reply.Status.OK;
    }

    private Usage usage() {
        long bytesMax = limit.setting().bytes().orElse(0);
        return new Usage(digest.sum(), lastIndex, map.size(), expiries.size(), limit.usedBytes(), bytesMax);
    }

    private Reply getAll(List<Bytes> keys) {
        if (keys.size() > KvCommand.WORDS_MAX) {
            return NOT_A_COMMAND;
        }
        return new Reply.Array(keys.stream().map(key -> bulkOrNil(map.get(key))).toList());
    }

    private Reply keys(Bytes pattern) {
        Reply page = scan(pattern, 0, Long.MAX_VALUE);
        return page instanceof Reply.Array array ? array.items().get(1) : page;
    }

    private Reply scan(Bytes pattern, long cursor, long count) {
        List<Bytes> keys = new ArrayList<>();
        long next = map.scan(cursor, count, keys);
        Glob glob = new Glob(pattern);
        List<Reply> found = new ArrayList<>();
        try {
            for (Bytes key : keys) {
                if (glob.matches(key)) {
                    found.add(new Reply.Bulk(key));
                }
            }
        } catch (Refusal tooSlow) {
            return tooSlow.reply();
        }
        return new Reply.Array(List.of(Reply.bulk(Long.toString(next)), new Reply.Array(found)));
    }

    private Reply expire(Bytes key, long millis, int conditions, boolean isAdmitted) {
        OptionalLong old = expiries.of(key);
        if (map.get(key) == null || !ExpireIf.allow(conditions, old, nowMillis + millis)) {
            return new Reply.Int(0);
        }
        if (millis <= 0) {
            remove(key);
        } else if (isAdmitted || old.isPresent() || limit.admitsExpiry(key)) {
            expireAt(key, nowMillis + millis);
        } else {
            return MemoryLimit.FULL;
        }
        return new Reply.Int(1);
    }

    private void removeExpired() {
        while (expiries.nextMillis() <= nowMillis) {
            remove(expiries.nextKey());
        }
    }

    private void expireAt(Bytes key, long millis) {
        awaitRoom();
        if (!expiries.put(key, millis)) {
            limit.count(MemoryLimit.ofExpiry(key));
        }
    }

    /** Returns whether the key had a time to live. */
    private boolean persist(Bytes key) {
        boolean hadTime = expiries.remove(key);
        if (hadTime) {
            limit.count(-MemoryLimit.ofExpiry(key));
        }
        return hadTime;
    }

    private Reply timeToLive(Bytes key, long unitMillis) {
        OptionalLong end = expiries.of(key);
        if (end.isEmpty()) {
            return new Reply.Int(map.get(key) == null ? -2 : -1);
        }
        return new Reply.Int((end.getAsLong() - nowMillis + unitMillis / 2) / unitMillis);
    }

    /** Sets a value and the time at which it expires. */
    private void replace(Bytes key, Bytes value, OptionalLong endMillis) {
        put(key, value);
        if (endMillis.isPresent()) {
            expireAt(key, endMillis.getAsLong());
        } else {
            persist(key);
        }
    }

    private Reply setFor(long millis, List<Bytes> args) {
        return set(args, millis > 0 ? OptionalLong.of(nowMillis + millis) : OptionalLong.empty());
    }

    private Reply setUntil(long endMillis, List<Bytes> args) {
        Reply reply = set(args, OptionalLong.of(endMillis));
        removeExpired();
        return reply;
    }

    private Reply set(List<Bytes> args, OptionalLong endMillis) {
        Bytes key = args.get(0);
        if (args.size() == 2) {
            replace(key, args.get(1), endMillis);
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
            replace(key, args.get(1), endMillis);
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
        if (old.length() + tail.length() > KvCommand.VALUE_BYTES_MAX) {
            return Reply.error("string exceeds maximum allowed size (" + KvCommand.VALUE_BYTES_MAX + " bytes)");
        }
        Bytes value = growing.append(old, tail);
        digest.addExtended(key, value, old);
        store(key, value);
        return new Reply.Int(value.length());
    }

    private Reply setAll(List<Bytes> pairs) {
        for (int i = 0; i < pairs.size(); i += 2) {
            replace(pairs.get(i), pairs.get(i + 1), OptionalLong.empty());
        }
        return Reply.Status.OK;
    }

    private Reply flush() {
        map.clear();
        expiries.clear();
        longest.clear();
        growing.clear();
        limit.count(-limit.usedBytes());
        digest.clear();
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
        Bytes copy = Bytes.wrap(value.toArray());
        digest.add(key, copy);
        store(key, copy);
    }

    /** Stores a value that the digest already has. */
    private void store(Bytes key, Bytes value) {
        awaitRoom();
        Bytes old = map.put(Bytes.wrap(key.toArray()), value);
        limit.count(MemoryLimit.ofPair(key, value));
        longest.add(value.length());
        uncount(key, old);
    }

    private void awaitRoom() {
        room.await(limit.usedBytes(), map.keptBytes() + expiries.keptBytes());
    }

    private @Nullable Bytes remove(Bytes key) {
        Bytes old = map.remove(key);
        persist(key);
        uncount(key, old);
        return old;
    }

    private void uncount(Bytes key, @Nullable Bytes old) {
        if (old != null) {
            digest.remove(key, old);
            limit.count(-MemoryLimit.ofPair(key, old));
            longest.remove(old.length());
            growing.remove(old);
        }
    }

    @Override
    public Snapshot snapshot() {
        SnapshotMap.Capture content = map.capture();
        SnapshotMap.Capture times = expiries.capture();
        MemoryLimit.Setting setting = limit.setting();
        long capturedDigest = digest.sum();
        long capturedIndex = lastIndex;
        // The oldest format that holds the state, for earlier builds. Only a group of version 2 can have a limit.
        int format = setting.bytes().isPresent()
                ? FORMAT_WITH_LIMIT
                : times.size() > 0 ? FORMAT_WITH_EXPIRIES : SNAPSHOT_FORMAT;
        Snapshot state = stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            out.writeInt(format);
            out.writeLong(capturedIndex);
            out.writeLong(capturedDigest);
            writePairs(out, content);
            if (format >= FORMAT_WITH_EXPIRIES) {
                writePairs(out, times);
            }
            if (format >= FORMAT_WITH_LIMIT) {
                setting.writeTo(out);
            }
            out.flush();
        };
        return room.track(state, content, times);
    }

    @Override
    public void restore(InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        int format = in.readInt();
        if (format < SNAPSHOT_FORMAT || format > FORMAT_WITH_LIMIT) {
            throw new IOException("snapshot of format " + format + ", this store reads up to " + FORMAT_WITH_LIMIT);
        }
        flush();
        lastIndex = in.readLong();
        long expectedDigest = in.readLong();
        int size = in.readInt();
        for (int i = 0; i < size; i++) {
            put(readBytes(in), readBytes(in));
        }
        for (int left = format >= FORMAT_WITH_EXPIRIES ? in.readInt() : 0; left > 0; left--) {
            Bytes key = readBytes(in);
            if (in.readInt() != Long.BYTES) {
                throw new IOException("the snapshot has an invalid time");
            }
            expireAt(key, in.readLong());
        }
        limit.restore(format >= FORMAT_WITH_LIMIT ? MemoryLimit.Setting.readFrom(in) : MemoryLimit.Setting.NONE);
        gauges.publish(map, limit);
        if (digest.sum() != expectedDigest) {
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
        int length = in.readInt();
        if (length < 0 || length > KvCommand.COMMAND_BYTES_MAX) {
            throw new IOException("the snapshot has a key or value of " + length + " bytes");
        }
        byte[] array = new byte[length];
        in.readFully(array);
        return Bytes.wrap(array);
    }
}
