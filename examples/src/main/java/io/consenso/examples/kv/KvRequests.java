// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.Bytes;
import io.consenso.examples.kv.KvCommand.Op;
import io.consenso.examples.kv.KvCommand.SetMode;
import io.consenso.examples.kv.KvCommand.SetMode.Condition;
import java.util.List;
import java.util.Locale;

/** Converts requests to commands of the store. Refuses invalid requests as Redis does. */
final class KvRequests {
    private static final int ASSIGNMENT_WORDS = 3;
    private static final int SCAN_COUNT = 10;
    private static final long MILLIS_MAX = Long.MAX_VALUE / 2;

    private KvRequests() {}

    /** Converts a request whose name and number of words {@link Verb} has checked. */
    static KvCommand translate(Verb verb, Request request) throws Refusal {
        List<Bytes> args = request.words().subList(1, request.size());
        return switch (verb) {
            case GET -> new KvCommand(Op.GET, args);
            case EXISTS -> new KvCommand(Op.EXISTS, args);
            case STRLEN -> new KvCommand(Op.STRLEN, args);
            case MGET -> new KvCommand(Op.MGET, args);
            case DBSIZE -> new KvCommand(Op.DBSIZE, args);
            case SET -> set(request);
            case SETNX -> new KvCommand(Op.SETNX, args);
            case GETSET -> setCommand(args.get(0), args.get(1), new SetMode(Condition.ALWAYS, true));
            case GETDEL -> new KvCommand(Op.GETDEL, args);
            case DEL -> new KvCommand(Op.DEL, args);
            case INCR -> increment(args.get(0), 1);
            case DECR -> increment(args.get(0), -1);
            case INCRBY -> increment(args.get(0), number(args.get(1)));
            case DECRBY -> increment(args.get(0), negated(number(args.get(1))));
            case APPEND -> new KvCommand(Op.APPEND, args);
            case MSET -> setAll(args);
            case FLUSHALL -> flush(request);
            case KEYS -> new KvCommand(Op.KEYS, args);
            case SCAN -> scan(request);
            case EXPIRE, PEXPIRE ->
                new KvCommand(Op.EXPIRE, args.get(0), Bytes.ofLong(millis(request, 2, verb == Verb.EXPIRE)));
            case PERSIST -> new KvCommand(Op.PERSIST, args);
            case TTL, PTTL -> new KvCommand(Op.TTL, args.get(0), Bytes.ofLong(verb == Verb.TTL ? 1_000 : 1));
            case PING,
                    ECHO,
                    QUIT,
                    INFO,
                    TRANSFER,
                    MEMBERS,
                    ADDMEMBER,
                    ADDWITNESS,
                    REMOVEMEMBER,
                    REPLACEDISK,
                    HELLO,
                    CLIENT,
                    COMMAND,
                    CONFIG,
                    SELECT -> throw new IllegalArgumentException(verb + " is answered by the connection");
        };
    }

    private static KvCommand set(Request request) throws Refusal {
        if (request.size() == ASSIGNMENT_WORDS) {
            return new KvCommand(Op.SET, request.word(1), request.word(2));
        }
        Condition condition = Condition.ALWAYS;
        boolean repliesOld = false;
        Bytes expected = Bytes.EMPTY;
        long millis = 0;
        for (int i = ASSIGNMENT_WORDS; i < request.size(); i++) {
            String option = request.upper(i);
            if (option.equals("GET")) {
                repliesOld = true;
            } else if (millis == 0 && (option.equals("EX") || option.equals("PX"))) {
                millis = millis(request, ++i, option.equals("EX"));
                if (millis <= 0) {
                    throw invalidTime(request);
                }
            } else if (condition == Condition.ALWAYS || condition == condition(option)) {
                condition = condition(option);
                expected = condition == Condition.EQUAL ? argument(request, ++i) : expected;
            } else {
                throw Refusal.syntax();
            }
        }
        Bytes mode = new SetMode(condition, repliesOld).encode();
        return millis == 0
                ? new KvCommand(Op.SET, request.word(1), request.word(2), mode, expected)
                : new KvCommand(
                        Op.SET_EXPIRING, Bytes.ofLong(millis), request.word(1), request.word(2), mode, expected);
    }

    private static Bytes argument(Request request, int position) throws Refusal {
        if (position >= request.size()) {
            throw Refusal.syntax();
        }
        return request.word(position);
    }

    private static long millis(Request request, int position, boolean isInSeconds) throws Refusal {
        long unit = isInSeconds ? 1_000 : 1;
        long time = Math.max(0, number(argument(request, position)));
        if (time > MILLIS_MAX / unit) {
            throw invalidTime(request);
        }
        return time * unit;
    }

    private static Refusal invalidTime(Request request) {
        return new Refusal("ERR invalid expire time in '" + request.name().toLowerCase(Locale.ROOT) + "' command");
    }

    private static KvCommand scan(Request request) throws Refusal {
        Long cursor = Decimal.parse(request.word(1));
        if (cursor == null || cursor < 0) {
            throw new Refusal("ERR invalid cursor");
        }
        Bytes pattern = Bytes.ofUtf8("*");
        long count = SCAN_COUNT;
        for (int i = 2; i < request.size(); i += 2) {
            switch (request.upper(i)) {
                case "MATCH" -> pattern = argument(request, i + 1);
                case "COUNT" -> count = number(argument(request, i + 1));
                default -> throw Refusal.syntax();
            }
        }
        if (count < 1) {
            throw Refusal.syntax();
        }
        return new KvCommand(Op.SCAN, pattern, Bytes.ofLong(cursor), Bytes.ofLong(count));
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
        if (!plain && (request.size() > 2 || !List.of("ASYNC", "SYNC").contains(request.upper(1)))) {
            throw Refusal.syntax();
        }
        return new KvCommand(Op.FLUSHALL);
    }
}
