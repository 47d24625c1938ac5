// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.Bytes;
import io.consenso.examples.kv.internal.request.Request;
import io.consenso.examples.kv.internal.store.Decimal;
import io.consenso.examples.kv.internal.store.Glob;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.KvCommand.Op;
import io.consenso.examples.kv.internal.store.Refusal;
import io.consenso.examples.kv.internal.store.Reply;
import io.consenso.examples.kv.internal.store.Usage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** CONFIG GET and CONFIG SET. Only {@code maxmemory} can change, and the target has it. */
final class Config {
    private static final String MAXMEMORY = "maxmemory";
    private static final List<String> NAMES =
            List.of("appendonly", "databases", "maxclients", MAXMEMORY, "maxmemory-policy", "save");

    private Config() {}

    static Call call(Call.Target target, Request request, ClientMemory clients) throws Refusal {
        return switch (request.upper(1)) {
            case "GET" -> get(target, request, clients);
            case "SET" -> Call.of(target, set(request));
            default -> throw request.unknownSubcommand();
        };
    }

    private static Call get(Call.Target target, Request request, ClientMemory clients) throws Refusal {
        if (request.size() < 3) {
            throw Refusal.arity("config|get");
        }
        Map<String, String> found = find(request);
        if (!found.containsKey(MAXMEMORY)) {
            return Call.answered(describe(found, clients, 0));
        }
        return Call.ofUsage(
                target,
                false,
                answer -> Usage.of(answer)
                        .map(usage -> describe(found, clients, usage.bytesMax()))
                        .orElse(answer));
    }

    /** Maps each requested setting to its name in the reply. That is the word of the client, unless it is a pattern. */
    private static Map<String, String> find(Request request) throws Refusal {
        Map<String, String> found = new LinkedHashMap<>();
        for (int i = 2; i < request.size(); i++) {
            String text = request.text(i);
            if (text.chars().noneMatch(c -> c == '*' || c == '?' || c == '[')) {
                if (NAMES.contains(name(request, i))) {
                    found.putIfAbsent(name(request, i), text);
                }
                continue;
            }
            Glob glob = new Glob(Bytes.ofUtf8(text.toLowerCase(Locale.ROOT)));
            for (String name : NAMES) {
                if (glob.matches(Bytes.ofUtf8(name))) {
                    found.putIfAbsent(name, name);
                }
            }
        }
        return found;
    }

    private static String name(Request request, int position) {
        return request.upper(position).toLowerCase(Locale.ROOT);
    }

    private static Reply describe(Map<String, String> found, ClientMemory clients, long bytesMax) {
        List<Reply> pairs = new ArrayList<>();
        found.forEach((name, shown) -> {
            pairs.add(Reply.bulk(shown));
            pairs.add(Reply.bulk(
                    switch (name) {
                        case "appendonly" -> "yes";
                        case "databases" -> "1";
                        case "maxclients" -> Integer.toString(clients.connectionsMax());
                        case MAXMEMORY -> Long.toUnsignedString(bytesMax);
                        case "maxmemory-policy" -> "noeviction";
                        default -> "";
                    }));
        });
        return new Reply.Pairs(pairs);
    }

    private static KvCommand set(Request request) throws Refusal {
        if (request.size() < 4) {
            throw Refusal.arity("config|set");
        }
        if (request.size() % 2 != 0) {
            throw Refusal.syntax();
        }
        for (int i = 2; i < request.size(); i += 2) {
            if (!NAMES.contains(name(request, i))) {
                throw new Refusal(
                        "ERR Unknown option or number of arguments for CONFIG SET - '" + request.text(i) + "'");
            }
            if (!name(request, i).equals(MAXMEMORY)) {
                throw failed(request.text(i), "can't set immutable config");
            }
            if (i > 2) {
                throw failed(request.text(i), "duplicate parameter");
            }
        }
        Long bytes = request.word(3).length() < Request.TEXT_LENGTH_MAX ? Decimal.parseSize(request.text(3)) : null;
        if (bytes == null) {
            throw failed(MAXMEMORY, "argument must be a memory value");
        }
        return new KvCommand(Op.LIMIT, Bytes.ofLong(bytes));
    }

    private static Refusal failed(String name, String reason) {
        return new Refusal("ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + reason);
    }
}
