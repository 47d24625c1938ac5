// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.Bytes;
import io.consenso.examples.kv.internal.request.Request;
import io.consenso.examples.kv.internal.store.Refusal;
import io.consenso.examples.kv.internal.store.Reply;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** The supported commands with their number of words. A negative number is a minimum, as in Redis. */
public enum Verb {
    GET(2, Kind.STORE, "readonly fast"),
    EXISTS(-2, Kind.STORE, "readonly fast"),
    STRLEN(2, Kind.STORE, "readonly fast"),
    TYPE(2, Kind.STORE, "readonly fast"),
    MGET(-2, Kind.STORE, "readonly fast"),
    DBSIZE(1, Kind.STORE, "readonly fast"),
    KEYS(2, Kind.STORE, "readonly"),
    SCAN(-2, Kind.STORE, "readonly"),
    SET(-3, Kind.STORE, "write denyoom"),
    SETEX(4, Kind.STORE, "write denyoom"),
    PSETEX(4, Kind.STORE, "write denyoom"),
    SETNX(3, Kind.STORE, "write denyoom fast"),
    GETSET(3, Kind.STORE, "write denyoom fast"),
    GETDEL(2, Kind.STORE, "write fast"),
    DEL(-2, Kind.STORE, "write"),
    DELEX(-2, Kind.STORE, "write fast"),
    DELIFEQ(3, Kind.STORE, "write"),
    UNLINK(-2, Kind.STORE, "write fast"),
    INCR(2, Kind.STORE, "write denyoom fast"),
    DECR(2, Kind.STORE, "write denyoom fast"),
    INCRBY(3, Kind.STORE, "write denyoom fast"),
    DECRBY(3, Kind.STORE, "write denyoom fast"),
    APPEND(3, Kind.STORE, "write denyoom fast"),
    MSET(-3, Kind.STORE, "write denyoom"),
    FLUSHALL(-1, Kind.STORE, "write"),
    FLUSHDB(-1, Kind.STORE, "write"),
    EXPIRE(-3, Kind.STORE, "write fast"),
    PEXPIRE(-3, Kind.STORE, "write fast"),
    PERSIST(2, Kind.STORE, "write fast"),
    TTL(2, Kind.STORE, "readonly fast"),
    PTTL(2, Kind.STORE, "readonly fast"),
    MULTI(1, Kind.CONNECTION, "noscript loading stale fast allow_busy"),
    EXEC(1, Kind.CONNECTION, "noscript loading stale skip_slowlog"),
    DISCARD(1, Kind.CONNECTION, "noscript loading stale fast allow_busy"),
    UNWATCH(1, Kind.CONNECTION, "noscript loading stale fast allow_busy"),
    PING(-1, Kind.CONNECTION, "fast"),
    ECHO(2, Kind.CONNECTION, "loading stale fast"),
    QUIT(-1, Kind.CONNECTION, "noscript loading stale fast no_auth allow_busy"),
    INFO(-1, Kind.CONNECTION, "loading stale"),
    HELLO(-1, Kind.CONNECTION, "noscript loading stale fast no_auth allow_busy"),
    AUTH(-2, Kind.CONNECTION, "noscript loading stale fast no_auth allow_busy"),
    RESET(1, Kind.CONNECTION, "noscript loading stale fast no_auth allow_busy"),
    CLIENT(-2, Kind.CONNECTION, ""),
    COMMAND(-1, Kind.CONNECTION, "loading stale"),
    CONFIG(-2, Kind.CONNECTION, ""),
    SELECT(2, Kind.CONNECTION, "loading stale fast");

    /** Where a command is executed. */
    public enum Kind {
        /** It is a {@code KvCommand}. */
        STORE,
        /** It is about the connection or the server. */
        CONNECTION
    }

    /** Enough for the answer to INFO or COMMAND. */
    static final int DESCRIPTION_BYTES = 4 << 10;

