// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.manifest;

import io.consenso.Codec;
import io.consenso.internal.codec.DescribedCodec;
import io.consenso.internal.codec.StoredType;
import io.consenso.storage.rocksdb.proto.StateManifest.Encoding;
import io.consenso.storage.rocksdb.proto.StateManifest.JsonType;
import java.util.List;
import java.util.Map;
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

    /** Returns whether a layout {@linkplain #canRead can read} the stored one, and also has all of its constants. */
    static boolean covers(String layout, String stored) {
        List<List<String>> own = wordsOfFields(layout);
        List<List<String>> other = wordsOfFields(stored);
        return layout.equals(stored)
                || (canRead(layout, stored)
                        && IntStream.range(0, own.size())
                                .allMatch(i -> own.get(i).size() >= other.get(i).size()));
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
            return field.get(0).equals(other.get(i).get(0))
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
