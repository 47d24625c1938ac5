// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Draws requests for all commands that the store shares with Redis: valid ones, and nearly valid ones. */
public final class OddRequests {
    private static final String MAX = Long.toString(Long.MAX_VALUE);
    private static final String MIN = Long.toString(Long.MIN_VALUE);
    private static final String PATTERN_CHARACTERS = "ab**??[[]]^-\\c\u00ff\0";

    private final Random random;
    private final boolean isRedis72;

    public OddRequests(Random random, boolean isRedis72) {
        this.random = random;
        this.isRedis72 = isRedis72;
    }

    public List<String> next() {
        List<String> words = new ArrayList<>(valid());
        String name = words.getFirst();
        // The order of keys differs, so a scan must keep its count.
        if (random.nextInt(8) == 0 && !name.equals("SCAN")) {
            if (random.nextBoolean() && words.size() > 1) {
                words.removeLast();
            } else {
                words.add(oneOf("x", "", "nx\0y", "\r\n", "\u00e9\u001b[0m", "y".repeat(100)));
            }
        }
        words.set(0, anyCase(name));
        return words.size() == 1 && name.equals("COMMAND") ? next() : words;
    }

    /** Returns a request, or a transaction with the commands that the store allows in one. */
    public List<List<String>> nextSequence() {
        if (random.nextInt(8) > 0) {
            return List.of(next());
        }
        List<List<String>> requests = new ArrayList<>();
        requests.add(oneOfLines("MULTI", "MULTI", "multi", "multi", "MULTI x", "UNWATCH"));
        while (random.nextInt(6) > 0) {
            List<String> words =
                    random.nextInt(20) == 0 ? oneOfLines("MULTI", "MULTI x", "DISCARD x", "UNWATCH") : next();
            if (!words.getFirst().matches("(?i)KEYS|SCAN|CONFIG|HELLO|AUTH|RESET|CLIENT|COMMAND")) {
                requests.add(words);
            }
        }
        requests.add(oneOfLines("EXEC", "EXEC", "EXEC", "exec", "exec", "DISCARD", "EXEC x"));
        return Collections.unmodifiableList(requests);
    }

    private List<String> oneOfLines(String... lines) {
        return List.of(oneOf(lines).split(" "));
    }

    private List<String> valid() {
        return switch (random.nextInt(23)) {
            case 0, 1 -> List.of(oneOf("GET", "STRLEN", "GETDEL", "INCR", "DECR", "PERSIST", "TYPE"), key());
            case 2, 3 -> List.of(oneOf("TTL", "PTTL", "GET"), key());
            case 4 -> with(List.of(oneOf("MGET", "EXISTS", "DEL", "UNLINK"), key()), () -> List.of(key()));
            case 5, 6, 7 -> with(List.of("SET", key(), value()), this::optionOfSet);
            case 8, 9 -> List.of(oneOf("SETNX", "GETSET", "APPEND"), key(), value());
            case 10 -> List.of(oneOf("INCRBY", "DECRBY"), key(), number());
            case 11, 12 -> with(List.of("MSET", key(), value()), () -> List.of(key(), value()));
            case 13, 14 ->
                with(
                        List.of(oneOf("EXPIRE", "PEXPIRE"), key(), time()),
                        () -> List.of(anyCase(oneOf("NX", "XX", "GT", "LT"))));
            case 15, 16 -> List.of("KEYS", pattern());
            case 17 -> scan();
            case 18 -> random.nextInt(8) > 0 ? List.of("DBSIZE") : flush();
            case 20 -> List.of(oneOf("SETEX", "PSETEX"), key(), time(), value());
            case 19 -> config();
            default -> ofConnection();
        };
    }

    private List<String> optionOfSet() {
        if (random.nextInt(5) == 0) {
            String future = Long.toString(random.nextLong(1L << 43, 1L << 55));
            return List.of(anyCase(oneOf("EXAT", "PXAT")), oneOf(future, future, future, "0", "-1", "x", MAX));
        }
        return random.nextBoolean()
                ? List.of(anyCase(oneOf("NX", "XX", "GET", "GET", "GET\0", "NXX", "KEEPTTL", "KEEPTTL")))
                : List.of(anyCase(oneOf("EX", "PX")), time());
    }

    /** Returns a scan that fails or finds all keys at once. */
    private List<String> scan() {
        String cursor = oneOf("0", "0", "0", "00", "+0", "-0", "", " 0", "0 ", "x", "-", "18446744073709551616");
        return with(List.of("SCAN", cursor, "COUNT", "100000"), () -> switch (random.nextInt(8)) {
            case 0 -> List.of("count", oneOf("0", "-1", "x", "", "1000000"));
            case 1 -> List.of("NO", "NO");
            case 2, 3 -> List.of(anyCase("TYPE"), anyCase(oneOf("string", "string", "hash", "nothing", "")));
            default -> List.of(anyCase("MATCH"), pattern());
        });
    }

    private List<String> flush() {
        String name = oneOf("FLUSHALL", "FLUSHDB");
        return random.nextBoolean() ? List.of(name) : List.of(name, anyCase(oneOf("SYNC", "ASYNC", "LATER")));
    }

