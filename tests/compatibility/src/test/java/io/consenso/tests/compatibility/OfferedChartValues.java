// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;

/** Lists the values that the Helm chart accepts, with their choices. */
final class OfferedChartValues {
    private OfferedChartValues() {}

    static SortedSet<String> in(Path root) throws IOException {
        SortedSet<String> lines = new TreeSet<>();
        Path schema = root.resolve("examples/kubernetes/values.schema.json");
        add("", new ObjectMapper().readTree(schema.toFile()), lines);
        return lines;
    }

    private static void add(String prefix, JsonNode schema, SortedSet<String> lines) {
        for (var value : schema.path("properties").properties()) {
            String name = prefix + value.getKey();
            lines.add(name);
            value.getValue().path("enum").forEach(choice -> lines.add(name + " " + choice));
            for (JsonNode alternative : value.getValue().path("anyOf")) {
                alternative.path("enum").forEach(choice -> lines.add(name + " " + choice));
            }
            add(name + ".", value.getValue(), lines);
        }
    }
}
