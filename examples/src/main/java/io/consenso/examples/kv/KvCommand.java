// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A command or query of the store, encoded as {@link Fields}. The tag is the operation.
 *
 * @param op the operation
 * @param args its arguments, as {@link Op} lists them
 */
record KvCommand(Op op, List<Bytes> args) {
    KvCommand {
        args = List.copyOf(args);
    }

    KvCommand(Op op, Bytes... args) {
        this(op, List.of(args));
    }

    /** The operations with their tags. The tags are in the log, so they must never change. */
    enum Op {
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
        /** No arguments. Only advances the time. */
        TICK(44, false);

        private static final Map<Integer, Op> BY_TAG = new HashMap<>();

        static {
            for (Op op : values()) {
                BY_TAG.put(op.tag, op);
            }
        }

        private final int tag;
        private final boolean isRead;

        Op(int tag, boolean isRead) {
            this.tag = tag;
            this.isRead = isRead;
        }

        boolean isRead() {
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
    record SetMode(Condition condition, boolean repliesOld) {
        /** The condition under which SET changes the value. */
        enum Condition {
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

        Bytes encode() {
            return Bytes.of((byte) condition.tag, (byte) (repliesOld ? 1 : 0));
        }

        static SetMode decode(Bytes bytes) {
            return new SetMode(Condition.of(bytes.get(0)), bytes.get(1) == 1);
        }
    }

    Bytes encode() {
        return Fields.encode(op.tag, args);
    }

    /**
     * Decodes a command. The arguments share the array. Throws {@link IndexOutOfBoundsException} if the bytes are
     * invalid.
     */
    static KvCommand decode(Bytes bytes) {
        return new KvCommand(Op.of(bytes.get(0)), Fields.decode(bytes));
    }

    Bytes arg(int position) {
        return args.get(position);
    }
}