    private List<String> config() {
        String size = oneOf("0", "5gb", "4GB", "3000m", "9000000k", "900000kb", "7000000000b", "007g", "", "mb");
        String odd = oneOf("-1", "1.5gb", "1 gb", "1tb", "+1", "x", "18446744073709551615", "99999999999999999999");
        return switch (random.nextInt(6)) {
            case 0, 1 -> List.of("CONFIG", anyCase("SET"), anyCase("maxmemory"), oneOf(size, size, odd));
            case 2 -> List.of("CONFIG", "SET", "maxmemory", size, oneOf("MAXmemory", "databases", "nothing"), "0");
            case 3 -> List.of("CONFIG", oneOf("NOTHING", "g\u00ffet"));
            default ->
                List.of(
                        "CONFIG",
                        anyCase("GET"),
                        anyCase(oneOf("maxmemory", "maxmemor?", "save", "data*s", "[m]axmemory-policy", "no*thing")));
        };
    }

    private List<String> ofConnection() {
        String name = oneOf("a", "", "a b", "\u00e9", "x\n");
        return switch (random.nextInt(12)) {
            case 0 -> random.nextBoolean() ? List.of("PING") : List.of(oneOf("PING", "ECHO"), value());
            case 1 -> List.of("SELECT", oneOf(number(), "0", "2147483648"));
            case 2 -> List.of("HELLO", oneOf("2", "3", "2", "3", "1", "4", "x", ""));
            case 3 -> List.of("HELLO", oneOf("2", "3"), anyCase("AUTH"), "default", "secret");
            case 4 -> isRedis72 ? List.of("HELLO", "2", anyCase("SETNAME"), name) : List.of("HELLO");
            case 5 -> List.of("CLIENT", anyCase("SETNAME"), name);
            case 6 -> List.of("CLIENT", anyCase(oneOf("GETNAME", "GETNAME", "ID", "NOTHING")));
            case 7 ->
                isRedis72 ? List.of("CLIENT", "SETINFO", oneOf("lib-name", "LIB-VER", "no"), name) : List.of("PING");
            case 8 -> List.of("COMMAND", oneOf("COUNT", "NOTHING"));
            case 9 -> List.of(anyCase("RESET"));
            case 10 -> with(List.of("AUTH"), () -> List.of(oneOf("default", "secret")));
            default -> with(List.of(oneOf("NOTHING", "\u00c5\u00bfET", "", "n".repeat(200))), () -> List.of(value()));
        };
    }

    /** Returns the request as a line, with quotes and escapes where it needs them, and sometimes elsewhere. */
    public String inline(List<String> words) {
        return oneOf("", "", " ")
                + words.stream().map(this::quoted).collect(Collectors.joining(oneOf(" ", " ", "\t", "  ")))
                + oneOf("\r\n", "\n", " \r\n");
    }

    private String quoted(String word) {
        if (word.matches("[^\\s\0\"']+") && random.nextInt(4) > 0) {
            return word;
        }
        if (word.matches("[^\n\0\\\\]*") && random.nextBoolean()) {
            return "'" + word.replace("'", "\\'") + "'";
        }
        return word.chars()
                .mapToObj(c -> c < ' ' || c == '"' || c == '\\' || random.nextInt(9) == 0
                        ? String.format(Locale.ROOT, "\\x%02x", c)
                        : Character.toString(c))
                .collect(Collectors.joining("", "\"", "\""));
    }

    /** Returns bytes that are often no request at all. */
    public String noise() {
        if (random.nextBoolean()) {
            return "ECHO " + text("ab \"\"''\\\\xn4F\t\r\u000b\f\u00ff", 8) + "\nPING\n";
        }
        StringBuilder request = new StringBuilder(RespClient.request("ECHO", "ab") + RespClient.request("PING"));
        for (int i = random.nextInt(3); i >= 0; i--) {
            int at = random.nextInt(request.length());
            request.replace(at, at + random.nextInt(2), text("*$-+019\r\n x", 2));
        }
        return request.toString();
    }

    private String key() {
        return oneOf("a", "b", "c", "ab", "", "a-c", "[a]", "\\", "\u00ff\0", "ba^", text("abc", 3));
    }

    private String value() {
        return oneOf(number(), number(), "text", "", "\r\n", "it's \"so\"", "\u00fe\0\u00ff", "v".repeat(3_000));
    }

    private String number() {
        return random.nextBoolean()
                ? Integer.toString(random.nextInt(20) - 10)
                : oneOf(
                        MAX,
                        MIN,
                        "9223372036854775808",
                        "-9223372036854775809",
                        "+1",
                        "01",
                        "-0",
                        " 1",
                        "1.0",
                        "",
                        "-");
    }

    /** Returns a time that is invalid, over, or too long to pass during the test. Two long ones are far apart. */
    private String time() {
        return switch (random.nextInt(6)) {
            case 0 -> oneOf("0", "-1", "x", "", "1.5", MAX, "-9223372036854776", "-9223372036854775");
            case 1 -> Long.toString(random.nextLong(1L << 42, 1L << 43) << random.nextInt(8, 21));
            default -> Long.toString(random.nextLong(1, 1_000_000) * 10_000_000);
        };
    }

    private String pattern() {
        return oneOf("*", key(), text(PATTERN_CHARACTERS, 4), text(PATTERN_CHARACTERS, 8), "[" + text("abc-^\\]", 5));
    }

    private String text(String characters, int lengthMax) {
        return random.ints(random.nextInt(lengthMax + 1), 0, characters.length())
                .mapToObj(at -> characters.substring(at, at + 1))
                .collect(Collectors.joining());
    }

    private String anyCase(String word) {
        if (!word.matches("\\p{ASCII}*")) {
            return word;
        }
        return oneOf(word, word.toLowerCase(Locale.ROOT), word.toUpperCase(Locale.ROOT));
    }

    private List<String> with(List<String> start, Supplier<List<String>> more) {
        List<String> words = new ArrayList<>(start);
        while (random.nextBoolean()) {
            words.addAll(more.get());
        }
        return words;
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
