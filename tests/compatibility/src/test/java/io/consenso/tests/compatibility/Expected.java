// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.examples.Protocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The values that the released build reported when it wrote a sample. Remembers which of them nobody has read. */
final class Expected {
    private final Map<String, String> values = new LinkedHashMap<>();
    private final Set<String> unread = new TreeSet<>();

    /** Reads the lines {@code key = value} of an unpacked sample. */
    Expected(Path sample) throws IOException {
        for (String line : Files.readAllLines(sample.resolve("expected.txt"))) {
            String[] keyAndValue = line.split(" = ", 2);
            values.put(keyAndValue[0], keyAndValue[1]);
        }
        unread.addAll(values.keySet());
    }

    Optional<String> find(String key) {
        unread.remove(key);
        return Optional.ofNullable(values.get(key));
    }

    String text(String key) {
        return find(key).orElseThrow(() -> new AssertionError("the sample has no value for '" + key + "'"));
    }

    long number(String key) {
        return Long.parseLong(text(key));
    }

    /** Returns the words of a value, or none if the key is missing. */
    List<String> words(String key) {
        return find(key).map(value -> List.of(value.split(" ", -1))).orElse(List.of());
    }

    /** Returns the values whose keys have this prefix, by the rest of their keys, in the order of the file. */
    Map<String, String> below(String prefix) {
        Map<String, String> found = new LinkedHashMap<>();
        for (String key : values.keySet()) {
            if (key.startsWith(prefix)) {
                found.put(key.substring(prefix.length()), text(key));
            }
        }
        return found;
    }

    Protocol protocol() {
        return Protocol.named(text("engine"));
    }

    Set<String> unread() {
        return Set.copyOf(unread);
    }
}
