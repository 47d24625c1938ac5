// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.Bytes;
import io.consenso.examples.kv.internal.request.Request;
import io.consenso.examples.kv.internal.store.Decimal;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.KvCommand.ExpireIf;
import io.consenso.examples.kv.internal.store.KvCommand.Op;
import io.consenso.examples.kv.internal.store.KvCommand.SetMode;
import io.consenso.examples.kv.internal.store.KvCommand.SetMode.Condition;
import io.consenso.examples.kv.internal.store.Refusal;
import io.consenso.examples.kv.internal.store.Reply;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Converts requests to commands of the store. Refuses invalid requests as Redis does. */
final class KvRequests {
    private static final int ASSIGNMENT_WORDS = 3;
    private static final int SCAN_COUNT = 10;
    private static final Set<String> EXPIRY_OPTIONS = Set.of("EX", "PX", "EXAT", "PXAT", "KEEPTTL");
    private static final Bytes MATCHES_NOTHING = Bytes.ofUtf8("[]");

    /** The time of the log, to which the store adds a time to live, may be this far ahead of the clock. */
    private static final long CLOCK_MARGIN_MILLIS = 86_400_000;

    private KvRequests() {}

    /** Converts a request whose name and number of words {@link Verb} has checked. */
    static KvCommand translate(Verb verb, Request request) throws Refusal {
        List<Bytes> args = request.words().subList(1, request.size());
        return switch (verb) {
            case GET -> new KvCommand(Op.GET, args);
            case EXISTS, TYPE -> new KvCommand(Op.EXISTS, args);
            case STRLEN -> new KvCommand(Op.STRLEN, args);
            case MGET -> new KvCommand(Op.MGET, args);
            case DBSIZE -> new KvCommand(Op.DBSIZE, args);
            case SET -> set(request);
            case SETEX, PSETEX ->
                new KvCommand(
                        Op.SET_EXPIRING,
                        timeOfSet(request, 2, verb == Verb.SETEX ? "EX" : "PX"),
                        args.get(0),
                        args.get(2),
                        new SetMode(Condition.ALWAYS, false).encode());
            case SETNX -> new KvCommand(Op.SETNX, args);
            case GETSET -> setCommand(args.get(0), args.get(1), new SetMode(Condition.ALWAYS, true));
            case GETDEL -> new KvCommand(Op.GETDEL, args);
            case DEL, UNLINK -> new KvCommand(Op.DEL, args);
            case DELEX -> args.size() == 1 ? new KvCommand(Op.DEL, args) : deleteIf(request);
            case DELIFEQ -> deleteIfEqual(args.get(0), args.get(1));
            case INCR -> increment(args.get(0), 1);
            case DECR -> increment(args.get(0), -1);
            case INCRBY -> increment(args.get(0), number(args.get(1)));
            case DECRBY -> increment(args.get(0), negated(number(args.get(1))));
            case APPEND -> new KvCommand(Op.APPEND, args);
            case MSET -> setAll(args);
            case FLUSHALL, FLUSHDB -> flush(request);
            case KEYS -> new KvCommand(Op.KEYS, args);
            case SCAN -> scan(request);
            case EXPIRE, PEXPIRE -> expire(request, verb == Verb.EXPIRE);
            case PERSIST -> new KvCommand(Op.PERSIST, args);
            case TTL, PTTL -> new KvCommand(Op.TTL, args.get(0), Bytes.ofLong(verb == Verb.TTL ? 1_000 : 1));
            case MULTI,
                    EXEC,
                    DISCARD,
                    UNWATCH,
                    PING,
                    ECHO,
                    QUIT,
                    INFO,
                    HELLO,
                    AUTH,
                    RESET,
                    CLIENT,
                    COMMAND,
                    CONFIG,
                    SELECT -> throw new IllegalArgumentException(verb + " is answered by the connection");
        };
    }

    /** Returns what converts the reply of the store to that of the request. */
    static UnaryOperator<Reply> finish(Verb verb) {
        return switch (verb) {
            case TYPE -> KvRequests::typeOf;
            case DELEX, DELIFEQ -> KvRequests::deletedCount;
            default -> UnaryOperator.identity();
        };
    }

