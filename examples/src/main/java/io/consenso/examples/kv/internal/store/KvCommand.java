// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import io.consenso.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * A command or query of the store, encoded as {@link Fields}. The tag is the operation.
 *
 * @param op the operation
 * @param args its arguments, as {@link Op} lists them
 */
public record KvCommand(Op op, List<Bytes> args) {
    /** The longest value in bytes. */
    public static final int VALUE_BYTES_MAX = 4 << 20;

    /** The longest command: the longest request, with the lengths of its words. Also the longest reply to one. */
    public static final int COMMAND_BYTES_MAX = VALUE_BYTES_MAX + (1 << 20);

    /** The most words of a request. */
    public static final int WORDS_MAX = 128 << 10;

    /** The most commands of a transaction. Their errors and {@link #VALUE_BYTES_MAX} of values fit the longest reply. */
    public static final int STEPS_MAX = 10_000;

    /**
     * The newest version of the commands. Version 2 adds the limit on the size, and the options of EXPIRE. Version 3
     * adds transactions, and EXAT, PXAT and KEEPTTL for SET.
     */
    public static final int VERSION = 3;

    public KvCommand(Op op, Bytes... args) {
        this(op, List.of(args));
    }

    /** The operations with their tags. The tags are in the log, so they must never change. */
    public enum Op {
        /** key. */
        GET(1, true),
        /** key... */
        EXISTS(2, true),
        /** key. */
        STRLEN(3, true),
        /** key... */
        MGET(4, true),
        /** No arguments. */
        DBSIZE(5, true),
        /** No arguments. Returns the digest, the index of the last command and the number of keys. */
        DIGEST(6, true),
        /** pattern. */
        KEYS(7, true),
        /** pattern, cursor, count. */
        SCAN(8, true),
        /** a {@link Reply#size}, another query. Returns its answer, or {@link Reply.TooLong} if that is larger. */
        WITHIN(9, true, 2),
        /** No arguments. Returns the {@link Usage}. */
        USAGE(10, true, 2),
        /** key, value; then an optional {@link SetMode} and the expected value. */
        SET(32, false),
        /** key, value. */
        SETNX(33, false),
        /** key. */
        GETDEL(34, false),
        /** key... */
        DEL(35, false),
        /** key, a long of eight bytes. */
        INCRBY(36, false),
        /** key, value. */
        APPEND(37, false),
        /** key, value, key, value... */
        MSET(38, false),
        /** No arguments. */
        FLUSHALL(39, false),
        /** milliseconds to live; then the arguments of SET, with a mode. */
        SET_EXPIRING(40, false),
        /** key, milliseconds to live. */
        EXPIRE(41, false),
        /** key. */
        PERSIST(42, false),
        /** key, milliseconds per unit of the result. A command, because a query does not know the time. */
        TTL(43, false),
        /** No arguments. Advances the time, and removes some expired keys from the heap. */
        TICK(44, false),
        /** key, milliseconds to live, a byte with the bits of {@link ExpireIf}. */
        EXPIRE_IF(45, false, 2),
        /** bytes; see {@link MemoryLimit#set}. */
        LIMIT(46, false, 2),
        /** bytes; see {@link MemoryLimit#setByOption}. */
        LIMIT_BY_OPTION(47, false, 2),
        /** bytes; see {@link MemoryLimit#setByDefault}. */
        LIMIT_BY_DEFAULT(48, false, 2),
        /** the log time at which the key expires; then the arguments of SET, with a mode. */
        SET_UNTIL(49, false, 3),
        /** the arguments of SET, with a mode. */
        SET_KEEPING_TTL(50, false, 3),
        /** encoded command... Returns the list of their replies. */
        TRANSACTION(51, false, 3);

        private static final Map<Integer, Op> BY_TAG = new HashMap<>();

        static {
            for (Op op : values()) {
                BY_TAG.put(op.tag, op);
            }
        }

        private final int tag;
        private final boolean isRead;
        private final int version;

        Op(int tag, boolean isRead) {
            this(tag, isRead, 1);
        }

        Op(int tag, boolean isRead, int version) {
            this.tag = tag;
            this.isRead = isRead;
            this.version = version;
        }

        /** Returns the version that the group needs for this operation in its log. */
        public int version() {
            return version;
        }

