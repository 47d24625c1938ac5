// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.manifest;

import io.consenso.Codec;
import io.consenso.internal.codec.DescribedCodec;
import io.consenso.internal.codec.StoredType;
import io.consenso.storage.rocksdb.internal.state.manifest.Difference.Condition;
import io.consenso.storage.rocksdb.proto.StateManifest.Encoding;
import io.consenso.storage.rocksdb.proto.StateManifest.JsonType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Describes codecs, and compares the layouts of keys that are given by their class. */
public final class Encodings {
    private Encodings() {}

    /** Describes a codec. The layout is empty unless it encodes a key that is given by its class. */
    public static Encoding of(Codec<?> codec, String layout) {
        Encoding.Builder encoding = Encoding.newBuilder().setLayout(layout);
        if (codec instanceof DescribedCodec described) {
            for (StoredType type : described.types()) {
                encoding.addTypes(
                        JsonType.newBuilder().setKind(type.kind()).putAllMembers(new TreeMap<>(type.members())));
            }
            return encoding.setCodec(described.kind()).build();
        }
        Map<Codec<?>, String> simple = Map.of(Codec.UTF8, "utf8", Codec.LONG, "long", Codec.BYTES, "bytes");
        return encoding.setCodec(layout.isEmpty() ? simple.getOrDefault(codec, "custom") : "fields")
                .build();
    }

    /** Returns false if the application would parse the bytes of another format, and might misread a length. */
    public static boolean isSafeToTry(Codec<?> reader, String layout, Codec<?> writer) {
        String kind = of(reader, layout).getCodec();
        return kind.equals("custom") ? reader.equals(writer) : !kind.equals("bytes");
    }

    /** Returns what the rows must meet if keys with the stored layout get another one; empty if all rows do. */
    static Optional<Condition> conditionOf(String layout, String stored) {
        if (!canRead(layout, stored)) {
            return layout.equals(stored) ? Optional.empty() : Optional.of(Condition.SAME_BYTES);
        }
        List<List<String>> own = wordsOfFields(layout);
        List<List<String>> other = wordsOfFields(stored);
        boolean lacksConstants = IntStream.range(0, own.size())
                .anyMatch(i -> own.get(i).size() < other.get(i).size());
        return lacksConstants ? Optional.of(Condition.UNUSED) : Optional.empty();
    }

    /** Returns whether two layouts differ only in names that have not moved, and in constants at the end of an enum. */
    public static boolean canRead(String layout, String stored) {
        List<List<String>> own = wordsOfFields(layout);
        List<List<String>> other = wordsOfFields(stored);
        if (layout.isEmpty() || stored.isEmpty() || own.size() != other.size()) {
            return false;
        }
        List<String> storedNames = other.stream().map(words -> words.get(1)).toList();
        return IntStream.range(0, own.size()).allMatch(i -> {
            List<String> field = own.get(i);
            int position = storedNames.indexOf(field.get(1));
            int shared = Math.min(field.size(), other.get(i).size());
            return field.get(0).equals(other.get(i).getFirst())
                    && (position < 0 || position == i)
                    && field.subList(2, shared).equals(other.get(i).subList(2, shared));
        });
    }

    private static List<List<String>> wordsOfFields(String layout) {
        return Stream.of(layout.split(", ", -1))
                .map(field -> List.of(field.split("[ =]", -1)))
                .toList();
    }
}