    private static Reply deletedCount(Reply set) {
        if (set instanceof Reply.Nil) {
            return new Reply.Int(0);
        }
        return set.equals(Reply.Status.OK) ? new Reply.Int(1) : set;
    }

    private static Reply typeOf(Reply exists) {
        return exists instanceof Reply.Int count ? new Reply.Status(count.value() == 0 ? "none" : "string") : exists;
    }

    private static KvCommand deleteIf(Request request) throws Refusal {
        if (request.size() != 4) {
            throw Refusal.arity("delex");
        }
        return switch (request.option(2)) {
            case "IFEQ" -> deleteIfEqual(request.word(1), request.word(3));
            case "IFNE", "IFDEQ", "IFDNE" -> throw new Refusal("ERR this store supports only the condition IFEQ");
            default -> throw new Refusal("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
        };
    }

    /**
     * Returns a SET whose value has already expired, so the same command removes the key. Unlike an operation of its
     * own, this needs no new version of the store. Like every SET, it is refused while the store is full.
     */
    private static KvCommand deleteIfEqual(Bytes key, Bytes expected) {
        Bytes mode = new SetMode(Condition.EQUAL, false).encode();
        return new KvCommand(Op.SET_UNTIL, Bytes.ofLong(0), key, Bytes.EMPTY, mode, expected);
    }

    private static KvCommand set(Request request) throws Refusal {
        if (request.size() == ASSIGNMENT_WORDS) {
            return new KvCommand(Op.SET, request.word(1), request.word(2));
        }
        Condition condition = Condition.ALWAYS;
        boolean repliesOld = false;
        Bytes expected = Bytes.EMPTY;
        String expiry = "";
        int timeAt = 0;
        for (int i = ASSIGNMENT_WORDS; i < request.size(); i++) {
            String option = request.option(i);
            if (option.equals("GET")) {
                repliesOld = true;
            } else if (EXPIRY_OPTIONS.contains(option) && (expiry.isEmpty() || option.equals(expiry))) {
                expiry = option;
                timeAt = option.equals("KEEPTTL") ? 0 : ++i;
            } else if (condition == Condition.ALWAYS || condition == condition(option)) {
                condition = condition(option);
                expected = condition == Condition.EQUAL ? argument(request, ++i) : expected;
            } else {
                throw Refusal.syntax();
            }
        }
        Bytes mode = new SetMode(condition, repliesOld).encode();
        if (timeAt == 0) {
            Op op = expiry.isEmpty() ? Op.SET : Op.SET_KEEPING_TTL;
            return new KvCommand(op, request.word(1), request.word(2), mode, expected);
        }
        Op op = expiry.endsWith("AT") ? Op.SET_UNTIL : Op.SET_EXPIRING;
        return new KvCommand(op, timeOfSet(request, timeAt, expiry), request.word(1), request.word(2), mode, expected);
    }

    /** Returns the argument of EX, PX, EXAT or PXAT in milliseconds. */
    private static Bytes timeOfSet(Request request, int position, String option) throws Refusal {
        boolean isInSeconds = option.startsWith("EX");
        long unit = isInSeconds ? 1_000 : 1;
        long time = number(argument(request, position));
        if (time <= 0 || time > Long.MAX_VALUE / unit) {
            throw invalidTime(request);
        }
        return Bytes.ofLong(option.endsWith("AT") ? time * unit : millis(request, position, isInSeconds));
    }

    private static Bytes argument(Request request, int position) throws Refusal {
        if (position >= request.size()) {
            throw Refusal.syntax();
        }
        return request.word(position);
    }

    private static KvCommand expire(Request request, boolean isInSeconds) throws Refusal {
        int bits = 0;
        for (int i = ASSIGNMENT_WORDS; i < request.size(); i++) {
            try {
                bits |= ExpireIf.valueOf(request.option(i)).bit();
            } catch (IllegalArgumentException _) {
                throw new Refusal("ERR Unsupported option " + request.text(i).replaceFirst("[\r\n]+\\z", ""));
            }
        }
        if (ExpireIf.NX.isIn(bits) && bits != ExpireIf.NX.bit()) {
            throw new Refusal("ERR NX and XX, GT or LT options at the same time are not compatible");
        }
        if (ExpireIf.GT.isIn(bits) && ExpireIf.LT.isIn(bits)) {
            throw new Refusal("ERR GT and LT options at the same time are not compatible");
        }
        Bytes millis = Bytes.ofLong(millis(request, 2, isInSeconds));
        return bits == 0
                ? new KvCommand(Op.EXPIRE, request.word(1), millis)
                : new KvCommand(Op.EXPIRE_IF, request.word(1), millis, Bytes.of((byte) bits));
    }

    /** Returns a time to live; 0 if it is negative. */
    private static long millis(Request request, int position, boolean isInSeconds) throws Refusal {
        long unit = isInSeconds ? 1_000 : 1;
        long time = number(argument(request, position));
        long millisMax = Long.MAX_VALUE - System.currentTimeMillis();
        if (time > millisMax / unit || time < Long.MIN_VALUE / unit) {
            throw invalidTime(request);
        }
        return Math.max(0, Math.min(time * unit, millisMax - CLOCK_MARGIN_MILLIS));
    }

    private static Refusal invalidTime(Request request) {
        return new Refusal("ERR invalid expire time in '" + request.name().toLowerCase(Locale.ROOT) + "' command");
    }

    private static KvCommand scan(Request request) throws Refusal {
        Long cursor = Decimal.parseCursor(request.text(1));
        if (cursor == null) {
            throw new Refusal("ERR invalid cursor");
        }
        Bytes pattern = Bytes.ofUtf8("*");
        long count = SCAN_COUNT;
        boolean wantsStrings = true;
        for (int i = 2; i < request.size(); i += 2) {
            switch (request.option(i)) {
                case "MATCH" -> pattern = argument(request, i + 1);
                case "TYPE" ->
                    wantsStrings = !argument(request, i + 1).isEmpty()
                            && request.option(i + 1).equals("STRING");
                case "COUNT" -> count = number(argument(request, i + 1));
                default -> throw Refusal.syntax();
            }
            if (count < 1) {
                throw Refusal.syntax();
            }
        }
        return new KvCommand(
                Op.SCAN, wantsStrings ? pattern : MATCHES_NOTHING, Bytes.ofLong(cursor), Bytes.ofLong(count));
    }

    private static Condition condition(String option) throws Refusal {
        return switch (option) {
            case "NX" -> Condition.ABSENT;
            case "XX" -> Condition.PRESENT;
            case "IFEQ" -> Condition.EQUAL;
            default -> throw Refusal.syntax();
        };
    }

    private static KvCommand setCommand(Bytes key, Bytes value, SetMode mode) {
        return new KvCommand(Op.SET, key, value, mode.encode());
    }

    private static KvCommand increment(Bytes key, long by) {
        return new KvCommand(Op.INCRBY, key, Bytes.ofLong(by));
    }

    private static long number(Bytes text) throws Refusal {
        Long number = Decimal.parse(text);
        if (number == null) {
            throw Refusal.notAnInteger();
        }
        return number;
    }

    private static long negated(long number) throws Refusal {
        if (number == Long.MIN_VALUE) {
            throw new Refusal("ERR decrement would overflow");
        }
        return -number;
    }

    private static KvCommand setAll(List<Bytes> args) throws Refusal {
        if (args.size() % 2 != 0) {
            throw Refusal.arity("mset");
        }
        return new KvCommand(Op.MSET, args);
    }

    private static KvCommand flush(Request request) throws Refusal {
        boolean plain = request.size() == 1;
        if (!plain && (request.size() > 2 || !List.of("ASYNC", "SYNC").contains(request.option(1)))) {
            throw Refusal.syntax();
        }
        return new KvCommand(Op.FLUSHALL);
    }
}
