// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import io.consenso.examples.kv.internal.store.Decimal;
import io.consenso.examples.kv.internal.store.Glob;
import io.consenso.examples.kv.internal.store.Keyspace;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.KvCommand.ExpireIf;
import io.consenso.examples.kv.internal.store.KvCommand.Op;
import io.consenso.examples.kv.internal.store.KvCommand.SetMode;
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
 *   <li><b>Use the time of the log, not a clock.</b> Keys expire before the same command on every replica. The
 *       {@link Keyspace} hides them at once, and frees their memory in small steps.
 *   <li><b>Bound the state and the replies.</b> Every replica holds them. The {@link MemoryLimit} is part of the state,
 *       because replicas that asked their own heaps would differ.
 * </ol>
 *
 * <p>The store also keeps a digest of its content and the index of the last command. Replicas with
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

    /** The size of the expired keys that a tick removes from the heap. That is about 400 small ones. */
    private static final long TICK_REMOVES_BYTES = 128 << 10;

    /** What other commands remove. It is small, because a log entry can have thousands of them. */
    private static final long COMMAND_REMOVES_BYTES = 1 << 10;

    private final Keyspace keys;
    private final MemoryLimit limit = new MemoryLimit();
    private final SnapshotRoom room;
    private volatile int version = 1;
    private long lastIndex;

    /** Creates an empty store. */
    public KvStore() {
        this(Runtime.getRuntime().maxMemory());
    }

    KvStore(long heapBytes) {
        this(new SnapshotRoom(heapBytes));
    }

    KvStore(SnapshotRoom room) {
        this.room = room;
        keys = new Keyspace(room);
    }

    @Override
    public void versionRaised(int raised) {
        version = raised;
    }

    @Override
    public Bytes apply(Command command) {
        lastIndex = command.index();
        keys.setTime(command.timeMillis());
        long heapBytes = keys.heapBytes();
        try {
            KvCommand decoded = KvCommand.decode(command.payload());
            if (decoded.op() == Op.SCAN) {
                // The server sends a scan only as a query. In the log, its cursor must not depend on the heap.
                keys.removeExpired(Long.MAX_VALUE);
            }
            // Until the version rises, a member with an earlier build may apply this command, too.
            return within(KvCommand.COMMAND_BYTES_MAX, decoded.op().version() <= version ? run(decoded) : NOT_A_COMMAND)
                    .encode();
        } catch (IndexOutOfBoundsException | IllegalArgumentException | IllegalStateException | ArithmeticException _) {
            return NOT_A_COMMAND.encode();
        } finally {
            // The limit does not count expired keys, so a command must free as much of them as it has added.
            keys.removeExpired(COMMAND_REMOVES_BYTES + Math.max(0, keys.heapBytes() - heapBytes));
            keys.publish();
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

    /** Returns a length that no value exceeds. Any thread. */
    long longestValueBytes() {
        return keys.gauges().longestValueBytes();
    }

    StoreGauges gauges() {
        return keys.gauges();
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
        return isFull() && command.has(Op::needsMemory) ? MemoryLimit.FULL : execute(command, false);
    }

    private boolean isFull() {
        return limit.isExceededBy(keys.usedBytes());
    }

    /** @param isAdmitted whether it is part of a transaction that began within the limit on the size */
    private Reply execute(KvCommand command, boolean isAdmitted) {
        return switch (command.op()) {
            case GET -> bulkOrNil(keys.get(command.arg(0)));
            case EXISTS ->
                new Reply.Int(command.args().stream()
                        .filter(key -> keys.get(key) != null)
                        .count());
            case STRLEN -> new Reply.Int(keys.getOrEmpty(command.arg(0)).length());
            case MGET -> getAll(command.args());
            case DBSIZE -> new Reply.Int(keys.size());
            case DIGEST ->
                new Reply.Array(
                        List.of(new Reply.Int(keys.digest()), new Reply.Int(lastIndex), new Reply.Int(keys.size())));
            case USAGE -> usage().toReply();
            case WITHIN -> NOT_A_COMMAND;
            case KEYS -> keys(command.arg(0));
            case SCAN ->
                scan(command.arg(0), command.arg(1).toLong(), command.arg(2).toLong());
            case SET -> set(command.args(), OptionalLong.empty());
            case SET_KEEPING_TTL -> set(command.args(), keys.endOf(command.key()));
            case SET_EXPIRING ->
                setFor(
                        command.arg(0).toLong(),
                        command.args().subList(1, command.args().size()));
            case SET_UNTIL ->
                set(
                        command.args().subList(1, command.args().size()),
                        OptionalLong.of(command.arg(0).toLong()));
            case TRANSACTION ->
                command.args().size() > KvCommand.STEPS_MAX ? NOT_A_COMMAND : executeAll(command.steps());
            case EXPIRE -> expire(command.arg(0), command.arg(1).toLong(), 0, isAdmitted);
            case EXPIRE_IF ->
                expire(command.arg(0), command.arg(1).toLong(), command.arg(2).get(0), isAdmitted);
            case PERSIST -> new Reply.Int(keys.persist(command.arg(0)) ? 1 : 0);
            case TTL -> timeToLive(command.arg(0), command.arg(1).toLong());
            case TICK -> tick();
            case SETNX -> setIfAbsent(command.arg(0), command.arg(1));
            case GETDEL -> bulkOrNil(keys.remove(command.arg(0)));
            case DEL ->
                new Reply.Int(command.args().stream()
                        .filter(key -> keys.remove(key) != null)
                        .count());
            case INCRBY -> increment(command.arg(0), command.arg(1).toLong());
            case APPEND -> append(command.arg(0), command.arg(1));
            case MSET -> setAll(command.args());
            case FLUSHALL -> flush();
            case LIMIT -> setLimit(limit::set, command);
            case LIMIT_BY_OPTION -> setLimit(limit::setByOption, command);
            case LIMIT_BY_DEFAULT -> setLimit(bytes -> limit.setByDefault(bytes, keys.usedBytes()), command);
        };
    }

    /** As in Redis, a command that fails does not stop the others, and neither does the limit on the size. */
    private Reply executeAll(List<KvCommand> steps) {
        if (!steps.stream().allMatch(step -> step.op().canBeStep() && step.op().version() <= version)) {
            return NOT_A_COMMAND;
        }
        List<Reply> replies = new ArrayList<>();
        boolean isAdmitted = !isFull();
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
                    && keys.getOrEmpty(step.key()).length() > roomBytes) {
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
        return new Usage(keys.digest(), lastIndex, keys.size(), keys.expiring(), keys.usedBytes(), bytesMax);
    }

    private Reply getAll(List<Bytes> wanted) {
        if (wanted.size() > KvCommand.WORDS_MAX) {
            return NOT_A_COMMAND;
        }
        return new Reply.Array(
                wanted.stream().map(key -> bulkOrNil(keys.get(key))).toList());
    }

    private Reply keys(Bytes pattern) {
        Reply page = scan(pattern, 0, Long.MAX_VALUE);
        return page instanceof Reply.Array array ? array.items().get(1) : page;
    }

    private Reply scan(Bytes pattern, long cursor, long count) {
        List<Bytes> page = new ArrayList<>();
        long next = keys.scan(cursor, count, page);
        Glob glob = new Glob(pattern);
        List<Reply> found = new ArrayList<>();
        try {
            for (Bytes key : page) {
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
        OptionalLong old = keys.endOf(key);
        if (keys.get(key) == null || !ExpireIf.allow(conditions, old, keys.nowMillis() + millis)) {
            return new Reply.Int(0);
        }
        if (millis <= 0) {
            keys.remove(key);
        } else if (isAdmitted || old.isPresent() || limit.admitsExpiry(keys.usedBytes(), key)) {
            keys.expireAt(key, keys.nowMillis() + millis);
        } else {
            return MemoryLimit.FULL;
        }
        return new Reply.Int(1);
    }

    private Reply tick() {
        keys.removeExpired(TICK_REMOVES_BYTES);
        return Reply.Status.OK;
    }

    private Reply timeToLive(Bytes key, long unitMillis) {
        OptionalLong end = keys.endOf(key);
        if (end.isEmpty()) {
            return new Reply.Int(keys.get(key) == null ? -2 : -1);
        }
        return new Reply.Int((end.getAsLong() - keys.nowMillis() + unitMillis / 2) / unitMillis);
    }

    private Reply setFor(long millis, List<Bytes> args) {
        return set(args, millis > 0 ? OptionalLong.of(keys.nowMillis() + millis) : OptionalLong.empty());
    }

    private Reply set(List<Bytes> args, OptionalLong endMillis) {
        Bytes key = args.get(0);
        if (args.size() == 2) {
            keys.put(key, args.get(1), endMillis);
            return Reply.Status.OK;
        }
        SetMode mode = SetMode.decode(args.get(2));
        Bytes old = keys.get(key);
        boolean sets = switch (mode.condition()) {
            case ALWAYS -> true;
            case ABSENT -> old == null;
            case PRESENT -> old != null;
            case EQUAL -> old != null && old.equals(args.get(3));
        };
        if (sets) {
            keys.put(key, args.get(1), endMillis);
        }
        if (mode.repliesOld()) {
            return bulkOrNil(old);
        }
        return sets ? Reply.Status.OK : Reply.Nil.NIL;
    }

    private Reply setIfAbsent(Bytes key, Bytes value) {
        if (keys.get(key) != null) {
            return new Reply.Int(0);
        }
        keys.put(key, value, OptionalLong.empty());
        return new Reply.Int(1);
    }

    private Reply increment(Bytes key, long by) {
        Bytes old = keys.get(key);
        Long number = old == null ? Long.valueOf(0) : Decimal.parse(old);
        if (number == null) {
            return NOT_AN_INTEGER;
        }
        long sum = number + by;
        if (((number ^ sum) & (by ^ sum)) < 0) {
            return Reply.error("increment or decrement would overflow");
        }
        keys.put(key, Bytes.ofUtf8(Long.toString(sum)), keys.endOf(key));
        return new Reply.Int(sum);
    }

    private Reply append(Bytes key, Bytes tail) {
        if (keys.getOrEmpty(key).length() + tail.length() > KvCommand.VALUE_BYTES_MAX) {
            return Reply.error("string exceeds maximum allowed size (" + KvCommand.VALUE_BYTES_MAX + " bytes)");
        }
        return new Reply.Int(keys.append(key, tail));
    }

    private Reply setAll(List<Bytes> pairs) {
        for (int i = 0; i < pairs.size(); i += 2) {
            keys.put(pairs.get(i), pairs.get(i + 1), OptionalLong.empty());
        }
        return Reply.Status.OK;
    }

    private Reply flush() {
        keys.clear();
        return Reply.Status.OK;
    }

    private static Reply bulkOrNil(@Nullable Bytes value) {
        return value == null ? Reply.Nil.NIL : new Reply.Bulk(value);
    }

    @Override
    public Snapshot snapshot() {
        Keyspace.Capture content = keys.capture();
        MemoryLimit.Setting setting = limit.setting();
        long capturedDigest = keys.digest();
        long capturedIndex = lastIndex;
        // The oldest format that holds the state, for earlier builds. Only a group of version 2 can have a limit.
        int format = setting.bytes().isPresent()
                ? FORMAT_WITH_LIMIT
                : content.expiring() > 0 ? FORMAT_WITH_EXPIRIES : SNAPSHOT_FORMAT;
        Snapshot state = stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            out.writeInt(format);
            out.writeLong(capturedIndex);
            out.writeLong(capturedDigest);
            out.writeInt(content.size());
            content.forEachValue(pairWriter(out));
            if (format >= FORMAT_WITH_EXPIRIES) {
                out.writeInt(content.expiring());
                content.forEachEnd(pairWriter(out));
            }
            if (format >= FORMAT_WITH_LIMIT) {
                setting.writeTo(out);
            }
            out.flush();
        };
        return room.track(state, content);
    }

    @Override
    public void restore(InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        int format = in.readInt();
        if (format < SNAPSHOT_FORMAT || format > FORMAT_WITH_LIMIT) {
            throw new IOException("snapshot of format " + format + ", this store reads up to " + FORMAT_WITH_LIMIT);
        }
        keys.clear();
        keys.setTime(Long.MIN_VALUE);
        lastIndex = in.readLong();
        long expectedDigest = in.readLong();
        int size = in.readInt();
        for (int i = 0; i < size; i++) {
            keys.put(readBytes(in), readBytes(in), OptionalLong.empty());
        }
        for (int left = format >= FORMAT_WITH_EXPIRIES ? in.readInt() : 0; left > 0; left--) {
            Bytes key = readBytes(in);
            if (in.readInt() != Long.BYTES) {
                throw new IOException("the snapshot has an invalid time");
            }
            keys.expireAt(key, in.readLong());
        }
        limit.restore(format >= FORMAT_WITH_LIMIT ? MemoryLimit.Setting.readFrom(in) : MemoryLimit.Setting.NONE);
        keys.publish();
        if (keys.digest() != expectedDigest) {
            throw new IOException("the content of the snapshot does not match its digest");
        }
    }

    private static SnapshotMap.Reader pairWriter(DataOutputStream out) {
        return (key, value) -> {
            writeBytes(out, key);
            writeBytes(out, value);
        };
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