        /** Returns whether a full store refuses the operation. */
        public boolean needsMemory() {
            return switch (this) {
                case SET, SET_EXPIRING, SET_UNTIL, SET_KEEPING_TTL, SETNX, INCRBY, APPEND, MSET -> true;
                default -> false;
            };
        }

        /** Returns whether a transaction may contain the operation. A scan would keep every replica busy. */
        public boolean canBeStep() {
            return this != KEYS && this != SCAN && this != TRANSACTION;
        }

        public boolean isRead() {
            return isRead;
        }

        static Op of(int tag) {
            Op op = BY_TAG.get(tag);
            if (op == null) {
                throw new IndexOutOfBoundsException("no operation has the tag " + tag);
            }
            return op;
        }
    }

    /**
     * The options of SET.
     *
     * @param condition when the value is set
     * @param repliesOld whether the reply is the old value instead of OK
     */
    public record SetMode(Condition condition, boolean repliesOld) {
        /** The condition under which SET changes the value. */
        public enum Condition {
            ALWAYS('*'),
            ABSENT('-'),
            PRESENT('+'),
            EQUAL('=');

            private final char tag;

            Condition(char tag) {
                this.tag = tag;
            }

            static Condition of(byte tag) {
                return switch (tag) {
                    case '*' -> ALWAYS;
                    case '-' -> ABSENT;
                    case '+' -> PRESENT;
                    case '=' -> EQUAL;
                    default -> throw new IndexOutOfBoundsException("no condition has the tag " + tag);
                };
            }
        }

        public Bytes encode() {
            return Bytes.of((byte) condition.tag, (byte) (repliesOld ? 1 : 0));
        }

        public static SetMode decode(Bytes bytes) {
            return new SetMode(Condition.of(bytes.get(0)), bytes.get(1) == 1);
        }
    }

    /** The options of EXPIRE. */
    public enum ExpireIf {
        NX(1),
        XX(2),
        GT(4),
        LT(8);

        private final int bit;

        ExpireIf(int bit) {
            this.bit = bit;
        }

        public int bit() {
            return bit;
        }

        public boolean isIn(int bits) {
            return (bits & bit) != 0;
        }

        /** Returns whether all options allow the new time. A key without a time lives longer than any other. */
        public static boolean allow(int bits, OptionalLong old, long next) {
            return old.isEmpty()
                    ? !XX.isIn(bits) && !GT.isIn(bits)
                    : !NX.isIn(bits)
                            && (!GT.isIn(bits) || next > old.getAsLong())
                            && (!LT.isIn(bits) || next < old.getAsLong());
        }
    }

    /** Returns how many stored values the reply can contain, unless it is a list of keys. */
    public int valuesInReply() {
        return switch (op) {
            case GET, GETDEL, MGET -> args.size();
            case SET, SET_KEEPING_TTL ->
                args.size() > 2 && SetMode.decode(arg(2)).repliesOld() ? 1 : 0;
            case TRANSACTION ->
                steps().stream().mapToInt(KvCommand::valuesInReply).sum();
            case SET_EXPIRING, SET_UNTIL -> SetMode.decode(arg(3)).repliesOld() ? 1 : 0;
            default -> 0;
        };
    }

    /** Returns the key of a command that has exactly one. */
    public Bytes key() {
        return arg(op == Op.SET_EXPIRING || op == Op.SET_UNTIL ? 1 : 0);
    }

    /** Returns the commands of a transaction. */
    public List<KvCommand> steps() {
        return args.stream().map(KvCommand::decode).toList();
    }

    /** Returns whether the operation, or any operation of a transaction, passes the test. */
    public boolean has(Predicate<Op> test) {
        return op == Op.TRANSACTION ? args.stream().anyMatch(step -> test.test(Op.of(step.get(0)))) : test.test(op);
    }

    public Bytes encode() {
        return Fields.encode(op.tag, args);
    }

    /**
     * Decodes a command. The arguments share the array. Throws {@link IndexOutOfBoundsException} if the bytes are
     * invalid.
     */
    public static KvCommand decode(Bytes bytes) {
        return new KvCommand(Op.of(bytes.get(0)), Fields.decode(bytes));
    }

    public Bytes arg(int position) {
        return args.get(position);
    }
}