    /** The commands for other data types that redis-benchmark sends. */
    private static final Set<String> OTHER_TYPES =
            Set.of("LPUSH", "RPUSH", "LPOP", "RPOP", "LRANGE", "SADD", "SPOP", "HSET", "ZADD", "ZPOPMIN", "XADD");

    private static final Map<String, Verb> BY_NAME = new HashMap<>();

    static {
        Arrays.stream(values()).forEach(verb -> BY_NAME.put(verb.name(), verb));
    }

    private final int arity;
    private final Kind kind;
    private final String flags;

    Verb(int arity, Kind kind, String flags) {
        this.arity = arity;
        this.kind = kind;
        this.flags = flags;
    }

    public Kind kind() {
        return kind;
    }

    /** Returns the command of the request. Throws {@link Refusal} if it is unknown or has a wrong number of words. */
    static Verb of(Request request) throws Refusal {
        Verb verb = BY_NAME.get(request.name());
        if (verb == null) {
            throw unknown(request);
        }
        if (verb.arity >= 0 ? request.size() != verb.arity : request.size() < -verb.arity) {
            throw Refusal.arity(verb.lower());
        }
        return verb;
    }

    /** Returns whether the answer describes the server or its cluster, which takes a few kilobytes. */
    static boolean describesServer(Request request) {
        Verb verb = BY_NAME.get(request.name());
        return verb == INFO || verb == COMMAND;
    }

    /** Returns whether a client may send the request before its password. */
    static boolean needsNoPassword(Request request) {
        Verb verb = BY_NAME.get(request.name());
        return verb != null && verb.flags.contains("no_auth");
    }

    private static Refusal unknown(Request request) {
        if (OTHER_TYPES.contains(request.name())) {
            return new Refusal("ERR unknown command '" + request.name()
                    + "': this store has only strings, no lists, sets, hashes or streams. "
                    + "For redis-benchmark, use -t ping,set,get,incr,mset");
        }
        StringBuilder args = new StringBuilder();
        for (int i = 1; i < request.size() && args.length() < Request.TEXT_LENGTH_MAX; i++) {
            String word = request.text(i);
            int length = Math.min(word.length(), Request.TEXT_LENGTH_MAX - args.length());
            args.append('\'').append(word, 0, length).append("' ");
        }
        return new Refusal("ERR unknown command '" + request.text(0) + "', with args beginning with: " + args);
    }

    private String lower() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the keys of a request that has the right number of words. */
    List<Bytes> keys(Request request) {
        if (lastKey() >= 0) {
            return request.words().subList(1, 1 + lastKey());
        }
        return IntStream.iterate(1, at -> at < request.size(), at -> at + step())
                .mapToObj(request::word)
                .toList();
    }

    /** Returns whether the command only reads the store. */
    boolean isReadOnly() {
        return flags.startsWith("readonly");
    }

    Reply describe() {
        return describe(lower(), arity, flags, firstKey(), lastKey(), step());
    }

    /** Returns an item of the answer to COMMAND. */
    static Reply describe(String name, int arity, String flags, int firstKey, int lastKey, int step) {
        List<Reply> flagList = Arrays.stream(flags.split(" "))
                .filter(flag -> !flag.isEmpty())
                .<Reply>map(Reply.Status::new)
                .toList();
        return new Reply.Array(List.of(
                Reply.bulk(name),
                new Reply.Int(arity),
                new Reply.Members(flagList),
                new Reply.Int(firstKey),
                new Reply.Int(lastKey),
                new Reply.Int(step)));
    }

    private int step() {
        return this == MSET ? 2 : firstKey();
    }

    private int firstKey() {
        return switch (this) {
            case DBSIZE, FLUSHALL, FLUSHDB, KEYS, SCAN -> 0;
            default -> kind == Kind.STORE ? 1 : 0;
        };
    }

    private int lastKey() {
        return switch (this) {
            case EXISTS, MGET, DEL, UNLINK, MSET -> -1;
            default -> firstKey();
        };
    }
}
